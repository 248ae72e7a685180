using System.Text.Json;
using Drcm.StateMachine.Configuration.Model.Ocf;

namespace Drcm.StateMachine.Configuration.Model;

/// <summary>What a script is asked to do. The script receives the word in <c>DRCM_ACTION</c>.</summary>
public enum ScriptAction
{
    Start,
    Stop,

    /// <summary>Checks the resource, and may start it: an acquiring action (O17).</summary>
    Watch,

    /// <summary>Only checks the resource: exit 0 active, 3 not active.</summary>
    Status,

    /// <summary>Runs a line of a crontab that missed its time (<c>catch_up</c>).</summary>
    CatchUp,

    /// <summary>Pushes a replicated directory to another node.</summary>
    Push,
}

/// <summary>The program that is run for a resource (docs/scripts.md).</summary>
/// <param name="Text">A script with arguments of its own, not yet split; with <see cref="RunAs"/> set, text for a
/// shell.</param>
/// <param name="Arguments">Further arguments, after those in the text.</param>
public sealed record ScriptLine(string Text, params ImmutableArray<string> Arguments)
{
    /// <summary>The account under which the text runs in a login shell.</summary>
    public RunAs? RunAs { get; init; }

    /// <summary>Variables as <c>NAME=value</c>, in addition to those that every script gets.</summary>
    public ImmutableArray<string> Environment { get; init; } = [];

    /// <summary>True for an OCF agent. Its exit codes have the meanings of the standard.</summary>
    public bool IsOcf { get; init; }

    /// <summary>The exit code for a resource that is not active. Scripts use the code of LSB init scripts.</summary>
    public int NotActive => IsOcf ? OcfExit.NotRunning : 3;
}

/// <summary>The <c>user:group</c> of an application. Without a group, the user's group is used.</summary>
public sealed record RunAs(string User, string Group);

public static class ScriptActions
{
    /// <summary>The word that scripts receive: the name of the member in lower case, with a dash between its
    /// words.</summary>
    public static string Word(this ScriptAction action) =>
        JsonNamingPolicy.KebabCaseLower.ConvertName(action.ToString());
}
