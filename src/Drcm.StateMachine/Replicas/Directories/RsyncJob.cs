using System.Text.RegularExpressions;

namespace Drcm.StateMachine.Replicas.Directories;

/// <summary>How one directory gets to one other node, as a row of <c>[CM_REPLICATION]</c> or a script says.</summary>
/// <param name="User">The account there.</param>
/// <param name="Address">Its literal address, or its name.</param>
/// <param name="Ssh">The command that reaches it; blanks separate the words.</param>
/// <param name="Options">Those of one run of rsync over the whole tree.</param>
public sealed partial record RsyncJob(
    string Directory,
    string User,
    string Address,
    string Ssh,
    ImmutableArray<string> Options
)
{
    private const string RowSsh =
        "ssh -o BatchMode=yes -o StrictHostKeyChecking=yes -o ConnectTimeout=10 -o ServerAliveInterval=10 -o "
        + "ServerAliveCountMax=3";

    /// <summary>The command that runs rsync on this node.</summary>
    public ImmutableArray<string> Rsync { get; init; } = ["rsync"];

    public bool Deletes => Options.Any(IsDeleting);

    /// <summary>The options mean the same for a list of names. Others get one run over the whole tree.</summary>
    public bool TakesNames => Options.All(Plain().IsMatch);

    /// <summary>A push would change a file under all its hard links.</summary>
    public bool WritesInPlace => Options.Any(option => option is "--inplace" or "--append" or "--append-verify");

    public static RsyncJob Of(ReplicationDefinition row, NodeDefinition to)
    {
        var key = row.KeyFile.Length > 0 ? $" -o IdentitiesOnly=yes -i {row.KeyFile}" : "";
        return new(
            row.Directory,
            row.User,
            row.AddressOf(to),
            string.Create(CultureInfo.InvariantCulture, $"{RowSsh} -p {row.SshPort}{key}"),
            [
                .. "--archive --hard-links --acls --xattrs --sparse --stats --no-h --protect-args".Split(' '),
                // New data is stored beside the files, and renamed into place when all of it has arrived.
                "--delay-updates",
                "--timeout=60",
                // With whole seconds, a change of the same size just after a push would never be copied.
                "--modify-window=-1",
                .. RsyncWords.If(!row.HasOwnersByName, "--numeric-ids"),
                .. RsyncWords.If(row.Mode == ReplicationMode.Mirror, "--delete-delay", "--force"),
                .. RsyncWords.If(row.BandwidthKib > 0, FormattableString.Invariant($"--bwlimit={row.BandwidthKib}")),
                .. ExcludePatterns.Of(row.Exclude).Select(pattern => $"--filter=- {pattern}"),
            ]
        );
    }

    /// <summary>Joins <c>--exclude</c> with the word after it.</summary>
    public static ImmutableArray<string> Joined(IEnumerable<string> options) =>
        options.Aggregate(ImmutableArray<string>.Empty, (all, word) =>
            all is [.. var before, "--exclude"] ? before.Add($"--exclude={word}") : all.Add(word)
        );

    internal static bool IsDeleting(string option) =>
        option == "--del" || option.StartsWith("--delete", StringComparison.Ordinal);

    [GeneratedRegex(
        "^(-[avqPhzrlptgoDAXHS]+|--(archive|hard-links|acls|xattrs|sparse|force|protect-args|delay-updates|delete-delay"
            + "|numeric-ids|stats|no-h|verbose|quiet|progress|partial|human-readable|compress)"
            + "|--(timeout|modify-window|bwlimit|chown|usermap|groupmap)=.*|--(exclude=|filter=- )(?![-+] |!$).+)$",
        RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex Plain();
}
