namespace Drcm.Chaos.Files;

/// <summary>Another cm.cfg that is applied while faults are active.</summary>
/// <param name="At">Share of the faults' time after which it is applied.</param>
/// <param name="Through">Number of the node that is asked first.</param>
internal sealed record FileChange(ClusterFile File, double At, int Through);

/// <summary>Chooses files from a seed alone. Faults use other random numbers, so a seed gives the same faults with and
/// without new files.</summary>
internal sealed class FileSchedule(int seed, ClusterFile first)
{
    /// <summary>Share of the steps that have a new file.</summary>
    private const double Share = 0.5;

    private const double LeavingShare = 0.2;
    private const double ReturnShare = 0.6;
    private const int GroupsMax = 3;
    private const int Salt = 0x2d7c1b;

#pragma warning disable CA5394 // The schedule must be repeatable, not secret.
    private readonly Random _random = new(seed ^ Salt);
    private ClusterFile _newest = first;

    /// <returns>Null: this step has no new file.</returns>
    public FileChange? Next()
    {
        if (_random.NextDouble() >= Share)
            return null;
        var groups = _newest.Groups;
        int[] changing = [.. Enumerable.Range(0, groups.Length).Where(g => groups[g].Choices.Length > 1)];
        _random.Shuffle(changing);
        var chosen = _newest.Chosen;
        foreach (var group in changing.Take(_random.Next(1, GroupsMax + 1)))
        {
            var others = groups[group].Choices.Length - 1;
            chosen = chosen.SetItem(group, (chosen[group] + _random.Next(1, others + 1)) % (others + 1));
        }
        var away = _newest.Away;
        if (_random.NextDouble() < (away == 0 ? LeavingShare : ReturnShare))
            away = away == 0 ? _random.Next(1, _newest.Hosts + 1) : 0;
        _newest = _newest with { Chosen = chosen, Away = away };
        return new FileChange(_newest, _random.NextDouble(), _random.Next(1, _newest.Hosts + 1));
    }
#pragma warning restore CA5394
}
