using System.Text.RegularExpressions;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.State;

namespace Drcm.StateMachine.Views.Status;

/// <summary>Writes <c>web</c> or <c>service:web</c> for <c>service:web@n1</c>, if nothing else in the cluster has that
/// name. All commands accept these names.</summary>
public sealed partial class ShortNames
{
    private readonly Dictionary<string, string> _names = new(StringComparer.Ordinal);

    private ShortNames() { }

    /// <summary>Changes no text.</summary>
    public static ShortNames None { get; } = new();

    public static ShortNames Of(ClusterStatus status) =>
        Of(
            [.. status.Slots.Select(slot => (slot.Slot, slot.Resource, slot.Nickname))],
            status
                .Nodes.SelectMany(node => (string[])[node.Name, node.Hostname])
                .Concat(status.Slots.Select(slot => GroupDefinition.NicknameIn(slot.Group ?? "")))
        );

    /// <param name="others">The names of nodes and groups.</param>
    public static ShortNames Of(
        IReadOnlyList<(string Slot, string Resource, string Nickname)> slots,
        IEnumerable<string?> others
    )
    {
        var taken = others.Append(AlertState.Everything).ToHashSet(StringComparer.Ordinal);
        var byNickname = slots.ToLookup(slot => slot.Nickname, StringComparer.Ordinal);
        var names = new ShortNames();
        foreach (var slot in slots)
        {
            var alike = byNickname[slot.Nickname].ToList();
            if (alike.Count == 1 && !taken.Contains(slot.Nickname) && slot.Nickname is [not '-', ..])
                names._names[slot.Slot] = slot.Nickname;
            else if (alike.Count(other => other.Resource == slot.Resource) == 1)
                names._names[slot.Slot] = slot.Resource;
        }

        return names;
    }

    public string In(string text) => Slot().Replace(text, found => _names.GetValueOrDefault(found.Value, found.Value));

    [GeneratedRegex(@"(?<![\w:=/.-])[a-z]+:[\w.-]+@[\w.-]*\w", RegexOptions.None, matchTimeoutMilliseconds: -1)]
    private static partial Regex Slot();
}
