using Drcm.Node.Host.Logging;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host;

public sealed class LogWriterTests
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public void Write_WhileTheDiskHangs_KeepsWhatFitsAndReportsTheRestInItsLog()
    {
        using ManualResetEventSlim hangs = new(),
            disk = new(),
            caughtUp = new(),
            done = new();
        List<string> daemon = [],
            scripts = [];
        var full = new string('x', LogWriter.CharsMax);
        using var writer = new LogWriter();
        writer.Write(
            _ =>
            {
                hangs.Set();
                disk.Wait();
            },
            "first"
        );
        hangs.Wait(Test);

        writer.Write(
            text =>
            {
                scripts.Add(text);
                caughtUp.Set();
            },
            full
        );
        writer.Write(daemon.Add, "lost");
        writer.Write(daemon.Add, "lost as well");
        disk.Set();
        caughtUp.Wait(Test);
        writer.Write(scripts.Add, "script");
        writer.Write(daemon.Add, "kept");
        writer.Write(_ => done.Set(), "last");
        done.Wait(Test);

        Assert.Equal([full, "script"], scripts);
        Assert.Equal(["(2 entries are missing: the disk was too slow)\n", "kept"], daemon);
    }
}
