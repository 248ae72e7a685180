using Drcm.Node.Host.Files;
using Drcm.StateMachine;
using Drcm.StateMachine.Leases.KeepAlive;

namespace Drcm.Node.Spool.Storage;

/// <summary>A voter's promises on disk (O6), one line for each node: <c>name expired-round|- epoch-floor</c>. Then the
/// voters and times that this node has reported as applied (O11): <c>* voters INDEX NAME…</c> and <c>* timing INDEX
/// LEASE SILENCE</c> (ticks). Then, unless it is the first one, the node's generation (T5): <c>* generation NUMBER
/// OWNER RUN</c>. Then, in the same form, the generation of a recovered cluster that has discarded this spool: <c>*
/// discarded …</c>. A last line <c>end COUNT</c> shows that the file is complete. Replaced as a whole and
/// flushed.</summary>
internal sealed class PromiseFile(string spoolDir)
{
    private const string Kind = "drcm promises ";
    private const string Header = $"{Kind}1";

    public string FilePath { get; } = System.IO.Path.Combine(spoolDir, "promises");

    public bool Exists => File.Exists(FilePath);

    private ReservedFile Stored => field ??= new ReservedFile(FilePath);

    /// <summary>Takes the room for later writes, so that a full disk does not take this node's vote away.</summary>
    public void Reserve() => Stored.Reserve();

    /// <exception cref="StartupException">The file is damaged.</exception>
    public PromiseTable Read()
    {
        var lines = File.ReadAllLines(FilePath);
        if (lines is [var first, ..] && first.StartsWith(Kind, StringComparison.Ordinal) && first != Header)
        {
            throw new StartupException(
                $"{FilePath}: says '{first}', this release reads '{Header}'",
                "start the release that wrote it, or empty this node's spool directory as a whole: "
                    + "it then joins again and copies the log from the other nodes"
            );
        }
        if (lines.Length < 2 || lines[0] != Header || lines[^1] != $"end {lines.Length - 2}")
            throw Damaged("it is cut short or not ours");
        var promises = PromiseTable.Empty.Promises.ToBuilder();
        var table = PromiseTable.Empty;
        foreach (var line in lines[1..^1])
        {
            var words = line.Split(' ');
            if (words[0] == "*")
            {
                table = (
                    words is ["*", "generation" or "discarded", ..]
                        ? ReadGeneration(table, words)
                        : ReadRegime(table, words)
                ) ?? throw Damaged($"cannot read '{line}'");
                continue;
            }
            if (words.Length != 3 || !TryIndex(words[2], out var floor))
                throw Damaged($"cannot read '{line}'");
            LogIndex? round = null;
            if (words[1] != "-")
            {
                if (!TryIndex(words[1], out var value))
                    throw Damaged($"cannot read '{line}'");
                round = value;
            }
            promises[new NodeId(words[0])] = new Promise(round, floor);
        }
        return table with { Promises = promises.ToImmutable() };
    }

    /// <exception cref="IOException">Not stored.</exception>
    public void Write(PromiseTable table)
    {
        var text = new StringBuilder(Header).Append('\n');
        foreach (var (node, promise) in table.Promises)
        {
            var round = promise.ExpiredInRound is { } r ? r.ToString() : "-";
            text.Append(CultureInfo.InvariantCulture, $"{node} {round} {promise.EpochFloor}\n");
        }
        var lines = table.Promises.Count;
        if (table.VotersAt > LogIndex.None)
        {
            text.Append(CultureInfo.InvariantCulture, $"* voters {table.VotersAt} {string.Join(' ', table.Voters)}\n");
            lines++;
        }
        if (table.TimingAt > LogIndex.None)
        {
            text.Append(
                CultureInfo.InvariantCulture,
                $"* timing {table.TimingAt} {table.Lease.Ticks} {table.DeadAfter.Ticks}\n"
            );
            lines++;
        }
        foreach (var (word, generation) in new[] { ("generation", table.Generation), ("discarded", table.DiscardedIn) })
        {
            if (generation.IsFirst)
                continue;
            text.Append(
                CultureInfo.InvariantCulture,
                $"* {word} {generation.Number} {generation.Owner} {generation.By}\n"
            );
            lines++;
        }
        text.Append(CultureInfo.InvariantCulture, $"end {lines}\n");
        Stored.Replace(Encoding.UTF8.GetBytes(text.ToString()));
    }

    private static PromiseTable? ReadRegime(PromiseTable table, string[] words)
    {
        if (words.Length < 4 || !TryIndex(words[2], out var index) || index == LogIndex.None)
            return null;
        if (words[1] == "voters")
            return table with { Voters = [.. words[3..].Select(w => new NodeId(w))], VotersAt = index };
        return
            words[1] == "timing"
            && words.Length == 5
            && TryIndex(words[3], out var lease)
            && TryIndex(words[4], out var silence)
            ? table with
            {
                Lease = new TimeSpan(lease.Value),
                DeadAfter = new TimeSpan(silence.Value),
                TimingAt = index,
            }
            : null;
    }

    /// <summary>Each of the two lines may appear once, and never contains the first generation.</summary>
    private static PromiseTable? ReadGeneration(PromiseTable table, string[] words)
    {
        if (
            words.Length != 5
            || !TryIndex(words[2], out var number)
            || number.Value == 0
            || words[3].Length == 0
            || !TryIndex(words[4], out var run)
        )
            return null;
        var generation = new Generation(number.Value, new NodeId(words[3]), new Incarnation(run.Value));
        return words[1] switch
        {
            "generation" when table.Generation.IsFirst => table with { Generation = generation },
            "discarded" when table.DiscardedIn.IsFirst => table with { DiscardedIn = generation },
            _ => null,
        };
    }

    private static bool TryIndex(string text, out LogIndex index)
    {
        var ok = long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value);
        index = new LogIndex(value);
        return ok;
    }

    private StartupException Damaged(string what) =>
        new(
            $"{FilePath}: {what}",
            "this node's promises to the cluster are lost: do not remove the file alone, it could let two nodes "
                + "own one resource; "
                + "empty this node's spool directory as a whole, and it joins again and copies the log "
                + "from the other nodes"
        );
}
