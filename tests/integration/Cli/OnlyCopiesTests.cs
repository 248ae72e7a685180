using Drcm.Cli.Configuration;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Views.Status;
using Xunit;

namespace Drcm.Integration.Tests.Cli;

/// <summary>Which nodes <c>drcm node remove</c> keeps for their data, and <c>drcm config apply</c> warns of.</summary>
public sealed class OnlyCopiesTests
{
    [Theory]
    [InlineData("n1", true)]
    [InlineData("n2", true)]
    [InlineData("n3", false)]
    public void On_DatabaseIsStopped_EachOfItsNodesIsKept(string node, bool isKept)
    {
        var shop = FakeDaemon.Status.Slots[0] with
        {
            Kind = "postgres",
            Nickname = "shop",
            Home = "n1",
            Backups = ["n2"],
            StoppedWith = "postgres:shop@n1",
        };

        Assert.Equal(
            isKept ? "postgres:shop is stopped, so its copies cannot be compared" : null,
            OnlyCopies.On(node, FakeDaemon.Status with { Slots = [shop] })?.Why
        );
    }

    [Theory]
    [InlineData("shop, 17/main, nodes=n2 n3", "n1")]
    [InlineData("shop, 17/main, nodes=n1 n3", "n2")]
    [InlineData("shop, 17/main, nodes=n2 n1", null)]
    [InlineData("other, 17/main, nodes=n3", null)]
    public void LeftBehind_DatabaseIsStopped_NamesTheNodesThatItsRowLoses(string row, string? expected)
    {
        string[] names = ["n1", "n2", "n3"];
        var nodes = names.Select(n => $"[CM_NODE]\nnodename = {n}\nhostname = {n}\nkeep_alive_ip = 10.0.0.{n[1]}\n");
        var next = CmConfigReader.Read($"[CM_SERVER]\n[CM_POSTGRES]\n{row}\n{string.Concat(nodes)}").Definition!;
        var shop = FakeDaemon.Status.Slots[0] with
        {
            Slot = "postgres:shop@n1",
            Kind = "postgres",
            Nickname = "shop",
            Home = "n1",
            Backups = ["n2"],
            StoppedWith = "postgres:shop@n1",
        };
        var status = FakeDaemon.Status with
        {
            Slots = [shop],
            Nodes = [.. names.Select(name => FakeDaemon.Status.Nodes[0] with { Name = name })],
        };

        Assert.Equal(expected, OnlyCopies.LeftBehind(next, status).SingleOrDefault()?.Split(' ')[0]);
    }

    [Theory]
    [InlineData(null, "postgres:shop has no primary yet")]
    [InlineData("n2", null)]
    public void On_DatabaseStarts_ItsNodeIsKeptUntilAnotherOneServes(string? primary, string? expected)
    {
        var copy = new CopyLine("n1", null, null, false, "", null, 0, null, null, "");
        var shop = new DatabaseLine(
            "postgres:shop",
            primary,
            SyncMode.Available,
            1,
            1,
            true,
            [],
            0,
            null,
            null,
            [copy]
        );

        Assert.Equal(expected, OnlyCopies.On("n1", FakeDaemon.Status with { Databases = [shop] })?.Why);
    }

    [Theory]
    [InlineData("n1", "its copy is outdated", "no node can take the disk r0 over: its copy is outdated")]
    [InlineData("n1", null, null)]
    [InlineData("n2", "its copy is outdated", null)]
    [InlineData("n3", "its copy is outdated", null)]
    public void On_DiskOfTwoNodes_TheOnlyCurrentCopyIsKept(string node, string? whyNotSecond, string? expected)
    {
        var first = new DiskCopyLine("n1", "UpToDate", "Connecting", true, null, null, null);
        var disk = new DiskLine(
            "r0",
            "filesystem:srv@n1",
            "n1",
            null,
            [first, first with { Node = "n2", WhyNot = whyNotSecond }]
        );

        Assert.Equal(expected, OnlyCopies.On(node, FakeDaemon.Status with { Disks = [disk] })?.Why);
    }
}
