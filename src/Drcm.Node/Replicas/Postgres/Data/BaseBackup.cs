using System.Text.RegularExpressions;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Resources.Mounts;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine.Replicas.Databases;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Takes a base backup of the primary into a new directory, then exchanges it with the data directory: the two
/// folders swap their names. The former data stay at least until <see cref="RemoveOld"/>.</summary>
internal sealed partial class BaseBackup(ReplicaContext context)
{
    /// <summary>Start of the suffix of a folder that receives a base backup.</summary>
    public const string New = "copy-";

    /// <summary>The label that distinguishes drcm's base backups from others in PostgreSQL's files and views.</summary>
    public const string Label = "drcm_copy";

    private static readonly TimeSpan Timeout = TimeSpan.FromDays(7);

    private readonly DatabaseFiles _files = context.Files;
    private readonly LocalSettings _settings = new(context.Files, context.Folders);

    /// <summary>Bytes of all databases, and whether the server is no primary yet.</summary>
    private const string SizeQuery = "select sum(pg_database_size(oid))::bigint, pg_is_in_recovery() from pg_database";

    /// <summary>Room for the WAL that arrives during the base backup.</summary>
    private const long SpareBytes = 1L << 28;

    /// <summary>Runs <c>pg_basebackup</c>. The local server may run meanwhile.</summary>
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
        var tablespaces = await CheckAsync(primary, cancellationToken);
        // Somebody may have removed the data directory, and the swap needs one.
        _files.Owner.MakeFolder(_files.Data);
        var suffix = New + SiblingFolders.Timestamp(context.Time);
        var wal = WalDisk.Of(_files) is { } walDisk ? context.Folders.Make(walDisk.Beside(suffix)) : null;
        var data = context.Folders.Make(SiblingFolders.Of(_files, suffix));
        string[] tablespaceFolders =
        [
            .. tablespaces.Select(s => context.Folders.Make($"{s.Place}/{TablespaceLink.OwnPrefix}{suffix}")),
        ];
        // The WAL and tablespace folders are recorded as parts of the new data, and are deleted only with that folder.
        // After the swap, its recorded path and inode no longer match, so no cleanup deletes the parts in use.
        context.Folders.Record(data, until: null, wal is null ? tablespaceFolders : [wal, .. tablespaceFolders]);
        string[] arguments =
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
            .. tablespaces.Zip(tablespaceFolders, (space, to) =>
                $"--tablespace-mapping={Escaped(space.Location)}={Escaped(to)}"
            ),
        ];
        try
        {
            _ = await new DatabasePrograms(_files).RunAsync(
                "pg_basebackup",
                arguments,
                Timeout,
                cancellationToken,
                text => ReportProgress(text, progress),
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
        var suffix = KeptData.Replaced + SiblingFolders.Timestamp(context.Time);
        var (walDisk, formerFolder) = (WalDisk.Of(_files), SiblingFolders.Unused(SiblingFolders.Of(_files, suffix)));
        // The administrator's files stay in the former data if they cannot be moved, or are in the WAL folder.
        var unsavedUserFile = _settings.Save().FirstOrDefault()
            ?? (walDisk is { IsMountPoint: false } ? walDisk.UserFile : null);
        if (unsavedUserFile is not null && former.Fate != DataFate.SetAside)
            former = FormerData.Kept($"they contain {Path.GetFileName(unsavedUserFile)}, which is not PostgreSQL's");
        // The swap needs a permit. Only an older state of the primary's data is logged as verified to be expendable.
        var permit =
            former.Fate == DataFate.Older
                ? context.Safety.Verified(context.Subject, _files.Data, former.Why)
                : DataSafety.Covered(_files.Data);
        // The mode of the directory tells PostgreSQL whether the group may read its files.
        _files.Owner.Do(() => File.SetUnixFileMode(copied.Data, File.GetUnixFileMode(_files.Data)));
        await SiblingFolders.SwapAsync(_files.Owner, permit, copied.Data);
        SiblingFolders.MoveOwned(_files.Owner, copied.Data, formerFolder);
        var wal =
            copied.Wal is null || walDisk is null
                ? null
                : await walDisk.ExchangeAsync(copied.Wal, formerFolder, suffix);
        _settings.Restore();
        var tablespaces = KeptTablespaces.SetAside(_files, formerFolder, suffix, why =>
            context.Notice($"{context.Database}: a tablespace of {formerFolder} stays until you delete it, in {why}")
        );
        KeptData.Keep(context, formerFolder, former, wal is null ? tablespaces : [wal, .. tablespaces]);
    }

    /// <summary>Removes former data that are not kept, and what an interrupted base backup has left.</summary>
    public void RemoveOld() => context.Folders.Remove(f => f.Until is null && !LocalSettings.IsNeeded(f));

    /// <summary>Checks that the primary is ready, and that this node has a place and room for its data.</summary>
    /// <returns>The tablespaces of the primary.</returns>
    private async Task<Tablespace[]> CheckAsync(PrimaryAddress primary, CancellationToken cancellationToken)
    {
        await using var session = await WalSenderSession.OpenOrFallBackAsync(primary, _files, cancellationToken);
        var facts = (await session.AskAsync(SizeQuery, cancellationToken))[0];
        if (facts[1] == "t")
            throw new DatabaseException("the primary is not ready yet");
        var tablespaces = await Tablespace.OfAsync(session, cancellationToken);
        var bytes = long.Parse(facts[0]!, CultureInfo.InvariantCulture);
        return (WhyNotExchangeable(_files) ?? Tablespace.WhyNotCopied(tablespaces, _files, bytes)) is { } why
            ? throw new DatabaseException(why)
            : tablespaces;
    }

    private static string Escaped(string path) => path.Replace("=", "\\=", StringComparison.Ordinal);

    /// <summary>Why a mount point prevents the swap of the data directory. A mount would move with the former data, and
    /// cover the new ones at the next boot.</summary>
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

    private static void ReportProgress(string text, Action<double> progress)
    {
        if (ProgressLine().Matches(text).LastOrDefault() is { } share)
            progress(int.Parse(share.Groups["share"].Value, CultureInfo.InvariantCulture) / 100.0);
    }

    /// <summary>Matches a progress line, such as <c>12345/67890 kB (18%), 0/1 tablespace</c>.</summary>
    [GeneratedRegex(@"kB \((?<share>\d+)%\)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex ProgressLine();
}
