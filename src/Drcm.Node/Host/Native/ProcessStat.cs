using System.Buffers.Text;

namespace Drcm.Node.Host.Native;

/// <summary>Content of <c>/proc/PID/stat</c> of one process. Reading it allocates nothing, because the guard reads it
/// too.</summary>
/// <param name="StartTime">In clock ticks since boot: distinguishes processes that had the same number at different
/// times.</param>
internal readonly record struct ProcessStat(
    int Id,
    char State,
    int Parent,
    int Group,
    int Session,
    long Threads,
    long StartTime
)
{
    private const int BufferBytes = 1024;

    /// <summary>Place of the last field that is read. The state, the first field after the name, has place 0.</summary>
    private const int StartTimeField = 19;

    /// <summary>Processor time in clock ticks, with that of the children that have ended.</summary>
    public long Ticks { get; init; }

    /// <summary>A zombie is dead, unless it is only the first thread of a process whose other threads still
    /// run.</summary>
    public bool IsAlive => State is not ('Z' or 'X' or 'x') || Threads > 1;

    /// <returns>Null: there is no such process.</returns>
    public static unsafe ProcessStat? Of(int id)
    {
        var path = stackalloc byte[32];
        var name = new Span<byte>(path, 32);
        name.Clear();
        "/proc/"u8.CopyTo(name);
        _ = Utf8Formatter.TryFormat(id, name[6..], out var digits);
        "/stat"u8.CopyTo(name[(6 + digits)..]);
        var file = RawPosix.Open(path, Posix.CloseOnExec, 0);
        if (file < 0)
            return null;
        var buffer = stackalloc byte[BufferBytes];
        var count = (int)RawPosix.Read(file, buffer, BufferBytes);
        _ = Posix.Close(file);
        return count > 0 ? Parse(id, new ReadOnlySpan<byte>(buffer, count)) : null;
    }

    public static IEnumerable<ProcessStat> All()
    {
        foreach (var directory in Directory.EnumerateDirectories("/proc"))
        {
            if (
                int.TryParse(
                    Path.GetFileName(directory.AsSpan()),
                    NumberStyles.None,
                    CultureInfo.InvariantCulture,
                    out var id
                ) && Of(id) is { } stat
            )
                yield return stat;
        }
    }

    /// <summary>The command name is in parentheses, and may itself contain blanks and parentheses.</summary>
    private static ProcessStat? Parse(int id, ReadOnlySpan<byte> text)
    {
        var end = text.LastIndexOf((byte)')');
        if (end < 0 || end + 2 >= text.Length)
            return null;
        text = text[(end + 2)..];
        var state = (char)text[0];
        Span<long> fields = stackalloc long[StartTimeField + 1];
        for (var field = 0; field <= StartTimeField && text.Length > 0; field++)
        {
            if (field > 0 && !Utf8Parser.TryParse(text, out fields[field], out _))
                return null;
            var blank = text.IndexOf((byte)' ');
            text = blank < 0 ? default : text[(blank + 1)..];
        }
        return new ProcessStat(id, state, (int)fields[1], (int)fields[2], (int)fields[3], fields[17], fields[19])
        {
            Ticks = fields[11] + fields[12] + fields[13] + fields[14],
        };
    }
}
