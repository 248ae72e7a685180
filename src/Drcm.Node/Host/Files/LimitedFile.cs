using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.Node.Host.Files;

/// <summary>Reads a file that a user has named. The limit counts while it is read, because pipes and devices have no
/// length. Both programs compile this file.</summary>
internal static class LimitedFile
{
    /// <summary>Limit of a cm.cfg in bytes: the reader's limit in characters, with four bytes for each.</summary>
    public const int ConfigBytesMax = 4 * CmLimits.TextLengthMax;

    private const int PieceBytes = 16 * 1024;

    /// <exception cref="FileTooLargeException">The file has more bytes.</exception>
    public static byte[] Bytes(string path, int bytesMax)
    {
        using var file = File.OpenRead(path);
        if (file.CanSeek && file.Length > bytesMax)
            throw new FileTooLargeException(bytesMax);
        using var content = new MemoryStream();
        var piece = new byte[PieceBytes];
        for (var count = file.Read(piece); count > 0; count = file.Read(piece))
        {
            if (content.Length + count > bytesMax)
                throw new FileTooLargeException(bytesMax);
            content.Write(piece, 0, count);
        }
        return content.ToArray();
    }

    /// <summary>The text of a cm.cfg.</summary>
    /// <exception cref="FileTooLargeException">The file is larger than any cm.cfg.</exception>
    public static string Config(string path) => CmEncoding.Text(Bytes(path, ConfigBytesMax));
}

internal sealed class FileTooLargeException(int bytesMax) : IOException($"it is larger than {bytesMax} bytes");
