using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Peers.Datagrams;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Integration.Tests.Node.Spool;

public sealed class FormerNodesTests : IDisposable
{
    private const string Rest = "[CM_SERVER]\n[CM_NODE]\nnodename = n1\nhostname = h1\nkeep_alive_ip = 192.0.2.1\n";

    private static readonly NodeId Leaving = new("n2");

    private readonly TemporaryDirectory _spool = new();

    public void Dispose() => _spool.Dispose();

    [Fact]
    public void Find_NothingIsKept_IsNull() => Assert.Null(FormerNodes.Find(_spool.Root, Leaving));

    [Fact]
    public void Find_AddressHadChanged_HasTheNewestOne()
    {
        Keep(With("192.0.2.2"), With("192.0.2.22"), "damaged", Rest);

        Assert.Equal("192.0.2.22", FormerNodes.Find(_spool.Root, Leaving)?.KeepAliveAddresses[0]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Follow_DaemonStartsAfterTheRemoval_ReachesTheNodeWhileTheLogHasIt(bool isInLog)
    {
        Keep(With("192.0.2.2"), Rest);
        var definition = CmConfigReader.Read(Rest).Definition!;
        var state = ClusterState.Empty with { Definition = definition };
        if (isInLog)
            state = state with { Nodes = state.Nodes.Add(Leaving, new() { Id = Leaving, Status = NodeStatus.Up }) };
        var isReached = false;
        var addresses = new PeerAddresses(new NodeId("n1"), definition, isOfCluster: true, null, known =>
            isReached = known.ContainsKey(Leaving)
        )
        {
            Former = node => FormerNodes.Find(_spool.Root, node),
        };

        addresses.Follow(state);

        Assert.Equal(isInLog, isReached);
    }

    private static string With(string address) =>
        $"{Rest}[CM_NODE]\nnodename = n2\nhostname = h2\nkeep_alive_ip = {address}\n";

    private void Keep(params string[] texts)
    {
        var folder = Directory.CreateDirectory(_spool[ConfigurationVersion.Folder]).FullName;
        foreach (var (index, text) in texts.Index())
        {
            var version = new ConfigurationVersion(new LogIndex(index + 1), null, "", text);
            File.WriteAllText(Path.Combine(folder, version.FileName), version.Render());
        }
    }
}
