using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Node.Replicas.Postgres;
using Drcm.Node.Service.Support;
using Drcm.Node.Service.Support.Excerpts;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Support;

[Calm]
public sealed class DatabasePartTests
{
    [Fact]
    public async Task Make_NodeHasOneOfTwoDatabases_HasItsSettingsAndLogWithoutPasswords()
    {
        using var files = new TemporaryDirectory();
        await using var database = await TestDatabase.MakeAsync();
        await File.AppendAllTextAsync(
            database.Files.Settings,
            "log_statement = all\nprimary_conninfo = 'password=''a Mark3r1'' user=b'\napp.salt 'Mark3r3'\n",
            TestContext.Current.CancellationToken
        );
        database.Settings.Write("", SyncList.Nobody);
        await database.StartPlainAsync();
        await database.AskAsync("create role app password 'Mark3r2'");
        var config = files.Write(
            "cm.cfg",
            $"""
            [CM_SERVER]
            [CM_POSTGRES]
            shop, {database.Files.Data}
            crm, {files["crm"]}
            [CM_GROUPS]
            shop, postgres:shop, postgres:crm
            [CM_NODE]
            nodename = n1
            hostname = n1.example.com
            keep_alive_ip = 192.0.2.1
            node_groups = shop
            """
        );

        var place = new ReportPlace(config, new LocalSettings { SpoolDir = files.Root, LogDir = files.Root });
        var packed = await NodePart.MakeAsync(place, new NodeKnowledge(null, null, ""), 900_000);
        var excerpt = new LogExcerpt(new("n1"), place, null, 100);
        excerpt.AddServer(default, new("shop", database.Files, ""), TestContext.Current.CancellationToken);

        var part = PartWriter
            .Unpack(packed, int.MaxValue)
            .ToDictionary(f => f.Name, f => Encoding.UTF8.GetString(f.Content.Span), StringComparer.Ordinal);
        Assert.Contains("log_statement = all", part["postgres/shop/postgresql.conf"], StringComparison.Ordinal);
        Assert.Contains("create role app password ***", part["postgres/shop/server.log"], StringComparison.Ordinal);
        Assert.Contains(
            $"postgres/crm: {files["crm"]} has no PostgreSQL database",
            part[PartWriter.Notes],
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(part, f => f.Value.Contains("Mark3r", StringComparison.Ordinal));
        Assert.Contains(excerpt.Finish(TestContext.Current.CancellationToken).Lines, line =>
            line.Text.EndsWith("create role app password ***", StringComparison.Ordinal)
        );
    }
}
