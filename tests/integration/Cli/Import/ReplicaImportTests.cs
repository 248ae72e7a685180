using Drcm.Cli.Migration.Import.Common;
using Drcm.Cli.Migration.Import.Patroni;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Xunit;

namespace Drcm.Integration.Tests.Cli.Import;

public sealed class ReplicaImportTests
{
    private const string Node = "name: a\npostgresql: {data_dir: /srv/pg}\n";

    [Theory]
    [InlineData("True", true)]
    [InlineData("ON", true)]
    [InlineData("Yes", true)]
    [InlineData("'true'", true)]
    [InlineData("1", true)]
    [InlineData("False", false)]
    public void Patroni_SpellingOfASwitch_Counts(string value, bool isOn)
    {
        var cluster = Import($"{Node}bootstrap: {{dcs: {{synchronous_mode: on, synchronous_mode_strict: {value}}}}}");

        Assert.Equal(isOn, cluster.Resources[0].Options.Contains("sync=always"));
    }

    [Theory]
    [InlineData("/opt/vendor/16/bin/", "programs=/opt/vendor/16/bin")]
    [InlineData("/usr/lib/postgresql/15/bin")]
    [InlineData("/usr/pgsql-16/bin")]
    public void Patroni_BinDir_IsAnOptionUnlessDrcmLooksThere(string directory, params string[] options) =>
        Assert.Equal(
            options,
            Import($"name: a\npostgresql: {{data_dir: /srv/pg, bin_dir: {directory}}}").Resources[0].Options
        );

    [Theory]
    [InlineData("work_mem: 1MB", "work_mem: 2MB", "work_mem = '2MB'")]
    [InlineData("max_connections: 200", "max_connections: 50", "max_connections = '200'")]
    [InlineData("", @"archive_command: ' it''s \ #1, ""b"";'", @"archive_command = ' it''s \\ #1, ""b"";'")]
    [InlineData("search_path: ''", "", "search_path = ''")]
    [InlineData("fsync: off, hot_standby: on, wal_keep_segments: 8", "port: 5433, a: [b], c: \"d\\ne\"")]
    public void Patroni_Parameters_ReachTheServerAsTheyDid(string shared, string local, params string[] lines)
    {
        var cluster = Import(
            $"name: a\npostgresql: {{data_dir: /srv/pg, parameters: {{{local}}}}}\n"
                + $"bootstrap: {{dcs: {{postgresql: {{parameters: {{{shared}}}}}}}}}"
        );

        Assert.Equal(lines, LinesOf(PostgresSections.Settings, cluster).Select(PostgresSections.ForServer));
    }

    [Theory]
    [InlineData("[]", "host all all ::/0 md5")]
    [InlineData("['# apps', 'local  all all peer # own', 'local all all peer']", "local all all peer")]
    [InlineData("['include rejected.conf', 'local all all peer']")]
    public void Patroni_AccessRules_AreThoseThatCountedOrNone(string local, params string[] lines)
    {
        var cluster = Import(
            $"name: a\npostgresql: {{data_dir: /srv/pg, pg_hba: {local}}}\n"
                + "bootstrap: {pg_hba: ['host all all ::/0 md5']}"
        );

        Assert.Equal(lines, LinesOf(PostgresSections.Access, cluster));
    }

    [Fact]
    public void Patroni_Password_IsNotShown() =>
        Assert.DoesNotContain(
            "s3cret",
            ImportSamples.Print(Import($"{Node}etcd: {{password: s3cret}}")),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("bootstrap: {dcs: {standby_cluster: {host: far}}}", "a has standby_cluster")]
    [InlineData("x: *y", "line 3: *y has no anchor before it")]
    [InlineData("x: &x [*x]", "line 3: *x has no anchor before it")]
    [InlineData("x: [", "it is not valid YAML")]
    [InlineData("---\nname: b", "a second document begins")]
    public void Patroni_WhatCannotBeImported_IsRefusedWithTheReason(string text, string reason) =>
        AssertRefused(text, reason);

    [Fact]
    public void Patroni_FilesOfTwoScopes_AreRefused() =>
        Assert.Contains(
            "a and b differ in scope",
            Assert
                .Throws<FormatException>(() =>
                    ReplicaImport.Of(
                        ReplicaManager.Patroni,
                        [
                            ("a.yml", $"{Node}scope: shop"),
                            ("b.yml", "name: b\npostgresql: {data_dir: /srv/pg}\nscope: crm"),
                        ],
                        ""
                    )
                )
                .Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void Patroni_AliasesOfAliases_AreRefused() =>
        AssertRefused(
            "a0: &a0 x\n"
                + string.Concat(Enumerable.Range(0, 25).Select(i => $"a{i + 1}: &a{i + 1} [*a{i}, *a{i}, *a{i}]\n")),
            "more than 10000 settings"
        );

    [Fact]
    public void Patroni_DeepLists_AreRefused() =>
        AssertRefused($"x: {new string('[', 100_000)}", "nested more than 32 deep");

    [Fact]
    public void Patroni_LongKeyAboveManyLines_IsRefused() =>
        AssertRefused(
            $"? {new string('k', 20_000)}\n:\n{string.Concat(Enumerable.Range(0, 5000).Select(i => $"  k{i}: 1\n"))}",
            "more than 256 characters"
        );

    [Fact]
    public void Yaml_MergedMappings_YieldToOwnKeys()
    {
        var read = YamlText.Read("a: &a {x: 1, y: 1}\nb: &b {y: 2, z: 2}\nc:\n  x: 3\t# remark\n  <<: [*a, *b]\n");

        Assert.Equal(("3", "1", "2"), (read["c.x"], read["c.y"], read["c.z"]));
    }

    private static IEnumerable<string> LinesOf(ServerSection section, ImportedCluster cluster) =>
        section.LinesOf(CmConfigReader.Read(cluster.Render("")).Definition!, "db");

    private static void AssertRefused(string text, string reason) =>
        Assert.Contains(
            reason,
            Assert.Throws<FormatException>(() => Import(Node + text)).Message,
            StringComparison.Ordinal
        );

    private static ImportedCluster Import(string text) =>
        ReplicaImport.Of(ReplicaManager.Patroni, [("a.yml", text)], "192.0.2.11 a\n");
}
