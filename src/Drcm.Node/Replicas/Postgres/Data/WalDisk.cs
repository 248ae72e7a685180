using System.Text.RegularExpressions;
using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Spool.Safety;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>A <c>pg_wal</c> that is a link to another disk. A base backup puts its WAL there, too. When drcm replaces
/// the data directory, this type swaps the WAL folders, so that the new and the former data each keep their own WAL on
/// that disk.</summary>
/// <param name="Place">Where the link leads.</param>
internal sealed partial record WalDisk(DatabaseFiles Files, string Place)
{
    /// <summary>Something in that folder that is not PostgreSQL's; null: there is nothing. drcm does not delete a
    /// former WAL folder with such an entry by itself.</summary>
    public string? UserFile =>
        Files.Owner.Read(() => Directory.EnumerateFileSystemEntries(Place).FirstOrDefault(e => !IsOfPostgres(e)));

    /// <summary>Whether the folder belongs to PostgreSQL's account. Otherwise drcm refuses to put new WAL beside it,
    /// because that account could point the link anywhere.</summary>
    public bool IsOwned => FileFacts.Of(Place)?.User == Files.Owner.User;

    /// <summary>The path for a new folder on the WAL disk: beside <see cref="Place"/>, or inside it if it is a mount
    /// point.</summary>
    /// <exception cref="DatabaseException">The disk is not mounted, or the link leads to a folder of somebody
    /// else.</exception>
    public string Beside(string ending, string table = Tablespace.MountsAtBoot) =>
        Tablespace.UnmountedAbove(Place, table) is { } point
            ? throw new DatabaseException($"{Files.Wal} leads to {point} of {table}, which is not mounted; mount it")
        : !IsOwned ? throw new DatabaseException($"{Files.Wal} is a link, and {RootWork.NotOwned(Place, Files.Owner)}")
        : IsMountPoint ? Path.Combine(Place, $"pg_wal.{ending}")
        : $"{OwnEnding().Replace(Place, "")}.{ending}";

    /// <summary>Whether the folder is a mount point. It then cannot be renamed, so the new and the former WAL each get
    /// a subfolder.</summary>
    public bool IsMountPoint =>
        FileFacts.Of(Place)?.Device != FileFacts.Of(Path.GetDirectoryName(Place) ?? "/")?.Device;

    /// <returns>Null: the WAL is in the data directory.</returns>
    /// <exception cref="DatabaseException">The link leads nowhere.</exception>
    public static WalDisk? Of(DatabaseFiles files) =>
        new FileInfo(files.Wal).LinkTarget switch
        {
            null => null,
            _ when Directory.Exists(FileFacts.RealPath(files.Wal)) && FileFacts.Of(files.Wal) is not null =>
                new WalDisk(files, FileFacts.RealPath(files.Wal)),
            var target => throw new DatabaseException(
                $"{files.Wal} leads to {target}, which is missing; mount its disk, or make that folder"
            ),
        };

    /// <summary>Puts the new WAL in the place of the former WAL, which stays linked to the former data. Call after the
    /// data directories are swapped.</summary>
    /// <param name="copied">Folder with the new WAL.</param>
    /// <param name="former">The former data directory.</param>
    /// <returns>Where the former WAL is now.</returns>
    /// <exception cref="IOException">Not all is done.</exception>
    public async Task<string> ExchangeAsync(string copied, string former, string ending)
    {
        var aside = SiblingFolders.Unused(Beside(ending));
        if (IsMountPoint)
        {
            // The new WAL stays in its folder on that disk.
            Files.Owner.MakeFolder(aside);
            Files.Owner.Do(() =>
            {
                foreach (var entry in Directory.GetFileSystemEntries(Place).Where(IsOfPostgres))
                    SiblingFolders.Move(entry, Path.Combine(aside, Path.GetFileName(entry)));
            });
            Link(former, aside);
            return aside;
        }
        await SiblingFolders.SwapAsync(Files.Owner, DataSafety.Covered(Place), copied);
        Link(Files.Data, Place);
        Link(former, copied);
        SiblingFolders.MoveOwned(Files.Owner, copied, aside);
        Link(former, aside);
        return aside;
    }

    private static bool IsOfPostgres(string path) => WalEntryName().IsMatch(Path.GetFileName(path));

    [GeneratedRegex(
        @"^([0-9A-F]{24}(\.partial|\.[0-9A-F]{8}\.backup)?|[0-9A-F]{8}\.history|archive_status|summaries|xlogtemp\.\d+|"
            + @"RECOVERYXLOG|RECOVERYHISTORY)$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex WalEntryName();

    /// <summary>Matches the suffix that drcm gives a WAL folder. Restored data keep their WAL in the folder that drcm
    /// has made.</summary>
    [GeneratedRegex(@"\.(copy|replaced)-\d{8}-\d{6}$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex OwnEnding();

    private void Link(string data, string wal) =>
        Files.Owner.Do(() =>
        {
            var link = Path.Combine(data, "drcm.link");
            File.Delete(link);
            File.CreateSymbolicLink(link, wal);
            SiblingFolders.Move(link, Path.Combine(data, "pg_wal"));
        });
}
