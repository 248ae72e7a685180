using System.Runtime.CompilerServices;
using Drcm.Node.Host.Files;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.Node.Spool.Storage;

/// <summary>The resources that run on this node, stored in the run directory so that a restarted daemon can adopt them.
/// Valid for one boot. Needs no fsync, because a power cut also ends the resources. Only the daemon's account may read
/// it, because rows may have passwords.</summary>
/// <param name="self">This node.</param>
internal sealed class RunTableFile(string runDir, string bootId, NodeId self)
{
    /// <summary>Name of the file in the run directory.</summary>
    public const string Name = "running";

    /// <summary>Name of a copy without the rows, which every account may read. The rows stay in <see cref="Name"/>,
    /// because a daemon of an earlier release needs them there after a downgrade.</summary>
    private const string TokensName = "tokens";

    private static readonly string DefinitionStart = " " + Convert.ToBase64String("[CM_SERVER]\n"u8);

    /// <summary>The slot that release 370a1c6 wrote for a resource that it had found here without a record.</summary>
    private static readonly string NoSlot = default(SlotId).ToString();

    private readonly string _path = Path.Combine(runDir, Name);
    private readonly ConditionalWeakTable<ResourceDefinition, string> _texts = new();

    /// <summary>Words for the phase of a resource. Releases that do not know <see cref="StoppedByHand"/> read it as
    /// <see cref="Moving"/>.</summary>
    private const string Settled = "settled";
    private const string Moving = "moving";
    private const string StoppedByHand = "stopped-by-hand";

    /// <summary>Whether the run directory was written during this boot.</summary>
    public bool IsSameBoot => File.Exists(_path) && File.ReadLines(_path).FirstOrDefault() == $"boot {bootId}";

    /// <exception cref="StartupException">The file is damaged.</exception>
    public RunTable Read()
    {
        if (!IsSameBoot)
            return RunTable.Empty;
        var lines = File.ReadAllLines(_path);
        return new RunTable([.. lines.Skip(1).Select(Entry)]);
    }

    public void Write(RunTable table)
    {
        // In this order, a job can always read one of the two files.
        RunFile.Replace(runDir, Path.Combine(runDir, TokensName), Render(table, hasRows: false));
        RunFile.ReplacePrivately(runDir, _path, Render(table, hasRows: true));
    }

    /// <summary>Opens the table for an account that needs only tokens and phases.</summary>
    /// <returns>Null: there is none.</returns>
    public static StreamReader? OpenTokens(string runDir)
    {
        var path = Path.Combine(runDir, Name);
        try
        {
            // Daemons below feature level 6 let everybody read the table, and do not update the copy.
            return File.Exists(path) ? File.OpenText(path) : null;
        }
        catch (UnauthorizedAccessException)
        {
            return File.OpenText(Path.Combine(runDir, TokensName));
        }
    }

    /// <summary>The words of a line: token, phase, slot and, if known, the definition as canonical text in base64.
    /// Nicknames may contain blanks.</summary>
    /// <returns>Null: the line is not valid.</returns>
    public static (LogIndex Token, bool IsSettled, bool IsStoppedByHand, string Slot, string Definition)? Cut(
        string line
    )
    {
        var words = line.Split(' ', 3);
        if (
            words.Length < 3
            || !long.TryParse(words[0], NumberStyles.None, CultureInfo.InvariantCulture, out var token)
        )
            return null;
        var end = words[2].LastIndexOf(DefinitionStart, StringComparison.Ordinal);
        var (slot, definition) = end < 0 ? (words[2], "") : (words[2][..end], words[2][(end + 1)..]);
        return (new LogIndex(token), words[1] == Settled, words[1] == StoppedByHand, slot, definition);
    }

    private string Render(RunTable table, bool hasRows)
    {
        var text = new StringBuilder($"boot {bootId}\n");
        foreach (var entry in table.Entries)
        {
            text.Append(CultureInfo.InvariantCulture, $"{entry.Token} {PhaseOf(entry)} {entry.Slot}");
            if (hasRows && entry.Definition is { } definition)
                text.Append(' ').Append(_texts.GetValue(definition, TextOf));
            text.Append('\n');
        }
        return text.ToString();
    }

    private RunEntry Entry(string line)
    {
        if (Cut(line) is not { } words)
            throw Damaged("a line without token, phase or resource");
        var definition = words.Definition.Length > 0 ? Definition(words.Slot, words.Definition) : null;
        var slot = new SlotId(definition?.Id ?? default, self);
        if ((words.Slot != NoSlot || definition is null) && !SlotId.TryParse(words.Slot, out slot))
            throw Damaged("a line with an invalid resource name");
        return new RunEntry(slot, words.Token, words.IsSettled, definition) { IsStoppedByHand = words.IsStoppedByHand };
    }

    private static string PhaseOf(RunEntry entry) =>
        entry.IsSettled ? Settled
        : entry.IsStoppedByHand ? StoppedByHand
        : Moving;

    private static string TextOf(ResourceDefinition definition) =>
        Convert.ToBase64String(Encoding.UTF8.GetBytes(CanonicalText.RenderResource(definition)));

    private ResourceDefinition Definition(string slot, string word)
    {
        try
        {
            return StoredText.ReadResource(Encoding.UTF8.GetString(Convert.FromBase64String(word)));
        }
        catch (Exception e) when (e is FormatException or StoredTextException)
        {
            throw Damaged($"the row of {slot}", e);
        }
    }

    /// <param name="what">Does not quote the file, because the message goes to the journal.</param>
    private StartupException Damaged(string what, Exception? why = null) =>
        new(
            $"{_path}: cannot read {what}{(why is null ? "" : $" ({why.Message})")}",
            "stop what runs here by hand, remove the file, and start again",
            why
        );
}
