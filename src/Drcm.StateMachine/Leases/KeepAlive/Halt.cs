namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>Why a resource does not run on its owner, although drcm neither stopped it nor starts it again.</summary>
/// <param name="Detail">A clause: <c>its program has ended with exit code 3</c>.</param>
public sealed record Halt(HaltCause Cause, string Detail);

public enum HaltCause
{
    /// <summary>Somebody has stopped it during a maintenance.</summary>
    ByHand,

    /// <summary>Its program has ended, as far as known on purpose.</summary>
    Ended,

    /// <summary>Its program has ended with an error.</summary>
    Failed,
}
