using Drcm.Node.Host.Memory;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host;

/// <summary>drcmd gives memory pages back to the kernel. A changed page must stay, because the kernel would replace it
/// with the content of its file.</summary>
public sealed class ProgramPagesTests
{
    [Theory]
    [InlineData("r-xp 00001000 fe:00 17 /usr/bin/drcmd", 0, 0, true)]
    [InlineData("r--p 00001000 fe:00 17 /usr/bin/drcmd", 0, 0, true)]
    [InlineData("r--p 00001000 fe:00 17 /usr/bin/drcmd", 8, 0, false)]
    [InlineData("r--p 00001000 fe:00 17 /usr/bin/drcmd", 0, 8, false)]
    [InlineData("r-xp 00001000 fe:00 17 /usr/lib/libc.so.6", 0, 0, true)]
    [InlineData("r-xp 00001000 fe:00 17 /usr/lib/libc.so.6", 4, 0, false)]
    [InlineData("r--p 00001000 fe:00 17 /usr/lib/libc.so.6", 0, 0, false)]
    [InlineData("rw-p 00001000 fe:00 17 /usr/bin/drcmd", 0, 0, false)]
    [InlineData("r--s 00001000 fe:00 17 /run/drcm/guard", 0, 0, false)]
    [InlineData("r--p 00000000 00:00 0", 0, 0, false)]
    [InlineData("r-xp 00000000 00:00 0 [vdso]", 0, 0, false)]
    public void Unchanged_OneMapping_IsFoundWhenItIsAsItsFile(
        string mapping,
        int anonymous,
        int swapped,
        bool isUnchanged
    )
    {
        string[] smaps =
        [
            "00100000-00101000 rw-p 00000000 00:00 0 [heap]",
            "Rss: 4 kB",
            "Anonymous: 4 kB",
            "Swap: 0 kB",
            "VmFlags: rd wr",
            $"55a000-55c000 {mapping}",
            "Rss: 8 kB",
            $"Anonymous: {anonymous} kB",
            $"Swap: {swapped} kB",
            "VmFlags: rd ex",
        ];
        Assert.Equal(isUnchanged ? [(0x55a000, 0x2000)] : [], ProgramPages.Unchanged(smaps, "/usr/bin/drcmd"));
    }

    [Fact]
    public void GiveBack_ThisProcess_GoesOn()
    {
        ProgramPages.GiveBack();
        Assert.NotEmpty(ProgramPages.Unchanged(File.ReadLines("/proc/self/smaps"), Environment.ProcessPath!));
    }
}
