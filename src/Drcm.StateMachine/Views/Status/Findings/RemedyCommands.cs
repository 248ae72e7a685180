using System.Text.RegularExpressions;

namespace Drcm.StateMachine.Views.Status.Findings;

/// <summary>The commands in the sentences of findings, which the status page offers for copying. A command ends before
/// the first ordinary word: one that has only small letters, and is no name in the cluster.</summary>
public sealed partial class RemedyCommands(ClusterStatus status)
{
    private readonly HashSet<string> _names = status
        .Slots.SelectMany(slot => (string[])[slot.Nickname, slot.Home])
        .Concat(status.Nodes.Select(node => node.Name))
        .Concat(status.Disks.Select(line => line.Disk))
        .Concat(status.SetAside.Select(line => line.Node))
        .Concat(status.Wishes.Select(wish => wish.Subject))
        .Append("off")
        .ToHashSet(StringComparer.Ordinal);

    public IEnumerable<string> In(string text) =>
        from found in Command().Matches(text)
        let arguments = found.Groups["word"].Captures.Select(word => word.Value).TakeWhile(IsArgument)
        select string.Join(' ', arguments.Prepend(found.Value));

    private bool IsArgument(string word) => !word.All(char.IsAsciiLetterLower) || _names.Contains(word);

    /// <summary>Matches the fixed words of a command, and captures the words up to the end of its clause.</summary>
    [GeneratedRegex(
        @"\b(drcm (why|status|ping|timing|report|logs|audit|simulate"
            + "|(alerts|aside|auth|cluster|config|drbd|events|maintenance|node|postgres|resource|sync) [a-z-]+)"
            + @"|drbdadm [a-z-]+|umount(?= ['/])|systemctl [a-z-]+( --now)? [\w@:.-]*\w)\b"
            + @"(?=( (?<word>'[^']*'(\\''[^']*')*|[\w@%+=:,./-]*[\w/-]))*)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: -1
    )]
    private static partial Regex Command();
}
