using System.Collections.Concurrent;
using System.Security.Cryptography;
using Drcm.Cli.Shell.Connection;
using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Node.Startup;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;
using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Stories.Membership;

/// <summary>Real daemons on loopback addresses, each with files of its own. An application only creates a file that
/// names its node, so that two owners would be noticed.</summary>
internal sealed class LoopbackCluster : IDisposable
{
    private static int _count;

    private readonly TemporaryDirectory _shared = new();
    private readonly SortedDictionary<int, TemporaryDirectory> _files = [];
    private readonly SortedDictionary<int, DaemonRun> _runs = [];
    private readonly ConcurrentDictionary<long, string> _digests = [];
    private readonly byte[] _key = RandomNumberGenerator.GetBytes(AuthKeyRules.KeyLength);
    private readonly int _network = 100 + Interlocked.Increment(ref _count);
    private readonly int _port = FreePort.Next();

    public LoopbackCluster() => Directory.CreateDirectory(Running);

    /// <summary>Applies to each <see cref="Text"/> from then on.</summary>
    public ClusterTiming Timing { get; set; } = ClusterTiming.Calm;

    /// <summary>Port of the HTTP servers; 0: no HTTP.</summary>
    public int HttpPort { get; init; }

    /// <summary>Directory with a file for each running application. The file's name has the application and its
    /// node.</summary>
    private string Running => _shared["running"];

    public static string Name(int node) => $"n{node}";

    public string SpoolOf(int node) => _files[node]["spool"];

    public string ConfigOf(int node) => _files[node]["cm.cfg"];

    public string SaidBy(int node) => _runs[node].Text;

    /// <summary>A cm.cfg in which every node but the witness has an application, and backs up those of the others. They
    /// are not exclusive, because the takeover of an exclusive one would wait (O19).</summary>
    /// <param name="more">Further lines of a node's section.</param>
    public string Text(IReadOnlyList<int> nodes, Func<int, string>? more = null, int witness = 0)
    {
        var own = nodes.Where(n => n != witness).ToArray();
        var text = new StringBuilder(
            $"[CM_SERVER]\nudpport = {_port}\ntcpport = {_port}\nhttp_port = {HttpPort}\n"
                + $"{Timing.Lines}\ninitdead = 20\n"
        );
        text.Append("[CM_APPLICATIONS]\n");
        foreach (var n in own)
            text.Append(
                CultureInfo.InvariantCulture,
                $"app{n}, {Me.User}:{Me.Group}, touch {Running}/app{n}.$DRCM_NODE, rm -f {Running}/app{n}.$DRCM_NODE, "
                    + $"test -e {Running}/app{n}.$DRCM_NODE\n"
            );
        for (var i = 0; i < nodes.Count; i++)
        {
            var n = nodes[i];
            text.Append(
                CultureInfo.InvariantCulture,
                $"[CM_NODE]\nnodename = {Name(n)}\nhostname = {Name(n)}\nkeep_alive_ip = {Address(n)}\n"
            );
            if (n == witness)
                text.Append("witness = 1\n");
            else
            {
                var homes = own.Where(o => o != n).Select(o => $"{Name(o)}:app{o}");
                text.Append(
                    CultureInfo.InvariantCulture,
                    $"node_applications = app{n}\nnode_backup_applications = {string.Join(", ", homes)}\n"
                );
            }
            text.Append(more?.Invoke(n));
        }
        return text.ToString();
    }

    /// <summary>Writes the node's files, if it has none yet, and starts its daemon.</summary>
    /// <param name="program">drcmd of another release; null: of this one.</param>
    public void Start(int node, string text, string? program = null)
    {
        Prepare(node, text);
        _runs[node] = DaemonRun.StartProgram(program ?? TestPrograms.Daemon, _files[node], "--node", Name(node));
    }

    /// <summary>Writes the node's files, if it has none yet, and does not start its daemon.</summary>
    public void Prepare(int node, string text)
    {
        if (_files.ContainsKey(node))
            return;
        var files = _files[node] = new TemporaryDirectory();
        Directory.CreateDirectory(files[".auth"], AuthKeyRules.DirectoryMode);
        var key = Path.Combine(files.Root, ".auth", "authkey");
        File.WriteAllBytes(key, _key);
        File.SetUnixFileMode(key, AuthKeyRules.FileMode);
        File.WriteAllText(files["cm.cfg"], text);
    }

    public void Kill(int node)
    {
        _runs[node].Dispose();
        _runs.Remove(node);
    }

    /// <summary>Waits until the daemon ends by itself, and returns its exit status.</summary>
    public Task<int> ExitAsync(int node, CancellationToken cancellationToken) =>
        _runs[node].ExitAsync(cancellationToken);

    /// <inheritdoc cref="DaemonRun.ExpectEnd"/>
    public void ExpectEnd(int node) => _runs[node].ExpectEnd();

    public Task<int> TerminateAsync(int node, CancellationToken cancellationToken) =>
        _runs[node].TerminateAsync(cancellationToken);

    public Task SignalAsync(int node, string name, CancellationToken cancellationToken) =>
        _runs[node].SignalAsync(name, cancellationToken);

    /// <summary>Waits until the daemon has written these words to its log.</summary>
    public Task UntilSaidAsync(int node, string words, CancellationToken cancellationToken) =>
        _runs[node].UntilSaidAsync(words, cancellationToken);

    public ControlClient Control(int node) => RunCommand.Connect(Socket(node));

    public async Task<ProgramResult> ApplyAsync(int through, string text, CancellationToken cancellationToken)
    {
        var file = _shared["new.cfg"];
        await File.WriteAllTextAsync(file, text, cancellationToken);
        return await RunAsync(through, ["config", "apply", file], cancellationToken);
    }

    /// <summary>Runs drcm with these arguments on the control socket of this node. <c>drcm audit</c> also reads its
    /// files.</summary>
    /// <param name="program">drcm of another release; null: of this one.</param>
    public Task<ProgramResult> RunAsync(
        int through,
        string[] words,
        CancellationToken cancellationToken,
        string? program = null
    )
    {
        string[] arguments = words is ["audit", ..]
            ? [.. words, "--run-dir", _files[through]["run"], "--spool", SpoolOf(through)]
            : [.. words, "--socket", Socket(through)];
        return program is null
            ? RunCommand.ToEndAsync(arguments, cancellationToken)
            : RunProgram.ToEndAsync(program, arguments, cancellationToken);
    }

    /// <summary>Runs <c>drcm audit verify</c> on each running node. It has to succeed.</summary>
    public async Task VerifyHistoriesAsync(CancellationToken cancellationToken)
    {
        foreach (var node in _runs.Keys)
        {
            if (await RunAsync(node, ["audit", "verify"], cancellationToken) is { Exit: not 0 } run)
                throw new InvalidOperationException($"drcm audit verify on {Name(node)}: {run.Output}{run.Errors}");
        }
    }

    /// <summary>The nodes that run the application according to the files, separated by blanks; empty: none.</summary>
    public string RunnerOf(string application) =>
        string.Join(
            ' ',
            Directory
                .GetFiles(Running, $"{application}.*")
                .Select(f => Path.GetFileName(f)[(application.Length + 1)..])
                .Order(StringComparer.Ordinal)
        );

    /// <summary>Waits until the status of one daemon fulfils the condition.</summary>
    public async Task<ClusterStatus> UntilAsync(
        int asked,
        string what,
        Func<ClusterStatus, bool> holds,
        CancellationToken cancellationToken
    )
    {
        ClusterStatus? last = null;
        await Wait.UntilAsync(
            what,
            async limit =>
            {
                try
                {
                    last = await Control(asked).StatusAsync(limit);
                }
                catch (ControlException)
                {
                    return false; // The daemon does not listen yet.
                }
                Compare(asked, last);
                if (holds(last))
                    return true;
                return last.Slots.Any(HasFailedEverywhere)
                    ? throw new InvalidOperationException($"{what}: {await TellAsync()}")
                    : false;
            },
            cancellationToken,
            TellAsync
        );
        return last!;

        Task<string> TellAsync() =>
            Task.FromResult(
                $"not on {Name(asked)}'s word: {Describe(last)}\n"
                    + $"{string.Join('\n', _runs.Select(r => $"--- {Name(r.Key)}\n{Tail(r.Value.Text)}"))}"
            );
    }

    /// <summary>Waits until every running daemon has applied the same index, and checks that their states are
    /// equal.</summary>
    public async Task UntilEqualAsync(CancellationToken cancellationToken)
    {
        long newest = 0;
        for (var isEqual = false; !isEqual; )
        {
            isEqual = true;
            foreach (var node in _runs.Keys)
            {
                var status = await UntilAsync(
                    node,
                    $"it has applied {newest}",
                    s => s.Cluster.Applied >= newest,
                    cancellationToken
                );
                isEqual &= status.Cluster.Applied == newest;
                newest = status.Cluster.Applied;
            }
        }
    }

    /// <summary>Reads the events of one daemon from the first one until this event arrives. A state that lasts only for
    /// a moment could be missed in the status.</summary>
    public Task UntilEventAsync(int asked, string name, int? about, CancellationToken cancellationToken) =>
        Wait.ForAsync(
            $"{name}{(about is { } of ? $" of {Name(of)}" : "")} is among the events of {Name(asked)}",
            async limit =>
                await Control(asked)
                    .EventsAsync(new EventsRequest(Follow: true), limit)
                    .FirstAsync(
                        line => line.Event == name && (about is not { } node || line.Node == Name(node)),
                        limit
                    ),
            cancellationToken,
            () => Task.FromResult(Tail(_runs[asked].Text))
        );

    /// <summary>Waits until every application runs at home, and these nodes vote.</summary>
    public Task<ClusterStatus> UntilAtHomeAsync(int asked, int[] voters, CancellationToken cancellationToken) =>
        UntilAsync(
            asked,
            "all at home",
            s =>
                s.Slots.All(l => l.Phase == SlotPhase.Started && l.Owner == l.Home)
                && !s.Slots.IsEmpty
                && Votes(s, voters),
            cancellationToken
        );

    public static bool Votes(ClusterStatus status, params int[] voters) =>
        status
            .Nodes.Where(n => n.IsVoter)
            .Select(n => n.Name)
            .Order(StringComparer.Ordinal)
            .SequenceEqual(voters.Select(Name).Order(StringComparer.Ordinal));

    public void Dispose()
    {
        foreach (var run in _runs.Values)
            run.Dispose();
        foreach (var files in _files.Values)
            files.Dispose();
        _shared.Dispose();
    }

    /// <summary>Checks that all nodes have the same state at the same index.</summary>
    private void Compare(int asked, ClusterStatus status)
    {
        var (index, digest) = (status.Cluster.Applied, status.Cluster.StateDigest);
        var known = _digests.GetOrAdd(index, digest);
        if (known != digest)
            throw new InvalidOperationException(
                $"{Name(asked)} has the state {digest} at index {index}, another node has {known}"
            );
    }

    public string Socket(int node) => Path.Combine(_files[node]["run"], ControlProtocol.SocketName);

    public IPEndPoint EndPoint(int node) => new(IPAddress.Parse(Address(node)), _port);

    /// <summary>SHA-1 of the auth key, as the original's datagrams show it.</summary>
    public string KeyHash => AuthKeyRules.OldHashOf(_key);

    public string Address(int node) => $"127.78.{_network}.{node}";

    /// <summary>Whether no node will start the slot any more.</summary>
    private static bool HasFailedEverywhere(SlotLine slot) =>
        slot.Phase == SlotPhase.Free && slot.Failures.Length > slot.Backups.Length;

    private static string Tail(string text) => string.Join('\n', text.Split('\n').TakeLast(25));

    private static string Describe(ClusterStatus? status) =>
        status is null
            ? "it does not answer"
            : $"leader {status.Cluster.Leader}, "
                + $"voters {string.Join(' ', status.Nodes.Where(n => n.IsVoter).Select(n => n.Name))}, "
                + string.Join(' ', status.Nodes.Select(n => $"{n.Name}={n.Status}"))
                + " "
                + string.Join(' ', status.Slots.Select(s => $"{s.Slot}={s.Phase}@{s.Owner} {s.LastFailure}"));
}
