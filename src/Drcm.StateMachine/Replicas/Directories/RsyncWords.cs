using static Drcm.StateMachine.Configuration.Syntax.ShellWords;

namespace Drcm.StateMachine.Replicas.Directories;

/// <summary>What a file has beside its content, owner, mode and time. Not every file system can store it.</summary>
[Flags]
public enum FileExtras
{
    None = 0,
    Acls = 1,
    Attributes = 2,
}

/// <summary>The receiving side of a push.</summary>
/// <param name="Address">Literal address of the other node.</param>
/// <param name="Lock">File there that the receiving processes keep locked until the last of them ends.</param>
/// <param name="Aside">Folder there that keeps what the push deletes or overwrites; empty: nothing is kept.</param>
/// <param name="IsOneFilesystem">Nothing is deleted below a mount point there.</param>
public sealed record RsyncTarget(string Address, string Lock, string Aside = "", bool IsOneFilesystem = false);

/// <summary>Builds the command lines that push a replicated directory to another node: rsync over ssh, without any
/// prompt. <c>Transfer</c> runs them. <c>row</c> is the directory's line of <c>[CM_REPLICATION]</c> in
/// cm.cfg.</summary>
public static class RsyncWords
{
    /// <summary>Output of the receiving node when another push holds its lock. The exit code does not always arrive,
    /// because rsync ends without waiting for ssh.</summary>
    public const string Busy = "drcm: busy";

    /// <summary>The command on the receiving node; its arguments follow.</summary>
    private const string Receive =
        "sh -c 'flock --nonblock --conflict-exit-code 75 \"$0\" rsync \"$@\"; status=$?; [ $status != 75 ] || echo "
        + $"\"{Busy}\" >&2; exit $status'";

    private const string Ssh =
        "ssh -o BatchMode=yes -o StrictHostKeyChecking=yes -o ConnectTimeout=10 -o ServerAliveInterval=10 -o "
        + "ServerAliveCountMax=3";

    /// <summary>A shell script that pipes a list of file names into a command on the other node. Its arguments are ssh,
    /// the host, the command there, and the rsync that lists names. The command gets them as bytes: rsync prints an
    /// unusual one as <c>\#ooo</c>, and skips a name that begins like a comment. A folder that cannot be read (23) is
    /// not written to.</summary>
    private const string Relay = """
        ssh=$1 host=$2 command=$3; shift 3
        names=$("$@") || [ $? = 23 ] || exit
        names=$(printf '%s\n' "$names" | sed -nE '/\/$/d; s/\\/&&/g; s/\\\\#([0-7]{3})/\\0\1/g; s|^keep |./|p')
        [ -z "$names" ] || printf '%s\n' "$names" | xargs -d '\n' printf '%b\0' | $ssh "$host" "$command"
        """;

    /// <summary>Seconds without any data after which rsync gives up.</summary>
    private const int TimeoutSeconds = 60;

    public static ImmutableArray<string> Of(
        ReplicationDefinition row,
        RsyncTarget target,
        FileExtras extras,
        bool isDryRun
    )
    {
        ArgumentNullException.ThrowIfNull(row);
        ArgumentNullException.ThrowIfNull(target);
        return
        [
            // New data is stored beside the files, and renamed into place when all of it has arrived.
            "rsync",
            "--hard-links",
            "--sparse",
            "--delay-updates",
            .. If(extras.HasFlag(FileExtras.Acls), "--acls"),
            .. If(extras.HasFlag(FileExtras.Attributes), "--xattrs"),
            .. If(!row.HasOwnersByName, "--numeric-ids"),
            .. If(row.Mode == ReplicationMode.Mirror, "--delete-delay"),
            .. If(target.IsOneFilesystem, "--remote-option=--one-file-system"),
            .. If(row.BandwidthKib > 0, $"--bwlimit={Number(row.BandwidthKib)}"),
            .. If(isDryRun, "--dry-run"),
            .. If(target.Aside.Length > 0, "--backup", $"--backup-dir={target.Aside}"),
            .. Common(row, target),
            Local(row),
            Remote(row, target),
        ];
    }

    /// <summary>The command that counts the files on the other node that a push would set aside. It is a dry run in the
    /// opposite direction, and changes nothing.</summary>
    public static ImmutableArray<string> Measuring(ReplicationDefinition row, RsyncTarget target)
    {
        ArgumentNullException.ThrowIfNull(row);
        ArgumentNullException.ThrowIfNull(target);
        return ["rsync", "--dry-run", "--force", .. Common(row, target), Remote(row, target), Local(row)];
    }

    /// <summary>The command that hard-links each file of the other node that still differs after a push into
    /// <see cref="RsyncTarget.Aside"/>. A later push may bring other files with those names, also ones that were
    /// written meanwhile.</summary>
    public static ImmutableArray<string> KeepingLeftovers(ReplicationDefinition row, RsyncTarget target)
    {
        var listing = Measuring(row, target).Insert(1, "--out-format=keep %n");
        var link =
            "umask 077 && rsync --archive --ignore-existing --from0 --files-from=- "
            + $"--link-dest={Quoted(Local(row))} {Quoted(Local(row))} {Quoted(target.Aside + '/')}";
        return ["sh", "-c", Relay, "sh", Shell(row), $"{row.User}@{target.Address}", link, .. listing];
    }

    private static ImmutableArray<string> Common(ReplicationDefinition row, RsyncTarget target) =>
        [
            "--archive",
            "--stats",
            "--no-h",
            "--protect-args",
            $"--timeout={TimeoutSeconds}",
            // With whole seconds, a change of the same size just after a push would never be copied.
            "--modify-window=-1",
            $"--exclude=*{AsideRule.Mark}*/",
            .. ExcludePatterns.Of(row.Exclude).Select(pattern => $"--filter=- {pattern}"),
            "--rsh",
            Shell(row),
            // The umask applies only to the folders that rsync makes for what it keeps.
            "--rsync-path",
            $"{(target.Aside.Length > 0 ? "umask 077 && " : "")}{Receive} '{target.Lock}'",
        ];

    private static string[] If(bool condition, params string[] words) => condition ? words : [];

    private static string Local(ReplicationDefinition row) => row.Directory.TrimEnd('/') + "/";

    private static string Remote(ReplicationDefinition row, RsyncTarget target) =>
        target.Address.Contains(':', StringComparison.Ordinal)
            ? $"{row.User}@[{target.Address}]:{PatternOf(row)}"
            : $"{row.User}@{target.Address}:{PatternOf(row)}";

    /// <summary>A pattern that matches only the directory. The other node expands wildcards, also in a destination.
    /// </summary>
    private static string PatternOf(ReplicationDefinition row) =>
        string.Concat(Local(row).Select(c => c is '[' or '*' or '?' ? $"[{c}]" : $"{c}"));

    private static string Shell(ReplicationDefinition row) =>
        $"{Ssh} -p {Number(row.SshPort)}{(row.KeyFile.Length > 0 ? $" -o IdentitiesOnly=yes -i {row.KeyFile}" : "")}";

    private static string Number(int value) => value.ToString(CultureInfo.InvariantCulture);
}
