extern alias daemon;

using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Host.Native;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Events;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;
using Ownership = daemon::Drcm.Node.Host.Files.Ownership;

namespace Drcm.Integration.Tests.Node.Spool;

public sealed class ConfigurationWriterTests
{
    private const UnixFileMode OfGroup = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;

    private const string WithPassword = """
        [CM_SERVER]
        [CM_POSTGRES]
        shop, 17/main, nodes=n1
        [CM_OPTIONS]
        postgres:shop, after_move=psql postgresql://admin:hush@h/pgbouncer -c RESUME
        [CM_NODE]
        nodename = n1
        hostname = h1
        keep_alive_ip = 192.0.2.1
        """;

    [Fact]
    public void Keep_DaemonWouldNotStartWithTheFile_LeavesTheFormerOneUntilTheNext()
    {
        using var directory = new TemporaryDirectory();
        var file = directory.Write("cm.cfg", "# old\n");
        var writer = new ConfigurationWriter(file, directory.Root, null, null, NullLogger<ConfigurationWriter>.Instance)
        {
            WhyUnusable = text => text == "# typo\n" ? "another hostname" : null,
        };

        writer.Keep(new LogIndex(7), "", "# typo\n");
        Assert.Equal(("# old\n", "another hostname"), (File.ReadAllText(file), writer.Problem));

        writer.Keep(new LogIndex(8), "", "# new\n");
        Assert.Equal(("# new\n", null), (File.ReadAllText(file), writer.Problem));
    }

    [Fact]
    public void Keep_AdministratorsFilesAreBesideIt_TheyStayAndSoDoesAnOldComment()
    {
        using var directory = new TemporaryDirectory();
        var file = directory.Write("cm.cfg", "");
        File.WriteAllText(file, "# Grüße\n", Encoding.Latin1);
        string[] theirs = [directory.Write("cm.cfg.new", "mine"), directory.Write("cm.cfg.previous.new", "mine")];

        new ConfigurationWriter(file, directory.Root, null, null, NullLogger<ConfigurationWriter>.Instance).Keep(
            new LogIndex(7),
            "",
            "# new\n"
        );

        Assert.Equal(["mine", "mine"], theirs.Select(File.ReadAllText));
        Assert.Equal(("# new\n", "# Grüße\n"), (File.ReadAllText(file), File.ReadAllText($"{file}.previous")));
    }

    /// <summary>An earlier release has left all three open.</summary>
    [Fact]
    public void Keep_PasswordInAnOption_ClosesTheFileAndItsEarlierVersions()
    {
        using var directory = new TemporaryDirectory();
        string[] files = [directory.Write("cm.cfg", WithPassword), directory.Write("cm.cfg.edited", WithPassword)];
        foreach (var file in files)
            File.SetUnixFileMode(file, OfGroup | UnixFileMode.OtherRead);

        new ConfigurationWriter(files[0], directory.Root, null, null, NullLogger<ConfigurationWriter>.Instance).Keep(
            new LogIndex(7),
            "",
            $"# new\n{WithPassword}"
        );

        Assert.All([.. files, $"{files[0]}.previous"], (string f) => Assert.Equal(OfGroup, File.GetUnixFileMode(f)));
    }

    [Fact]
    public void Keep_EarlierVersionInTheSpoolHasAPassphrase_ClosesOnlyThatOne()
    {
        using var directory = new TemporaryDirectory();
        directory.Make("configurations");
        var secret = directory.Write("configurations/000000000003.cfg", "shop, ssl_passphrase_command = echo hush\n");
        var plain = directory.Write("configurations/000000000004.cfg", "shop, work_mem = 64MB\n");
        foreach (var file in new[] { secret, plain })
            File.SetUnixFileMode(file, OfGroup);

        new ConfigurationVersions(directory["cm.cfg"], directory.Root, NullLogger<ConfigurationVersions>.Instance).Keep(
            new LogIndex(7),
            null,
            "operator:root",
            new ClusterConfigured("", "# new\n")
        );

        Assert.Equal(OfGroup & ~UnixFileMode.GroupRead, File.GetUnixFileMode(secret));
        Assert.Equal(OfGroup, File.GetUnixFileMode(plain));
    }

    [Fact]
    public void Keep_FileIsPrivate_SoIsItsVersionInTheSpool()
    {
        using var directory = new TemporaryDirectory();
        var file = directory.Write("cm.cfg", "# hush\n");
        File.SetUnixFileMode(file, OfGroup & ~UnixFileMode.GroupRead);

        new ConfigurationVersions(file, directory.Root, NullLogger<ConfigurationVersions>.Instance).Keep(
            new LogIndex(7),
            null,
            "operator:root",
            new ClusterConfigured("", "# hush\n")
        );

        var version = Assert.Single(Directory.GetFiles(directory["configurations"]));
        Assert.Equal(File.GetUnixFileMode(file), File.GetUnixFileMode(version));
    }

    [Calm]
    [Fact]
    public void Keep_FileBelongsToAGroupOfOperators_ItAndThePreviousOneKeepThatGroup()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "needs root, to give a file to another group");
        const uint operators = 4711;
        using var directory = new TemporaryDirectory();
        var file = directory.Write("cm.cfg", "# old\n");
        PeerCredentials.GiveTo(file, operators);
        File.SetUnixFileMode(file, OfGroup);

        new ConfigurationWriter(file, directory.Root, null, null, NullLogger<ConfigurationWriter>.Instance).Keep(
            new LogIndex(7),
            "",
            "# new\n"
        );

        Assert.Equal("# new\n", File.ReadAllText(file));
        foreach (var path in new[] { file, $"{file}.previous" })
            Assert.Equal((operators, OfGroup), (Ownership.Of(path).Group, File.GetUnixFileMode(path)));
    }

    [Fact]
    public void TryAgain_TheDiskHasRefused_SaysWhyUntilTheFileIsWritten()
    {
        using var directory = new TemporaryDirectory();
        var file = directory.Write("cm.cfg", "# old\n");
        // Modes do not stop root.
        var obstacle = Directory.CreateDirectory($"{file}.previous");
        var writer = new ConfigurationWriter(
            file,
            directory.Root,
            null,
            null,
            NullLogger<ConfigurationWriter>.Instance
        );

        writer.Keep(new LogIndex(7), "", "# new\n");
        writer.TryAgain();
        Assert.Equal(("# old\n", true), (File.ReadAllText(file), writer.Problem is not null));

        obstacle.Delete();
        writer.TryAgain();
        Assert.Equal(("# new\n", null), (File.ReadAllText(file), writer.Problem));
    }
}
