using Drcm.Node.Replicas.Postgres.Access;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Wal;

/// <summary>Reads PostgreSQL's files with the history of a timeline: a line for each timeline before it, with the
/// position where that one was left. drcm needs these forks to tell whether this node's data (the copy) have diverged
/// from the primary, and to find the right WAL files.</summary>
internal static class TimelineFile
{
    private const string Ending = ".history";

    /// <summary>The positions at which the ancestors of a timeline were left.</summary>
    /// <returns>Empty: it is the first timeline, or the copy lacks the file.</returns>
    /// <exception cref="IOException">The file cannot be read. That says nothing about the history.</exception>
    public static ImmutableArray<WalEnd> ForksOf(DatabaseFiles files, int timeline) =>
        Parse(
            string.Concat(
                files.Owner.Read(() =>
                    Directory.GetFiles(files.Wal, $"{timeline:X8}{Ending}").Select(File.ReadAllText).ToArray()
                )
            )
        );

    /// <summary>The highest timeline that the copy knows. A promotion begins the next one.</summary>
    /// <exception cref="IOException">The WAL is not there, for example because its disk is not mounted.</exception>
    public static int Newest(DatabaseFiles files) =>
        files
            .Owner.Read(() =>
                Directory.GetFiles(files.Wal) is [_, ..] all
                    ? all
                    : throw new IOException($"{files.Wal} is empty; mount its disk")
            )
            .Where(f => f.EndsWith(Ending, StringComparison.Ordinal))
            .Select(f =>
                int.TryParse(
                    Path.GetFileNameWithoutExtension(f),
                    NumberStyles.HexNumber,
                    CultureInfo.InvariantCulture,
                    out var timeline
                )
                    ? timeline
                    : 1
            )
            .Append(1)
            .Max();

    /// <summary>Corrects the timeline of a position that a replica reports. A replica shows the timeline of its last
    /// restartpoint, also when it replays a later one.</summary>
    /// <returns>The position on the newest timeline that has begun before it, and of which the copy has WAL.</returns>
    /// <exception cref="IOException">The WAL cannot be read.</exception>
    public static WalEnd Corrected(DatabaseFiles files, WalEnd shown) =>
        files
            .Owner.Read(() => Directory.GetFiles(files.Wal))
            .Select(Path.GetFileName)
            .Where(WalSegments.IsSegment)
            .Select(name => WalSegments.TimelineOf(name!))
            .Distinct()
            .Where(later =>
                later > shown.Timeline && ForksOf(files, later) is [.., var fork] && fork.Position < shown.Position
            )
            .Select(later => shown with { Timeline = later })
            .Append(shown)
            .Max();

    public static ImmutableArray<WalEnd> Parse(string text) =>
        [
            .. from line in text.Split('\n')
            let words = line.Split((char[])['\t', ' '], StringSplitOptions.RemoveEmptyEntries)
            where
                words.Length > 1
                && int.TryParse(words[0], out _)
                && words[1].Split('/') is [{ Length: > 0 and <= 8 }, { Length: > 0 and <= 8 }]
                && words[1].All(c => c == '/' || char.IsAsciiHexDigit(c))
            select new WalEnd(int.Parse(words[0], CultureInfo.InvariantCulture), WalText.Position(words[1])!.Value),
        ];
}
