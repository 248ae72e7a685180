using Drcm.Consensus.Storage;

namespace Drcm.Consensus.Inspection;

/// <summary>The files of a store, opened read-only. A missing file is not created, and reads as an empty one.</summary>
internal sealed class ReadOnlyFiles : IStoreFiles
{
    public IStoreFile Open(string path) =>
        new DiskFiles.DiskFile(
            path,
            File.OpenHandle(
                File.Exists(path) ? path : "/dev/null",
                FileMode.Open,
                FileAccess.Read,
                FileShare.ReadWrite | FileShare.Delete
            )
        );

    public bool Exists(string path) => File.Exists(path);

    public IReadOnlyList<string> List(string directory) =>
        [.. Directory.EnumerateFiles(directory).Select(f => Path.GetFileName(f)).Order(StringComparer.Ordinal)];

    public void Delete(string path) => throw Refusal();

    public void Rename(string from, string to) => throw Refusal();

    public void FlushDirectory(string directory) => throw Refusal();

    private static InvalidOperationException Refusal() => new("the log is only looked at");
}
