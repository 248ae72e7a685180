using System.Diagnostics;
using Drcm.Node.Replicas.Postgres.Wal;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Wal;

public sealed class WalRoomTests
{
    [Fact]
    public void WhyFull_LessThanTwoSegments_NamesThePlaceAndTheRemedy()
    {
        Assert.Equal(
            "the disk of /data/pg_wal is full (20 MB free); make room there",
            WalRoom.WhyFull("/data/pg_wal", 20 << 20)
        );
        Assert.Null(WalRoom.WhyFull("/data/pg_wal", 1L << 30));
    }

    [Theory]
    [InlineData(4, WalRoom.NoInodes)]
    [InlineData(100, 64L << 20)]
    [InlineData(0, 64L << 20)]
    public async Task Free_DiskWithSoManyInodes_HasRoomUnlessTheyRunOut(int inodes, long expected)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can mount");
        var script = $"mount -t tmpfs -o size=64m,nr_inodes={inodes} disk /mnt && echo mounted && read -r end";
        using var host = Process.Start(
            new ProcessStartInfo("unshare", ["--mount", "sh", "-c", script])
            {
                UseShellExecute = false,
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            }
        )!;
        Assert.Equal("mounted", await host.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken));

        var free = WalRoom.Free($"/proc/{host.Id}/root/mnt");

        host.StandardInput.Close();
        await host.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(expected, free);
    }

    [Theory]
    [InlineData("")]
    [InlineData("/base")]
    public async Task WhyFull_OnlyADiskOfTheTables_NamesIt(string below)
    {
        await using var database = await TestDatabase.MakeAsync();
        var files = database.Files;

        var why = WalRoom.WhyFull(files, folder => folder == files.Data + below ? 0 : 1L << 30);

        Assert.StartsWith($"the disk of {files.Data}{below} is full", why, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(47, 99, false, true)]
    [InlineData(48, 99, false, false)]
    [InlineData(48 - 16, 99, true, false)]
    [InlineData(31, 99, true, true)]
    [InlineData(99, 3, false, true)]
    [InlineData(99, 3, true, false)]
    [InlineData(99, 0, true, true)]
    public void IsTooSmall_MegabytesAroundTheLimits_APromotionLeavesEnough(
        long forWal,
        long forTables,
        bool isPrimary,
        bool isTooSmall
    ) => Assert.Equal(isTooSmall, WalRoom.IsTooSmall(forWal << 20, forTables << 20, isPrimary));
}
