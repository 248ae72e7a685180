using Drcm.Node.Host.Scripts;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Actions;

/// <summary>Finds the sockets, timers and paths that start a service again as soon as it has stopped.</summary>
internal sealed class UnitTriggers(ScriptRunner runner)
{
    /// <summary>systemctl answers within milliseconds, or hangs.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <returns>Their names, separated by blanks; empty if none is active.</returns>
    public async Task<string> OfAsync(ResourceDefinition resource, ScriptContext context, CancellationToken cancelled)
    {
        if (resource is not ServiceDefinition { Agent: null } service)
            return "";
        // The directory is there only when systemd is the running init.
        if (!Directory.Exists("/run/systemd/system"))
            return "";
        var names = string.Join(' ', await ShowAsync("TriggeredBy", service.ServiceName));
        var triggers = names.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (triggers.Length == 0)
            return "";
        var states = await ShowAsync("ActiveState", triggers);
        return string.Join(' ', triggers.Zip(states).Where(t => t.Second == "active").Select(t => t.First));

        async Task<string[]> ShowAsync(string property, params string[] units)
        {
            var result = await runner.RunAsync(
                new ScriptCall
                {
                    Resource = resource.Id,
                    Action = ScriptAction.Status,
                    Context = context,
                    Timeout = Timeout,
                    Words = ["systemctl", "show", "--no-pager", $"--property={property}", "--", .. units],
                },
                cancelled
            );
            var lines = result.Succeeded ? result.Output.Split('\n') : [];
            return [.. lines.Select(l => l.Split('=', 2)).Where(l => l.Length == 2).Select(l => l[1])];
        }
    }
}
