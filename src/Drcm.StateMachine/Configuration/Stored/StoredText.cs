using Drcm.StateMachine.Configuration.Model.Keys;

namespace Drcm.StateMachine.Configuration.Stored;

/// <summary>Reads what <see cref="CanonicalText"/> wrote into a log, a snapshot or a run table. A stored configuration
/// means the same on nodes of every release, so it is not checked, and a key that is missing has the value that its row
/// leaves out (<see cref="ConfigKey{TOwner, T}.LeftOut"/>), not today's default.</summary>
/// <remarks>How the format grows: add a key, a section or a last value of a row. Write it only where it is used, and
/// commit it only when all nodes can read it. A new way to spell a value needs a key in <c>[CM_SERVER]</c> that
/// announces it, as <see cref="StoredSection.QuotedHead"/> does: bare values may contain any character but a comma.
/// Never rename, remove or reinterpret what was written once.</remarks>
public static class StoredText
{
    /// <exception cref="StoredTextException">The text is damaged, or comes from a later release.</exception>
    public static ClusterDefinition Read(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var resources = new StoredResources();
        var nodes = ImmutableArray.CreateBuilder<NodeDefinition>();
        var (replications, alerts) = (ImmutableArray<ReplicationDefinition>.Empty, ImmutableArray<AlertRow>.Empty);
        var (groups, checks) = (ImmutableArray<GroupDefinition>.Empty, ImmutableArray<CheckDefinition>.Empty);
        var serverLines = ImmutableArray.CreateBuilder<ServerLine>();
        var rankings = ClusterKeys.Blank.Rankings;
        StoredPairs? server = null;
        foreach (var section in StoredSection.Cut(text))
        {
            switch (section.Name)
            {
                case "CM_SERVER":
                    server = StoredPairs.Of(section);
                    break;
                case "CM_NODE":
                    nodes.Add(NodeKeys.All.ReadStored(StoredPairs.Of(section), NodeKeys.Blank));
                    break;
                case "CM_GROUPS":
                    groups = [.. section.Lines.Select(StoredRows.Group)];
                    break;
                case "CM_CHECKS":
                    checks = [.. section.Lines.Select(StoredRows.Check)];
                    break;
                case "CM_REPLICATION":
                    replications = [.. section.Lines.Select(StoredRows.Replication)];
                    break;
                case "CM_ALERTS":
                    alerts = [.. section.Lines.Select(StoredRows.Alert)];
                    break;
                case StoredRanking.Section:
                    rankings = StoredRanking.Read(section);
                    break;
                case var name when ServerSection.All.Any(s => s.Name == name):
                    serverLines.AddRange(section.Lines.Select(line => StoredRows.OfServer(name, line)));
                    break;
                default:
                    if (!resources.Take(section))
                        throw section.Header.Unknown($"unknown section {section.Name}");
                    break;
            }
        }
        if (server is null || nodes.Count == 0)
            throw new StoredTextException(1, "a cluster without [CM_SERVER] or [CM_NODE]");
        var rule = StoredRule.Take(server);
        var cluster = ClusterKeys.All.ReadStored(server, ClusterKeys.Blank) with
        {
            UseRule = rule,
            Nodes = nodes.ToImmutable(),
            Resources = resources.Read(),
            Groups = groups,
            Rankings = rankings,
            Checks = checks,
            Alerts = alerts,
            ServerLines = serverLines.ToImmutable(),
        };
        return cluster with { Replications = [.. replications.Select(row => row.In(cluster))] };
    }

    /// <summary>Reads a text of <see cref="CanonicalText.RenderResource"/>. The sections around the resource are there
    /// for earlier releases.</summary>
    /// <exception cref="StoredTextException">The text is damaged, or comes from a later release.</exception>
    public static ResourceDefinition ReadResource(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var resources = new StoredResources();
        foreach (var section in StoredSection.Cut(text))
            resources.Take(section);
        return resources.Read() is [var only] ? only : throw new StoredTextException(1, "not one resource");
    }
}
