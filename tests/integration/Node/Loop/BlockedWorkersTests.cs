using Drcm.Node.Loop;
using Xunit;

namespace Drcm.Integration.Tests.Node.Loop;

public sealed class BlockedWorkersTests
{
    private const int Cores = 2;

    private readonly BlockedWorkers _blocked = new();
    private TimeSpan _now;

    [Fact]
    public void Look_AllThreadsHang_CountsThemUntilTheyReturn()
    {
        Assert.Equal([0, 2, 2], Looks((2, 10), (2, 10), (2, 11)));
        Assert.Equal([2, 4], Looks((4, 12), (4, 12)));
        Assert.Equal([3, 0], Looks((3, 13), (0, 16)));
    }

    [Fact]
    public void Look_BusyOrIdlePool_CountsNone() =>
        Assert.Equal([0, 0, 0, 0], Looks((2, 10), (2, 11), (1, 11), (1, 11)));

    private int[] Looks(params (int Busy, long Completed)[] looks) => Array.ConvertAll(looks, look =>
        {
            _blocked.Look(_now += TimeSpan.FromMilliseconds(100), Cores, look.Busy, look.Completed);
            return _blocked.Count;
        });
}
