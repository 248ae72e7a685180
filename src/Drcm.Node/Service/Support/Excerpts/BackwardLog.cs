using Drcm.StateMachine;

namespace Drcm.Node.Service.Support.Excerpts;

/// <summary>A log file and its rotated predecessors, read from the end.</summary>
internal static class BackwardLog
{
    /// <summary>Limits the time and the memory that a search takes from the daemon.</summary>
    private const int BytesMax = 16 * 1024 * 1024;

    /// <summary>The size of one read. Of a longer line, only the beginning is certain to be kept.</summary>
    private const int BlockBytes = 32 * 1024;

    /// <summary>The files that have content, the newest first. Devices and pipes have none.</summary>
    public static IEnumerable<FileInfo> Files(string path) =>
        Enumerable
            .Range(1, int.MaxValue)
            .Select(number => new FileInfo($"{path}.{number}"))
            .TakeWhile(file => file.Exists)
            .Prepend(new FileInfo(path))
            .Select(file => file.LinkTarget is null ? file : new FileInfo(file.ResolveLinkTarget(true)!.FullName))
            .Where(file => file is { Exists: true, Length: > 0 });

    /// <summary>The complete lines, the newest first.</summary>
    /// <exception cref="IOException">A file cannot be read, or the limit is reached.</exception>
    public static IEnumerable<string> Lines(string path, CancellationToken cancellationToken)
    {
        var total = 0;
        foreach (var log in Files(path))
        {
            using var file = log.Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            var (rest, isComplete) = (Array.Empty<byte>(), false);
            for (var position = file.Length; position > 0; )
            {
                if (total >= BytesMax)
                    throw new IOException($"only the newest {Words.Size(BytesMax)} of {path} were searched");
                var count = (int)Math.Min(BlockBytes, position);
                var block = new byte[count + rest.Length];
                (position, total) = (position - count, total + count);
                file.Position = position;
                file.ReadExactly(block, 0, count);
                rest.CopyTo(block, count);
                var end = block.Length;
                while (block.AsSpan(0, end).LastIndexOf((byte)'\n') is >= 0 and var start)
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    if (isComplete)
                        yield return Encoding.UTF8.GetString(block, start + 1, end - start - 1);
                    (end, isComplete) = (start, true);
                }
                rest = block[..Math.Min(end, BlockBytes)];
            }
            if (isComplete)
                yield return Encoding.UTF8.GetString(rest);
        }
    }
}
