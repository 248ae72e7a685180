using Drcm.Node.Host.Network;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Addresses;

/// <summary>Runs all waiting requests for this host's addresses in one batch, so that a thousand requests cost little
/// more than one. The batches run on a separate thread, in the network namespace of the first caller: neither the node
/// loop nor the threads of the log wait for the kernel.</summary>
/// <param name="kernel">A lock that is held during each batch.</param>
/// <param name="linksOf"><see cref="InterfaceRecord.Of"/>.</param>
internal sealed class AddressTurns(
    Lock kernel,
    Func<IpAddressDefinition, ImmutableArray<uint>> linksOf,
    RouteKeeper keeper
)
{
    /// <summary>The thread ends after this time without a request.</summary>
    private static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(10);

    private readonly object _lock = new();

    /// <summary>More routes do not fit into an event.</summary>
    private const int RoutesNamedMax = 2;

    private readonly LostRoutes _routes = new();
    private List<Waiting> _waiting = [];
    private bool _isAtWork;

    /// <summary>Receives a removed address and the routes that disappeared together with it, as a list for people; on
    /// the thread of the batches.</summary>
    public Action<IPAddress, string>? RoutesLost { get; set; }

    /// <param name="Begin">Reads the addresses and queues changes. Returns the action that reports the result after the
    /// changes.</param>
    /// <param name="Fail">Called if the kernel did not answer.</param>
    private readonly record struct Waiting(Func<AddressTurn, Action> Begin, Action<IOException> Fail);

    /// <param name="work">Reads the addresses and queues changes. Returns the function that makes the result after the
    /// changes.</param>
    /// <exception cref="IOException">The task fails with it if the kernel did not answer.</exception>
    public Task<T> TakeAsync<T>(Func<AddressTurn, Func<T>> work)
    {
        var result = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        var waiting = new Waiting(
            turn =>
            {
                var end = work(turn);
                return () => result.SetResult(end());
            },
            e => result.TrySetException(e)
        );
        lock (_lock)
        {
            _waiting.Add(waiting);
            Monitor.Pulse(_lock);
            if (_isAtWork)
                return result.Task;
            _isAtWork = true;
        }
        new Thread(Run)
        {
            IsBackground = true,
            Name = "addresses",
            Priority = ThreadPriority.AboveNormal,
        }.Start();
        return result.Task;
    }

    private void Run()
    {
        while (true)
        {
            List<Waiting> together;
            lock (_lock)
            {
                if (_waiting.Count == 0)
                    Monitor.Wait(_lock, IdleMax);
                _isAtWork = _waiting.Count > 0;
                if (!_isAtWork)
                    return;
                (together, _waiting) = (_waiting, []);
            }
            Take(together);
        }
    }

    private void Take(List<Waiting> together)
    {
        var ends = new List<Action>(together.Count);
        List<HostRoute> lost;
        IPAddress[] removed;
        try
        {
            lock (kernel)
            {
                using var route = new RouteSocket();
                var turn = new AddressTurn(route, linksOf);
                foreach (var waiting in together)
                    ends.Add(waiting.Begin(turn));
                lost = turn.CarryOut(_routes, keeper);
                removed = [.. turn.Removed];
            }
        }
        catch (IOException e)
        {
            foreach (var waiting in together)
                waiting.Fail(e);
            return;
        }
        foreach (var end in ends)
            end();
        foreach (var routes in lost.GroupBy(r => r.Source ?? removed[0]))
        {
            var rest = routes.Count() - RoutesNamedMax;
            RoutesLost?.Invoke(
                routes.Key,
                string.Join(", ", routes.Take(RoutesNamedMax)) + (rest > 0 ? $" and {rest} more" : "")
            );
        }
    }
}
