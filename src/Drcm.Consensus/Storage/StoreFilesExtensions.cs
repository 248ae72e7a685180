namespace Drcm.Consensus.Storage;

internal static class StoreFilesExtensions
{
    private const string TemporarySuffix = ".new";

    /// <summary>Replaces the content of a file; it is flushed when this method returns. After a power loss, the file
    /// has either the complete old or the complete new content.</summary>
    public static void Replace(this IStoreFiles files, string path, ReadOnlySpan<byte> content)
    {
        using (var file = files.Open(path + TemporarySuffix))
        {
            file.SetLength(0);
            file.Write(content, 0);
            file.Flush();
        }

        files.Rename(path + TemporarySuffix, path);
        files.FlushDirectory(Path.GetDirectoryName(path)!);
    }
}
