namespace Drcm.StateMachine.Configuration.Model;

/// <summary>Finds rows of <c>[CM_POSTGRES]</c> that name a PostgreSQL or a file which this host lacks.</summary>
public static class PostgresCheck
{
    /// <summary>Where the programs of a major version may be: on Debian, in the packages of PostgreSQL for Red Hat, and
    /// on Red Hat.</summary>
    public static ImmutableArray<string> ProgramPlaces(string version) =>
        [$"/usr/lib/postgresql/{version}/bin", $"/usr/pgsql-{version}/bin", "/usr/bin"];

    /// <summary>What a folder in <c>programs</c> must have. Some are needed only after a failover.</summary>
    private static readonly ImmutableArray<string> Needed =
    [
        "postgres",
        "pg_ctl",
        "initdb",
        "pg_basebackup",
        "pg_rewind",
    ];

    /// <summary>A missing cluster is no error, because a node that copies the data creates it.</summary>
    internal static IEnumerable<Diagnostic> Check(
        ClusterDefinition definition,
        NodeDefinition here,
        SourceMap sources,
        IHostFacts host
    )
    {
        foreach (
            var row in definition.Resources.OfType<PostgresDefinition>().Where(r => ReleaseRules.MayRun(here, r.Id))
        )
        {
            foreach (var fault in Command(row, "before_move", row.BeforeMove, sources, host))
                yield return fault;
            foreach (var fault in Command(row, "after_move", row.AfterMove, sources, host))
                yield return fault;
            if (row.TlsAuthorities.Length > 0 && host.Stat(row.TlsAuthorities) is not { IsDirectory: false })
            {
                yield return Diagnostic.Error(
                    sources.Of(row.Id, "replication_ca"),
                    $"the file {row.TlsAuthorities} in replication_ca of {row.Id} is missing",
                    "put it there on every node, or correct its path"
                );
            }
            if (LackingPrograms(row, sources, host) is { } lacking)
                yield return lacking;
            var at = sources.Of(row.Id, "cluster");
            if (row.Cluster.Split('/') is not [{ Length: > 0 } version, _])
            {
                // With these packages, a node without data needs no preparation.
                if (here.HomeResources.Contains(row.Id) && host.Stat($"{row.Cluster.TrimEnd('/')}/PG_VERSION") is null)
                    yield return Missing(at, row, "correct the data directory");
            }
            else if (row.Programs.Length == 0 && ProgramPlaces(version).All(p => host.Stat($"{p}/postgres") is null))
            {
                yield return Diagnostic.Error(
                    at,
                    $"{row.Id} is the cluster {row.Cluster}, and this host has no PostgreSQL {version}",
                    "correct the version, or install its server package"
                ) with
                {
                    Prevents = row.Id,
                    IsWatched = true,
                };
            }
            else if (host.Stat($"/etc/postgresql/{row.Cluster}/postgresql.conf") is null)
            {
                yield return Missing(at, row, "correct the name; pg_lsclusters lists those that exist");
            }
        }
    }

    private static Diagnostic? LackingPrograms(PostgresDefinition row, SourceMap sources, IHostFacts host) =>
        row.Programs.Length > 0
        && Needed.Where(name => host.Stat($"{row.Programs.TrimEnd('/')}/{name}") is null).ToArray() is [_, ..] lacking
            ? Diagnostic.Error(
                sources.Of(row.Id, "programs"),
                $"the folder {row.Programs} in programs of {row.Id} lacks {string.Join(", ", lacking)}",
                "install that build on every node, or correct the path"
            ) with
            {
                Prevents = row.Id,
            }
            : null;

    /// <summary>The node can have the primary without the command.</summary>
    private static IEnumerable<Diagnostic> Command(
        PostgresDefinition row,
        string key,
        string command,
        SourceMap sources,
        IHostFacts host
    )
    {
        if (command.Length == 0)
            yield break;
        var (program, at) = (ScriptWords.First(command), sources.Of(row.Id, key));
        var what = $"the program {program} in {key} of {row.Id}";
        if (ResourceCheck.PathOf(program, host) is not { } path || host.Stat(path) is not { IsDirectory: false } file)
            yield return Diagnostic.Error(at, $"{what} is missing", "put it there on every node, or correct its path");
        else if ((file.Mode & ResourceCheck.Executable) == UnixFileMode.None)
            yield return Diagnostic.Error(at, $"{what} is not executable", $"chmod 755 {ShellWords.Quoted(program)}");
    }

    private static Diagnostic Missing(SourcePosition at, PostgresDefinition row, string remedy) =>
        Diagnostic.Warning(
            at,
            $"this host does not have the cluster {row.Cluster} of {row.Id}",
            $"{remedy}. If this node is to copy the data from another one, drcm creates the cluster"
        );
}
