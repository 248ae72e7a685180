using Drcm.Node.Replicas.Postgres.Access;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Wal;

/// <summary>Converts between names of files in <c>pg_wal</c> and WAL positions. A file is identified by its timeline
/// and its first position, which is 0 for a history file.</summary>
internal sealed class WalSegments(DatabaseFiles files)
{
    private const string History = ".history";

    /// <summary>Hex digits of each of the three numbers in a segment's name: timeline, upper half of the position, and
    /// number within the lower half.</summary>
    private const int Digits = 8;

    private long _bytes;

    /// <summary>The size of a segment.</summary>
    /// <exception cref="IOException">The WAL is not there.</exception>
    public long Bytes =>
        _bytes > 0
            ? _bytes
            : _bytes = files.Owner.Read(() =>
                new DirectoryInfo(files.Wal)
                    .EnumerateFiles()
                    .FirstOrDefault(f => IsSegment(f.Name) && f.Length > 0)
                    ?.Length
                ?? throw new IOException($"{files.Wal} is empty; mount its disk")
            );

    public string NameOf(WalEnd file) =>
        file.Position == 0
            ? $"{file.Timeline:X8}{History}"
            : $"{file.Timeline:X8}{file.Position >> 32:X8}{(uint)file.Position / Bytes:X8}";

    /// <summary>The timeline and first position of the file with this name.</summary>
    /// <returns>Null: no restore needs it, as with a partial segment.</returns>
    public WalEnd? FileOf(string name) =>
        IsSegment(name) ? StartOf(name, Bytes)
        : name.Length == Digits + History.Length
        && name.EndsWith(History, StringComparison.Ordinal)
        && name[..Digits].All(char.IsAsciiHexDigit)
            ? new WalEnd(TimelineOf(name), 0)
        : null;

    public static bool IsSegment(string? name) => name?.Length == 3 * Digits && name.All(char.IsAsciiHexDigit);

    public static int TimelineOf(string name) => (int)Number(name, 0);

    /// <summary>The timeline and first position of a segment with this name and size.</summary>
    public static WalEnd StartOf(string name, long bytes) =>
        new(TimelineOf(name), (Number(name, 1) << 32) + (Number(name, 2) * bytes));

    private static long Number(string name, int index) => Convert.ToInt64(name.Substring(index * Digits, Digits), 16);
}
