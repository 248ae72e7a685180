using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Postgres;

namespace Drcm.Node.Service.Postgres;

/// <summary>Checks whether this node can copy the data of another one. Changes nothing.</summary>
/// <param name="debian">Settings of the clusters of Debian.</param>
internal sealed class HostInspection(NodeId self, PostgresNeeds needs, string debian = DatabaseSearch.Debian)
{
    public const int PortDefault = 5432;

    public async Task<PostgresHost> RunAsync(CancellationToken cancellationToken)
    {
        var differences = new HostDifferences(self, needs);
        var host = new PostgresHost(self.Value, "")
        {
            Warnings = await differences.OfLocalesAsync(cancellationToken) is { } locales ? [locales] : [],
        };
        try
        {
            if (await EmptyCluster.OfAsync(needs.Cluster, cancellationToken, debian, needs.Programs) is { } missing)
            {
                _ = missing.Search.ProgramsOf(missing.Version);
                return host with
                {
                    Problem = VersionProblem(missing.Version) ?? NewPortProblem() ?? TakenPortProblem(missing) ?? "",
                };
            }
            var files = await new DatabaseSearch(debian, needs.Programs).FindAsync(needs.Cluster, cancellationToken);
            var (control, hasUserData) = (ControlFile.Of(files), StoredData.HasUserData(files));
            host = host with
            {
                Directory = files.Data,
                Bytes = SizeOf(Path.Combine(files.Data, "base")),
                HasUserData = hasUserData,
                DataName = ReplaceConsent.Fingerprint(files) ?? "",
                IsReplica = control.IsReplica && $"{control.System}" == needs.System,
                // The empty clusters of cloned hosts have the same identifier, too.
                WasPrimary = hasUserData && !control.IsReplica && $"{control.System}" == needs.System,
            };
            if (differences.OfAccess(files, host.IsReplica) is { } access)
                host = host with { Warnings = host.Warnings.Add(access) };
            if (host.IsReplica)
                host = host with { Warnings = [.. host.Warnings, .. InitWarnings.OfMounts(self.Value, files)] };
            return host with
            {
                Problem = ProblemOf(files, host) ?? await LowProblemAsync(files, cancellationToken) ?? "",
            };
        }
        catch (DatabaseException e)
        {
            return host with { Problem = e.Message };
        }
    }

    public static long SizeOf(string directory) =>
        BestEffort.Read(
            () => new DirectoryInfo(directory).EnumerateFiles("*", SearchOption.AllDirectories).Sum(f => f.Length),
            0
        );

    private string? ProblemOf(DatabaseFiles files, PostgresHost host)
    {
        if (VersionProblem(files.Version) is { } version)
            return version;
        if (Postmaster.Of(files)?.Manager() is { } manager)
            return $"{manager} manages its PostgreSQL, and would start it again; stop and disable {manager} there";
        if (files.Port != needs.Port)
            return $"its port is {files.Port}, and that of {needs.Node} is {needs.Port}; clients use one port, "
                + $"so set the same one in {files.Settings}";
        if (needs.Libraries.FirstOrDefault(l => !HasLibrary(files, l)) is { } library)
            return $"it lacks {library}, which {needs.Node} has in shared_preload_libraries; "
                + "install the package that contains it";
        return host.IsReplica ? null : BaseBackup.WhyNotExchangeable(files) ?? BaseBackup.WhyNoRoom(files, needs.Bytes);
    }

    /// <summary>PostgreSQL would refuse to start as a replica, after everything has been copied.</summary>
    private async Task<string?> LowProblemAsync(DatabaseFiles files, CancellationToken cancellationToken)
    {
        var low = new List<string>();
        foreach (var minimum in needs.Minimums.Select(m => m.Split('=')))
        {
            var own = await DatabasePrograms.ReadSettingAsync(
                files.Programs,
                files.Settings,
                minimum[0],
                cancellationToken,
                files.Owner
            );
            if (int.Parse(own, CultureInfo.InvariantCulture) < int.Parse(minimum[1], CultureInfo.InvariantCulture))
                low.Add($"{minimum[0]} = {minimum[1]}");
        }
        return low.Count == 0
            ? null
            : $"a replica needs at least the values of {needs.Node}; set {string.Join(", ", low)} in {files.Settings}";
    }

    /// <summary>The first copy brings the other settings, but it needs the port before.</summary>
    private string? NewPortProblem() =>
        needs.Port == PortDefault
            ? null
            : $"a new PostgreSQL there would have port {PortDefault}, and that of {needs.Node} is {needs.Port}; "
                + $"create {needs.Cluster} there, with port {needs.Port}";

    /// <summary>Debian gives a new cluster the first port that no other one has, also if that is stopped.</summary>
    private string? TakenPortProblem(EmptyCluster missing) =>
        missing.Data.Length == 0 && DebianClusters.WithPort(needs.Port, debian) is { } other
            ? $"its cluster {other} has port {needs.Port}, so a new one would get another port; "
                + $"remove it with pg_dropcluster {other.Replace('/', ' ')}, or give it another port"
            : null;

    private string? VersionProblem(int version) =>
        version == needs.Version
            ? null
            : $"it has PostgreSQL {version}, and {needs.Node} has {needs.Version}; install the same major version, "
                + "and name it in cm.cfg";

    /// <summary>Beside the programs on Debian and in the packages of PostgreSQL, elsewhere on Red Hat. A build
    /// from source may have a subfolder.</summary>
    private static bool HasLibrary(DatabaseFiles files, string library) =>
        library.Contains('/', StringComparison.Ordinal)
        || new[] { "../lib", "../lib/postgresql", "/usr/lib64/pgsql", "/usr/lib/pgsql" }.Any(d =>
            File.Exists(Path.Combine(files.Programs, d, $"{library}.so"))
        );
}
