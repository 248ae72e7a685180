using Drcm.Node.Host.Scripts;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Probes;

/// <summary>Asks the script of a resource whether the resource is on this host, without changing anything.</summary>
/// <param name="run">Runs a script to its end.</param>
internal sealed class ResourceProbe(Func<ScriptCall, CancellationToken, Task<ScriptResult>> run)
{
    /// <summary>Runs the script's <c>status</c>, whatever <see cref="ResourceDefinition.Probe"/> says.</summary>
    public async Task<ProbeResult> AskAsync(
        ResourceDefinition resource,
        ScriptContext context,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        if (ResourceCalls.For(resource, ScriptAction.Status, context) is not { } call)
            return new ProbeResult(ProbeState.Unknown, $"{resource.Id} has no script that answers status");
        var result = await run(call with { Timeout = limit < call.Timeout ? limit : call.Timeout }, cancellationToken);
        var state = result switch
        {
            { Succeeded: true } => ProbeState.Active,
            { Killed: false } when result.ExitCode == resource.ScriptFor(ScriptAction.Status)!.NotActive =>
                ProbeState.Absent,
            _ => ProbeState.Unknown,
        };
        return new ProbeResult(state, result.Summary);
    }
}
