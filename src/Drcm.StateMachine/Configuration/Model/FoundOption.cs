namespace Drcm.StateMachine.Configuration.Model;

/// <summary>An option that follows from files of a host, and is not in cm.cfg.</summary>
/// <param name="Option"><c>key=value</c>.</param>
/// <param name="Why">Where it was found, as a clause: <c>WorkingDirectory=/srv/db in the unit postgresql</c>.</param>
/// <param name="What">What the option means for the resource: <c>uses filesystem:db</c>.</param>
public sealed record FoundOption(ResourceId Resource, string Option, string Why, string What)
{
    /// <summary>The row for <c>[CM_OPTIONS]</c>.</summary>
    public string Row => $"{Resource}, {Option}";
}
