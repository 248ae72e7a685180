using System.Formats.Tar;
using System.IO.Compression;

namespace Drcm.Node.Host.Files;

/// <summary>Reads the archive of <c>drcm report</c>: a tar file, compressed by gzip. Each node has a folder in
/// <c>nodes</c>. Symbolic links before them lead to the newest state and history. Both programs compile this
/// file.</summary>
internal static class ReportArchive
{
    public const string State = "state.json";

    public const string History = "audit.db";

    public const string Config = "cm.cfg";

    /// <summary>Largest archive. It also limits what is unpacked, whatever the file claims.</summary>
    public const int BytesMax = 50_000_000;

    /// <summary>True if the file begins as gzip does. The position stays at the beginning.</summary>
    public static bool IsOne(Stream file)
    {
        if (!file.CanSeek)
            return false;
        var isOne = file.ReadByte() == 0x1f && file.ReadByte() == 0x8b;
        file.Position = 0;
        return isOne;
    }

    /// <summary>Copies the file to which a link at the top of the archive leads. No name in the archive becomes a path
    /// on this host.</summary>
    /// <returns>When the report was made; null: it has no such file.</returns>
    /// <exception cref="IOException">The archive is damaged, or cannot be read.</exception>
    public static DateTimeOffset? Copy(Stream file, string link, Stream target)
    {
        file.Position = 0;
        using var unpacked = new GZipStream(file, CompressionMode.Decompress, leaveOpen: true);
        using var tar = new TarReader(unpacked);
        (string Name, DateTimeOffset At)? wanted = null;
        try
        {
            for (var bytes = 0L; tar.GetNextEntry() is { } entry; )
            {
                bytes += Math.Max(1024, entry.Length);
                if (bytes > 2L * BytesMax)
                    throw new InvalidDataException("it is larger than any report");
                if (
                    entry.EntryType == TarEntryType.SymbolicLink
                    && entry.Name.Split('/') is [var top, var name]
                    && name == link
                )
                    wanted = ($"{top}/{entry.LinkName}", entry.ModificationTime);
                if (entry.Name != wanted?.Name || entry.DataStream is not { } data)
                    continue;
                data.CopyTo(target);
                return target.Length == entry.Length ? wanted.Value.At : throw new EndOfStreamException();
            }
            return wanted is null ? null : throw new EndOfStreamException();
        }
        catch (Exception e)
            when (e is InvalidDataException or FormatException or OverflowException or NotSupportedException)
        {
            throw new IOException($"it is damaged, or no archive of drcm report ({e.Message.TrimEnd('.')})", e);
        }
        catch (EndOfStreamException e)
        {
            throw new IOException("it is incomplete, or no archive of drcm report; copy it again", e);
        }
    }
}
