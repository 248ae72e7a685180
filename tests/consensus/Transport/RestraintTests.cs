using Drcm.Consensus.Transport;

namespace Drcm.Consensus.Tests.Transport;

/// <summary>When a node leaves a slow one alone.</summary>
public sealed class RestraintTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private readonly Restraint _restraint = new();

    [Fact]
    public void Failed_OneFrozenVoterAndRefusedPorts_NoPause()
    {
        _restraint.Failed(Timeout);
        for (var i = 0; i < 100; i++)
            _restraint.Failed(TimeSpan.FromMilliseconds(1));

        Assert.Equal(TimeSpan.Zero, _restraint.Left);
    }

    [Fact]
    public void Failed_TimeoutsInARow_PausesGrowToALimitAndEndWithAnAnswer()
    {
        var longest = Enumerable
            .Range(0, 100)
            .Max(_ =>
            {
                _restraint.Failed(Timeout);
                return _restraint.Left;
            });
        _restraint.Answered();

        Assert.InRange(longest, TimeSpan.FromSeconds(4), TimeSpan.FromSeconds(16));
        Assert.Equal(TimeSpan.Zero, _restraint.Left);
    }
}
