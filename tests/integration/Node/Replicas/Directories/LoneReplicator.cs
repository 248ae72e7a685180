using Drcm.Consensus.Transport;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Replicas.Directories;
using Drcm.Node.Replicas.Directories.Receiving;
using Drcm.Node.Replicas.Directories.Sending;
using Drcm.Node.Spool.Safety;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.State;
using Microsoft.Extensions.Logging.Abstractions;

namespace Drcm.Integration.Tests.Node.Replicas.Directories;

/// <summary>The replicator of node a, with a lease and without a daemon.</summary>
internal static class LoneReplicator
{
    /// <param name="peers">Leads to the other node.</param>
    /// <param name="reported">Receives what it sends to the leader.</param>
    public static Replicator Of(
        TemporaryDirectory directory,
        Func<ClusterState> state,
        IPeerRequests? peers = null,
        List<ReportPush>? reported = null,
        TimeProvider? time = null
    )
    {
        var (self, own) = (new NodeId("a"), directory.Make("a"));
        var (copies, gates, safety) = (
            new CopyHistory(own, directory.Make("run")),
            new PushGates(own, ""),
            new DataSafety(own)
        );
        var logs = new ResourceLogs(ResourceLogsTests.Settings(directory.Root), TimeProvider.System);
        var tools = new PushTools(self, gates.MakeFolder, new StartedGroups(directory.Root, isSameBoot: false), logs);
        var receiver = new PushReceiver(self, peers ?? new Wire(), copies, gates, safety, ReadAsync);
        var replicator = new Replicator(
            self,
            copies,
            gates,
            time ?? TimeProvider.System,
            NullLogger<Replicator>.Instance
        )
        {
            Links = new(
                ReadAsync,
                (push, cancelled) =>
                {
                    cancelled.ThrowIfCancellationRequested();
                    reported?.Add(push);
                    return Task.FromResult(true);
                },
                _ => { },
                receiver,
                new Pusher(copies, receiver, tools),
                new ListScripts(directory.Root, directory["run"], tools),
                safety
            ),
        };
        replicator.Follow(state().Definition!);
        replicator.LeaseMoved(MonotonicClock.Now + TimeSpan.FromHours(1));
        return replicator;

        Task<ClusterState> ReadAsync() => Task.FromResult(state());
    }
}

/// <summary>Sends requests directly to the handler of the other end.</summary>
internal sealed class Wire : IPeerRequests
{
    private Func<PeerRequest, CancellationToken, ValueTask<ReadOnlyMemory<byte>>>? _handler;

    public Wire? Other { get; init; }

    public ValueTask<ReadOnlyMemory<byte>> AskAsync(
        string member,
        byte kind,
        ReadOnlyMemory<byte> request,
        CancellationToken cancellationToken
    ) => Other!._handler!(new PeerRequest("a", request), cancellationToken);

    public void Serve(byte kind, Func<PeerRequest, CancellationToken, ValueTask<ReadOnlyMemory<byte>>> handler) =>
        _handler = handler;
}
