namespace Drcm.StateMachine.Replicas.Directories;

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

    /// <param name="address">Literal address of the other node.</param>
    /// <param name="lockFile">File on the other node that the receiving processes keep locked until the last of them ends.</param>
    public static ImmutableArray<string> Of(ReplicationDefinition row, string address, string lockFile, bool isDryRun)
    {
        ArgumentNullException.ThrowIfNull(row);
        ArgumentNullException.ThrowIfNull(address);
        var host = address.Contains(':', StringComparison.Ordinal) ? $"[{address}]" : address;
        var directory = row.Directory.TrimEnd('/') + "/";
        return
        [
            // New data is stored beside the files, and renamed into place when all of it has arrived.
            "rsync", "--archive", "--hard-links", "--numeric-ids", "--delay-updates", "--stats", "--no-h", "--protect-args",
            $"--timeout={SilenceSeconds}",
            .. row.Mode == ReplicationMode.Mirror ? ["--delete-delay"] : ImmutableArray<string>.Empty,
            .. row.BandwidthKib > 0 ? [$"--bwlimit={Number(row.BandwidthKib)}"] : ImmutableArray<string>.Empty,
            .. isDryRun ? ["--dry-run"] : ImmutableArray<string>.Empty,
            "--rsh", Shell(row),
            "--rsync-path", $"{Receive} '{lockFile}'",
            directory, $"{row.User}@{host}:{directory}",
        ];
    }

    private static string Shell(ReplicationDefinition row) =>
        $"{Ssh} -p {Number(row.SshPort)}{(row.KeyFile.Length > 0 ? $" -o IdentitiesOnly=yes -i {row.KeyFile}" : "")}";

    private static string Number(int value) => value.ToString(CultureInfo.InvariantCulture);
}
