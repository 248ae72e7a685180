using Drcm.Cli.Configuration;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Uses;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Xunit;

namespace Drcm.Property.Tests.Configuration;

/// <summary>Which resources belong to a file system although no row says so, in this release and in a cluster that was
/// configured by an earlier one.</summary>
public sealed class UseRuleTests
{
    private const string Nodes = "node_filesystems = disk\nnode_services = db, site, mail\nnode_crontabs = jobs";

    /// <summary>In a group, only rows count: those of the group, and <c>with</c>.</summary>
    [Theory]
    [InlineData(
        "",
        "service:db->filesystem:disk service:mail->filesystem:disk service:site->filesystem:disk "
            + "cron:jobs->filesystem:disk"
    )]
    [InlineData("pg, filesystem:disk, service:db", "service:db->filesystem:disk")]
    [InlineData(
        "pg, filesystem:disk, service:db\n[CM_OPTIONS]\nservice:site, with=filesystem:disk",
        "service:db->filesystem:disk service:site->filesystem:disk"
    )]
    [InlineData(
        "pg, service:db",
        "service:mail->filesystem:disk service:site->filesystem:disk cron:jobs->filesystem:disk"
    )]
    public void Uses_WithGroups_AreThoseOfTheRows(string groups, string uses) =>
        Assert.Equal(uses, Written(Read(groups)));

    /// <summary>A resource that starts after the database, wherever that runs, is no part of it.</summary>
    [Theory]
    [InlineData("service:site, needs=service:db", "service:site")]
    [InlineData("service:site, needs=filesystem:disk", "service:site")]
    [InlineData("service:site, needs=service:mail\nservice:mail, needs=service:db", "service:mail service:site")]
    [InlineData("service:site, with=service:mail\nservice:mail, needs=service:db", "service:mail service:site")]
    [InlineData("filesystem:disk, with=service:site", "service:site")]
    [InlineData("filesystem:disk, needs=service:mail", "service:mail")]
    public void Uses_OfResourcesThatRowsPlaceElsewhere_AreNotAssumed(string options, string others)
    {
        var file = Read($"\n[CM_OPTIONS]\n{options}");
        Assert.DoesNotContain(file.Diagnostics, d => d.Severity == Severity.Error);
        var users = FilesystemUses
            .Of(file.Definition!)
            .Where(u => u.Value.Contains(new ResourceId(ResourceKind.Filesystem, "disk")))
            .Select(u => u.Key.ToString());
        Assert.Equal(others, string.Join(' ', new[] { "service:db", "service:mail", "service:site" }.Except(users)));
    }

    /// <summary>The log may have a configuration without a rule. It means what it meant to the release that wrote
    /// it.</summary>
    [Fact]
    public void Uses_StoredByAnEarlierRelease_StayAsTheyWere()
    {
        var definition = Read("pg, filesystem:disk, service:db").Definition!;
        var stored = CanonicalText.Render(definition);

        Assert.Equal(
            "service:db->filesystem:disk service:mail->filesystem:disk service:site->filesystem:disk "
                + "cron:jobs->filesystem:disk",
            Written(StoredText.Read(stored))
        );
        Assert.Equal(
            "service:db->filesystem:disk",
            Written(StoredText.Read(CanonicalText.Under(UseRule.Second, stored)))
        );
    }

    /// <summary>So <c>drcm status</c> does not report that a cm.cfg differs.</summary>
    [Theory]
    [InlineData("")]
    [InlineData(
        "\n[CM_OPTIONS]\nservice:db, with=none, status_program=x\n[CM_APPLICATIONS]\nquoted, root:root, \"a, b\", c"
    )]
    public void Digest_OfTheSameFileUnderAnotherRule_IsTheSame(string more)
    {
        var definition = Read(more).Definition!;
        var text = CanonicalText.Render(definition);
        var stored = CanonicalText.Under(UseRule.Second, text);

        Assert.NotEqual(text, stored);
        Assert.Equal(ConfigDigest.Of(definition), ConfigDigest.OfText(stored));
        Assert.True(CanonicalText.AreOfSameFile(text, stored));
        Assert.Equal(text, CanonicalText.Under(UseRule.First, stored));
    }

    /// <summary>After an upgrade, the first <c>drcm config apply</c> writes down what belonged together until
    /// then.</summary>
    [Theory]
    [InlineData(
        "pg, filesystem:disk, service:db",
        "service:mail, with=filesystem:disk; service:site, with=filesystem:disk; cron:jobs, with=filesystem:disk"
    )]
    [InlineData(
        "pg, filesystem:disk, service:db\n[CM_OPTIONS]\nservice:site, with=service:mail\nservice:mail, with=none\n"
            + "cron:jobs, with=none",
        "service:site, with=filesystem:disk service:mail"
    )]
    [InlineData("pg, service:db, service:site", "service:db, with=filesystem:disk; service:site, with=filesystem:disk")]
    [InlineData("", "")]
    public void EndingUses_AsRows_KeepWhatBelongsTogether(string groups, string rows)
    {
        var file = Text(groups);
        var former = CmConfigReader.Read(file).Definition! with { UseRule = UseRule.First };
        var next = CmConfigReader.Read(file).Definition!;

        var kept = KeptUses.Of(next, EndingUses.Of(former, next));

        Assert.Equal(rows, string.Join("; ", kept.Select(k => k.Row)));
        var applied = CmConfigReader.Read(FoundOptions.Add(file, kept)).Definition!;
        Assert.Equal(Written(former), Written(applied));
        Assert.Empty(EndingUses.Of(former, applied));
    }

    /// <summary>What the operator changes in the file ends because of that, and not because of the upgrade.</summary>
    [Theory]
    [InlineData(
        "pg, filesystem:disk, service:db\n[CM_OPTIONS]\nservice:site, with=none\nservice:mail, with=none\n"
            + "cron:jobs, with=none"
    )]
    [InlineData("pg, filesystem:disk, service:db, service:site, service:mail, cron:jobs")]
    [InlineData(
        "pg, filesystem:disk, service:db\n[CM_OPTIONS]\nfilesystem:disk, with=service:site service:mail cron:jobs"
    )]
    public void EndingUses_ThatTheNewRowsEnd_AreNone(string groups) =>
        Assert.Empty(EndingUses.Of(Read("").Definition! with { UseRule = UseRule.First }, Read(groups).Definition!));

    /// <summary>The rule of a cluster may be older than the one that its cm.cfg was checked with.</summary>
    [Fact]
    public void Contradicted_DiskAfterAnAssumedUser_IsThatUser()
    {
        var definition = Read("\n[CM_OPTIONS]\nfilesystem:disk, with=service:site").Definition!;

        Assert.Null(AssumedUses.Contradicted(definition));
        Assert.Equal("service:site", AssumedUses.Contradicted(definition with { UseRule = UseRule.First }).ToString());
    }

    private static string Written(CmConfigFile file) => Written(file.Definition!);

    private static string Written(ClusterDefinition definition) =>
        string.Join(
            ' ',
            FilesystemUses
                .Of(definition)
                .SelectMany(u => u.Value.Where(v => v.Kind == ResourceKind.Filesystem).Select(v => $"{u.Key}->{v}"))
        );

    private static CmConfigFile Read(string groups) => CmConfigReader.Read(Text(groups));

    /// <param name="groups">Rows of <c>[CM_GROUPS]</c>, and further sections.</param>
    private static string Text(string groups)
    {
        var isGrouped = groups.StartsWith("pg", StringComparison.Ordinal);
        var members = isGrouped ? groups.Split('\n')[0].Split(", ")[1..] : [];
        var lists = string.Join('\n', Nodes.Split('\n').Select(l => Without(l, members)));
        return $"""
            [CM_SERVER]
            [CM_FILESYSTEMS]
            disk, /dev/sdb1, /srv/disk, /etc/drcm/fs.sh
            [CM_SERVICES]
            db, postgresql, /etc/drcm/service.sh
            site, nginx, /etc/drcm/service.sh
            mail, postfix, /etc/drcm/service.sh
            [CM_CRONTABS]
            jobs, /etc/drcm/crontabs/jobs, /etc/cron.d, /etc/drcm/crontab.sh
            [CM_GROUPS]
            {groups}
            [CM_NODE]
            nodename = a
            hostname = a
            keep_alive_ip = 10.0.0.1
            {lists}
            {(isGrouped ? "node_groups = pg" : "")}
            [CM_NODE]
            nodename = b
            hostname = b
            keep_alive_ip = 10.0.0.2
            {string.Join('\n', lists.Split('\n').Select(Backup))}
            {(isGrouped ? "node_backup_groups = a:pg" : "")}
            """;
    }

    private static string Without(string list, string[] members)
    {
        var (key, values) = (list.Split(" = ")[0], list.Split(" = ")[1].Split(", "));
        var kind = key["node_".Length..^1];
        var kept = values.Where(v => !members.Contains($"{(kind == "crontab" ? "cron" : kind)}:{v}"));
        return $"{key} = {string.Join(", ", kept)}";
    }

    private static string Backup(string list) =>
        $"{list.Split(" = ")[0].Replace("node_", "node_backup_", StringComparison.Ordinal)} = "
        + string.Join(
            ", ",
            list.Split(" = ")[1].Split(", ", StringSplitOptions.RemoveEmptyEntries).Select(v => $"a:{v}")
        );
}
