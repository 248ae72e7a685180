using System.Text.Json;
using Drcm.StateMachine.Decisions;
using Drcm.StateMachine.Events;

namespace Drcm.StateMachine.Views.History;

/// <summary>Why a slot lost its owner, or had none. <see cref="AuditCauses"/> has the stored words.</summary>
public enum AuditCause
{
    /// <summary>The slot is new and was never started.</summary>
    FirstStart,

    /// <summary>Its owner was declared dead.</summary>
    Death,

    /// <summary>Its owner was fenced.</summary>
    Fenced,

    /// <summary>Its owner's host rebooted and was back within D.</summary>
    Reboot,

    /// <summary>It failed on its owner as often as its threshold allows.</summary>
    Failures,

    /// <summary>An operator put its owner on standby.</summary>
    Standby,

    /// <summary>Its owner was shut down in order.</summary>
    Shutdown,

    /// <summary>Its owner reported trouble, for example a full disk.</summary>
    Trouble,

    /// <summary>An operator moved, stopped or restarted it.</summary>
    Operator,

    /// <summary>Its home node could run it again.</summary>
    Failback,

    /// <summary>A new configuration changed the slot, its owner, or the nodes that may run it.</summary>
    Configuration,

    /// <summary>A stop failed or timed out, so the resource may still run.</summary>
    FailedStop,

    /// <summary>It was stopped, and none of the other causes applies.</summary>
    Stopped,

    /// <summary>Clients could not reach it on its owner.</summary>
    Link,

    /// <summary>The cause is in a part of the log that this node lacks.</summary>
    Gap,

    /// <summary>A check was bad on its owner.</summary>
    Check,

    /// <summary>Another node became the primary of its replicated database.</summary>
    Primary,
}

public static class AuditCauses
{
    /// <summary>The stored words: the names of the causes in snake_case. So a cause is never renamed, and its word
    /// never reused.</summary>
    private static readonly ImmutableArray<string> All =
    [
        .. Enum.GetNames<AuditCause>().Select(JsonNamingPolicy.SnakeCaseLower.ConvertName),
    ];

    public static string Word(this AuditCause cause) => All[(int)cause];

    /// <summary>The cause that a <see cref="SlotRevoked"/> stands for.</summary>
    public static AuditCause OfRevoked(ReasonedEvent revoked) =>
        CauseText.CodeOf(revoked) switch
        {
            CauseCode.Operator or CauseCode.Stop or CauseCode.Restart => AuditCause.Operator,
            CauseCode.Failures => AuditCause.Failures,
            CauseCode.Standby or CauseCode.Maintenance or CauseCode.OldCopy => AuditCause.Standby,
            CauseCode.Trouble => AuditCause.Trouble,
            CauseCode.Link => AuditCause.Link,
            CauseCode.Check or CauseCode.Role => AuditCause.Check,
            CauseCode.Primary => AuditCause.Primary,
            CauseCode.Shutdown => AuditCause.Shutdown,
            CauseCode.Failback or CauseCode.DelayedFailback => AuditCause.Failback,
            CauseCode.Retired or CauseCode.Redefined or CauseCode.Unlisted or CauseCode.Inactive or CauseCode.Witness =>
                AuditCause.Configuration,
            CauseCode.Original or CauseCode.FileSystem or CauseCode.Group or CauseCode.Needs or null =>
                AuditCause.Stopped,
        };

    /// <summary>False for a word that this release does not know.</summary>
    public static bool TryParse(string word, out AuditCause cause)
    {
        var index = All.IndexOf(word);
        cause = index < 0 ? AuditCause.Gap : (AuditCause)index;
        return index >= 0;
    }
}
