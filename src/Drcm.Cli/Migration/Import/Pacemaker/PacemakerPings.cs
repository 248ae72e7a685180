using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>Pacemaker asks machines outside of the cluster with a clone on every node, and rules keep resources off a
/// node that reaches none of them. <c>link_check</c> does the same for floating addresses and what moves with
/// them.</summary>
internal static class PacemakerPings
{
    private const string Parameters = "instance_attributes";

    private static readonly string[] Agents = ["ping", "pingd"];

    /// <param name="hasAddress">True if a floating address runs with the resource of this ID.</param>
    public static void Add(CibElement configuration, ImportedCluster cluster, Func<string, bool> hasAddress)
    {
        foreach (var clone in configuration.All("clone").Where(c => c.Children.Any(p => Agents.Contains(p["type"]))))
        {
            var agent = clone.Children.First(p => Agents.Contains(p["type"]));
            var attribute = agent.Peek(Parameters, "name") ?? "pingd";
            var machines = (agent.Peek(Parameters, "host_list") ?? "").Split(
                ' ',
                StringSplitOptions.RemoveEmptyEntries
            );
            var rules = configuration
                .All("rsc_location")
                .Where(l => IsAbout(l, attribute) && hasAddress(l["rsc"]))
                .ToArray();
            if (rules.Length == 0 || machines.Length == 0)
                continue;
            if (!Array.TrueForAll(machines, m => IPAddress.TryParse(m, out _)))
                continue;
            cluster.Server.Add($"link_check = {string.Join(", ", machines)}");
            cluster.Carry(
                $"{string.Join(", ", rules.Select(r => r.Id))}, which ask {string.Join(' ', machines)}, "
                    + "as link_check"
            );
            foreach (var rule in rules)
                PacemakerLocations.Settle(rule);
            clone.Settle();
            Settle(agent);
        }
    }

    /// <summary>Marks how often the agent asks, because drcm has times of its own.</summary>
    private static void Settle(CibElement agent)
    {
        agent.Settle("class", "provider", "type");
        foreach (var operation in agent.All("op"))
            operation.Settle("name", "interval", "timeout");
        foreach (var option in (string[])["name", "host_list", "dampen", "multiplier", "attempts", "timeout"])
            agent.Take(Parameters, option);
    }

    /// <summary>True for a rule that only keeps the resource off nodes without contact.</summary>
    private static bool IsAbout(CibElement location, string attribute) =>
        location.Children is [{ Name: "rule", Children.IsEmpty: false } rule]
        && rule["score"] == "-INFINITY"
        && rule.Children.All(e => e.Name == "expression" && e["attribute"] == attribute);
}
