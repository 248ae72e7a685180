using Drcm.Simulation.Cluster.Hosts;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;

namespace Drcm.Simulation.Cluster;

/// <summary>Checks that exclusive resources are active on one host at most. This holds for the thing itself, and for
/// its nickname, which may have named another thing before. Some overlaps are documented as not preventable. They are
/// listed by reason, and are violations only if they last longer than documented.</summary>
internal sealed class Overlaps(World world)
{
    private readonly SortedDictionary<string, TimeSpan> _open = new(StringComparer.Ordinal);
    private ClusterState? _checked;
    private bool _isGroupSplit;

    /// <summary>The longest documented overlap for each reason.</summary>
    public SortedDictionary<string, TimeSpan> NotCovered { get; } = new(StringComparer.Ordinal);

    public void Check(WorldHost[] hosts)
    {
        foreach (var key in _open.Count == 0 ? [] : _open.Keys.ToArray())
            Check(key, hosts);
        var mayBeSplit = _isGroupSplit || !ReferenceEquals(_checked, world.Truth) || hosts.Any(h => h.IsTouched);
        foreach (var host in hosts)
        {
            if (!host.IsTouched)
                continue;
            host.IsTouched = false;
            foreach (var (thing, row) in host.Machine.Present)
            {
                if (!row.IsExclusive || !host.IsActive(row))
                    continue;
                Check(thing, hosts);
                Check(row.Id.Nickname, hosts);
            }
        }
        if (!mayBeSplit)
            return;
        (_isGroupSplit, _checked) = (false, world.Truth);
        foreach (var group in world.InForce.Groups)
            CheckGroup(group, hosts);
    }

    /// <summary>All exclusive members of a group must be active on one host. After a change of the configuration, they
    /// may need some time for that.</summary>
    private void CheckGroup(GroupDefinition group, WorldHost[] hosts)
    {
        if (
            world.Truth.Slots.Values.Any(s =>
                group.Members.Contains(s.Id.Resource) && s.Token <= world.Truth.ConfiguredAt
            )
        )
            return;
        var holders = hosts
            .Where(h =>
                h.Machine.Present.Values.Any(r => r.IsExclusive && group.Members.Contains(r.Id) && h.IsActive(r))
            )
            .ToArray();
        _isGroupSplit |= holders.Length > 1;
        if (holders.Length < 2 || holders.Any(h => group.Members.Any(m => h.WhyNotCovered(m) is not null)))
            return;
        world.Fail($"{group.Name} is on {string.Join(" and ", holders.Select(h => h.Id))}");
    }

    /// <param name="key">Identity of the thing that runs, or its nickname.</param>
    private void Check(string key, WorldHost[] hosts)
    {
        var holders = 0;
        string? excuse = null;
        foreach (var host in hosts)
        {
            if (ActiveOn(host, key) is not { } row)
                continue;
            holders++;
            excuse ??= host.WhyNotCovered(row.Id);
        }
        if (holders < 2)
        {
            _open.Remove(key);
            return;
        }
        if (excuse is null)
        {
            world.Fail(
                $"{key} is active on "
                    + $"{string.Join(" and ", hosts.Where(h => ActiveOn(h, key) is not null).Select(h => h.Id))}"
            );
            return;
        }
        if (_open.TryAdd(key, world.Now))
            world.Say($"!!! {key} is active twice: {excuse}");
        var lasted = world.Now - _open[key] + World.Step;
        if (!NotCovered.TryGetValue(excuse, out var longest) || lasted > longest)
            NotCovered[excuse] = lasted;
    }

    private static ResourceDefinition? ActiveOn(WorldHost host, string key)
    {
        foreach (var (thing, row) in host.Machine.Present)
        {
            if ((thing == key || row.Id.Nickname == key) && host.IsActive(row))
                return row;
        }
        return null;
    }
}
