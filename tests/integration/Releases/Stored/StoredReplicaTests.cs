using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Replicas.Directories;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;
using Drcm.Tests.Stored;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Stored;

/// <summary>What releases have stored about the copies of a database and of a directory.</summary>
public sealed class StoredReplicaTests : IDisposable
{
    private readonly TemporaryDirectory _files = new();

    public static TheoryData<string> Samples => [StoredSample.FourthDatabase, StoredSample.FifthDatabase];

    public void Dispose() => _files.Dispose();

    /// <summary>A copy with another name would count as a new one, and be replaced.</summary>
    [Theory]
    [MemberData(nameof(Samples))]
    public void CopyFile_OfEachNode_HasTheNameThatTheReleasePrinted(string name)
    {
        var sample = StoredSample.Unpack(name, _files.Root);
        var copies = sample
            .Printed("status")
            .GetProperty("databases")[0]
            .GetProperty("copies")
            .EnumerateArray()
            .ToDictionary(c => c.GetProperty("node").GetString()!, c => c.GetProperty("copy").GetString());

        foreach (var node in sample.Nodes)
        {
            var memory = new ReplicaStateFile(PathOf(sample, node, "shop"), new NodeId(node)).Stored;

            Assert.Equal((copies[node], false, false), (memory.Name, memory.IsStray, memory.HasRunByHand));
            Assert.Equal(node != "n3", memory.UsedPromotion > LogIndex.None);
        }
    }

    [Theory]
    [MemberData(nameof(Samples))]
    public void Settings_OfEachNode_AreThoseOfTheSecondFile(string name)
    {
        var sample = StoredSample.Unpack(name, _files.Root);

        Assert.All(sample.Nodes, node =>
        {
            var accepted = new SettingsFile(PathOf(sample, node, "shop@settings")).Accepted;

            Assert.Equal(["ssl_passphrase_command = echo second-phrase", "work_mem = 8MB"], accepted.Settings);
            Assert.Equal(["host shop app 192.0.2.0/24 scram-sha-256"], accepted.Access);
        });
    }

    /// <summary>The folders themselves are not in the sample.</summary>
    [Fact]
    public void Folders_ThatInitHasReplaced_AreKnownWithTheirEnd()
    {
        var sample = StoredSample.Unpack(StoredSample.FourthDatabase, _files.Root);
        var folder = OwnFolder.Parse(File.ReadLines(PathOf(sample, "n2", "shop@folders")).First());

        Assert.StartsWith("/tmp/drcm-stored/host/data.replaced-", folder?.Path, StringComparison.Ordinal);
        Assert.NotNull(folder?.Until);
    }

    [Theory]
    [MemberData(nameof(Samples))]
    public void CopyHistory_OfTheOwner_EndsWithItsToken(string name)
    {
        var sample = StoredSample.Unpack(name, _files.Root);
        var slot = new StoredNode(sample.SpoolOf("n2")).State().Slots[
            new SlotId(new ResourceId(ResourceKind.Service, "site"), new NodeId("n1"))
        ];

        var lineage = new CopyHistory(sample.SpoolOf("n2"), _files.Root).Of(new CopyName("site", IsList: false));

        Assert.Equal((new NodeId("n2"), slot.Token), (slot.Owner, lineage.Newest));
    }

    /// <summary>The data themselves are not in the sample.</summary>
    [Fact]
    public void SetAside_DataThatReinitHasReplaced_AreKnownWithTheirEnd()
    {
        var sample = StoredSample.Unpack(StoredSample.FifthDatabase, _files.Root);

        var item = KeptItem.Parse(File.ReadLines(Path.Combine(sample.SpoolOf("n3"), DataSafety.FileName)).Last());

        Assert.StartsWith("/tmp/drcm-stored/host/data.replaced-", item?.Path, StringComparison.Ordinal);
        Assert.Equal(("postgres:shop", DataSafety.RetiredAge), (item!.Subject, item.Until - item.Since));
    }

    /// <summary>A record that cannot be read would make the next push set files aside.</summary>
    [Fact]
    public void CopyRecords_OfTheOwner_NameTheDirectoryAndItsLine()
    {
        var sample = StoredSample.Unpack(StoredSample.FifthDatabase, _files.Root);

        var copy = Assert.Single(
            new CopyHistory(sample.SpoolOf("n2"), _files.Root).Records.All(new CopyName("site", IsList: false))
        );

        Assert.Equal("/tmp/drcm-stored/host/site", copy.Directory);
        Assert.Matches("^[0-9a-f]{16}$", copy.Record.FormerLine?.Name);
    }

    private static string PathOf(StoredSample sample, string node, string name) =>
        Path.Combine(sample.SpoolOf(node), "postgres", name);
}
