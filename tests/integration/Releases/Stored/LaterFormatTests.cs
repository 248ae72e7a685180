using Drcm.Consensus.Inspection;
using Drcm.Integration.Tests.Node.History;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node;
using Drcm.Node.History.Audit;
using Drcm.Node.History.AuditTool;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.Tests.Stored;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Stored;

/// <summary>A file of a later format is refused, and the message says what to do.</summary>
public sealed class LaterFormatTests : IDisposable
{
    private readonly TemporaryDirectory _files = new();
    private readonly StoredSample _sample;

    public LaterFormatTests() => _sample = StoredSample.Unpack(StoredSample.Three, _files.Root);

    public void Dispose() => _files.Dispose();

    [Fact]
    public void Log_OfALaterFormat_IsRefused()
    {
        Replace(Path.Combine(_sample.SpoolOf("n1"), "raft", "format"), "drcm-log 2", "drcm-log 3");

        var finding = Assert.Single(new StoredLog(_sample.SpoolOf("n1")).Verify().Findings, f =>
            f.Kind == FindingKind.Refused
        );

        Assert.Contains("start the release that wrote it", finding.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void Promises_OfALaterFormat_AreRefused()
    {
        var promises = new PromiseFile(_sample.SpoolOf("n1"));
        Replace(promises.FilePath, "drcm promises 1", "drcm promises 2");

        var refusal = Assert.Throws<StartupException>(() => promises.Read());

        Assert.Contains(
            "says 'drcm promises 2', this release reads 'drcm promises 1'",
            refusal.Message,
            StringComparison.Ordinal
        );
        Assert.Contains("start the release that wrote it", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Audit_OfALaterFormat_IsRefused()
    {
        using var audit = new AuditFile(Path.Combine(_sample.SpoolOf("n1"), AuditDatabase.FileName));
        audit.Change($"pragma user_version = {AuditSchema.Version + 1}");

        Assert.Contains(
            "use the drcm of the release that wrote it",
            Assert.Throws<AuditDamagedException>(() => AuditQueries.Open(audit.Path)).Message,
            StringComparison.Ordinal
        );
        Assert.Throws<AuditDamagedException>(() => AuditDatabase.Open(audit.Path));
    }

    /// <summary>The definition of a resource in this table has an addition of a later release.</summary>
    [Fact]
    public void RunTable_WithALaterDefinition_IsRefused()
    {
        var path = Path.Combine(_sample.RunOf("n1"), RunTableFile.Name);
        var words = File.ReadAllLines(path)[1].Split(' ');
        var later = Encoding
            .UTF8.GetString(Convert.FromBase64String(words[3]))
            .Replace("probe=", "colour=red, probe=", StringComparison.Ordinal);
        Replace(path, words[3], Convert.ToBase64String(Encoding.UTF8.GetBytes(later)));

        var refusal = Assert.Throws<StartupException>(() =>
            new RunTableFile(_sample.RunOf("n1"), StoredSample.BootId, new NodeId("n1")).Read()
        );

        Assert.Contains(
            "unknown key colour; install the release that wrote it",
            refusal.Message,
            StringComparison.Ordinal
        );
    }

    private static void Replace(string path, string known, string later)
    {
        var text = File.ReadAllText(path);
        Assert.Contains(known, text, StringComparison.Ordinal);
        File.WriteAllText(path, text.Replace(known, later, StringComparison.Ordinal));
    }
}
