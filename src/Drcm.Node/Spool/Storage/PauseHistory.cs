using Drcm.Node.Host.Files;
using Drcm.StateMachine.Leases.KeepAlive;

namespace Drcm.Node.Spool.Storage;

/// <summary>The longest pause that this node has measured in each hour, stored as the file <c>pauses</c> in its spool.
/// It is no part of the audit history, which can be rebuilt from the log. Thread-safe.</summary>
internal sealed class PauseHistory
{
    /// <summary>The limit is a number and not an age, so that a wrong clock deletes nothing.</summary>
    private const int HoursMax = Pause.DaysKept * TimeSpan.HoursPerDay;

    /// <summary>Several times the size of a full history.</summary>
    private const int BytesMax = 1024 * 1024;

    private readonly Lock _adding = new();
    private readonly string _path;

    public PauseHistory(string spoolDir, string self)
    {
        _path = Path.Combine(spoolDir, "pauses");
        All = Decode(BestEffort.Read<byte[]>(() => LimitedFile.Bytes(_path, BytesMax), []), self);
    }

    public ImmutableArray<Pause> All { get; private set; }

    /// <summary>Reads the lines of <see cref="Encode"/>, and ignores all others.</summary>
    public static ImmutableArray<Pause> Decode(ReadOnlySpan<byte> bytes, string seenBy)
    {
        List<Pause> pauses = [];
        foreach (var line in Encoding.UTF8.GetString(bytes).Split('\n'))
        {
            if (
                line.Split(' ') is [var time, var node, var length, ..]
                && uint.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
                && int.TryParse(length, NumberStyles.None, CultureInfo.InvariantCulture, out var lengthMs)
            )
                pauses.Add(new(DateTimeOffset.FromUnixTimeSeconds(seconds), node, lengthMs, seenBy));
        }
        return [.. pauses.TakeLast(HoursMax)];
    }

    public byte[] Encode() =>
        Encoding.UTF8.GetBytes(string.Concat(All.Select(p => $"{p.At.ToUnixTimeSeconds()} {p.Node} {p.LengthMs}\n")));

    /// <summary>Keeps the pause if it is the longest of its hour. If the disk refuses, it is stored with the
    /// next one.</summary>
    public void Add(Pause pause)
    {
        lock (_adding)
        {
            if (All is [.., var last] && !Pause.Hourly([last, pause]).Contains(pause))
                return;
            All = [.. Pause.Hourly([.. All, pause]).TakeLast(HoursMax)];
            BestEffort.Do(() => DurableFile.Replace(_path, Encode()));
        }
    }
}
