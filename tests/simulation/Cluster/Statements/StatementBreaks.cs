using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Forecasts;
using Drcm.StateMachine.Views.History;
using Drcm.StateMachine.Views.Status;

namespace Drcm.Simulation.Cluster.Statements;

/// <summary>Nodes that say something false on purpose. Each must be caught by the check that it names.</summary>
internal static class StatementBreaks
{
    public static SortedDictionary<string, (string Check, string Story, StatementRules Rules)> All { get; } =
        new(StringComparer.Ordinal)
        {
            ["up-by-the-log"] = ("up", "full-disk-and-loss", Nodes(node => node with { SilentMs = null })),
            ["running-by-the-log"] = (
                "running",
                "full-disk-and-loss",
                Of(status =>
                    status with
                    {
                        Slots = [.. status.Slots.Select(slot => slot with { IsUnconfirmed = false })],
                    }
                )
            ),
            ["healthy-with-a-full-disk"] = (
                "healthy",
                "full-disk-and-loss",
                Of(status =>
                    status with
                    {
                        Trouble = null,
                        Databases = [],
                        Nodes =
                        [
                            .. status.Nodes.Select(node =>
                                node with
                                {
                                    Status = NodeStatus.Up,
                                    Trouble = null,
                                    Standby = default,
                                    ExpiredBy = [],
                                }
                            ),
                        ],
                    }
                )
            ),
            ["healthy-with-a-hung-disk"] = (
                "healthy",
                "hung-disk-and-loss",
                Nodes(node => node with { Trouble = null })
            ),
            ["old-reports-are-current"] = ("current", "link-between-sites", Databases(AsCurrent)),
            ["metrics-of-old-reports"] = (
                "metric",
                "link-between-sites",
                new()
                {
                    Metrics = (status, seen) => ReplicaStatus.AllReadings(Databases(AsCurrent).Status(status), seen),
                }
            ),
            ["always-in-doubt"] = ("in doubt", "wish-and-remedy", Databases(d => d with { IsUncertain = true })),
            ["margin-by-the-log"] = (
                "may fail now",
                "broken-link-and-loss",
                new() { MayFail = s => s.Nodes.Count(node => node.Status == NodeStatus.Up) - (s.Nodes.Length / 2) - 1 }
            ),
            ["every-replica-takes-over"] = (
                "takes over",
                "broken-link-and-loss",
                Databases(line => line with { Successors = [.. line.Copies.Select(copy => copy.Node)] })
            ),
            ["losses-in-turn"] = (
                "forecast",
                "site-is-lost",
                new()
                {
                    Loss = (forecast, nodes) => nodes.Select(n => forecast.After(new WhatIf.NodeLost(n))).ToList()[^1],
                }
            ),
            ["outage-from-its-event"] = (
                "outage",
                "network-outage",
                new() { Outages = (all, subject) => all.Of(subject).Select(o => o with { Silence = default }) }
            ),
            ["outage-without-repairs"] = (
                "outage",
                "slow-repair",
                new() { Outages = (all, subject) => all.Of(subject).Where(o => o.Cause != Outages.RepairCause) }
            ),
            ["blames-the-disk"] = ("cause", "broken-link-and-loss", Nodes(node => node with { Trouble = node.Doubt })),
            ["standby-without-a-remedy"] = (
                "not healthy",
                "wish-and-remedy",
                new() { Remedy = finding => finding.Code == "standby" ? "" : finding.Remedy }
            ),
            ["each-node-for-itself"] = ("the same", "sites-apart", new() { Shared = (own, _) => own }),
            ["why-by-the-log"] = ("runs on", "sites-apart", new() { WhyKnows = status => status with { Slots = [] } }),
            ["why-without-doubts"] = (
                "takes it",
                "one-way-link-and-loss",
                new()
                {
                    WhyKnows = status =>
                        status with
                        {
                            Nodes = [.. status.Nodes.Select(n => n with { HeardMs = null })],
                        },
                }
            ),
            ["always-offers-to-clear"] = (
                "type",
                "reboot-in-maintenance",
                Offers(incident => [$"drcm resource clear {incident.Subject}", "drcm maintenance off"])
            ),
            ["alert-omits-the-maintenance"] = ("type", "reboot-in-maintenance", Offers(_ => ["drcm status"])),
            ["remedy-for-another-node"] = (
                "remedy",
                "wish-and-remedy",
                new() { Remedy = finding => finding.Remedy.Replace("n2", "n1", StringComparison.Ordinal) }
            ),
        };

    private static StatementRules Of(Func<ClusterStatus, ClusterStatus> change) => new() { Status = change };

    private static StatementRules Offers(Func<Incident, ImmutableArray<string>> commands) =>
        new() { Help = (incident, _) => new("", commands(incident)) };

    private static StatementRules Nodes(Func<NodeLine, NodeLine> change) =>
        Of(status => status with { Nodes = [.. status.Nodes.Select(change)] });

    private static StatementRules Databases(Func<DatabaseLine, DatabaseLine> change) =>
        Of(status => status with { Databases = [.. status.Databases.Select(change)] });

    private static DatabaseLine AsCurrent(DatabaseLine line) =>
        line with
        {
            Copies = [.. line.Copies.Select(copy => copy with { Behind = copy.Behind ?? 0 })],
        };
}
