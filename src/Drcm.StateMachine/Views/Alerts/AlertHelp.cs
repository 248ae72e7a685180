namespace Drcm.StateMachine.Views.Alerts;

/// <summary>What to do about an incident, and the commands to use.</summary>
/// <param name="Do">One sentence or two.</param>
/// <param name="Type">Commands.</param>
public sealed record AlertHelp(string Do, ImmutableArray<string> Type)
{
    public static AlertHelp Of(IncidentKind kind, string subject) =>
        IncidentRow.Of(kind).Help(new IncidentNames(subject));
}

/// <summary>Names for the text and the commands of an <see cref="AlertHelp"/>.</summary>
/// <param name="Subject">A node, a slot, or a row of <c>[CM_ALERTS]</c>.</param>
internal sealed record IncidentNames(string Subject)
{
    public bool IsSlot => SlotId.TryParse(Subject, out _);

    public bool IsFilesystem => SlotId.TryParse(Subject, out var slot) && slot.Resource.Kind == ResourceKind.Filesystem;

    /// <summary>The subject as a word of a command.</summary>
    public string Quoted => ShellWords.Quoted(Subject);

    /// <summary>The resource of a slot as a word of a command, without its home node.</summary>
    public string Resource =>
        SlotId.TryParse(Subject, out var slot) ? ShellWords.Quoted(slot.Resource.ToString()) : Quoted;

    /// <summary>The command that shows all databases of the slot's kind.</summary>
    public string KindStatus =>
        SlotId.TryParse(Subject, out var slot) && slot.Resource.Kind.IsDatabase()
            ? slot.Resource.Kind.Command("status")
            : "drcm status";
}
