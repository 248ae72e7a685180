using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.Node.Service.Support;

/// <summary>Finds the logs of drcm, and reads their ends. <c>log_dir</c> may also have the logs of other
/// programs.</summary>
internal static class LogTails
{
    /// <summary>The logs that are being written, the smallest first.</summary>
    public static FileInfo[] Present(LocalSettings local) =>
        [
            .. Paths(local)
                .Select(p => new FileInfo(p))
                .Where(f => f is { Exists: true, Length: > 0 })
                .OrderBy(f => f.Length),
        ];

    /// <summary>The logs that were rotated, the newest first.</summary>
    public static FileInfo[] Rotated(LocalSettings local) =>
        [
            .. Paths(local)
                .SelectMany(p =>
                    Enumerable.Range(1, int.MaxValue).Select(n => new FileInfo($"{p}.{n}")).TakeWhile(f => f.Exists)
                )
                .OrderByDescending(f => f.LastWriteTimeUtc),
        ];

    /// <summary>The newest whole lines, without secrets.</summary>
    public static (ReadOnlyMemory<byte> Lines, bool IsWhole) Read(FileInfo log, Secrets secrets, int bytesMax)
    {
        using var file = new FileStream(
            log.FullName,
            FileMode.Open,
            FileAccess.Read,
            FileShare.ReadWrite | FileShare.Delete
        );
        var start = Math.Max(0, file.Length - bytesMax);
        var end = new byte[Math.Min(bytesMax, file.Length)];
        file.Position = start;
        var read = end.AsSpan(0, file.ReadAtLeast(end, end.Length, throwOnEndOfStream: false));
        if (start > 0)
            read = AfterFirstLine(read);
        using var shown = new MemoryStream(read.Length);
        foreach (var line in ((ReadOnlySpan<byte>)read).Split((byte)'\n'))
        {
            if (line.Start.Value > 0)
                shown.WriteByte((byte)'\n');
            shown.Write(Encoding.UTF8.GetBytes(secrets.Hide(Encoding.UTF8.GetString(read[line]))));
        }
        // Hidden text and bytes that are no UTF-8 may have grown.
        var lines = shown.GetBuffer().AsMemory(0, (int)shown.Length);
        return lines.Length <= bytesMax
            ? (lines, start == 0)
            : (lines[^AfterFirstLine(lines.Span[^bytesMax..]).Length..], false);
    }

    private static Span<byte> AfterFirstLine(Span<byte> text) =>
        text.IndexOf((byte)'\n') is >= 0 and var end ? text[(end + 1)..] : [];

    private static IEnumerable<string> Paths(LocalSettings local) =>
        Enum.GetValues<ResourceKind>()
            .Select(kind => kind.LogFile())
            .Prepend(local.LogFileName)
            .Select(name => Path.Combine(local.LogDir, name))
            .Distinct(StringComparer.Ordinal);
}
