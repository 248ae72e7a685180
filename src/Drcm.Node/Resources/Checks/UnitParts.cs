namespace Drcm.Node.Resources.Checks;

/// <summary>Debian's <c>postgresql.service</c> has no process, and stays active when its databases have died. Such a
/// unit is judged by the units that are <c>PartOf</c> it, as <c>service.sh</c> does.</summary>
/// <param name="Wanted">The units that it starts.</param>
/// <param name="All">The units that are part of it.</param>
internal sealed record UnitParts(ImmutableArray<string> Wanted, ImmutableArray<string> All)
{
    /// <summary>Each needs a call in each interval of the check.</summary>
    private const int CountMax = 32;

    /// <summary>A sentence about the first part that has died; null: none has.</summary>
    /// <param name="read">Gives the state of a unit; null: it is unknown.</param>
    public async Task<string?> WhyDeadAsync(Func<string, Task<PartState?>> read)
    {
        var started = All.Intersect(Wanted, StringComparer.Ordinal).ToImmutableArray();
        foreach (var part in (started.IsEmpty ? All : started).Order(StringComparer.Ordinal).Take(CountMax))
        {
            if (await read(part) is not (var state, var isDone))
                continue;
            // A part that nobody has started is inactive, too.
            if (state is "failed" or "deactivating" || (state == "inactive" && !isDone && !started.IsEmpty))
                return $"{part} is {state}";
        }
        return null;
    }
}

/// <param name="IsDoneIfInactive">It is a oneshot unit, or its condition has said that it is not to start.</param>
internal sealed record PartState(string State, bool IsDoneIfInactive);
