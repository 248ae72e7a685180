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
public sealed record RsyncTarget(string Address, string Lock, string Aside = "");

/// <summary>The arguments of one push: rsync over ssh, without any prompt.</summary>
public static class RsyncWords
{
    /// <summary>Output of the receiving node when another push holds its lock. The exit code does not always arrive, because rsync ends without waiting for ssh.</summary>
    public const string Busy = "drcm: busy";

    /// <summary>The command on the receiving node; its arguments follow.</summary>
    private const string Receive =
        $"sh -c 'flock --nonblock --conflict-exit-code 75 \"$0\" rsync \"$@\"; status=$?; [ $status != 75 ] || echo \"{Busy}\" >&2; exit $status'";

    private const string Ssh =
        "ssh -o BatchMode=yes -o StrictHostKeyChecking=yes -o ConnectTimeout=10 -o ServerAliveInterval=10 -o ServerAliveCountMax=3";

    /// <summary>Seconds without any data after which rsync gives up.</summary>
    private const int SilenceSeconds = 60;

    public static ImmutableArray<string> Of(
        ReplicationDefinition row, RsyncTarget target, FileExtras extras, bool isDryRun)
    {
        ArgumentNullException.ThrowIfNull(row);
        ArgumentNullException.ThrowIfNull(target);
        return
        [
            // New data is stored beside the files, and renamed into place when all of it has arrived.
            "rsync", "--hard-links", "--sparse", "--delay-updates",
            .. If(extras.HasFlag(FileExtras.Acls), "--acls"),
            .. If(extras.HasFlag(FileExtras.Attributes), "--xattrs"),
            .. If(!row.HasOwnersByName, "--numeric-ids"),
            .. If(row.Mode == ReplicationMode.Mirror, "--delete-delay"),
            .. If(row.BandwidthKib > 0, $"--bwlimit={Number(row.BandwidthKib)}"),
            .. If(isDryRun, "--dry-run"),
            .. If(target.Aside.Length > 0, "--backup", $"--backup-dir={target.Aside}"),
            .. Common(row, target),
            Local(row), Remote(row, target),
        ];
    }

    /// <summary>Counts the files on the other node that a push would delete or overwrite. These are the files that a
    /// copy in the opposite direction would transfer. Nothing is changed.</summary>
    public static ImmutableArray<string> Measuring(ReplicationDefinition row, RsyncTarget target)
    {
        ArgumentNullException.ThrowIfNull(row);
        ArgumentNullException.ThrowIfNull(target);
        return
        [
            "rsync", "--dry-run", "--force", .. If(row.Mode == ReplicationMode.Copy, "--existing"),
            .. Common(row, target), Remote(row, target), Local(row),
        ];
    }

    private static ImmutableArray<string> Common(ReplicationDefinition row, RsyncTarget target) =>
    [
        "--archive", "--stats", "--no-h", "--protect-args", $"--timeout={SilenceSeconds}",
        $"--exclude=*{AsideRule.Mark}*/",
        .. row.Exclude.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(pattern => $"--filter=- {pattern}"),
        "--rsh", Shell(row),
        // The umask applies only to the folders that rsync makes for what it keeps.
        "--rsync-path", $"{(target.Aside.Length > 0 ? "umask 077 && " : "")}{Receive} '{target.Lock}'",
    ];

    private static string[] If(bool condition, params string[] words) => condition ? words : [];

    private static string Local(ReplicationDefinition row) => row.Directory.TrimEnd('/') + "/";

    private static string Remote(ReplicationDefinition row, RsyncTarget target) =>
        target.Address.Contains(':', StringComparison.Ordinal)
            ? $"{row.User}@[{target.Address}]:{Local(row)}"
            : $"{row.User}@{target.Address}:{Local(row)}";

    private static string Shell(ReplicationDefinition row) =>
        $"{Ssh} -p {Number(row.SshPort)}{(row.KeyFile.Length > 0 ? $" -o IdentitiesOnly=yes -i {row.KeyFile}" : "")}";

    private static string Number(int value) => value.ToString(CultureInfo.InvariantCulture);
}
