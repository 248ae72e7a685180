using System.Text.RegularExpressions;

namespace Drcm.StateMachine.Replicas.Directories;

/// <summary>The statistics that rsync prints (<c>--stats</c>), and the meaning of its exit codes.</summary>
/// <param name="Files">Regular files transferred.</param>
/// <param name="Deleted">Number of files deleted on the receiving node.</param>
/// <param name="Bytes">Size of the files transferred.</param>
public sealed partial record RsyncOutput(long Files, long Deleted, long Bytes)
{
    /// <summary>Exit code if files disappeared while they were read: the directory is in use.</summary>
    private const int Vanished = 24;

    /// <summary>Exit code if some files or attributes were not transferred.</summary>
    public const int Partial = 23;

    /// <summary>The assumed size of a disk block. A file takes up to one block more than its size.</summary>
    private const int BlockBytes = 4096;

    /// <summary>Room that these files need on a disk.</summary>
    public long DiskBytes => Bytes + (Files * BlockBytes);

    public string Text => $"{Files} files, {Bytes} bytes, {Deleted} deleted";

    public static bool IsComplete(int? exitCode) => exitCode is 0 or Vanished;

    public RsyncOutput Plus(RsyncOutput other) =>
        new(Files + other.Files, Deleted + other.Deleted, Bytes + other.Bytes);

    public static bool IsFull(string output) => Has(output, "No space left", "quota exceeded");

    /// <summary>Whether rsync could not read some files of the source. It has sent the others.</summary>
    public static bool IsUnreadable(int? exitCode, string output) =>
        exitCode == Partial && Has(output, "[sender] ", "read errors mapping", "send_files failed to open");

    /// <summary>Whether the receiving side has reported an error.</summary>
    public static bool HasFailedThere(string output) => Has(output, "[generator] ", "[receiver] ", "[Receiver] ");

    /// <summary>What the receiving side could not store. The messages of rsync name the function that failed.</summary>
    public static FileExtras Refused(int? exitCode, string output) =>
        exitCode != Partial
            ? FileExtras.None
            : (Has(output, " set_acl: ") ? FileExtras.Acls : FileExtras.None)
                | (Has(output, " rsync_xal_set: ", " copy_xattrs: ") ? FileExtras.Attributes : FileExtras.None);

    /// <returns>Empty: nothing was refused.</returns>
    public static string Warning(FileExtras refused, NodeId to) =>
        refused.HasFlag(FileExtras.Acls)
            ? $"{to} cannot store ACLs{(refused.HasFlag(FileExtras.Attributes) ? " and extended attributes" : "")}, "
                + "so users whom an ACL denies may read its copy; use a file system that has them"
        : refused == FileExtras.Attributes ? $"{to} cannot store extended attributes; use a file system that has them"
        : "";

    /// <summary>Parses the statistics. It never fails: a missing number counts as 0.</summary>
    public static RsyncOutput Read(string output)
    {
        ArgumentNullException.ThrowIfNull(output);
        return new(
            Find("Number of regular files transferred:"),
            Find("Number of deleted files:"),
            Find("Total transferred file size:")
        );

        long Find(string key)
        {
            foreach (var line in output.AsSpan().EnumerateLines())
            {
                if (!line.StartsWith(key, StringComparison.Ordinal))
                    continue;
                var rest = line[key.Length..].TrimStart();
                var end = 0;
                while (end < rest.Length && char.IsAsciiDigit(rest[end]))
                    end++;
                return long.TryParse(rest[..end], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                    ? number
                    : 0;
            }
            return 0;
        }
    }

    /// <summary>The cause of a failed push, with the remedy. The text has nothing that differs from run to run, because
    /// it becomes an event only when it changes.</summary>
    /// <param name="exitCode">Exit code of an rsync run that was not complete.</param>
    /// <param name="to"><c>user@address</c>.</param>
    public static string Explain(int? exitCode, string output, string to, string directory)
    {
        ArgumentNullException.ThrowIfNull(output);
        if (output.Contains(RsyncWords.Busy, StringComparison.Ordinal))
            return "another push of the same directory is running there; the next push makes up for it";
        if (output.Contains("Host key verification failed", StringComparison.Ordinal))
            return $"the host key of {to} is not known; add the output of ssh-keyscan to /root/.ssh/known_hosts, "
                + "after you have compared the key";
        // "Permission denied (publickey)" comes from ssh; "Permission denied (13)" is a file error of rsync.
        var ofSsh = output.Replace("Permission denied (13)", "", StringComparison.Ordinal);
        if (Has(ofSsh, "Permission denied (", "Too many authentication failures"))
            return $"{to} accepts no ssh key of root; add the public key to authorized_keys there";
        if (output.Contains("Connection refused", StringComparison.Ordinal))
            return $"no sshd answers for {to}; start it, or correct port";
        if (
            output.Contains("timed out", StringComparison.OrdinalIgnoreCase)
            || output.Contains("No route to host", StringComparison.Ordinal)
            || exitCode == 30
        )
            return $"{to} does not answer; check the network and its sshd";
        if (
            output.Contains("flock: ", StringComparison.Ordinal)
            && output.Contains("cannot open", StringComparison.Ordinal)
        )
            return output.Contains("No such file", StringComparison.Ordinal)
                ? $"{to} has ended the push, because the owner or the mounts in {directory} have changed; if that "
                    + "repeats, the address leads to another host: correct via or keep_alive_ip"
                : $"{to} may not open its lock; let the account be root or in cluster_group";
        if (
            output.Contains("command not found", StringComparison.Ordinal)
            || output.Contains("failed to execute rsync", StringComparison.Ordinal)
            || exitCode is 126 or 127
        )
            return $"rsync or flock is missing for {to}; install rsync and util-linux there";
        if (output.Contains("No space left", StringComparison.Ordinal))
            return $"the disk of {to} is full";
        if (output.Contains("Permission denied", StringComparison.Ordinal))
            return $"files under {directory} cannot be read here or written by {to}";
        if (Has(output, "non-empty directory") && FolderInTheWay().Match(output) is { Success: true } folder)
            return $"{directory}/{folder.Value} is no folder here, but one with files on {to}; move it away there";
        return $"rsync ended with {exitCode?.ToString(CultureInfo.InvariantCulture) ?? "a signal"}"
            + (FirstError(output) is { } error ? $": {error}" : LastLine(output));
    }

    private static bool Has(string output, params string[] marks) =>
        marks.Any(mark => output.Contains(mark, StringComparison.Ordinal));

    /// <summary>The first message of rsync about a file; null: there is none. Its last line only repeats the exit code.
    /// The random ending of a temporary file is masked, so that the text stays the same from run to run.</summary>
    private static string? FirstError(string output) =>
        FileError().Match(output) is { Success: true } error
            ? TemporaryEnding().Replace(error.Value.TrimEnd(), "XXXXXX")
            : null;

    [GeneratedRegex("""^rsync: .*".*""", RegexOptions.Multiline, Timeout.Infinite)]
    private static partial Regex FileError();

    [GeneratedRegex("(?<=^could not make way for new [a-z ]+: ).+", RegexOptions.Multiline, Timeout.Infinite)]
    private static partial Regex FolderInTheWay();

    [GeneratedRegex("""(?<=["/]\.[^"/]+\.)[A-Za-z0-9]{6}(?=")""", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex TemporaryEnding();

    private static string LastLine(string output)
    {
        var line = output.TrimEnd();
        line = line[(line.LastIndexOf('\n') + 1)..].Trim();
        return line.Length == 0 ? "" : $": {line}";
    }
}
