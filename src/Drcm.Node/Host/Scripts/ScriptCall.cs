using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Host.Scripts;

/// <summary>The node, token and reason of a call. Exported to the script (docs/scripts.md, How scripts are
/// run).</summary>
/// <param name="Node">Exported as <c>DRCM_NODE</c>.</param>
/// <param name="Token">Log index of the assignment, exported as <c>DRCM_TOKEN</c>.</param>
/// <param name="Reason">One sentence, exported as <c>DRCM_REASON</c>.</param>
internal sealed record ScriptContext(NodeId Node, LogIndex Token, string Reason)
{
    /// <summary>One node at a time may run the resource. Exported as <c>DRCM_EXCLUSIVE</c>.</summary>
    public bool IsAlone { get; init; }
}

/// <summary>All that is needed for one run of a script. Created by <see cref="ResourceCalls"/>, run by
/// <see cref="ScriptRunner"/>.</summary>
internal sealed record ScriptCall
{
    /// <summary>The resource of the call; <c>default</c> if there is none, as for a fence agent.</summary>
    public required ResourceId Resource { get; init; }

    public required ScriptAction Action { get; init; }

    public required ScriptContext Context { get; init; }

    /// <summary>Program and arguments; with <see cref="RunAs"/>, a single shell command.</summary>
    public required ImmutableArray<string> Words { get; init; }

    /// <summary>For applications: account in whose login shell the command runs.</summary>
    public RunAs? RunAs { get; init; }

    /// <summary>The command itself sets up what the login profile of <see cref="RunAs"/> would, so the profile is not
    /// run.</summary>
    public bool HasProfile { get; init; }

    /// <summary>Bytes of the output that are kept. Earlier output is dropped.</summary>
    public int OutputMax { get; init; } = ScriptOutput.BytesMax;

    /// <summary>The output is data for drcm, so its control characters are not removed.</summary>
    public bool HasRawOutput { get; init; }

    /// <summary>Time from the start until the group gets SIGTERM.</summary>
    public required TimeSpan Timeout { get; init; }

    /// <summary>Text that the script reads on stdin, at most <see cref="InputPipe.BytesMax"/>; empty: none.</summary>
    public string Input { get; init; } = "";

    /// <summary>Variables as <c>NAME=value</c>, in addition to those that every script gets.</summary>
    public ImmutableArray<string> Environment { get; init; } = [];

    /// <inheritdoc cref="ScriptLine.IsOcf"/>
    public bool IsOcf { get; init; }

    /// <summary>Time between SIGTERM and SIGKILL; null: that of the runner's options.</summary>
    public TimeSpan? Grace { get; init; }

    /// <summary>Why this call cannot run at all, which the runner returns as its result; null: it can run.</summary>
    public string? Problem { get; init; }

    /// <summary>The script may acquire an exclusive resource (O17). It begins only when <see cref="OnStarted"/> has
    /// returned, and not at all if the daemon ends before. If cancelled, it is killed at once, because another node may
    /// own the resource by then.</summary>
    public bool IsAcquirer { get; init; }

    /// <summary>The script begins only after <see cref="OnStarted"/> has returned, as for every script that acquires a
    /// resource. If the daemon ends at this moment, its successor and the guard know of the script.</summary>
    public bool IsHeld { get; init; }

    /// <summary>Whether the output pipe breaks when the daemon ends. For a program that runs without end, and watches
    /// that pipe.</summary>
    public bool EndsWithDaemon { get; init; }

    /// <summary>Receives the output while the script runs, on the runner's thread. Must not block.</summary>
    public Action<string>? OnOutput { get; init; }

    /// <summary>Called once, on the runner's thread, when the process exists and before the runner checks whether it
    /// has ended. Must not block.</summary>
    public Action<ProcessGroup>? OnStarted { get; init; }
}
