namespace Drcm.StateMachine.Reconciliation;

/// <summary>What an operator can do about a stop that keeps failing.</summary>
public enum StopHelp
{
    /// <summary>Stop the resource by its present row of cm.cfg, because the row by which it was started has a wrong
    /// stop command.</summary>
    WithNewRow,

    /// <summary>The operator has seen that the resource is stopped on this node.</summary>
    IsStopped,
}

/// <summary>A resource that could not be stopped on this node.</summary>
/// <param name="Detail">Text of the newest failed stop.</param>
/// <param name="HasNewRow">cm.cfg now has another row for the resource than the one by which it was started.</param>
public sealed record UnstoppedResource(ResourceId Resource, string Detail, bool HasNewRow);

/// <content>A stop that keeps failing waits for an operator.</content>
public partial class Reconciler
{
    public ImmutableArray<UnstoppedResource> Unstopped =>
        [
            .. Awake
                .Where(r => r.StopFailures > 0)
                .Select(r => new UnstoppedResource(r.Id, r.StopProblem ?? "", HasNewRow(r))),
        ];

    /// <summary>Carries out an operator's help. Call <see cref="Step"/> after it.</summary>
    /// <param name="by">The operator, for the log.</param>
    /// <returns>Why nothing was done; null: the help was accepted.</returns>
    public string? Help(TimeSpan now, ResourceId id, StopHelp help, string by, IReconcilerEffects effects)
    {
        if (!_resources.TryGetValue(id, out var resource) || resource.StopFailures == 0)
            return $"{_self} has no failed stop of {id}";
        _sameSteps = 0;
        if (help == StopHelp.IsStopped)
        {
            if (resource.Action is not null)
                return $"{_self} is trying to stop {id} once more; ask again when that has ended";
            BeStopped(resource, resource.Token, $"confirmed by {by}", effects);
            return null;
        }
        if (!HasNewRow(resource))
            return $"cm.cfg has no other row for {id} than that of its start; correct its stop command there, "
                + "and bring it into force with 'drcm config apply FILE'";
        resource.BeHere(resource.Row);
        resource.NextStop = now;
        effects.Note($"{id} is stopped with its new row from here on, as {by} requested");
        return null;
    }

    private bool HasNewRow(LocalResource resource) =>
        resource.ConfiguredAt == _configuredAt && resource.Started is { } started && started != resource.Row;
}
