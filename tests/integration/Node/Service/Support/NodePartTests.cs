using Drcm.Integration.Tests.Node.History;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.History.AuditTool;
using Drcm.Node.Service.Support;
using Drcm.StateMachine.Configuration.Model;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Support;

/// <summary>The files of a node that has more history and logs than its share of a report.</summary>
public sealed class NodePartTests : IDisposable
{
    private const int BytesMax = 900_000;

    private readonly TemporaryDirectory _files = new();

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task Make_HistoryAndLogsAreTooLarge_KeepsTheNewestWithinTheLimit()
    {
        var log = new RealisticLog(2, 7).Grow(4000, TimeSpan.FromMinutes(30));
        using var history = new AuditFile(_files["audit.db"]);
        history.Project(log.Entries, perTransaction: 1000);
        var lines = string.Concat(Enumerable.Range(0, 30_000).Select(n => $"this is line {n}\n"));
        foreach (var name in (string[])["drcm.log", "drcm.log.1", "service_resource.log", "other.log"])
            _files.Write(name, lines);
        var local = new LocalSettings
        {
            SpoolDir = _files.Root,
            LogDir = _files.Root,
            LogFileName = "drcm.log",
        };

        var packed = await NodePart.MakeAsync(
            new ReportPlace(_files.Write("cm.cfg", ""), local),
            new NodeKnowledge(null, null, ""),
            BytesMax
        );

        var files = PartWriter
            .Unpack(packed, int.MaxValue)
            .ToDictionary(f => f.Name, f => f.Content.ToArray(), StringComparer.Ordinal);
        Assert.InRange(files.Where(f => f.Key != PartWriter.Notes).Sum(f => f.Value.Length), BytesMax / 2, BytesMax);
        Assert.DoesNotContain("logs/other.log", files.Keys);
        Assert.Matches(
            @"\A(this is line \d+\n)+this is line 29999\n\z",
            Encoding.UTF8.GetString(files["logs/drcm.log"])
        );
        await File.WriteAllBytesAsync(_files["excerpt.db"], files["audit.db"], TestContext.Current.CancellationToken);
        using (var excerpt = AuditQueries.Open(_files["excerpt.db"]))
            Assert.InRange(excerpt.PrunedUpTo, 1, excerpt.Applied - 1);
        foreach (var report in (string[])["--outages", "--owners"])
            Assert.Equal(Printed(history.Path, report, log.At), Printed(_files["excerpt.db"], report, log.At));
    }

    private static string Printed(string path, string report, DateTimeOffset now)
    {
        using var output = new StringWriter();
        AuditReports.Print(path, AuditArguments.Parse([report, "--since=6h", "--format=csv"], now), output);
        Assert.True(output.ToString().Count(c => c == '\n') > 1, "there is nothing to compare");
        return output.ToString();
    }
}
