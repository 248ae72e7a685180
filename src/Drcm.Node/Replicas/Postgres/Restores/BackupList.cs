using System.Text.Json;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Wal;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Restores;

/// <summary>Sums up <c>pgbackrest info</c> for the status. A backup is good if it is of this database, the WAL leads
/// from it to the present data, and pgBackRest has found no damaged page in it.</summary>
/// <param name="system">The system identifier, which a major upgrade changes.</param>
/// <param name="history">The end of each timeline that leads to the present data.</param>
internal sealed class BackupList(ulong system, ImmutableArray<WalEnd> history)
{
    /// <summary>The status of a repository that cannot be read. <c>info</c> exits with 0 all the same.</summary>
    private const int Unreadable = 99;

    private const int TimelineChars = 8;

    /// <exception cref="DatabaseException">The output is not that of <c>info --output=json</c>.</exception>
    public BackupState Read(string output)
    {
        try
        {
            var line = output.Split('\n').FirstOrDefault(l => l is ['[', '{' or ']', ..]);
            using var info = JsonDocument.Parse(line ?? "");
            if (info.RootElement.GetArrayLength() != 1)
                throw new DatabaseException("the call of pgbackrest names no stanza");
            var stanza = info.RootElement[0];
            var own = Items(stanza, "db").Where(db => db.GetProperty("system-id").GetUInt64() == system).Select(KeyOf);
            // The stored time is rounded down.
            DateTimeOffset?[] ends =
            [
                .. from backup in Items(stanza, "backup")
                where own.Contains(KeyOf(backup.GetProperty("database"))) && IsGood(backup)
                let stop = backup.GetProperty("timestamp").GetProperty("stop").GetInt64()
                select DateTimeOffset.FromUnixTimeSeconds(stop + 1),
            ];
            var errors =
                from repository in Items(stanza, "repo")
                let status = repository.GetProperty("status")
                where status.GetProperty("code").GetInt32() == Unreadable
                select $"repo{repository.GetProperty("key")}: {status.GetProperty("message")}";
            return new BackupState(ends.Max(), ends.Min(), errors.FirstOrDefault());
        }
        catch (Exception e) when (IsOfWrongForm(e))
        {
            throw new DatabaseException("drcm cannot read the output of pgbackrest info --output=json", e);
        }
    }

    private static bool IsOfWrongForm(Exception e) =>
        e is JsonException or KeyNotFoundException or InvalidOperationException or FormatException or ArgumentException;

    private static JsonElement[] Items(JsonElement stanza, string name) =>
        [.. stanza.GetProperty(name).EnumerateArray()];

    /// <summary>The key of a database. Each repository numbers its databases itself.</summary>
    private static (int Repository, int Id) KeyOf(JsonElement database) =>
        (database.GetProperty("repo-key").GetInt32(), database.GetProperty("id").GetInt32());

    private bool IsGood(JsonElement backup)
    {
        var isDamaged = backup.TryGetProperty("error", out var error) && error.ValueKind == JsonValueKind.True;
        if (isDamaged || backup.GetProperty("archive").GetProperty("stop").GetString() is not { } segment)
            return false;
        var stop = backup.TryGetProperty("lsn", out var lsn) ? lsn.GetProperty("stop").GetString() : null;
        var (timeline, position) = (Convert.ToInt32(segment[..TimelineChars], 16), WalText.Position(stop) ?? 0);
        return history.Any(end => end.Timeline == timeline && position <= end.Position);
    }
}
