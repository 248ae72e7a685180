using System.Text.RegularExpressions;
using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.StateMachine.Configuration.Model;

/// <summary>Settings and lines of <c>pg_hba.conf</c> for all servers of a database. Only PostgreSQL knows its names and
/// values, so a replica tries them. What is refused here would pass that trial, and do harm.</summary>
public static partial class PostgresSections
{
    private const string OfHost = "differs between hosts, or cannot change under drcm";

    private static readonly ImmutableArray<string> OfHosts =
    [
        "port",
        "listen_addresses",
        "unix_socket_directories",
        "unix_socket_group",
        "unix_socket_permissions",
        "data_directory",
        "config_file",
        "ident_file",
        "external_pid_file",
        "include",
        "include_if_exists",
        "include_dir",
    ];

    private static readonly ImmutableArray<string> Connections =
    [
        "local",
        "host",
        "hostssl",
        "hostnossl",
        "hostgssenc",
        "hostnogssenc",
    ];

    /// <summary>Left by a restore, and ignored by a primary. But drcm starts each server as a replica, which would
    /// stop at the target, or take WAL from an archive in the middle of a takeover (rule 4), or clean up an archive
    /// that backups need.</summary>
    public static ImmutableArray<string> OfRestores { get; } =
    [
        "recovery_target",
        "recovery_target_lsn",
        "recovery_target_name",
        "recovery_target_time",
        "recovery_target_xid",
        "restore_command",
        "archive_cleanup_command",
        "recovery_end_command",
    ];

    /// <summary>The settings that only drcm may decide.</summary>
    public static ImmutableArray<string> OfDrcm { get; } =
    [
        "primary_conninfo",
        "primary_slot_name",
        "synchronous_standby_names",
        "restart_after_crash",
        "wal_log_hints",
        "hot_standby",
        "hba_file",
        "recovery_target_timeline",
        "wal_retrieve_retry_interval",
        "promote_trigger_file",
        "update_process_title",
        "recovery_min_apply_delay",
        .. OfRestores,
    ];

    public static ServerSection Settings { get; } =
        new()
        {
            Name = "CM_POSTGRES_SETTINGS",
            Kind = ResourceKind.Postgres,
            Level = FeatureLevel.Fourth,
            Form = "nickname, name = value",
            Remark = "A setting for PostgreSQL on all nodes of that database. It overrides postgresql.conf.",
            Example = "shop, work_mem = 64MB",
            Fault = FaultOfSetting,
            Spelt = line => $"{NameOf(line)} = {TypedValueOf(line)}",
            Subject = NameOf,
            Public = line => Plain().IsMatch(line) ? line : NameOf(line),
            Conflict = (database, line) =>
                database.KeepsLogicalSlots
                && NameOf(line) == "wal_level"
                && !TypedValueOf(line).Trim('\'').Equals("logical", StringComparison.OrdinalIgnoreCase)
                    ? "logical_slots=yes has no effect without wal_level = logical"
                    : null,
        };

    public static ServerSection Access { get; } =
        new()
        {
            Name = "CM_POSTGRES_HBA",
            Kind = ResourceKind.Postgres,
            Level = FeatureLevel.Fourth,
            Form = "nickname, a line of pg_hba.conf",
            Remark = "Who may log in, on all nodes of that database. These lines come before those of pg_hba.conf.",
            Example = "shop, host shop app 192.168.10.0/24 scram-sha-256",
            Fault = FaultOfAccess,
            Spelt = line => line,
            Subject = line => line,
            IsOrdered = true,
            Public = _ => "a line of pg_hba.conf",
        };

    /// <param name="line">A row of <see cref="Settings"/>, without the nickname.</param>
    public static string NameOf(string line) => line.Split('=')[0].Trim().ToLowerInvariant();

    /// <summary>The line as PostgreSQL reads it. A value needs no quotes in cm.cfg.</summary>
    public static string ForServer(string line) =>
        TypedValueOf(line) is var value && value.StartsWith('\'') ? line : $"{NameOf(line)} = {Quote(value)}";

    public static string Quote(string value) =>
        $"'{value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("'", "''", StringComparison.Ordinal)}'";

    private static string TypedValueOf(string line) => line.Split('=', 2)[1].Trim();

    private static (string What, string Remedy)? FaultOfSetting(string line)
    {
        if (!Setting().IsMatch(line))
            return ($"{Diagnostic.Shown(line)} is no setting", $"write for example {Settings.Example}");
        var (name, typed) = (NameOf(line), TypedValueOf(line));
        if (typed.Length == 0)
            return ($"{name} has no value", "write '' for an empty one");
        if (typed.StartsWith('\'') && !Quoted().IsMatch(typed))
            return ($"the quotes of {name} do not end with its value", "write each ' inside twice, and # as \\#");
        if (OfHosts.Contains(name))
            return ($"{name} {OfHost}", "write it into postgresql.conf");
        if (OfDrcm.Contains(name) || name.StartsWith("drcm.", StringComparison.Ordinal))
            return ($"drcm decides {name}", "remove the row");
        var value = typed.Trim('\'').Trim().ToLowerInvariant();
        return HarmOf(name, value) is { } harm ? ($"with {name} = {value}, {harm}", "remove the row") : null;
    }

    private static string? HarmOf(string name, string value) =>
        name switch
        {
            "synchronous_commit" when IsOff(value) || value is "local" or "remote_write" => "a takeover loses rows",
            "fsync" or "full_page_writes" when IsOff(value) => "a power cut destroys the data",
            "wal_level" when value == "minimal" => "no replica connects",
            "max_wal_senders" or "max_replication_slots" when value is "0" or "1" or "2" =>
                "no replica gets a new copy",
            "max_connections" when value.Length == 1 => "the reserved connections leave hardly any",
            _ => null,
        };

    /// <summary>PostgreSQL also accepts the beginning of a word.</summary>
    private static bool IsOff(string value) =>
        value is "of" or "off" or "n" or "no" or "0"
        || (value.Length > 0 && "false".StartsWith(value, StringComparison.Ordinal));

    private static (string What, string Remedy)? FaultOfAccess(string line)
    {
        const int wordsMin = 4;
        var words = line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
        return words.Length < wordsMin || !Connections.Contains(words[0]) || line.EndsWith('\\')
            ? ($"{Diagnostic.Shown(line)} is no whole line of pg_hba.conf", $"write for example {Access.Example}")
            : null;
    }

    [GeneratedRegex(@"^[A-Za-z_][A-Za-z0-9_.]*\s*=", RegexOptions.None, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex Setting();

    /// <summary>One of PostgreSQL's own settings with a number or a switch.</summary>
    [GeneratedRegex(
        @"^\w+ = '?(-?[\d.]+ ?[A-Za-z]{0,3}|on|off)'?$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Plain();

    [GeneratedRegex(@"^'([^'\\]|\\.|'')*'$", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 30_000)]
    private static partial Regex Quoted();
}
