using System.Text.RegularExpressions;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Resources.Mounts;
using Drcm.StateMachine.Replicas.Databases;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Copies all data from the primary into a new directory, then puts it in the place of the old one. The old
/// data stays until <see cref="RemoveOld"/>.</summary>
internal sealed partial class BaseBackup(ReplicaContext context)
{
    /// <summary>Begins the ending of a folder that receives data.</summary>
    public const string New = "copy-";

    /// <summary>Tells a copy from a backup in PostgreSQL's files and views.</summary>
    public const string Label = "drcm_copy";

    private static readonly TimeSpan Timeout = TimeSpan.FromDays(7);

    private readonly DatabaseFiles _files = context.Files;
    private readonly LocalSettings _settings = new(context.Files, context.Folders);

    /// <summary>Bytes of all databases, and whether the server is no primary yet.</summary>
    private const string Question = "select sum(pg_database_size(oid))::bigint, pg_is_in_recovery() from pg_database";

    /// <summary>WAL that arrives meanwhile.</summary>
    private const long SpareBytes = 1L << 28;

    /// <summary>Copies the data. The server may run meanwhile.</summary>
    /// <param name="progress">Receives the copied part: 0 to 1.</param>
    /// <returns>The folders with the new data, and with its WAL if that has a disk of its own.</returns>
    /// <exception cref="DatabaseException">It failed; the old data is unchanged.</exception>
    public async Task<(string Data, string? Wal)> CopyAsync(
        PrimaryAddress primary,
        Action<double> progress,
        CancellationToken cancellationToken
    )
    {
        RemoveOld();
        var spaces = await CheckAsync(primary, cancellationToken);
        // Somebody may have removed it. The new data take its place.
        _files.Owner.MakeFolder(_files.Data);
        var ending = New + SiblingFolders.Timestamp(context.Time);
        var wal = WalDisk.Of(_files) is { } disk ? context.Folders.Make(disk.Beside(ending)) : null;
        var data = context.Folders.Make(SiblingFolders.Of(_files, ending));
        string[] folders =
        [
            .. spaces.Select(s => context.Folders.Make($"{s.Place}/{TablespaceLink.OwnPrefix}{ending}")),
        ];
        // As parts of the new data, they lose their record in the moment in which those take the place of the former.
        context.Folders.Record(data, until: null, wal is null ? folders : [wal, .. folders]);
        string[] words =
        [
            "-D",
            data,
            "-d",
            primary.PublicInfo(Label),
            "-l",
            Label,
            "-c",
            "fast",
            "-X",
            "stream",
            "--progress",
            .. wal is null ? (string[])[] : ["--waldir", wal],
            .. spaces.Zip(folders, (space, to) => $"--tablespace-mapping={Escaped(space.Location)}={Escaped(to)}"),
        ];
        try
        {
            _ = await new DatabasePrograms(_files).RunAsync(
                "pg_basebackup",
                words,
                Timeout,
                cancellationToken,
                text => Hear(text, progress),
                primary.Environment
            );
            return (data, wal);
        }
        catch (DatabaseException e)
        {
            throw new DatabaseException(e.Message, e) { IsCostly = true };
        }
    }

    /// <summary>Puts the new data in place. The server must be stopped. Until the former data are recorded at the end,
    /// nothing deletes them.</summary>
    /// <exception cref="IOException">Not all is done; the copy counts as damaged.</exception>
    public async Task UseAsync((string Data, string? Wal) copied, FormerData former)
    {
        var ending = KeptData.Replaced + SiblingFolders.Timestamp(context.Time);
        var (disk, folder) = (WalDisk.Of(_files), SiblingFolders.Unused(SiblingFolders.Of(_files, ending)));
        // The site's files stay in the former data if they cannot be moved, or are between the WAL.
        var left = _settings.Save().FirstOrDefault() ?? (disk is { IsMountPoint: false } ? disk.UserFile : null);
        if (left is not null && former.Fate != DataFate.SetAside)
            former = FormerData.Kept($"they contain {Path.GetFileName(left)}, which is not PostgreSQL's");
        if (former.Fate == DataFate.Older)
            context.Safety.Verified(context.Subject, _files.Data, former.Why);
        // The mode of the directory tells PostgreSQL whether the group may read its files.
        _files.Owner.Do(() => File.SetUnixFileMode(copied.Data, File.GetUnixFileMode(_files.Data)));
        await SiblingFolders.SwapAsync(_files.Owner, _files.Data, copied.Data);
        SiblingFolders.MoveOwned(_files.Owner, copied.Data, folder);
        var wal = copied.Wal is null || disk is null ? null : await disk.ExchangeAsync(copied.Wal, folder, ending);
        _settings.Restore();
        var spaces = KeptTablespaces.SetAside(_files, folder, ending, why =>
            context.Notice($"{context.Database}: a tablespace of {folder} stays until you delete it, in {why}")
        );
        KeptData.Keep(context, folder, former, wal is null ? spaces : [wal, .. spaces]);
    }

    /// <summary>Removes former data that are not kept, and what an interrupted copy has left.</summary>
    public void RemoveOld() => context.Folders.Remove(f => f.Until is null && !LocalSettings.IsNeeded(f));

    /// <returns>The tablespaces of the primary.</returns>
    private async Task<Tablespace[]> CheckAsync(PrimaryAddress primary, CancellationToken cancellationToken)
    {
        await using var session = await SenderSession.OpenIfFullAsync(primary, _files, cancellationToken);
        var facts = (await session.AskAsync(Question, cancellationToken))[0];
        if (facts[1] == "t")
            throw new DatabaseException("the primary is not ready yet");
        var spaces = await Tablespace.OfAsync(session, cancellationToken);
        var bytes = long.Parse(facts[0]!, CultureInfo.InvariantCulture);
        return (WhyNotExchangeable(_files) ?? Tablespace.WhyNotCopied(spaces, _files, bytes)) is { } why
            ? throw new DatabaseException(why)
            : spaces;
    }

    private static string Escaped(string path) => path.Replace("=", "\\=", StringComparison.Ordinal);

    /// <summary>A mount would move with the former data, and cover the new ones at the next boot.</summary>
    /// <returns>Null: the data directory can be exchanged.</returns>
    public static string? WhyNotExchangeable(DatabaseFiles files) =>
        MountEntry.Within(files.Data).FirstOrDefault() switch
        {
            null => null,
            var point when point == files.Data =>
                $"{point} is a mount point, so a new copy cannot replace it; mount the disk above it",
            var point =>
                $"{point} is a mount point, which a new copy would lose; mount the disk outside of the data directory",
        };

    /// <summary>Why the disk has no room for a copy of that size, besides the present data; null: it has.</summary>
    public static string? WhyNoRoom(DatabaseFiles files, long bytes, string what = "the data") =>
        WhyNoRoom(Path.GetDirectoryName(files.Data)!, bytes, what);

    /// <inheritdoc cref="WhyNoRoom(DatabaseFiles, long, string)"/>
    public static string? WhyNoRoom(string place, long bytes, string what = "the data")
    {
        var free = new DriveInfo(place).AvailableFreeSpace;
        return free >= bytes + SpareBytes
            ? null
            : $"{place} has {DatabaseFindings.Size(free)} free, and a copy of {what} needs "
                + $"{DatabaseFindings.Size(bytes + SpareBytes)}; make room there";
    }

    private static void Hear(string text, Action<double> progress)
    {
        if (Share().Matches(text).LastOrDefault() is { } share)
            progress(int.Parse(share.Groups["share"].Value, CultureInfo.InvariantCulture) / 100.0);
    }

    /// <summary><c>12345/67890 kB (18%), 0/1 tablespace</c>.</summary>
    [GeneratedRegex(@"kB \((?<share>\d+)%\)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Share();
}
