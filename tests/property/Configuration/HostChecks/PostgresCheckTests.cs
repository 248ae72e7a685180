using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Syntax;
using Xunit;

namespace Drcm.Property.Tests.Configuration.HostChecks;

/// <summary>A typing error in a row of <c>[CM_POSTGRES]</c> is found before the file is applied.</summary>
public sealed class PostgresCheckTests
{
    [Theory]
    [InlineData("15/main", "home", "")]
    [InlineData(
        "16/main",
        "backup",
        "Error in line 3: postgres:shop is the cluster 16/main, and this host has no PostgreSQL 16"
    )]
    [InlineData("16/main", "other", "")]
    [InlineData("15/mian", "backup", "Warning in line 3: this host does not have the cluster 15/mian of postgres:shop")]
    [InlineData("/srv/data/", "home", "")]
    [InlineData(
        "/srv/date",
        "home",
        "Warning in line 3: this host does not have the cluster /srv/date of postgres:shop"
    )]
    [InlineData("/srv/date", "backup", "")]
    public void Check_RowOfADatabase_NamesWhatItsNodesLack(string cluster, string node, string expected)
    {
        const int mode = 0b111_101_101;
        var host = FakeHost
            .Complete()
            .With("/usr/lib/postgresql/15/bin/postgres", mode)
            .With("/etc/postgresql/15/main/postgresql.conf", mode)
            .With("/srv/data/PG_VERSION", mode);
        var file = CmConfigReader.Read(
            $"""
            [CM_SERVER]
            [CM_POSTGRES]
            shop, {cluster}
            {Node("home", 1)}
            node_postgres = shop
            {Node("backup", 2)}
            node_backup_postgres = home:shop
            {Node("other", 3)}
            """
        );

        var found = HostCheck
            .Check(file, FakeHost.ConfigPath, new NodeId(node), host)
            .Where(d => d.What.Contains("postgres:shop", StringComparison.Ordinal));

        Assert.Equal(expected, string.Concat(found.Select(d => $"{d.Severity} in line {d.Line}: {d.What}")));
    }

    [Theory]
    [InlineData("/opt/whole/", "")]
    [InlineData("/opt/part", "the folder /opt/part in programs of postgres:shop lacks pg_basebackup, pg_rewind")]
    [InlineData("opt/whole", "programs of postgres:shop is no absolute path")]
    public void Check_ProgramsOfAVendor_LooksOnlyThere(string programs, string expected)
    {
        const int mode = 0b111_101_101;
        string[] names = ["postgres", "pg_ctl", "initdb", "pg_basebackup", "pg_rewind"];
        var host = names
            .Select(name => $"/opt/whole/{name}")
            .Concat(names[..3].Select(name => $"/opt/part/{name}"))
            .Append("/etc/postgresql/16/main/postgresql.conf")
            .Aggregate(FakeHost.Complete(), (with, path) => with.With(path, mode));
        var file = CmConfigReader.Read(
            $"""
            [CM_SERVER]
            [CM_POSTGRES]
            shop, 16/main
            [CM_OPTIONS]
            postgres:shop, programs={programs}
            {Node("home", 1)}
            node_postgres = shop
            {Node("backup", 2)}
            node_backup_postgres = home:shop
            {Node("other", 3)}
            """
        );

        var found = file
            .Diagnostics.Concat(HostCheck.Check(file, FakeHost.ConfigPath, new NodeId("home"), host))
            .Where(d => d.Severity == Severity.Error && d.What.Contains("postgres:shop", StringComparison.Ordinal));

        Assert.Equal(expected, found.FirstOrDefault()?.What ?? "");
    }

    [Theory]
    [InlineData("before_move=/opt/hook pause 'a b', after_move=/opt/hook, before_move_timeout=0.5", "")]
    [InlineData("after_move=/opt/hook", "")]
    [InlineData("before_move=/opt/hook", "7: postgres:shop has before_move, but no after_move")]
    [InlineData("after_move=/opt/hook 'a", "7: after_move of postgres:shop is no command")]
    [InlineData("after_move=/opt/hok", "7: the program /opt/hok in after_move of postgres:shop is missing")]
    [InlineData("after_move=/srv/PG_VERSION", "7: the program /srv/PG_VERSION in after_move of postgres:shop is not")]
    [InlineData("replication_tls=require", "")]
    [InlineData("replication_tls=verify-ca, replication_ca=/opt/hook", "")]
    [InlineData("replication_tls=verify-full", "7: postgres:shop has no authority")]
    [InlineData("replication_tls=require, replication_ca=/opt/hook", "7: replication_ca has no effect")]
    [InlineData("replication_tls=verify-full, replication_ca=ca.crt", "7: replication_ca of postgres:shop is no abs")]
    [InlineData("replication_tls=verify-full, replication_ca=/ca.crt", "7: the file /ca.crt in replication_ca")]
    [InlineData("replication_tls=requird", "7: replication_tls is")]
    public void Check_OptionsOfADatabase_NamesTheLineOfAFault(string options, string expected)
    {
        var host = FakeHost.Complete().With("/opt/hook", 0b111_101_101).With("/srv/PG_VERSION", 0b110_000_000);
        var file = CmConfigReader.Read(
            $"""
            [CM_SERVER]
            [CM_POSTGRES]
            shop, /srv

            [CM_OPTIONS]
            postgres:shop, sync=always
            postgres:shop, {options}
            {Node("home", 1)}
            node_postgres = shop
            """
        );

        var errors = file
            .Diagnostics.Concat(HostCheck.Check(file, FakeHost.ConfigPath, new NodeId("home"), host))
            .Where(d => d.Line == 7)
            .Select(d => $"{d.Line}: {d.What}");

        Assert.Equal(expected.Length == 0, !errors.Any());
        Assert.All(errors, error => Assert.StartsWith(expected, error, StringComparison.Ordinal));
    }

    private static string Node(string name, int number) =>
        $"[CM_NODE]\nnodename = {name}\nhostname = {name}\nkeep_alive_ip = 192.0.2.{number}";
}
