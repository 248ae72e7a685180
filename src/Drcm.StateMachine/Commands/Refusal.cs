using System.Text.Json;

namespace Drcm.StateMachine.Commands;

/// <summary>A reason why something must not happen, or not yet.</summary>
/// <param name="Sentence">For the operator.</param>
public sealed record Refusal(RefusalCode Code, string Sentence)
{
    /// <summary>The node that it concerns, for <c>drcm why</c>.</summary>
    public NodeId? Node { get; init; }

    /// <summary>The slots that it concerns, for <c>drcm why</c>.</summary>
    public ImmutableArray<SlotId> Slots { get; init; } = [];
}

/// <summary>Why a command is refused, for programs. The names are part of the control protocol, so they never
/// change.</summary>
public enum RefusalCode
{
    /// <summary>Something else has to happen first. The leader's own refusals are all of this kind.</summary>
    NotYet,

    /// <summary>The request cannot be read, or the file has an error.</summary>
    Invalid,

    /// <summary>The cluster has no node, resource or group of that name.</summary>
    NotFound,

    /// <summary>Everything is as requested already.</summary>
    Unchanged,

    /// <summary>The node cannot run the resource.</summary>
    CannotRun,

    /// <summary>Something may still run on a node, and would run twice.</summary>
    MayStillRun,

    /// <summary>It is in maintenance.</summary>
    Maintenance,

    /// <summary>Some nodes need a newer release.</summary>
    NeedsUpgrade,

    /// <summary>The node stands by already, but is not safe to reboot.</summary>
    NotEmpty,

    /// <summary>A maintenance would interrupt a start, a stop or a move.</summary>
    Moving,
}

public static class RefusalCodes
{
    /// <summary>The code in JSON: <c>not_found</c>.</summary>
    public static string Word(this RefusalCode code) => JsonNamingPolicy.SnakeCaseLower.ConvertName(code.ToString());
}
