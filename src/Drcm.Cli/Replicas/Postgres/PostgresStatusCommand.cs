using System.Text.Json;

namespace Drcm.Cli.Replicas.Postgres;

/// <summary><c>drcm postgres status</c>: shows the primary and the replicas of each database in detail.</summary>
internal static class PostgresStatusCommand
{
    private const string Kind = "postgres:";

    public static Command Create()
    {
        var nickname = new Argument<string?>("NICKNAME")
        {
            Description = "first value of its row; default: all",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var (json, verbose) = (CommonOptions.Json(), CommonOptions.Verbose("the name of each copy in PostgreSQL"));
        var command = new Command(
            "status",
            "the copies of each database, how far they are behind, and what a takeover would lose now"
        )
        {
            nickname,
            verbose,
            json,
        };
        return command.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var status = await client.StatusAsync(cancellationToken);
                var databases = Chosen(status, parsed.GetValue(nickname));
                if (parsed.GetValue(json))
                    foreach (var line in databases)
                        parsed.Terminal.Out.WriteLine(JsonSerializer.Serialize(line, ControlJson.Default.DatabaseLine));
                else if (IsKnown(status, databases))
                    parsed.Terminal.Out.Write(
                        parsed.Terminal.Fit(PostgresPage.Of(status, databases, parsed.GetValue(verbose)))
                    );
                else
                    parsed.Terminal.Out.Write(PostgresPage.WithoutQuorum(status.Cluster.Node, databases));
                return ExitCodeOf(status, databases);
            }
        );
    }

    internal static int ExitCodeOf(ClusterStatus status, ImmutableArray<DatabaseLine> databases) =>
        databases.Any(d => d.WhyNoPrimary is not null || d.Failing(status) is not null) ? ExitCodes.Failed
        : IsKnown(status, databases) ? ExitCodes.Success
        : ExitCodes.Unavailable;

    /// <summary>Whether this node can tell which nodes are primaries. If it cannot, the page omits all roles.</summary>
    private static bool IsKnown(ClusterStatus status, ImmutableArray<DatabaseLine> databases) =>
        status.Cluster.HasQuorum || databases.IsEmpty;

    private static ImmutableArray<DatabaseLine> Chosen(ClusterStatus status, string? nickname)
    {
        if (nickname is null)
            return status.Databases;
        var name = nickname.StartsWith(Kind, StringComparison.Ordinal) ? nickname : Kind + nickname;
        if (status.Databases.FirstOrDefault(d => d.Database == name) is { } found)
            return [found];
        if (status.Slots.FirstOrDefault(s => $"{s.Kind}:{s.Nickname}" == name) is { } slot)
            throw new ControlException(PostgresPage.WhyStopped(status, slot), "", ExitCodes.Failed);
        var all = status.Databases.IsEmpty
            ? "it has none"
            : $"it has {string.Join(", ", status.Databases.Select(d => d.Database))}";
        throw ControlException.NotFound($"{name} is not a database of this cluster", all);
    }
}
