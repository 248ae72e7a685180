using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Settings;

/// <summary>Writes <c>drcm.conf</c> in the data directory: the settings that drcm decides, such as
/// <c>primary_conninfo</c> and the synchronous replicas. PostgreSQL reads it as its <c>config_file</c>. It includes the
/// administrator's file, which stays as it is.</summary>
/// <remarks>The closed list names only a replica that does not exist, so all commits wait. With the empty list
/// (<c>IsNobody</c>), none waits. A copy's name is the <c>application_name</c> of its replica. The numbered rules are
/// in docs/internals/postgres.md.</remarks>
/// <param name="nodes">Addresses of the nodes that copy the data; null: none.</param>
/// <param name="shared">Has the lines of cm.cfg; null: there are none.</param>
/// <param name="tls">See <see cref="ReplicaContext.Tls"/>; null: nothing is demanded.</param>
internal sealed class DatabaseSettings(
    DatabaseFiles files,
    Func<ImmutableArray<string>>? nodes = null,
    SettingsFile? shared = null,
    Func<TlsRequirement?>? tls = null
)
{
    /// <summary>A name that no replica has. <see cref="WriteMarked"/> puts it first in the list.</summary>
    private const string Mark = "drcm_mark";

    /// <summary>From this version on, no file promotes a replica.</summary>
    private const int FirstWithoutTrigger = 16;

    public Func<WantedSlots> Slots { get; init; } = () => WantedSlots.None;

    /// <summary>Stores the settings. PostgreSQL uses them after its next start or <see cref="ReloadAsync"/>.</summary>
    /// <param name="primary">Connection to the server to follow; empty: no WAL is received.</param>
    /// <param name="list">The synchronous replicas. The list of a replica is <see cref="SyncList.Closed"/>: if somebody
    /// promotes it by hand, it acknowledges nothing (rule 1).</param>
    /// <param name="slot">Slot to receive through; empty: none.</param>
    /// <exception cref="IOException">Not stored, or not flushed.</exception>
    public void Write(string primary, SyncList list, string slot = "") =>
        Write(TextOf(list, NamesFor(list), primary, slot));

    /// <summary>Stores the settings of a replica that follows no primary. It cannot synchronize logical slots, and
    /// would log that at each new connection.</summary>
    /// <exception cref="IOException">Not stored, or not flushed.</exception>
    public void WriteDetached(SyncList list) =>
        Write(TextOf(list, NamesFor(list)) + (Slots().Logical ? "sync_replication_slots = off\n" : ""));

    /// <summary>Stores the settings of a replica of that primary, and its password.</summary>
    /// <param name="emptied">A setting of the administrator, such as <c>archive_command</c>, that has no effect until
    /// the next write; null: none.</param>
    /// <exception cref="IOException">Not stored.</exception>
    public void Follow(PrimaryAddress primary, string copy, string slot = "", string? emptied = null)
    {
        if (files.Owner.TextOf(files.OwnPassword) != primary.PasswordLine)
            files.Owner.StoreSecret(files.OwnPassword, primary.PasswordLine);
        Write(
            TextOf(SyncList.Closed, NamesFor(SyncList.Closed), primary.ConnInfo(copy, files.OwnPassword), slot)
                + (emptied is null ? "" : $"{emptied} = ''\n")
        );
    }

    /// <summary>Stores synchronous replicas that count like <paramref name="list"/>, but show priorities above 1.
    /// <c>pg_stat_replication</c> does not show how many must confirm, so this proves that a new number is in force
    /// (rule 3).</summary>
    /// <exception cref="IOException">Not stored.</exception>
    public void WriteMarked(SyncList list) => Write(TextOf(list, $"FIRST {list.Needed} ({Mark}, {Names(list)})"));

    /// <summary>Deletes drcm's configuration files. Without them, drcm no longer treats the data as its own.</summary>
    /// <exception cref="IOException">Not all are removed.</exception>
    public static void Remove(DatabaseFiles files) =>
        files.Owner.Do(() =>
        {
            File.Delete(files.SlotSettings);
            foreach (
                var path in (string[])[files.OwnSettings, files.OwnPassword, files.OwnAccess, files.SharedSettings]
            )
                File.Delete(path);
        });

    /// <summary>Makes the server read its settings. Its processes do that one after the other.</summary>
    /// <exception cref="DatabaseException">The server does not answer.</exception>
    public static Task ReloadAsync(DatabaseSession session, CancellationToken cancellationToken) =>
        session.AskAsync("select pg_reload_conf()", cancellationToken);

    /// <summary>Stores the settings from cm.cfg and drcm's <c>hba_file</c>. Call it when the nodes or the
    /// administrator's file may have changed.</summary>
    /// <returns>Whether the server has to read its settings again.</returns>
    /// <exception cref="IOException">Not stored.</exception>
    public bool WriteIncluded()
    {
        var lines = shared?.Present ?? SharedSettings.None;
        // PostgreSQL logs each file that is missing.
        if (!File.Exists(files.SlotSettings))
            files.Owner.Store(files.SlotSettings, "");
        var isOther = files.Owner.TextOf(files.SharedSettings) != lines.FileText;
        if (isOther)
            files.Owner.Store(files.SharedSettings, lines.FileText);
        var access = new HostAccess(files) { RequiresTls = tls?.Invoke() is not null };
        return access.Write(nodes?.Invoke() ?? [], lines.Access) || isOther;
    }

    /// <summary>Checks that a file can be created in the data directory. A replica streams on with a disk that has no
    /// room or inode left, but could not take over.</summary>
    /// <param name="flushes">Also waits until the disk has the file.</param>
    /// <returns>A clause with the remedy; null: a file can be made.</returns>
    public string? WhyNotWritable(bool flushes = false)
    {
        string? why = null;
        var options = new FileStreamOptions
        {
            Mode = FileMode.Create,
            Access = FileAccess.Write,
            Options = FileOptions.DeleteOnClose,
            BufferSize = 0,
        };
        void Try()
        {
            using var file = new FileStream(files.OwnSettings + PlacedFiles.Unfinished, options);
            file.WriteByte(0);
            file.Flush(flushes);
        }
        _ = BestEffort.Do(() => files.Owner.Do(Try), reason => why = reason.TrimEnd('.'));
        return why is null
            ? null
            : $"drcm cannot store its settings ({why}); check that its disk is writable, and has room and inodes";
    }

    private void Write(string text)
    {
        // A takeover must not wait for a pg_hba.conf that cannot be read. The status names it.
        _ = File.Exists(files.OwnAccess) ? BestEffort.Do(() => WriteIncluded()) : WriteIncluded();
        try
        {
            files.Owner.Store(files.OwnSettings, text);
        }
        catch (IOException)
        {
            // A takeover, and commits that wait for a lost replica, must not wait for room on this disk.
            if (!BestEffort.Do(() => files.Owner.Do(() => Overwrite(text))))
                throw;
        }
    }

    /// <summary>Overwrites the settings in place, which needs no new inode, and mostly no new block. The file gets its
    /// length before the text changes, so a full disk leaves the former settings. A power cut may leave a mixture, but
    /// drcm writes before each start.</summary>
    private void Overwrite(string text)
    {
        using var file = File.OpenHandle(files.OwnSettings, FileMode.Open, FileAccess.Write);
        var (bytes, length) = (Encoding.UTF8.GetBytes(text), (int)RandomAccess.GetLength(file));
        var lineEnds = Encoding.UTF8.GetBytes(new string('\n', Math.Abs(bytes.Length - length)));
        if (bytes.Length > length)
            RandomAccess.Write(file, lineEnds, length);
        RandomAccess.Write(file, bytes.Length < length ? [.. bytes, .. lineEnds] : bytes, 0);
        RandomAccess.FlushToDisk(file);
    }

    /// <summary>The text of <c>drcm.conf</c>. What comes before the administrator's file is only a default. Slots keep
    /// no more WAL than is kept without them.</summary>
    private string TextOf(SyncList list, string names, string primary = "", string slot = "") =>
        $"""
            # Written by drcm. Changes here are lost: make yours in {files.Settings}
            listen_addresses = '*'
            wal_keep_size = '1GB'{(LimitsSlots(list) ? "\nmax_slot_wal_keep_size = '1GB'" : "")}
            include {Quote(files.Settings)}
            include_if_exists {Quote(files.SharedSettings)}
            include_if_exists {Quote(files.SlotSettings)}
            hba_file = {Quote(files.OwnAccess)}
            hot_standby = on
            update_process_title = on
            wal_log_hints = on
            restart_after_crash = off
            wal_retrieve_retry_interval = '100ms'
            recovery_target_timeline = 'latest'{(
                files.Version < FirstWithoutTrigger ? "\npromote_trigger_file = ''" : ""
            )}
            {ReplayHolds.Delay} = 0
            {string.Join('\n', PostgresSections.OfRestores.Select(name => $"{name} = ''"))}
            primary_conninfo = {Quote(primary)}
            primary_slot_name = {Quote(slot)}
            synchronous_standby_names = {Quote(names)}

            """;

    /// <summary>Whether <c>max_slot_wal_keep_size</c> gets a default. With user slots it does not: the limit would
    /// invalidate a slot whose consumer only pauses.</summary>
    private bool LimitsSlots(SyncList list) => list.Copies.Any(ReplicaName.HasSlot) && !Slots().IsAny;

    private static string NamesFor(SyncList list) => list.IsNobody ? "" : $"ANY {list.Needed} ({Names(list)})";

    private static string Names(SyncList list) => string.Join(", ", list.Copies.Select(c => $"\"{c}\""));

    private static string Quote(string value) => PostgresSections.Quote(value);
}
