using Drcm.Node.Replicas.Postgres.Access;

namespace Drcm.Node.Replicas.Postgres.Server;

/// <summary>The environment variables that the administrator gives the server in Debian's file <c>environment</c>, such
/// as credentials for <c>archive_command</c>. drcm starts PostgreSQL without <c>pg_ctlcluster</c>, so it has to pass
/// them on itself.</summary>
internal sealed class ServerEnvironment(DatabaseFiles files)
{
    /// <summary>Variables that need no warning: drcm or pg_ctl set them, or shells and systemd set them for each
    /// program.</summary>
    private static readonly string[] Usual =
    [
        "PATH",
        "HOME",
        "USER",
        "LOGNAME",
        "SHELL",
        "LANG",
        "PGDATA",
        "PG_GRANDPARENT_PID",
        "PGSYSCONFDIR",
        "PGLOCALEDIR",
        "PG_OOM_ADJUST_FILE",
        "PG_OOM_ADJUST_VALUE",
        "PWD",
        "OLDPWD",
        "SHLVL",
        "_",
        "TERM",
        "MAIL",
        "LS_COLORS",
        "INVOCATION_ID",
        "JOURNAL_STREAM",
        "NOTIFY_SOCKET",
    ];

    private static readonly string[] UsualBeginnings =
    [
        "DRCM_",
        "SYSTEMD_",
        "MEMORY_PRESSURE_",
        "XDG_",
        "SSH_",
        "SUDO_",
    ];

    private readonly DebianFile _file = new(files, "environment");

    /// <summary>The variables for the server, each as <c>NAME=VALUE</c>.</summary>
    public ImmutableArray<string> Variables =>
        [.. _file.Values.Where(v => IsPassed(v.Key)).Select(v => $"{v.Key}={v.Value}")];

    /// <summary>A warning about invalid lines in the file; null: there are none.</summary>
    public string? Problem =>
        _file.InvalidLines.Count == 0
            ? null
            : $"PostgreSQL starts without {string.Join(", ", _file.InvalidLines)}; write NAME = 'value' there";

    /// <summary>Warnings about the variables and pg_ctl options that the running server loses when drcm restarts it.
    /// Values may be secret, and are left out.</summary>
    public IEnumerable<string> WarningsOfLostSettings(Postmaster server)
    {
        var names = BestEffort
            .Read(() => File.ReadAllText($"/proc/{server.Id}/environ"), "")
            .Split('\0')
            .Where(v => v.Contains('=', StringComparison.Ordinal))
            .Select(v => v.Split('=')[0])
            .Except(Usual.Concat(_file.Values.Keys.Where(IsPassed)), StringComparer.Ordinal)
            .Where(name => !UsualBeginnings.Any(b => name.StartsWith(b, StringComparison.Ordinal)))
            .Order(StringComparer.Ordinal)
            .ToArray();
        if (names.Length > 0)
        {
            yield return $"PostgreSQL loses the environment variables {string.Join(", ", names)}. "
                + (
                    _file.Place is null
                        ? "If archive_command needs one, set it in that command"
                        : $"To keep one, put it into {_file.Place} on each node"
                );
        }
        var control = new DebianFile(files, "pg_ctl.conf");
        var options = control
            .Values.GetValueOrDefault("pg_ctl_options", "")
            .Split(' ')
            .Where(w => w.StartsWith('-'))
            .Select(w => w.StartsWith("--", StringComparison.Ordinal) ? w.Split('=')[0] : string.Concat(w.Take(2)))
            .ToArray();
        if (options.Length > 0)
            yield return $"pg_ctl_options ({string.Join(", ", options)}) in {control.Place} has no effect "
                + "from then on, because drcm starts PostgreSQL";
    }

    /// <summary>Whether a variable is passed to the server. drcm sets <c>PGDATA</c> itself, and the shell that pg_ctl
    /// uses accepts only identifiers.</summary>
    private static bool IsPassed(string name) =>
        name != "PGDATA" && !char.IsAsciiDigit(name[0]) && name.All(c => c == '_' || char.IsAsciiLetterOrDigit(c));
}
