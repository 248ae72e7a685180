namespace Drcm.Node.Replicas.Postgres.Wal;

/// <summary>Reads and writes WAL positions as PostgreSQL does: <c>0/3000148</c>.</summary>
internal static class WalText
{
    private const int LowBits = 32;

    /// <returns>Null if there is no position.</returns>
    public static long? Position(string? text) =>
        text?.Split('/') is [var high, var low] ? (Number(high) << LowBits) | Number(low) : null;

    public static string Of(long position) =>
        string.Create(CultureInfo.InvariantCulture, $"{(ulong)position >> LowBits:X}/{(uint)position:X}");

    private static long Number(string text) => long.Parse(text, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
}
