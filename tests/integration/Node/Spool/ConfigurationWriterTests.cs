using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Drcm.Integration.Tests.Node.Spool;

public sealed class ConfigurationWriterTests
{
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

        new ConfigurationWriter(file, directory.Root, null, null, NullLogger<ConfigurationWriter>.Instance)
            .Keep(new LogIndex(7), "", "# new\n");

        Assert.Equal(["mine", "mine"], theirs.Select(File.ReadAllText));
        Assert.Equal(("# new\n", "# Grüße\n"), (File.ReadAllText(file), File.ReadAllText($"{file}.previous")));
    }

    [Fact]
    public void TryAgain_TheDiskHasRefused_SaysWhyUntilTheFileIsWritten()
    {
        using var directory = new TemporaryDirectory();
        var file = directory.Write("cm.cfg", "# old\n");
        // Modes do not stop root.
        var obstacle = Directory.CreateDirectory($"{file}.previous");
        var writer = new ConfigurationWriter(file, directory.Root, null, null, NullLogger<ConfigurationWriter>.Instance);

        writer.Keep(new LogIndex(7), "", "# new\n");
        writer.TryAgain();
        Assert.Equal(("# old\n", true), (File.ReadAllText(file), writer.Problem is not null));

        obstacle.Delete();
        writer.TryAgain();
        Assert.Equal(("# new\n", null), (File.ReadAllText(file), writer.Problem));
    }
}
