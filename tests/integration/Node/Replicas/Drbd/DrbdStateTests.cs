using Drcm.StateMachine.Replicas.Drbd;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Drbd;

/// <summary>What DRBD 8.4 and 9 print is read in the same way.</summary>
public sealed class DrbdStateTests
{
    [Theory]
    [InlineData("04-connected-primary.h1", "Primary UpToDate; peer Connected UpToDate", null)]
    [InlineData("31-drbd9-connected-primary.h2", "Secondary UpToDate; h1.example.com Connected UpToDate", null)]
    [InlineData("30-drbd9-resync.h1", "Primary UpToDate; h2.example.com Connected Inconsistent", null)]
    [InlineData(
        "06-resync-after-return.h1",
        "Secondary Inconsistent; peer Connected UpToDate",
        "the copy of r0 is Inconsistent"
    )]
    [InlineData("33-drbd9-peer-lost.h1", "Primary UpToDate; h2.example.com Connecting DUnknown", null)]
    [InlineData(
        "08-split-brain.h1",
        "Primary UpToDate;  StandAlone DUnknown",
        "r0 is StandAlone; to connect it again, run drbdadm connect r0"
    )]
    [InlineData(
        "34-drbd9-split-brain.h1",
        "Primary UpToDate; h2.example.com StandAlone DUnknown",
        "r0 is StandAlone; to connect it again, run drbdadm connect r0"
    )]
    [InlineData(
        "40-frozen.h1",
        "Primary UpToDate frozen; peer Connecting DUnknown",
        "r0 has frozen writes that no other node has; reset this host (DRBD 9.1.7: drbdadm secondary --force r0)"
    )]
    public void Read_Captured_RoleDiskAndPeer(string capture, string expected, string? fault)
    {
        var state = DrbdState.Read(File.ReadAllText(Path.Combine(DrbdHosts.TestData, "captured", $"{capture}.txt")))!;
        var peer = Assert.Single(state.Peers);
        Assert.Equal(
            expected,
            $"{state.Role} {state.Disk}{(state.IsFrozen ? " frozen" : "")}; {peer.Name} {peer.Connection} {peer.Disk}"
        );
        Assert.Equal(fault, CopyFault.Of("r0", state, isOwner: false));
    }

    [Fact]
    public void Read_Synchronising_HasTheProgress()
    {
        const string peer = "peer-node-id:0 conn-name:peer";
        const string events = $"""
            exists resource name:r0 role:Secondary suspended:no write-ordering:flush
            exists connection name:r0 {peer} connection:Connected role:Primary congested:no
            exists device name:r0 volume:0 minor:0 disk:Inconsistent size:200 read:0
            exists peer-device name:r0 {peer} volume:0 replication:SyncTarget peer-disk:UpToDate out-of-sync:50
            exists -
            """;
        Assert.Equal(75, DrbdState.Read(events)!.ToReport("r0", default).Synchronised);
    }

    [Theory]
    [InlineData("no", "Consistent", "Diskless", "the copy of r0 is Diskless")]
    [InlineData("no", "Outdated", "UpToDate", "the copy of r0 is Outdated")]
    [InlineData(
        "user",
        "UpToDate",
        "UpToDate",
        "somebody has suspended the writes to r0; to continue them, run drbdadm resume-io r0"
    )]
    public void Read_OneVolumeOrAllWritesFail_TheOwnerHasAFault(
        string suspended,
        string first,
        string second,
        string fault
    ) =>
        Assert.Equal(
            fault,
            CopyFault.Of(
                "r0",
                DrbdState.Read(
                    $"exists resource name:r0 role:Primary suspended:{suspended}\n"
                        + $"exists device name:r0 volume:0 disk:{first}\nexists device name:r0 volume:1 disk:{second}\n"
                        + "exists -"
                ),
                isOwner: true
            )
        );

    [Fact]
    public void Read_ResourceIsDown_Null()
    {
        Assert.Null(DrbdState.Read("exists -\n"));
        Assert.StartsWith(
            "r0 is not up: drbdadm up r0",
            CopyFault.Of("r0", null, isOwner: false),
            StringComparison.Ordinal
        );
    }
}
