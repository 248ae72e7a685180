using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.Node.Host.Scripts;

/// <summary>Creates the call of the script that a resource has for an action.</summary>
internal static class ResourceCalls
{
    /// <returns>Null: the resource has no script for this action.</returns>
    internal static ScriptCall? For(ResourceDefinition resource, ScriptAction action, ScriptContext context)
    {
        if (resource.ScriptFor(action) is not { } script)
            return null;
        var call = new ScriptCall
        {
            Resource = resource.Id,
            Action = action,
            Context = context,
            Words = [script.Text],
            RunAs = script.RunAs,
            Environment = script.Environment,
            IsOcf = script.IsOcf,
            Timeout = action switch
            {
                ScriptAction.Start => resource.StartTimeout,
                ScriptAction.Stop => resource.StopTimeout,
                ScriptAction.Watch or ScriptAction.Status or ScriptAction.CatchUp or ScriptAction.Push =>
                    resource.MonitorTimeout,
            },
        };
        if (script.RunAs is not null)
            return call;
        if (!ShellWords.TrySplit(script.Text, out var words, out var problem))
            return call with { Words = [], Problem = problem };
        return call with
        {
            Words = [.. words, .. script.Arguments],
            Problem = words.IsEmpty ? "resource_script is empty; name one in cm.cfg" : null,
        };
    }
}
