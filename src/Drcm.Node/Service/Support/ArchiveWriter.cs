using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;
using Drcm.Node.Host.Files;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Views.Status;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Node.Service.Support;

/// <summary>Writes the archive that <see cref="ReportArchive"/> reads.</summary>
internal static class ArchiveWriter
{
    public const string Extension = ".tar.gz";

    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private const string ReleaseLine = "drcm: ";

    /// <param name="parts">This host's first.</param>
    public static ReportIndex IndexOf(string path, DateTimeOffset at, CollectedPart[] parts, Secrets secrets)
    {
        var status = Newest(parts).Select(p => p.Status).FirstOrDefault(s => s is not null);
        string[] health = status is null ? [] : [Health.Summary(status), .. Health.Of(status).Sentences];
        return new ReportIndex(
            path,
            at,
            ProductVersion.Short,
            [.. health.Select(secrets.Hide)],
            [
                .. parts
                    .OrderBy(p => p.Node, StringComparer.Ordinal)
                    .Select(p => new ReportNode(
                        p.Node,
                        p.Result,
                        ReleaseOf(p, status),
                        p.Why,
                        [.. p.Files.Select(f => f.Name)],
                        [.. Lines(p, PartWriter.Notes)]
                    )),
            ]
        );
    }

    public static void Write(Stream file, ReportIndex index, CollectedPart[] parts)
    {
        using var tar = new TarWriter(new GZipStream(file, CompressionLevel.Optimal, leaveOpen: true));
        var own = Path.GetFileName(index.File);
        var top =
            own.EndsWith(Extension, StringComparison.Ordinal) && own[0] != '.'
                ? own[..^Extension.Length]
                : NameAt(index.At);
        Add("README.txt", Encoding.UTF8.GetBytes(Readme(index)));
        Add("report.json", JsonSerializer.SerializeToUtf8Bytes(index, ReportJson.Default.ReportIndex));
        foreach (var name in (string[])[ReportArchive.State, ReportArchive.History, ReportArchive.Config])
        {
            if (Newest(parts).FirstOrDefault(p => p.Find(name) is not null) is not { } source)
                continue;
            tar.WriteEntry(
                new PaxTarEntry(TarEntryType.SymbolicLink, $"{top}/{name}")
                {
                    LinkName = $"nodes/{source.Node}/{name}",
                    ModificationTime = index.At,
                }
            );
        }
        foreach (var part in parts)
        {
            foreach (var one in part.Files)
                Add($"nodes/{part.Node}/{one.Name}", one.Content);
        }

        void Add(string name, ReadOnlyMemory<byte> content)
        {
            using var data = PartWriter.StreamOf(content);
            tar.WriteEntry(
                new PaxTarEntry(TarEntryType.RegularFile, $"{top}/{name}")
                {
                    DataStream = data,
                    ModificationTime = index.At,
                    Mode = OwnerOnly,
                }
            );
        }
    }

    public static string NameAt(DateTimeOffset at) =>
        string.Create(CultureInfo.InvariantCulture, $"drcm-report-{at:yyyyMMdd-HHmmss}");

    /// <summary>The nodes that know most come first. Among those with a quorum, the order stays, because they differ
    /// only by the moment at which they were asked, and this host has the longest history.</summary>
    private static IEnumerable<CollectedPart> Newest(CollectedPart[] parts) =>
        parts.OrderByDescending(p =>
            p.Status?.Cluster is { HasQuorum: true } ? long.MaxValue : p.Status?.Cluster.Applied ?? -1
        );

    private static string? ReleaseOf(CollectedPart part, ClusterStatus? status) =>
        Lines(part, NodePart.Versions)
            .FirstOrDefault(l => l.StartsWith(ReleaseLine, StringComparison.Ordinal))
            ?[ReleaseLine.Length..]
        ?? status?.Nodes.FirstOrDefault(n => n.Name == part.Node)?.Version
        ?? part.Status?.Cluster.Version;

    private static string[] Lines(CollectedPart part, string file) =>
        part.Find(file) is { } content
            ? Encoding.UTF8.GetString(content.Span).Split('\n', StringSplitOptions.RemoveEmptyEntries)
            : [];

    private static IEnumerable<string> LinesOf(ReportNode node) =>
        node.LeftOut.Select(line => $"  left out: {line}").Prepend(node.ToString());

    private static string Readme(ReportIndex index) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"""
            Report of a drcm cluster, made by drcm {index.Release} at {index.At:yyyy-MM-dd HH:mm:ss zzz}.

            {(index.Health.IsEmpty ? "No daemon has answered." : string.Join('\n', index.Health))}

            {string.Join('\n', index.Nodes.SelectMany(LinesOf))}

            Each node has a folder in nodes/. Secrets are replaced by ***.
            These commands read the archive on any host with drcm:
              drcm audit --db ARCHIVE
              drcm simulate --state ARCHIVE --each

            """
        );
}
