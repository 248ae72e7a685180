using Drcm.Consensus.Engines.DotNext.Waiting;

namespace Drcm.Consensus.Tests.Support;

internal static class UntoldWaits
{
    /// <summary>For an engine's log without other members.</summary>
    public static DiskWaits Disks { get; } = new(ElectionTimes.Default.Request, TimeSpan.Zero, _ => { });
}
