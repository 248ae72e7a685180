using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Replicas.Directories;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine;
using Drcm.Tests.Stored;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Stored;

/// <summary>What release a082b0a6 has stored about the copies of a database and of a directory.</summary>
public sealed class StoredReplicaTests : IDisposable
{
    private readonly TemporaryDirectory _files = new();
    private readonly StoredSample _sample;

    public StoredReplicaTests() => _sample = StoredSample.Unpack(StoredSample.FourthDatabase, _files.Root);

    public void Dispose() => _files.Dispose();

    /// <summary>A copy with another name would count as a new one, and be replaced.</summary>
    [Fact]
    public void CopyFile_OfEachNode_HasTheNameThatTheReleasePrinted()
    {
        var copies = _sample
            .Printed("status")
            .GetProperty("databases")[0]
            .GetProperty("copies")
            .EnumerateArray()
            .ToDictionary(c => c.GetProperty("node").GetString()!, c => c.GetProperty("copy").GetString());

        foreach (var node in _sample.Nodes)
        {
            var memory = new ReplicaStateFile(PathOf(node, "shop"), new NodeId(node)).Stored;

            Assert.Equal((copies[node], false, false), (memory.Name, memory.IsStray, memory.HasRunByHand));
            Assert.Equal(node != "n3", memory.UsedPromotion > LogIndex.None);
        }
    }

    [Fact]
    public void Settings_OfEachNode_AreThoseOfTheSecondFile() => Assert.All(_sample.Nodes, node =>
        {
            var accepted = new SettingsFile(PathOf(node, "shop@settings")).Accepted;

            Assert.Equal(["ssl_passphrase_command = echo second-phrase", "work_mem = 8MB"], accepted.Settings);
            Assert.Equal(["host shop app 192.0.2.0/24 scram-sha-256"], accepted.Access);
        });

    /// <summary>The folders themselves are not in the sample.</summary>
    [Fact]
    public void Folders_ThatInitHasReplaced_AreKnownWithTheirEnd()
    {
        var folder = OwnFolder.Parse(File.ReadLines(PathOf("n2", "shop@folders")).First());

        Assert.StartsWith("/tmp/drcm-stored/host/data.replaced-", folder?.Path, StringComparison.Ordinal);
        Assert.NotNull(folder?.Until);
    }

    [Fact]
    public void CopyHistory_OfTheOwner_EndsWithItsToken()
    {
        var slot = new StoredNode(_sample.SpoolOf("n2")).State().Slots[
            new SlotId(new ResourceId(ResourceKind.Service, "site"), new NodeId("n1"))
        ];

        var lineage = new CopyHistory(_sample.SpoolOf("n2")).Of(new CopyName("site", IsList: false));

        Assert.Equal((new NodeId("n2"), slot.Token), (slot.Owner, lineage.Newest));
    }

    private string PathOf(string node, string name) => Path.Combine(_sample.SpoolOf(node), "postgres", name);
}
