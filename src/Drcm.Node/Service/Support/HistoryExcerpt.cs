using Drcm.Node.History.Audit;
using Drcm.StateMachine.Configuration.Syntax;
using Microsoft.Data.Sqlite;

namespace Drcm.Node.Service.Support;

/// <summary>Copies the newest part of audit.db into a new file, as if retention had deleted the rest. Secrets are
/// hidden while the rows are copied, so they are in no free page either.</summary>
internal static class HistoryExcerpt
{
    /// <summary>An event with its share of the other tables. Only the first try depends on it.</summary>
    private const int BytesPerEvent = 400;

    /// <summary>Runs of scripts, which have long outputs, are fewer than events by this factor.</summary>
    private const int EventsPerRun = 4;

    /// <summary>Columns with names, by which reports find their rows. All other texts may quote secrets.</summary>
    private static readonly string[] Names =
    [
        "key",
        "name",
        "slot",
        "node",
        "owner",
        "resource",
        "kind",
        "cause",
        "until_cause",
        "status",
        "standby",
        "action",
        "outcome",
    ];

    /// <returns>Null: not even one event fits.</returns>
    /// <exception cref="SqliteException">The history is damaged, or the disk refuses the copy.</exception>
    /// <exception cref="AuditDamagedException">The history belongs to another release.</exception>
    public static byte[]? Of(string path, Secrets secrets, int bytesMax)
    {
        if (!File.Exists(path))
            throw new FileNotFoundException($"there is no {path}");
        var directory = Directory.CreateTempSubdirectory("drcm-report-");
        try
        {
            for (var events = bytesMax / BytesPerEvent; events > 0; )
            {
                var copy = Path.Combine(directory.FullName, AuditDatabase.FileName);
                Copy(path, copy, secrets, events);
                var bytes = new FileInfo(copy).Length;
                if (bytes <= bytesMax)
                    return File.ReadAllBytes(copy);
                File.Delete(copy);
                events = (int)Math.Min(events / 2, events * (long)bytesMax / bytes);
            }
            return null;
        }
        finally
        {
#pragma warning disable RS0030 // A temporary folder of this process.
            directory.Delete(recursive: true);
#pragma warning restore RS0030
        }
    }

    private static void Copy(string path, string copy, Secrets secrets, int events)
    {
        using var database = AuditDatabase.InMemory();
        var sql = database.Connection;
        database.Attach(path);
        if (sql.Number("pragma kept.user_version") is not AuditSchema.Version and var version)
            throw new AuditDamagedException(
                $"{path} has tables of version {version}; this release reads {AuditSchema.Version}"
            );
        sql.CreateFunction("hide", (string text) => secrets.Hide(text));
        // One transaction, so that all tables are of the same moment.
        database.Execute("begin");
        var dropped = sql.Number($"select id / 2048 from kept.event_rows order by id desc limit 1 offset {events}")
            ?? 0;
        // The history of an earlier release lacks the newer tables.
        const string tables =
            "select name from main.sqlite_master where type = 'table' and name in (select name from "
            + "kept.sqlite_master)";
        foreach (var table in Texts(sql, tables))
        {
            var columns = Texts(sql, $"select name from pragma_table_info('{table}', 'main')");
            var values = string.Join(", ", columns.Select(column => Hidden(column, dropped)));
            var newest = Newest(table, columns, dropped, events);
            database.Execute($"insert into main.{table} select {values} from kept.{table} {newest}");
        }
        if (dropped > 0)
            sql.Execute("insert or replace into main.meta values ($1, $2)", AuditRetention.PrunedKey, dropped);
        database.Commit();
        sql.Execute("vacuum main into $1", copy);
    }

    private static string Newest(string table, string[] columns, long dropped, int events) =>
        table switch
        {
            "event_rows" => $"where id >= ({dropped} + 1) * 2048",
            "script_runs" => $"order by id desc limit {events / EventsPerRun}",
            "gaps" => $"where to_idx > {dropped}",
            _ when columns.Contains("until_idx") => $"where until_idx is null or until_idx > {dropped}",
            _ => "",
        };

    /// <summary>A <c>why</c> that refers to an event which is left out gets the reason itself.</summary>
    private static string Hidden(string column, long dropped)
    {
        if (Names.Contains(column))
            return column;
        var reason =
            column != "why"
                ? ""
                : $"when typeof(why) = 'integer' and why < ({dropped} + 1) * 2048 "
                    + "then hide(coalesce((select reason from kept.event_rows where id = why), ''))";
        return $"case when typeof({column}) = 'text' then hide({column}) {reason} else {column} end";
    }

    private static string[] Texts(SqliteConnection sql, string query) => [.. sql.Rows(query, row => row.GetString(0))];
}
