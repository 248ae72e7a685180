using System.Text.RegularExpressions;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Resources.Mounts;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>Copies all data from the primary into a new directory, then puts it in the place of the old one. The old
/// data stays until <see cref="RemoveOld"/>.</summary>
internal sealed partial class BaseBackup(CopySite site)
{
    /// <summary>Begins the ending of a folder that receives data.</summary>
    public const string New = "copy-";

    /// <summary>Tells a copy from a backup in PostgreSQL's files and views.</summary>
    public const string Label = "drcm_copy";

    private static readonly TimeSpan Patience = TimeSpan.FromDays(7);

    private readonly DatabaseFiles _files = site.Files;
    private readonly LocalSettings _settings = new(site.Files, site.Folders);

    /// <summary>Bytes of all databases, the directories of tablespaces, and whether the server is no primary yet.</summary>
    private const string Question = """
        select (select sum(pg_database_size(oid))::bigint from pg_database),
          (select string_agg(pg_tablespace_location(oid), ', ') from pg_tablespace where oid >= 16384), pg_is_in_recovery()
        """;

    /// <summary>WAL that arrives meanwhile.</summary>
    private const long SpareBytes = 1L << 28;

    /// <summary>Copies the data. The server may run meanwhile.</summary>
    /// <param name="progress">Receives the copied part: 0 to 1.</param>
    /// <returns>The folders with the new data, and with its WAL if that has a disk of its own.</returns>
    /// <exception cref="DatabaseException">It failed; the old data is unchanged.</exception>
    public async Task<(string Data, string? Wal)> CopyAsync(PrimaryAddress primary, Action<double> progress, CancellationToken cancellationToken)
    {
        RemoveOld();
        await CheckAsync(primary, cancellationToken);
        // Somebody may have removed it. The new data take its place.
        _files.Owner.MakeFolder(_files.Data);
        var ending = New + SiblingFolders.Now;
        var wal = WalDisk.Of(_files) is { } disk ? site.Folders.Make(disk.Beside(ending)) : null;
        var data = site.Folders.Make(SiblingFolders.Of(_files, ending));
        string[] words =
        [
            "-D", data, "-d", primary.PublicInfo(Label), "-l", Label, "-c", "fast", "-X", "stream", "--progress", .. wal is null ? (string[])[] : ["--waldir", wal],
        ];
        try
        {
            _ = await new DatabasePrograms(_files).RunAsync(
                "pg_basebackup", words, Patience, cancellationToken, text => Hear(text, progress), primary.Environment);
            return (data, wal);
        }
        catch (DatabaseException e)
        {
            throw new DatabaseException(e.Message, e) { IsCostly = true };
        }
    }

    /// <summary>Puts the new data in place. The server must be stopped. Until the former data are recorded at the end, nothing deletes
    /// them.</summary>
    /// <param name="until">How long the former data stay; null: until <see cref="RemoveOld"/>.</param>
    /// <returns>Where the former data and their WAL are, for messages; and names of the site's files in them. With such files, they are never deleted.</returns>
    /// <exception cref="IOException">Not all is done; the copy counts as damaged.</exception>
    public async Task<(string Former, string[] Left)> UseAsync((string Data, string? Wal) copied, DateTimeOffset? until)
    {
        var ending = KeptData.Replaced + SiblingFolders.Now;
        var (disk, former) = (WalDisk.Of(_files), SiblingFolders.Unused(SiblingFolders.Of(_files, ending)));
        var left = _settings.Save();
        // The mode of the directory tells PostgreSQL whether the group may read its files.
        _files.Owner.Do(() => File.SetUnixFileMode(copied.Data, File.GetUnixFileMode(_files.Data)));
        if (copied.Wal is not null) site.Folders.Forget(copied.Wal);
        await SiblingFolders.SwapAsync(_files.Data, copied.Data);
        SiblingFolders.Move(copied.Data, former);
        var wal = copied.Wal is not null && disk is not null ? await disk.ExchangeAsync(copied.Wal, former, ending) : null;
        _settings.Restore();
        if (left.Length == 0) site.Folders.Record(former, until, wal);
        return (wal is null ? former : $"{former} (with its WAL in {wal})", [.. left.Select(path => Path.GetFileName(path))]);
    }

    /// <summary>Removes former data that are not kept, and what an interrupted copy has left.</summary>
    public void RemoveOld() => site.Folders.Remove(f => f.Until is null && !LocalSettings.IsNeeded(f));

    private async Task CheckAsync(PrimaryAddress primary, CancellationToken cancellationToken)
    {
        await using var session = await DatabaseSession.OpenAsync(primary, _files.Owner, cancellationToken);
        if (await session.AskAsync(Question, cancellationToken) is not [[var size, var places, var isStandby]]) return;
        if (isStandby == "t") throw new DatabaseException("the primary is not ready yet");
        if (places is not null)
        {
            throw new DatabaseException(
                $"the primary has tablespaces in {places}, which drcm does not copy; move their tables to pg_default and drop them");
        }
        if ((WhyNotExchangeable(_files) ?? WhyNoRoom(_files, long.Parse(size!, CultureInfo.InvariantCulture))) is { } why) throw new DatabaseException(why);
    }

    /// <summary>A mount would move with the former data, and cover the new ones at the next boot.</summary>
    /// <returns>Null: the data directory can be exchanged.</returns>
    public static string? WhyNotExchangeable(DatabaseFiles files) => MountEntry.Within(files.Data).FirstOrDefault() switch
    {
        null => null,
        var point when point == files.Data => $"{point} is a mount point, so a new copy cannot replace it; mount the disk above it",
        var point => $"{point} is a mount point, which a new copy would lose; mount the disk outside of the data directory",
    };

    /// <summary>Why the disk has no room for a copy of that size, besides the present data; null: it has.</summary>
    public static string? WhyNoRoom(DatabaseFiles files, long bytes, string what = "the data")
    {
        var place = Path.GetDirectoryName(files.Data)!;
        var free = new DriveInfo(place).AvailableFreeSpace;
        return free >= bytes + SpareBytes
            ? null
            : $"{place} has {DatabaseFindings.Size(free)} free, and a copy of {what} needs {DatabaseFindings.Size(bytes + SpareBytes)}; make room there";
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
