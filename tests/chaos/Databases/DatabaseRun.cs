using Drcm.Chaos.Observation;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.TestHosts;

namespace Drcm.Chaos.Databases;

/// <summary>PostgreSQL on a shared disk, moved repeatedly while a client writes all the time. Needs what
/// <see cref="TestNetwork"/> and <see cref="PostgresProgram"/> need.</summary>
public sealed class DatabaseRun : IAsyncDisposable
{
    private const int Hosts = 3;
    private const int StoryLines = 120;

    /// <summary>Limit for a move, in addition to the mount: detection, release, fencing and database recovery on a busy
    /// machine.</summary>
    private static readonly TimeSpan MoveTimeout = TimeSpan.FromSeconds(120);

    /// <summary>Within this time a fence agent has switched the host off, unless the limit of six times an hour is
    /// reached.</summary>
    private static readonly TimeSpan FenceTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Time between two moves, in which rows are written.</summary>
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private readonly (string Kind, Func<HostDaemon, CancellationToken, Task> Begin, List<double> Seconds)[] _kinds;
    private readonly DatabaseOptions _options;
    private readonly ClusterOfHosts _cluster;
    private readonly PlugBoard _board;
    private readonly Story _story = new();
    private readonly ResourceObserver _watch;
    private readonly EventFollower _events;
    private readonly RowWriter _writer;
    private readonly List<string> _problems = [];
    private int _confirmed;

    private DatabaseRun(DatabaseOptions options, ClusterOfHosts cluster, string directory, DatabaseFiles files)
    {
        _options = options;
        _cluster = cluster;
        _kinds =
        [
            ("planned move", MoveAsync, []),
            ("daemon killed", (owner, cancellationToken) => owner.KillAsync(cancellationToken), []),
            (
                "network of the host cut",
                (owner, cancellationToken) => owner.Host.CutLinkAsync(LinkDirection.Both, cancellationToken),
                []
            ),
            ("host dead", (owner, cancellationToken) => _board!.CutPowerAsync(owner, cancellationToken), []),
        ];
        _board = new PlugBoard(cluster, directory, files.Image, Tell);
        _watch = new ResourceObserver(
            cluster.Network,
            _story,
            [DatabaseFiles.Server, DatabaseFiles.Disk, .. Sight.Address(DatabaseFiles.Address, "address")],
            DatabaseFiles.ServerNeedsDisk
        );
        _events = new EventFollower(cluster, _story);
        _writer = new RowWriter(cluster.Network, DatabaseFiles.Address);
    }

    /// <summary>Executes a whole run.</summary>
    /// <exception cref="InvalidOperationException">The network, the disk or the database cannot be made
    /// here.</exception>
    public static async Task<DatabaseReport> RunAsync(DatabaseOptions options, CancellationToken cancellationToken)
    {
        var directory = Directory.CreateTempSubdirectory("drcm-database-");
        try
        {
            var files = new DatabaseFiles(directory.FullName, options.Mount);
            var timing = ClusterTiming.Story;
            await using var cluster = await ClusterOfHosts.StartAsync(
                timing,
                files.Text(timing, Hosts),
                files.Prepare,
                cancellationToken,
                Hosts,
                site: files.Site
            );
            await using var run = new DatabaseRun(options, cluster, directory.FullName, files);
            return await run.RunAsync(cancellationToken);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _writer.DisposeAsync();
        _watch.Dispose();
        await _events.DisposeAsync();
        await _board.DisposeAsync();
    }

    private async Task<DatabaseReport> RunAsync(CancellationToken cancellationToken)
    {
        await UntilAsync("the first row", () => Task.FromResult(_writer.Newest is not null), cancellationToken);
        var begun = _cluster.Network.Now;
        for (var move = 0; move < _options.Moves && _problems.Count == 0; move++)
        {
            await UntilAsync("every node is up and everything runs", IsSteadyAsync, cancellationToken);
            await Task.Delay(Calm, cancellationToken);
            await MoveOnceAsync(move + 1, _kinds[move % _kinds.Length], cancellationToken);
            await _board.RestoreAsync(cancellationToken);
            _problems.AddRange(_watch.Violations);
            _problems.AddRange(_cluster.Network.Hosts.SelectMany(ServerLog.Complaints));
        }
        var seconds = (_cluster.Network.Now - begun).TotalSeconds;
        await _writer.EndAsync();
        var there = _problems.Count > 0 ? [] : await _writer.ReadAsync(cancellationToken);
        var lost = there.Count == 0 ? [] : _writer.Written.Where(r => !there.Contains(r.Number)).ToArray();
        if (lost.Length > 0)
            _problems.Add($"{lost.Length} acknowledged rows are not in the table, the first one {lost[0]}");
        return new DatabaseReport(
            seconds,
            _options.Mount.TotalSeconds,
            [.. _kinds.Select(k => new MoveLine(k.Kind, k.Seconds))],
            _board.Fenced,
            _confirmed,
            _writer.Written.Count,
            lost.Length,
            Math.Max(0, there.Count - _writer.Written.Count + lost.Length),
            _watch.Samples,
            _watch.LongestGap.TotalMilliseconds,
            _problems,
            _story.Tail(StoryLines)
        );
    }

    private async Task MoveOnceAsync(
        int number,
        (string Kind, Func<HostDaemon, CancellationToken, Task> Begin, List<double> Seconds) kind,
        CancellationToken cancellationToken
    )
    {
        var owner = _cluster.DaemonOf(_writer.Newest!.Host);
        var since = _cluster.Network.Now;
        Tell($"-- move {number}: {kind.Kind}, from {owner.Name}");
        await kind.Begin(owner, cancellationToken);
        await UntilAsync(
            "a row on another host",
            async () => _writer.Newest.Host != owner.Name || await HelpAsync(owner, since, cancellationToken),
            cancellationToken
        );
        if (_problems.Count > 0)
            return;
        var taken = (_writer.Written.First(r => r.At > since && r.Host != owner.Name).At - since).TotalSeconds;
        kind.Seconds.Add(taken);
        Tell(FormattableString.Invariant($"-- {_writer.Newest.Host} has it after {taken:0.0} s"));
    }

    /// <summary>Does what <c>drcm status</c> advises without a fence agent: switches the host off, and confirms
    /// that.</summary>
    /// <returns>False: this did not bring the database back.</returns>
    private async Task<bool> HelpAsync(HostDaemon owner, TimeSpan since, CancellationToken cancellationToken)
    {
        var other = _cluster.Daemons[owner.Host.Number % Hosts];
        if (
            _cluster.Network.Now - since < FenceTimeout
            || await ClusterOfHosts.TryStatusAsync(other, cancellationToken) is not { } status
            || !status.Slots.Any(s => s.Phase == SlotPhase.Unknown && s.Owner == owner.Name)
        )
            return false;
        await _board.CutPowerAsync(owner, cancellationToken);
        try
        {
            var answer = await other.Control.CommandAsync(
                new ConfirmDownRequest(owner.Name, "its plug is out"),
                cancellationToken
            );
            if (answer.Outcome == CommandOutcome.Committed)
                _confirmed++;
            Tell($"{owner.Name} was switched off by hand: {answer.Outcome} {string.Join("; ", answer.Lines)}");
        }
        catch (ControlException e)
        {
            Tell($"{owner.Name} was switched off by hand, and nobody hears of it: {e.Message}");
        }
        return false;
    }

    /// <summary>Moves the database to the next host by command.</summary>
    private async Task MoveAsync(HostDaemon owner, CancellationToken cancellationToken)
    {
        var target = _cluster.Daemons[owner.Host.Number % Hosts].Name;
        try
        {
            var answer = await owner.Control.CommandAsync(
                new ResourceMoveRequest(DatabaseFiles.Slot, target),
                cancellationToken
            );
            if (answer.Outcome != CommandOutcome.Committed)
                _problems.Add($"the move to {target} was refused: {string.Join("; ", answer.Lines)}");
        }
        catch (ControlException e)
        {
            _problems.Add($"the move to {target} could not be asked for: {e.Message}");
        }
    }

    private async Task<bool> IsSteadyAsync()
    {
        foreach (var daemon in _cluster.Daemons)
        {
            if (
                await Operator.AttendAsync(daemon, CancellationToken.None) is not { } status
                || status.Slots.IsEmpty
                || status.Nodes.Any(n => n.Status != NodeStatus.Up)
                || status.Slots.Any(s => s.Phase != SlotPhase.Started)
            )
                return false;
        }
        return true;
    }

    private async Task UntilAsync(string what, Func<Task<bool>> condition, CancellationToken cancellationToken)
    {
        var since = _cluster.Network.Now;
        while (_problems.Count == 0 && !await condition())
        {
            if (_cluster.Network.Now - since > _options.Mount + MoveTimeout)
                _problems.Add(await _cluster.TellAsync($"not in time: {what}", cancellationToken));
            await Task.Delay(PollInterval, cancellationToken);
        }
    }

    private void Tell(string what)
    {
        _story.Tell(_cluster.Network.Now, what);
        _options.Progress?.Invoke(FormattableString.Invariant($"{_cluster.Network.Now.TotalSeconds, 8:0.0}  {what}"));
    }
}
