namespace Drcm.Consensus.Storage;

/// <summary>The directory of the store.</summary>
internal interface IStoreFiles
{
    /// <summary>Opens a file for reading and writing. Creates it with mode 0600 if it does not exist.</summary>
    IStoreFile Open(string path);

    bool Exists(string path);

    void Delete(string path);

    /// <summary>rename(2): replaces an existing file.</summary>
    void Rename(string from, string to);

    /// <summary>fsync(2) of the directory: afterwards, created, renamed and removed names are on stable
    /// storage.</summary>
    void FlushDirectory(string directory);

    /// <summary>File names, sorted.</summary>
    IReadOnlyList<string> List(string directory);
}
