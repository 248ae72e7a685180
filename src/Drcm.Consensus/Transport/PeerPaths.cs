using System.Net.Sockets;

namespace Drcm.Consensus.Transport;

/// <summary>Further addresses of the members, in addition to their main ones. If the main address does not accept a
/// connection at once, the further ones are tried as well. The first connection that succeeds is used, and its address
/// is tried first the next time. Thread-safe.</summary>
public sealed class PeerPaths
{
    /// <summary>The next address is tried after the time limit for all addresses, divided by this number.</summary>
    private const int HeadStarts = 4;

    private ImmutableDictionary<IPEndPoint, ImmutableArray<IPEndPoint>> _others = ImmutableDictionary<
        IPEndPoint,
        ImmutableArray<IPEndPoint>
    >.Empty;
    private ImmutableDictionary<IPEndPoint, IPEndPoint> _best = ImmutableDictionary<IPEndPoint, IPEndPoint>.Empty;

    /// <summary>This node's own further addresses, on which it also accepts connections.</summary>
    public ImmutableArray<IPEndPoint> Own { get; init; } = [];

    /// <summary>This node accepts connections on all interfaces, not only on its own addresses.</summary>
    public bool ListensEverywhere { get; init; }

    /// <summary>How long data may stay unacknowledged before its path counts as dead. It is set before the first
    /// connection; <see cref="SocketSetup"/> has the lower limit.</summary>
    internal TimeSpan UserTimeout { get; set; }

    /// <summary>Opens the port on a new list of further addresses, and closes it on the former ones.</summary>
    internal Action<ImmutableArray<IPEndPoint>>? Listen { get; set; }

    /// <summary>Replaces the addresses in <see cref="Own"/>.</summary>
    /// <exception cref="TransportUnavailableException">The port cannot be opened on one of the addresses.</exception>
    public void ListenAt(ImmutableArray<IPEndPoint> own) => Listen?.Invoke(own);

    /// <summary>Replaces the further addresses of the other members.</summary>
    /// <param name="others">The further addresses of each member, by its main address.</param>
    public void Set(IEnumerable<KeyValuePair<IPEndPoint, ImmutableArray<IPEndPoint>>> others)
    {
        Volatile.Write(ref _others, others.Where(o => !o.Value.IsEmpty).ToImmutableDictionary());
        Volatile.Write(ref _best, ImmutableDictionary<IPEndPoint, IPEndPoint>.Empty);
    }

    /// <param name="timeout">Time limit of the caller. Cancellation ends the remaining attempts.</param>
    /// <exception cref="SocketException">No address accepted the connection. This is the error of the last attempt that
    /// failed.</exception>
    internal async ValueTask<Socket> ConnectAsync(
        IPEndPoint main,
        IPAddress? localAddress,
        TimeSpan timeout,
        CancellationToken cancellationToken
    )
    {
        if (!Volatile.Read(ref _others).TryGetValue(main, out var others))
            return await SocketSetup.ConnectAsync(main, localAddress, UserTimeout, cancellationToken);
        var first = Volatile.Read(ref _best).GetValueOrDefault(main, main);
        using var losers = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        List<Task<(Socket Socket, IPEndPoint At)>> tries = [];
        // For a further address, the system chooses the local address, because the main local address may be on the
        // failed link. The two main addresses may also be in different networks, so that answers would use the failed
        // link. So the last attempt, to the main address, leaves the choice to the system as well.
        ImmutableArray<(IPEndPoint At, IPAddress? From)> all =
        [
            .. others
                .Append(main)
                .Where(o => !o.Equals(first))
                .Prepend(first)
                .Select(at => (at, at.Equals(main) ? localAddress : null)),
            .. localAddress is null ? [] : new (IPEndPoint, IPAddress?)[] { (main, null) },
        ];
        try
        {
            return await RaceAsync(all, main, timeout, tries, losers.Token);
        }
        finally
        {
            await losers.CancelAsync();
            foreach (var late in tries)
                _ = LetGoAsync(late);
        }
    }

    private async Task<Socket> RaceAsync(
        ImmutableArray<(IPEndPoint At, IPAddress? From)> all,
        IPEndPoint main,
        TimeSpan timeout,
        List<Task<(Socket Socket, IPEndPoint At)>> tries,
        CancellationToken cancellationToken
    )
    {
        Exception? failure = null;
        var next = 0;
        while (true)
        {
            if (next < all.Length)
            {
                var (at, from) = all[next++];
                tries.Add(TryAsync(at, from, cancellationToken));
            }
            if (tries.Count == 0)
                throw failure!;
            var headStart =
                next < all.Length
                    ? Task.Delay(timeout / HeadStarts, cancellationToken)
                    : Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
            var ended = await Task.WhenAny([.. tries, headStart]);
            if (ended is not Task<(Socket Socket, IPEndPoint At)> done)
            {
                cancellationToken.ThrowIfCancellationRequested();
                continue;
            }
            tries.Remove(done);
            if (done.IsCompletedSuccessfully)
            {
                var (socket, at) = await done;
                Prefer(main, at);
                return socket;
            }
            failure = done.Exception?.InnerException ?? new OperationCanceledException(cancellationToken);
        }
    }

    private void Prefer(IPEndPoint main, IPEndPoint at)
    {
        if (!at.Equals(Volatile.Read(ref _best).GetValueOrDefault(main, main)))
            ImmutableInterlocked.AddOrUpdate(ref _best, main, at, (_, _) => at);
    }

    private async Task<(Socket Socket, IPEndPoint At)> TryAsync(
        IPEndPoint at,
        IPAddress? localAddress,
        CancellationToken cancellationToken
    ) => (await SocketSetup.ConnectAsync(at, localAddress, UserTimeout, cancellationToken), at);

    /// <summary>Closes a connection that succeeded after another one had been chosen.</summary>
    private static async Task LetGoAsync(Task<(Socket Socket, IPEndPoint At)> late)
    {
        try
        {
            (await late).Socket.Dispose();
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            // Expected: the attempt failed or was cancelled.
        }
    }
}
