using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Moves each tablespace of a data directory that a base backup or a restore has replaced into a folder of its
/// own. Only such a folder may be deleted later: the former location may have other files, or get another
/// tablespace.</summary>
internal static class KeptTablespaces
{
    /// <param name="former">The replaced data directory. Its links are updated, so that it still starts.</param>
    /// <param name="left">Receives the location of each tablespace that stays where it is, with the reason.</param>
    /// <returns>The new folders.</returns>
    public static string[] SetAside(DatabaseFiles files, string former, string ending, Action<string> left)
    {
        var folders = new List<string>();
        foreach (var link in TablespaceLink.In(former))
        {
            if (link.TablesOf(files) is not { } tables)
                continue;
            _ = BestEffort.Do(
                () => folders.Add(files.Owner.Read(() => Move(link, tables, ending))),
                why => left($"{link.Location}: {why}")
            );
        }
        return [.. folders];
    }

    private static string Move(TablespaceLink link, string tables, string ending)
    {
        var place = TablespaceLink.PlaceOf(link.Location);
        var aside = SiblingFolders.Unused(Path.Combine(place, TablespaceLink.OwnPrefix + ending));
        if (place != link.Location && Directory.GetFileSystemEntries(link.Location).Length == 1)
        {
            SiblingFolders.Move(link.Location, aside);
        }
        else
        {
            Directory.CreateDirectory(aside, File.GetUnixFileMode(tables));
            SiblingFolders.Move(tables, Path.Combine(aside, Path.GetFileName(tables)));
        }
        File.Delete(link.Link);
        File.CreateSymbolicLink(link.Link, aside);
        return aside;
    }
}
