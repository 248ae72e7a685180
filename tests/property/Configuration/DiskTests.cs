using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Describing;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Fencing;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Xunit;

namespace Drcm.Property.Tests.Configuration;

/// <summary>mount(8), udev and the OCF agent <c>Filesystem</c> name the same disk in different ways.</summary>
public sealed class DiskTests
{
    private const string Agent = "ocf:heartbeat:Filesystem fstype=ext4";

    [Theory]
    [InlineData("UUID=0c1f-AB", "UUID=0c1f-AB", "/dev/disk/by-uuid/0c1f-AB")]
    [InlineData("uuid=\"0c1f\"", "UUID=0c1f", "/dev/disk/by-uuid/0c1f")]
    [InlineData("-U 0c1f", "UUID=0c1f", "/dev/disk/by-uuid/0c1f")]
    [InlineData("--uuid=0c1f", "UUID=0c1f", "/dev/disk/by-uuid/0c1f")]
    [InlineData("/dev/disk/by-uuid/0c1f", "UUID=0c1f", "/dev/disk/by-uuid/0c1f")]
    [InlineData("-Lmy disk", "LABEL=my disk", "/dev/disk/by-label/my\\x20disk")]
    [InlineData("/dev/disk/by-label/my\\x20disk", "LABEL=my disk", "/dev/disk/by-label/my\\x20disk")]
    [InlineData("PARTLABEL=größe", "PARTLABEL=größe", "/dev/disk/by-partlabel/größe")]
    public void Of_EachSpelling_TheSameDiskAndItsLink(string source, string expected, string path)
    {
        var tag = DiskTag.Of(source);
        Assert.Equal((expected, path), (tag?.ToString(), tag?.Path));
    }

    [Theory]
    [InlineData("/dev/sdb1")]
    [InlineData("/dev/disk/by-path/pci-0000")]
    [InlineData("server:/UUID=1")]
    [InlineData("tmpfs")]
    [InlineData("")]
    public void Of_NoTag_Null(string source) => Assert.Null(DiskTag.Of(source));

    [Theory]
    [InlineData("UUID=0c1f", "-U 0c1f", "UUID=0c1f")]
    [InlineData("-L data", "-L data", "LABEL=data")]
    [InlineData("PARTUUID=0c1f-01", "/dev/disk/by-partuuid/0c1f-01", "PARTUUID=0c1f-01")]
    [InlineData("/dev/disk/by-uuid/0c1f", "/dev/disk/by-uuid/0c1f", "/dev/disk/by-uuid/0c1f")]
    [InlineData("server:/data", "server:/data", "server:/data")]
    public void ScriptFor_Disk_IsInTheLanguageOfItsProgram(string source, string device, string argument)
    {
        Assert.Contains($"OCF_RESKEY_device={device}", Row(source, Agent).ScriptFor(ScriptAction.Start)!.Environment);
        Assert.Equal([argument, "/srv/data", "mount"], Row(source, "/nfs.sh").ScriptFor(ScriptAction.Start)!.Arguments);
    }

    [Theory]
    [InlineData("-U 0c1f", "/dev/sdb", true)]
    [InlineData("-U 0c1f", "/dev/disk/by-uuid/9999", false)]
    [InlineData("UUID=0c1f", "/dev/disk/by-uuid/0c1f", true)]
    [InlineData("server:/data", "/dev/sdb", false)]
    public void Releases_DiskInAnySpelling_IfTheAgentMayCutItOff(string source, string devices, bool isReleased) =>
        Assert.Equal(
            isReleased,
            !StorageCut
                .Releases(
                    Read($"data, {source}, /srv/data, {Agent}", "filesystem:data, exclusive=yes").Definition!,
                    new FenceDefinition("fence_scsi", [$"devices={devices}"], false, TimeSpan.Zero)
                )
                .IsEmpty
        );

    /// <summary>The file may have worked so far, so this is no error.</summary>
    [Theory]
    [InlineData(
        "b, /dev/disk/by-uuid/0c1f, /srv//data/, /s",
        "",
        "filesystem:b is the same thing as filesystem:data on line 3, written in another way (filesystem:UUID=0c1f "
            + "/srv/data): only one of them runs"
    )]
    [InlineData(
        "b, -U 0C1F, /srv/b, /s",
        "",
        "filesystem:b is on the same disk as filesystem:data (UUID=0c1f): if two nodes mount it at the same time, "
            + "its data is destroyed"
    )]
    [InlineData("b, -U 0C1F, /srv/b, /s", "[CM_GROUPS]\nall, filesystem:data, filesystem:b", null)]
    [InlineData("b, -U 0C1F, /srv/data/b, /s", "", null)]
    [InlineData("b, -U 9999, /srv/b, /s", "", null)]
    public void Read_TwoRowsWithOneDisk_Warns(string row, string groups, string? expected)
    {
        var file = Read(
            $"data, UUID=0c1f, /srv/data, /s\n{row}",
            "filesystem:data, exclusive=yes\nfilesystem:b, exclusive=yes",
            groups
        );
        Assert.Equal(
            expected,
            file.Diagnostics.SingleOrDefault(d =>
                d.What.StartsWith("filesystem:b is", StringComparison.Ordinal)
                && !d.What.Contains("nothing makes sure", StringComparison.Ordinal)
            )?.What
        );
        Assert.False(file.HasErrors);
        Assert.Equal(2, file.Definition!.Resources.Length);
    }

    /// <summary>Earlier releases stored that several nodes may mount the disk. An upgrade does not change that, but the
    /// same file does when it is applied.</summary>
    [Fact]
    public void Between_DiskWasStoredAsNotExclusive_SaysThatItIsNow()
    {
        var file = Read($"data, -U 0c1f, /srv/data, {Agent}", "").Definition!;
        var stored = file with { Resources = [file.Resources[0] with { IsExclusive = false }] };

        Assert.False(StoredText.Read(CanonicalText.Render(stored)).Resources[0].IsExclusive);
        Assert.Contains(
            "~ filesystem:data (exclusive=yes): one node at a time has it from now on; "
                + "where it runs, it is stopped and started again",
            DefinitionChanges.Between(stored, file)
        );
    }

    /// <summary>Such a parameter overrides the column of its row.</summary>
    [Theory]
    [InlineData(
        "device=/dev/sdb1",
        "ocf:heartbeat:Filesystem of filesystem:data gets device=/dev/sdb1, and drcm looks for what the row has instead"
    )]
    [InlineData(
        "directory=/srv/other",
        "ocf:heartbeat:Filesystem of filesystem:data gets directory=/srv/other, and drcm looks for what "
            + "the row has instead"
    )]
    [InlineData("device=-U0c1f directory=/srv/data/", null)]
    public void Check_AgentGetsAnotherDiskThanTheRow_Warns(string parameter, string? expected)
    {
        var file = Read($"data, UUID=0c1f, /srv/data, {Agent} {parameter}", "");
        var found = HostCheck.Check(file, FakeHost.ConfigPath, new NodeId("n1"), FakeHost.Complete());
        Assert.Equal(
            expected,
            found.SingleOrDefault(d => d.What.Contains("looks for what the row has", StringComparison.Ordinal))?.What
        );
    }

    private static FilesystemDefinition Row(string source, string script) =>
        (FilesystemDefinition)Read($"data, {source}, /srv/data, {script}", "").Definition!.Resources.Single();

    private static CmConfigFile Read(string rows, string options, string groups = "") =>
        CmConfigReader.Read(
            $"""
            [CM_SERVER]
            [CM_FILESYSTEMS]
            {rows}
            [CM_OPTIONS]
            {options}
            {groups}
            [CM_NODE]
            nodename = n1
            hostname = n1
            keep_alive_ip = 192.0.2.1
            {(groups.Length > 0 ? "node_groups = all" : $"node_filesystems = data{(rows.Contains('\n') ? ", b" : "")}")}
            [CM_NODE]
            nodename = n2
            hostname = n2
            keep_alive_ip = 192.0.2.2
            {(
                groups.Length > 0
                    ? "node_backup_groups = n1:all"
                    : $"node_backup_filesystems = n1:data{(rows.Contains('\n') ? ", n1:b" : "")}"
            )}
            """
        );
}
