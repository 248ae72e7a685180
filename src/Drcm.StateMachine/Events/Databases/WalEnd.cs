namespace Drcm.StateMachine.Events.Databases;

/// <summary>The end of a copy's flushed WAL. A newer timeline is ahead of a longer WAL (rule 5 of
/// docs/internals/postgres.md).</summary>
/// <param name="Timeline">PostgreSQL's timeline number; 0: the copy has no data yet.</param>
/// <param name="Position">The position (LSN) as a number.</param>
public readonly record struct WalEnd(int Timeline, long Position) : IComparable<WalEnd>
{
    public int CompareTo(WalEnd other) =>
        Timeline != other.Timeline ? Timeline.CompareTo(other.Timeline) : Position.CompareTo(other.Position);

    public static bool operator <(WalEnd a, WalEnd b) => a.CompareTo(b) < 0;

    public static bool operator >(WalEnd a, WalEnd b) => a.CompareTo(b) > 0;

    public static bool operator <=(WalEnd a, WalEnd b) => a.CompareTo(b) <= 0;

    public static bool operator >=(WalEnd a, WalEnd b) => a.CompareTo(b) >= 0;

    /// <summary>As PostgreSQL writes it: <c>2:0/3000148</c>.</summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Timeline}:{(ulong)Position >> 32:X}/{(uint)Position:X}");
}
