namespace Drcm.Consensus.Tests.Support;

/// <summary>The system's clock, which a test can move forward.</summary>
internal sealed class ShiftedClock : TimeProvider
{
    private long _shift;

    public void Advance(TimeSpan by) => Interlocked.Add(ref _shift, (long)(by.TotalSeconds * TimestampFrequency));

    public override DateTimeOffset GetUtcNow() =>
        System.GetUtcNow() + TimeSpan.FromSeconds((double)Interlocked.Read(ref _shift) / TimestampFrequency);

    public override long GetTimestamp() => System.GetTimestamp() + Interlocked.Read(ref _shift);
}
