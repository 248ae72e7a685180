using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>Chooses the fence agent of each node. Pacemaker may use several devices for one node, and drcm uses
/// one.</summary>
internal sealed class PacemakerFences(CibElement configuration, ImportedCluster cluster)
{
    private readonly ImmutableArray<PacemakerDevice> _devices =
    [
        .. configuration.All("primitive").Where(p => p["class"] == "stonith").Select(p => new PacemakerDevice(p)),
    ];

    /// <param name="reboots">True if the cluster resets nodes rather than switching them off.</param>
    /// <param name="isEnabled">False for <c>stonith-enabled=false</c>.</param>
    public void Add(bool reboots, bool isEnabled)
    {
        var choices = (
            from node in cluster.Nodes
            let devices = _devices.Where(d => d.IsUsable && d.Reaches(node)).ToArray()
            select (Node: node, Devices: devices, Chosen: Chosen(node, devices))
        ).ToArray();
        var isFencedPair = isEnabled && choices.Length == 2 && _devices.Length > 0;
        var breaksTie = isFencedPair && Array.TrueForAll(choices, c => c.Chosen is { EndsHost: true });
        if (isFencedPair)
            TieBreaker(breaksTie);
        foreach (var (at, (node, devices, device)) in choices.Index())
        {
            if (device is null)
                continue;
            cluster.Nodes[at] = node with { Fence = device.LineFor(node, reboots, breaksTie) };
            cluster.Carry($"stonith {device.Id} as fence of {node.Name}");
            foreach (var other in devices.Where(d => d != device))
                cluster.Leave(
                    $"stonith {other.Id} of {node.Name}: a node has one fence agent, and this one has "
                        + $"{device.Agent}; a program of your own can call both (docs/fencing.md)"
                );
        }
        if (cluster.Nodes.Exists(n => !n.Fence.IsEmpty))
            cluster.Leave(
                "fence devices: drcm asks them only when it fences; to notice a broken one, run its agent "
                    + "with action=monitor regularly"
            );
        foreach (var constraint in configuration.All("rsc_location"))
            Settle(constraint);
    }

    /// <summary>Two nodes of Pacemaker settle a network split by fencing. By default, drcm would ask the router, which
    /// both may reach.</summary>
    private void TieBreaker(bool canFence)
    {
        if (!canFence)
        {
            cluster.Leave(
                "tie-breaker: not every node has one device that switches it off, so the router decides instead of "
                    + "fencing. If both nodes reach the router but not each other, resources run twice; add a witness"
            );
            return;
        }
        cluster.Server.Add("# A node continues alone only after it has switched its partner off.");
        cluster.Server.Add("arbitration_ip = none");
        cluster.Carry(
            "fencing as the tie-breaker of two nodes (arbitration_ip = none): a fenced host is not rebooted, "
                + "and stays off until you switch it on"
        );
    }

    /// <summary>The device of the first level that needs no second one. One of two power supplies switches nothing
    /// off.</summary>
    private PacemakerDevice? Chosen(ImportedNode node, PacemakerDevice[] devices)
    {
        var levels = configuration
            .All("fencing-level")
            .Where(l => l["target"] == node.Hostname || l["target"].Split('.')[0] == node.Name)
            .OrderBy(l => CibScore.Of(l["index"]))
            .ToArray();
        if (levels.Length == 0)
            return devices.FirstOrDefault();
        foreach (var level in levels)
        {
            if (Array.Find(devices, d => d.Id == level["devices"]) is not { } device)
                continue;
            level.Settle("target", "index", "devices");
            return device;
        }
        return null;
    }

    /// <summary>A constraint of a device says which node uses it. Here, any node may have to; but none fences
    /// itself.</summary>
    private void Settle(CibElement constraint)
    {
        if (_devices.FirstOrDefault(d => d.Id == constraint["rsc"]) is not { } device)
            return;
        PacemakerLocations.Settle(constraint);
        var node = cluster.Nodes.Find(n => n.Hostname == constraint["node"]);
        if (node is null || !constraint["score"].StartsWith('-') || !device.Reaches(node))
            cluster.Leave(
                $"{constraint.Name} {constraint.Id}: any node may have to fence; make sure that all reach "
                    + $"the device of {device.Id}"
            );
    }
}
