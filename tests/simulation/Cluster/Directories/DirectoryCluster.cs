using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Simulation.Cluster.Directories;

/// <summary>Clusters with one address and a directory that follows it, and their random stories.</summary>
internal static class DirectoryCluster
{
    /// <summary>These verbs change rows that such a cluster does not have.</summary>
    private static readonly string[] OfOtherRows = ["apply", "edit", "change-row", "end-program"];

    /// <summary>What takes their place: whatever changes the owner or interrupts a push.</summary>
    private static readonly string[] Instead = ["move", "move", "move", "restart", "reboot", "wipe"];

    public static SlotId Slot { get; } = new(new ResourceId(ResourceKind.Ip, "web"), new NodeId("n1"));

    /// <summary>The address is at home on n1. All other nodes back it up, except for a witness in every third cluster.
    /// Every fifth row is a <c>copy</c>. Every seventh cluster has a list instead, and only n2 as a backup.</summary>
    public static ClusterDefinition Of(ulong seed, int nodes)
    {
        var text = new StringBuilder("[CM_SERVER]\nudpport = 53897\ntcpport = 53897\ninitdead = 3\n");
        text.Append("[CM_IPADDRS]\nweb, 10.0.0.101, 24, eth0, /x/ip.sh\n");
        var isList = seed % 7 == 6;
        if (!isList)
            text.Append($"[CM_REPLICATION]\nwww, ip:web, /srv/www, {(seed % 5 == 0 ? "copy" : "mirror")}, every=1\n");
        for (var n = 1; n <= nodes; n++)
        {
            text.Append($"[CM_NODE]\nnodename = n{n}\nhostname = h{n}\nkeep_alive_ip = 10.0.0.{n}\n");
            text.Append(
                n == 1 ? "node_floating_ip_addrs = web\n"
                : n == 3 && seed % 3 == 0 ? "witness = 1\n"
                : n > 2 && isList ? ""
                : "node_backup_floating_ip_addrs = n1:web\n"
            );
        }
        return WorldCluster.Read(text.ToString());
    }

    /// <summary>Without <c>--pair</c> and <c>--nodes</c>, every fourth cluster is a pair.</summary>
    public static ClusterStory StoryOf(ulong seed, ClusterOptions options)
    {
        var random = new SplitMix64(seed ^ 0x510E527F);
        var isPair = options.IsPair || (options.Nodes is null && seed % 4 == 0);
        var story = ClusterStory.Of(seed, options.Nodes ?? 3 + random.Below(2), options.Faulty, isPair);
        return story with
        {
            Shape = isPair ? ClusterStory.DirectoryPair : ClusterStory.Directory,
            // Longer pauses let pushes complete between the faults.
            Steps =
            [
                .. story.Steps.Select(step =>
                    step with
                    {
                        After = step.After * (1 + random.Below(3)),
                        Verb = OfOtherRows.Contains(step.Verb) ? Instead[random.Below(Instead.Length)] : step.Verb,
                    }
                ),
            ],
        };
    }
}
