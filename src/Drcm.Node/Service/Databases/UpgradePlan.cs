using Drcm.Node.Replicas.Databases;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Decisions.Databases;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Replicas.Databases.Takeovers;
using Drcm.StateMachine.State.Rules;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Node.Service.Databases;

/// <summary>The steps of a major upgrade. Until the one entry that has the new row, each start of the database is one
/// of the former version; after it, the nodes need no job.</summary>
internal sealed class UpgradePlan : IJobPlan
{
    private readonly Job _job;
    private readonly PrimaryJobSteps _ofPrimary;
    private readonly DatabaseDefinition _row;
    private readonly DatabaseLine _line;
    private readonly UpgradeGoal _goal;
    private readonly string _primary;
    private readonly bool _isCheck;
    private readonly Dictionary<string, UpgradeFacts> _facts = new(StringComparer.Ordinal);
    private UpgradeFacts? _upgraded;

    /// <exception cref="JobException">No upgrade can be done now.</exception>
    public UpgradePlan(Job job, ClusterStatus status, NodeSnapshot seen, UpgradeRequest request)
    {
        var (id, slot) = (job.Database, job.SlotIn(status));
        (_job, _ofPrimary, _isCheck) = (job, new PrimaryJobSteps(job, slot), request.Job == DatabaseJobs.CheckUpgrade);
        if (!int.TryParse(request.MajorVersion, NumberStyles.None, CultureInfo.InvariantCulture, out var version))
            throw new JobException(
                RefusalCode.Invalid,
                $"'{request.MajorVersion}' is no major version; write for example 18"
            );
        _line = job.LineIn(status) ?? throw NotYet($"{id} is stopped by an operator; see drcm why {id}");
        if (_line.Primary is not { } primary || !seen.State.Databases.TryGetValue(id.Nickname, out var database))
            throw NotYet(_line.WhyNoPrimary ?? $"{id} has no primary at this moment");
        var topology = Topology.Of(seen.State.Definition!).Slots[slot];
        (_row, _primary) = ((DatabaseDefinition)topology.Resource, primary);
        _goal = new UpgradeGoal(version, database.Last.At.Value);
        Nodes = [.. _line.Copies.Select(copy => copy.Node)];
        if (RestoredCopy.WhyNot(database, DatabaseViews.Of(seen.State, seen.View, topology)) is { } why)
            throw NotYet(why);
        if (Nodes.FirstOrDefault(node => Maintenance.Covers(seen.State, id, new NodeId(node))) is { } held)
            throw new JobException(RefusalCode.Maintenance, $"{held} is in maintenance; see drcm maintenance off");
        if (_line.Copies.FirstOrDefault(copy => copy.Node != primary && !Follows(copy)) is { } missing)
        {
            throw NotYet(
                $"{missing.Node} does not follow the primary, so it cannot be checked; "
                    + $"see {id.Kind.Command("status")}, or take that node out of the database in cm.cfg"
            );
        }
    }

    public ImmutableArray<string> Nodes { get; }

    private string Cluster => _facts[_primary].Cluster;

    private string[] Replicas => [.. Nodes.Where(node => node != _primary)];

    private DatabaseState? Record => _job.State.Databases.GetValueOrDefault(_row.Id.Nickname);

    private bool IsDecided => _upgraded is { } upgraded && Record?.Loss?.Copy == upgraded.Copy;

    private bool PausesClients => _row.BeforeMove.Length > 0 && _job.State.Level >= FeatureLevel.Fifth;

    private string Undecided => $"{_row.Id} continues with {_row.Cluster}";

    private string[] Plan =>
        [
            $"All servers stop, and {_primary} upgrades its data: clients get errors"
                + (PausesClients ? ", unless before_move pauses them. " : ". ")
                + $"After a failure, {Undecided}.",
            $"The point of no return: cm.cfg gets {Cluster} for {_row.Cluster}, and {_primary} starts the new version.",
            Replicas.Length == 0
                ? $"warning: {_row.Id} has no replica, so only a backup is the way back."
                : $"{string.Join(", ", Replicas)}: all data are copied again, and {_row.Cluster} stays "
                    + "as the way back. "
                    + (
                        _row.IsStrict
                            ? "Commits wait for the copies."
                            : $"Until the first copy is complete, only {_primary} has new rows."
                    ),
        ];

    private IEnumerable<string> Warnings =>
        _facts.Values.SelectMany(facts => facts.Warnings).Distinct(StringComparer.Ordinal).Select(w => $"warning: {w}");

    public async IAsyncEnumerable<JobStep> StepsAsync()
    {
        if (_facts.Count == 0)
            await InspectAsync();
        foreach (var node in Replicas.Prepend(_primary))
        {
            yield return new($"{node} makes the empty cluster {Cluster}, and checks it.", () => PrepareAsync(node))
            {
                UndoAsync = () => DiscardAsync(node),
            };
        }
        if (_isCheck)
        {
            yield return new("The nodes remove these clusters.", DiscardAsync);
            yield break;
        }
        yield return new(string.Join('\n', Warnings.Concat(Plan)), UpgradeAsync)
        {
            UndoAsync = _ofPrimary.UntilServingAsync,
        };
        yield return new($"{_primary} becomes the primary.", _ofPrimary.UntilServingAsync);
    }

    public Task<ImmutableArray<string>> ResultAsync() =>
        Task.FromResult<ImmutableArray<string>>(
            _isCheck
                ?
                [
                    $"All checks have passed, and {_row.Id} is unchanged. The upgrade would do this:",
                    .. Plan,
                    .. Warnings,
                ]
                :
                [
                    $"Done. {Record?.Last.Node} is the primary of {_row.Id} with {Cluster}. "
                        + $"{_row.Id.Kind.Command("status")} shows how the other nodes copy its data.",
                    .. _facts[_primary].Tasks,
                    .. _upgraded!.Tasks,
                    $"When you need no way back any more, delete {_row.Cluster} on each node. "
                        + $"Never start it on {_primary}.",
                ]
        );

    private static JobException NotYet(string why) => new(RefusalCode.NotYet, why);

    /// <summary>A replica that has just connected, or that answers late, knows no delay.</summary>
    private static bool Follows(CopyLine copy) =>
        copy is { Role: ReplicaRole.Standby, Copied: null } && (copy.IsAwaited || copy.DelayMs is not null);

    private async Task InspectAsync()
    {
        try
        {
            foreach (var node in Replicas.Prepend(_primary))
            {
                await _job.OnAsync(node, NodeJobStep.Hold);
                _facts[node] = await OnAsync(node, NodeJobStep.InspectUpgrade);
            }
        }
        finally
        {
            // A plan may be all that is wanted.
            await _job.TellAsync(Nodes, NodeJobStep.Release);
        }
        if (Nodes.FirstOrDefault(node => _facts[node].Cluster != Cluster) is { } other)
            throw NotYet($"{other} has another version of {_row.Cluster} than {_primary}; repeat the command");
        _ = NewFile();
    }

    private string NewFile() =>
        UpgradedFile.Of(_job.Configuration, _job.State, _row, Cluster, _facts[_primary].Programs)
        ?? throw NotYet(
            "cm.cfg of this node is not the configuration in force; apply it, or restore it, and repeat the command"
        );

    private async Task<UpgradeFacts> OnAsync(string node, NodeJobStep step) =>
        (await _job.OnAsync(node, step, goal: _goal)).Upgrade ?? throw NotYet($"drcmd on {node} has restarted");

    private async Task PrepareAsync(string node)
    {
        try
        {
            _facts[node] = await OnAsync(node, NodeJobStep.PrepareUpgrade);
        }
        catch (JobException)
        {
            await DiscardAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    private Task DiscardAsync() => Task.WhenAll(Nodes.Select(DiscardAsync));

    private Task DiscardAsync(string node) => _job.OnAsync(node, NodeJobStep.DiscardUpgrade);

    private async Task UpgradeAsync()
    {
        await _job.OnAsync(_primary, NodeJobStep.Flush);
        if (Stops.EndsServers(_job.State, _row.Id))
            throw NotYet($"an operator has stopped {_row.Id} meanwhile");
        if (Record?.Last.At.Value != _goal.After)
            throw NotYet("the primary has changed meanwhile; repeat the command");
        _job.Cancellation.ThrowIfRequested();
        if (PausesClients)
            await _job.OnAsync(_primary, NodeJobStep.PauseClients);
        try
        {
            await _ofPrimary.WhileStoppedAsync(async () =>
            {
                _job.Cancellation.ThrowIfRequested();
                _upgraded = await OnAsync(_primary, NodeJobStep.Upgrade);
                _job.Cancellation.PassPointOfNoReturn();
                await _job.CommandAsync(
                    new DatabaseUpgradedRequest(
                        _row.Id.Nickname,
                        _primary,
                        _upgraded.Copy,
                        _upgraded.Position,
                        _goal.After,
                        NewFile()
                    )
                );
            });
        }
        catch (JobException e)
        {
            // The entry may be committed although its answer is missing.
            var outcome =
                _upgraded is null ? Undecided
                : IsDecided ? $"{_row.Id} is upgraded, and starts by itself"
                : $"{Undecided}, unless drcm config history shows {Cluster}";
            throw new JobException(e.Code, $"{e.Message}\n{outcome}");
        }
        // This node may apply the entry later than the leader has answered.
        await _job.UntilAsync(NodeJobSteps.HoldTime, _ => IsDecided ? null : "this node has not read of the upgrade");
    }
}
