namespace Drcm.StateMachine.Configuration.Model;

/// <summary>What happens when an application ends that has no <c>ensure_script</c>.</summary>
public enum RestartPolicy
{
    /// <summary>The status shows that it has ended.</summary>
    No,

    /// <summary>It starts again if its program is known to have ended with an error.</summary>
    OnFailure,

    /// <summary>It starts again.</summary>
    Always,
}
