using Drcm.StateMachine.Configuration.Model.Keys;

namespace Drcm.StateMachine.Configuration.Model;

/// <summary>Decides what a changed row of cm.cfg means for a resource that was started with the former row. For
/// columns, this depends on the kind of the resource; for options, on <see cref="ConfigKey.Change"/>.</summary>
/// <remarks>There are three results. Another resource: the running one is stopped with the row of its start, then the
/// new one starts. From the next start on: the running resource keeps its former value. At once: the new value applies,
/// and nothing is stopped or started.</remarks>
public static class ChangedRow
{
    /// <summary>The row that a running resource uses: the row of its start, with those values of the new one that take
    /// effect at once. Scripts, their options and the stop program stay those of the start, because they match
    /// it.</summary>
    public static ResourceDefinition WhileRunning(ResourceDefinition started, ResourceDefinition row)
    {
        if (started.IsAnotherThan(row))
            return started;
        var running = started.Updated(row) with
        {
            // Other nodes have computed the release budget from the former values, so the stricter of both values
            // applies.
            IsExclusive = started.IsExclusive || row.IsExclusive,
            StopTimeout = started.StopTimeout.Time > row.StopTimeout.Time ? started.StopTimeout : row.StopTimeout,
        };
        return OptionKeys
            .All.Where(k => k.Change == KeyChange.AtOnce)
            .Aggregate(running, (to, key) => key.Copy(row, to));
    }

    /// <summary>Whether a start may succeed with the new row although it failed with the former one. Options that only
    /// decide on which node the resource runs make no difference.</summary>
    public static bool IsAnotherStart(ResourceDefinition former, ResourceDefinition row) =>
        OptionKeys.OfPlacement.Aggregate(row, (to, key) => key.Copy(former, to)) != former;
}
