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
    /// <param name="read">Gives a property of a unit; null: it is unknown.</param>
    public async Task<string?> WhyDeadAsync(Func<string, string, Task<string?>> read)
    {
        var started = All.Intersect(Wanted, StringComparer.Ordinal).ToImmutableArray();
        foreach (var part in (started.IsEmpty ? All : started).Order(StringComparer.Ordinal).Take(CountMax))
        {
            var state = await read(part, "ActiveState");
            // A oneshot unit that has finished is inactive, as is a part that nobody has started.
            if (state is "failed" or "deactivating"
                || (state == "inactive" && !started.IsEmpty && await read(part, "Type") != "oneshot"))
                return $"{part} is {state}";
        }
        return null;
    }
}
