using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Drcm.Cli.Migration.Import.Common;
using Drcm.Cli.Migration.Import.Heartbeat;
using Drcm.Cli.Migration.Import.Keepalived;
using Drcm.Cli.Migration.Import.Pacemaker;
using Drcm.Cli.Migration.Import.Patroni;
using Drcm.Cli.Migration.Import.Reactor;
using Drcm.StateMachine.Configuration.HostChecks.Drbd;

namespace Drcm.Integration.Tests.Cli.Import;

/// <summary>Configurations of other cluster managers, as people write them: those in <c>testdata/import</c> and
/// <c>testdata/cases/import</c>.</summary>
internal static class ImportSamples
{
    private static readonly string Root = Here();

    private static readonly string Hosts = File.ReadAllText($"{Root}/import/samples/hosts");

    /// <summary>Parts that may be lost without a word, because they mean nothing to drcm. Each line of the file is a
    /// pattern.</summary>
    public static ImmutableArray<Regex> WithoutMeaning { get; } =
    [
        .. File.ReadLines($"{Root}/import/without-meaning.txt")
            .Where(l => l.Length > 0 && !l.StartsWith('#'))
            .Select(l => new Regex(l, RegexOptions.ExplicitCapture, TimeSpan.FromSeconds(1))),
    ];

    /// <summary>Names of all samples: a file of Pacemaker, or a directory with the files of the others.</summary>
    public static IEnumerable<string> All =>
        [
            .. Files("import/pacemaker", "*.xml"),
            .. Files("import/pacemaker", "pcs-*.txt").Where(f => !f.Contains("remarks")),
            .. Files("import/samples", "*.xml"),
            .. Files("import/samples", "*.txt").Where(f => !f.Contains("columns")),
            "import/keepalived",
            .. Directories("import/samples/keepalived"),
            .. Files("cases/import", "*.conf"),
            "import/heartbeat",
            .. Directories("import/samples/heartbeat"),
            "import/samples/drbd-reactor",
            .. Directories("cases/import"),
            .. Directories("import/samples/promoters"),
            .. Directories("import/samples/replicas"),
        ];

    public static string PathOf(string sample) => $"{Root}/{sample}";

    /// <summary>The texts of a sample, by the names of their files.</summary>
    public static ImmutableSortedDictionary<string, string> Read(string sample)
    {
        var path = PathOf(sample);
        if (Directory.Exists(path))
        {
            var files = Directory.EnumerateFiles(path).Where(f => !f.Contains("expected"));
            return files.ToImmutableSortedDictionary(f => Path.GetFileName(f), File.ReadAllText);
        }
        var text = File.ReadAllText(path);
        var alone = ImmutableSortedDictionary<string, string>.Empty;
        // These are files of one node. The other node has a plain backup.
        return sample.StartsWith("cases/", StringComparison.Ordinal)
            ? alone.Add("alpha.conf", text).Add("beta.conf", File.ReadAllText(PathOf("cases/import/backup.conf")))
            : alone.Add(Path.GetFileName(path), text);
    }

    public static ImportedCluster Import(IReadOnlyDictionary<string, string> files)
    {
        if (files.TryGetValue("ha.cf", out var settings))
            return HeartbeatImport.Of(settings, files.GetValueOrDefault("haresources", ""), "", Hosts);
        if (ManagerOf(files.Keys.First()) is { } manager)
            return ReplicaImport.Of(manager, [.. files.Select(f => (f.Key, f.Value))], Hosts);
        if (files.Keys.Any(f => f.EndsWith(".toml", StringComparison.Ordinal)))
        {
            var resources = files.GetValueOrDefault("drbd.xml", "");
            var import = new ReactorImport(
                name => DrbdFile.ReadAll(resources).FirstOrDefault(f => f.Name == name),
                _ => "[Mount]\nWhat=/dev/drbd1001\nType=ext4\n"
            );
            return import.Of(
                [.. files.Where(f => f.Key.EndsWith(".toml", StringComparison.Ordinal)).Select(f => f.Value)],
                Hosts
            );
        }
        if (files.Keys.All(IsKeepalived))
            return KeepalivedImport.Of(
                [.. files.Select(f => (Path.GetFileNameWithoutExtension(f.Key), f.Value))],
                Hosts
            );
        return PacemakerImport.Of(files.Values.Single(), Hosts);
    }

    public static bool IsKeepalived(string file) =>
        file.EndsWith(".conf", StringComparison.Ordinal) && ManagerOf(file) is null;

    /// <summary>Null: it is no file of a manager of PostgreSQL.</summary>
    public static ReplicaManager? ManagerOf(string file) =>
        file switch
        {
            _ when file.EndsWith(".yml", StringComparison.Ordinal) => ReplicaManager.Patroni,
            _ when file.StartsWith("repmgr-", StringComparison.Ordinal) => ReplicaManager.Repmgr,
            _ when file.StartsWith("pg_autoctl-", StringComparison.Ordinal) => ReplicaManager.AutoFailover,
            _ => null,
        };

    /// <summary>Everything that an import prints.</summary>
    public static string Print(ImportedCluster cluster)
    {
        var lines = cluster
            .Carried.Select(c => $"carried over: {c}")
            .Concat(cluster.Left.Select(l => $"left to you: {l}"));
        return $"{cluster.Render("")}\n{cluster.Balancer}{string.Join('\n', lines)}\n";
    }

    private static IEnumerable<string> Files(string directory, string pattern) =>
        Names(Directory.EnumerateFiles(PathOf(directory), pattern));

    private static IEnumerable<string> Directories(string directory) =>
        Names(Directory.EnumerateDirectories(PathOf(directory)));

    private static IEnumerable<string> Names(IEnumerable<string> paths) =>
        paths.Select(p => Path.GetRelativePath(Root, p)).Order(StringComparer.Ordinal);

    private static string Here([CallerFilePath] string here = "") =>
        Path.GetFullPath($"{Path.GetDirectoryName(here)}/../../testdata");
}
