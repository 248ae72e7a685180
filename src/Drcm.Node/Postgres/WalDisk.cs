namespace Drcm.Node.Postgres;

/// <summary>A <c>pg_wal</c> that is a link to another disk. A new copy has its WAL there, too.</summary>
/// <param name="Place">Where the link leads.</param>
internal sealed record WalDisk(DatabaseFiles Files, string Place)
{
    /// <summary>A folder on that disk, with a name of its own. It has to be inside if the disk is mounted at <see cref="Place"/>.</summary>
    public string Beside(string ending) => IsMountPoint ? Path.Combine(Place, $"pg_wal.{ending}") : $"{Place}.{ending}";

    private bool IsMountPoint => FileFacts.Of(Place)?.Device != FileFacts.Of(Path.GetDirectoryName(Place) ?? "/")?.Device;

    /// <returns>Null: the WAL is in the data directory.</returns>
    /// <exception cref="DatabaseException">The link leads nowhere.</exception>
    public static WalDisk? Of(DatabaseFiles files) => new FileInfo(files.Wal).LinkTarget switch
    {
        null => null,
        _ when Directory.Exists(FileFacts.RealPath(files.Wal)) && FileFacts.Of(files.Wal) is not null => new WalDisk(files, FileFacts.RealPath(files.Wal)),
        var target => throw new DatabaseException($"{files.Wal} leads to {target}, which is missing; mount its disk, or make that folder"),
    };

    /// <summary>After the data directories are exchanged: the new WAL takes the place of the former, which the former data keep.</summary>
    /// <param name="copied">Folder with the new WAL.</param>
    /// <param name="former">The former data directory.</param>
    /// <returns>Where the former WAL is now; null: it stays at <see cref="Place"/>, and the new one in its folder there.</returns>
    /// <exception cref="IOException">Not all is done.</exception>
    public async Task<string?> ExchangeAsync(string copied, string former, string ending)
    {
        if (IsMountPoint) return null;
        var aside = SiblingFolders.Unused(Beside(ending));
        await SiblingFolders.SwapAsync(Place, copied);
        Link(Files.Data, Place);
        Link(former, copied);
        SiblingFolders.Move(copied, aside);
        Link(former, aside);
        return aside;
    }

    private void Link(string data, string wal) => Files.Owner.Do(() =>
    {
        var link = Path.Combine(data, "drcm.link");
        File.Delete(link);
        File.CreateSymbolicLink(link, wal);
        SiblingFolders.Move(link, Path.Combine(data, "pg_wal"));
    });
}
