using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Reconciliation;
using Xunit;

namespace Drcm.Integration.Tests.Node.Spool;

/// <summary>cm.cfg allows blanks in a nickname. Files that separate words by blanks must still return the whole
/// nickname.</summary>
public sealed class NicknameWithBlanksTests : IDisposable
{
    private static readonly NodeId Self = new("n1");
    private static readonly ResourceDefinition Resource = CmConfigReader
        .Read(
            """
            [CM_SERVER]
            [CM_APPLICATIONS]
            my first app, root:root, start it, stop it
            [CM_NODE]
            nodename = n1
            hostname = n1
            keep_alive_ip = 192.0.2.1
            node_applications = my first app
            """
        )
        .Definition!.Resources[0];

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void RunTable_WrittenAndRead_IsTheSame()
    {
        var file = new RunTableFile(_directory.Root, "boot", Self);
        RunEntry[] entries =
        [
            new(new SlotId(Resource.Id, Self), new LogIndex(7), IsSettled: true, Resource),
            new(new SlotId(Resource.Id, new NodeId("n2")), new LogIndex(8), IsSettled: false),
        ];

        file.Write(new RunTable([.. entries]));

        Assert.Equal(entries, file.Read().Entries);
    }

    [Fact]
    public void StartedGroups_ReadByTheNextDaemon_AreStillKnown()
    {
        ProcessGroup group = new(4_000_000, 7);
        new StartedGroups(_directory.Root, isSameBoot: true).Remember(Resource.Id, group);

        Assert.Equal([group], new StartedGroups(_directory.Root, isSameBoot: true).Of(Resource.Id));
    }
}
