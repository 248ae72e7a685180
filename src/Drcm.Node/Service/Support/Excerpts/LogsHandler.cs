using System.Text.RegularExpressions;
using Drcm.Consensus.Transport;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Peers.Requests;
using Drcm.Node.Service.Control;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Node.Service.Support.Excerpts;

/// <summary>The handler of <c>drcm logs</c>, on the control socket and between nodes. It needs no quorum. HTTP has no
/// such route, because it has no authentication.</summary>
internal sealed class LogsHandler(NodeId self, ReportPlace place, IPeerRequests peers, Func<ClusterState> state)
{
    /// <summary>Below <see cref="RequestLimits.AnswerTimeout"/>.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(9);

    /// <summary>Leaves time for the other logs.</summary>
    private static readonly TimeSpan JournalTimeout = TimeSpan.FromSeconds(5);

    /// <summary>For a time this short, journalctl may print all lines.</summary>
    private static readonly TimeSpan ShortTime = TimeSpan.FromMinutes(1);

    /// <summary>Each reader needs memory and a thread, which a disk that hangs does not give back.</summary>
    private static readonly SemaphoreSlim Readers = new(2);

    private readonly PeerCall<ControlRequest, NodeLogs> _call = new(
        PeerKind.Logs,
        ControlJson.Default.ControlRequest,
        ControlJson.Default.NodeLogs
    );

    public void AddTo(ControlRoutes routes)
    {
        _call.Serve(peers, (_, asked, stop) =>
            OwnAsync(RequestCodec.ReadAs<LogsRequest>(asked, ControlProtocol.Logs), stop)
        );
        routes.Add<LogsRequest>(async (_, request, stop) => new ControlAnswer(Logs: await FetchAsync(request, stop)));
    }

    private async Task<NodeLogs> FetchAsync(LogsRequest request, CancellationToken cancellationToken)
    {
        if (request.Node is not { } node || node == self.Value)
            return await OwnAsync(request, cancellationToken);
        if (state().Level < FeatureLevel.Fifth)
            return NodeLogs.Missing("until all nodes are upgraded, each shows only its own");
        if (state().Nodes.GetValueOrDefault(new NodeId(node)) is { Status: NodeStatus.Down })
            return NodeLogs.Missing("it is down");
        try
        {
            return await _call.AskAsync(peers, node, request, cancellationToken);
        }
        catch (PeerUnreachableException e)
        {
            return NodeLogs.Missing(e.Message);
        }
    }

    private async Task<NodeLogs> OwnAsync(LogsRequest request, CancellationToken cancellationToken)
    {
        if (state().Definition is not { } definition)
            return NodeLogs.Missing("it has not read the configuration of the cluster yet");
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Timeout);
        try
        {
            return await ReadAsync(request, definition, limit.Token).WaitAsync(limit.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return NodeLogs.Missing($"they were not read within {Words.Seconds(Timeout)}; ask for fewer lines");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or RegexMatchTimeoutException)
        {
            return NodeLogs.Missing(e.Message);
        }
    }

    private async Task<NodeLogs> ReadAsync(LogsRequest request, ClusterDefinition definition, CancellationToken stop)
    {
        var names = request.Resources ?? [];
        var rows = definition.Resources.Where(row => names.Contains(row.Id.ToString())).ToList();
        var count = Math.Clamp(request.Last ?? NodeLogs.LinesMax, 0, NodeLogs.LinesMax);
        var excerpt = new LogExcerpt(self, place, request.Since, count);
        var steps = new List<Action> { () => excerpt.AddScripts(rows.Select(row => row.Id), stop) };
        var hasJournal = Directory.Exists("/run/systemd/journal");
        await Readers.WaitAsync(stop);
        try
        {
            // On other nodes, a unit or database of that name has another purpose.
            foreach (var row in rows.Where(r => definition.Nodes.Any(n => n.Id == self && MayRun(n, r.Id))))
            {
                stop.ThrowIfCancellationRequested();
                if (row is ServiceDefinition { Unit: { } unit } && hasJournal)
                {
                    var run = await new ScriptRunner().RunAsync(
                        JournalCall(MatchesOf(unit), request.Since, count),
                        stop
                    );
                    excerpt.AddJournal(row.Id.ToString(), run);
                }
                else if (row is PostgresDefinition database)
                {
                    var part = await DatabasePart.FindAsync(database);
                    steps.Add(() => excerpt.AddServer(row.Id, part, stop));
                }
            }
            foreach (var (check, matches) in hasJournal ? CheckedPrograms(definition, self, names) : [])
            {
                var run = await new ScriptRunner().RunAsync(JournalCall(matches, request.Since, count), stop);
                excerpt.AddJournal(check, run);
            }
            // On a thread of its own: a slow disk must not hold up the few threads of the daemon's pool.
            return await Task.Factory.StartNew(
                () =>
                {
                    steps.ForEach(step => step());
                    return excerpt.Finish(stop);
                },
                stop,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            );
        }
        finally
        {
            Readers.Release();
        }
    }

    /// <summary>The units and processes that the node checks, if the check is named or a named resource needs it.
    /// </summary>
    /// <returns>Each check with the arguments that select its lines in the journal.</returns>
    internal static IEnumerable<(string Check, string[] Matches)> CheckedPrograms(
        ClusterDefinition definition,
        NodeId node,
        ImmutableArray<string> names
    )
    {
        var topology = Topology.Of(definition);
        var slots = topology.InOrder.Where(slot => names.Contains(slot.Resource.Id.ToString())).ToList();
        var needed = slots.SelectMany(slot => slot.Unit.Checks).Select(CheckDefinition.NameOf).Concat(names).ToList();
        // The journal of a named service is read anyway.
        var read = slots
            .Select(slot => (slot.Resource as ServiceDefinition)?.Unit)
            .OfType<string>()
            .Select(Bare)
            .ToList();
        return from check in topology.ChecksOn(node)
            where needed.Contains(check.Name)
            let target = CheckTarget.Parse(check.Target) ?? new(CheckKind.Program, check.Target)
            where target.Kind is CheckKind.Service or CheckKind.Process && !read.Contains(Bare(target.Of))
            select (check.Name, target.Kind == CheckKind.Service ? MatchesOf(target.Of) : [$"_COMM={target.Of}"]);

        static string Bare(string unit) =>
            Path.GetExtension(unit) == ".service" ? Path.ChangeExtension(unit, null) : unit;
    }

    private static string[] MatchesOf(string unit) => [.. UnitsOf(unit).Select(name => $"--unit={name}")];

    private static bool MayRun(NodeDefinition node, ResourceId resource) =>
        node.HomeResources.Contains(resource) || node.Backups.Any(slot => slot.Resource == resource);

    /// <summary>A unit, and the service that it starts by default.</summary>
    internal static string[] UnitsOf(string unit) =>
        Path.GetExtension(unit) is ".timer" or ".socket" or ".path"
            ? [unit, Path.ChangeExtension(unit, "service")]
            : [unit];

    /// <summary>With both <c>--since</c> and <c>--lines</c>, journalctl would print the oldest lines.</summary>
    private ScriptCall JournalCall(string[] matches, DateTimeOffset? since, int count) =>
        new()
        {
            Resource = default,
            Action = ScriptAction.Status,
            Timeout = JournalTimeout,
            OutputMax = NodeLogs.BytesMax,
            Context = new ScriptContext(self, LogIndex.None, "reads the journal"),
            Words =
            [
                "journalctl",
                "--no-pager",
                "--quiet",
                "--no-hostname",
                "--output=short-unix",
                "--all",
                since is { } first && TimeProvider.System.GetUtcNow() - first < ShortTime
                    ? $"--since=@{first.ToUnixTimeSeconds()}"
                    : $"--lines={count + 1}",
                .. matches,
            ],
        };
}
