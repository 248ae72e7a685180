using Drcm.Node.Host.Memory;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host;

public sealed class SpareMemoryTests
{
    private const int KiB = 1024;
    private const int LooksInAMinute = 30;

    private readonly NotedMemory _memory = new();
    private readonly SpareMemory _spare;

    public SpareMemoryTests() => _spare = new SpareMemory(_memory);

    [Fact]
    public void Look_IdleDaemon_ShrinksTheHeapOnce()
    {
        Assert.Equal(["young", "heap", "young", "young"], Minute(bytesPerLook: 80 * KiB));
        Assert.Equal(["young", "young", "young"], Minute(bytesPerLook: 80 * KiB));
    }

    [Fact]
    public void Look_BusyDaemon_LeavesYoungObjectsToTheRuntime() =>
        Assert.Equal(["heap"], Minute(bytesPerLook: 4096 * KiB));

    [Fact]
    public void Look_OverloadedHost_PausesTheDaemonOnlyWhenThatIsOver()
    {
        _memory.Load = 10;
        Assert.Empty(Minute(bytesPerLook: 80 * KiB));

        _memory.Load = 1;
        Assert.Contains("heap", Minute(bytesPerLook: 80 * KiB));
    }

    private List<string> Minute(long bytesPerLook)
    {
        _memory.Done.Clear();
        for (var look = 0; look < LooksInAMinute; look++)
        {
            _memory.Allocated += bytesPerLook;
            _spare.CollectIfIdle();
        }
        return _memory.Done;
    }

    private sealed class NotedMemory : OwnMemory
    {
        public List<string> Done { get; } = [];

        public long Allocated { get; set; }

        public double Load { get; set; }

        public override long AllocatedBytes => Allocated;

        public override long HeapBytes => 16 * KiB * KiB;

        public override double LoadPerCore => Load;

        public override void CollectYoung() => Done.Add("young");

        public override void ShrinkHeap() => Done.Add("heap");
    }
}
