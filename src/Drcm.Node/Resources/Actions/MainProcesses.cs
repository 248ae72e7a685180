using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Actions;

/// <summary>Finds the processes whose end may be the end of a resource.</summary>
internal sealed class MainProcesses(StartedGroups groups, ScriptRunner runner)
{
    /// <summary>systemctl answers within milliseconds, or hangs.</summary>
    private static readonly TimeSpan UnitPatience = TimeSpan.FromSeconds(1);

    /// <summary>The processes that the start of the resource has left running, without their children. If it left none, the main process of the systemd unit.
    /// Empty: the end of the resource cannot be noticed.</summary>
    public async Task<IReadOnlyCollection<int>> OfAsync(ResourceDefinition resource, ScriptContext context, CancellationToken cancellationToken)
    {
        var homes = groups.HomesOf(resource.Id);
        if (homes.Count > 0)
        {
            var held = homes.SelectMany(ControlGroups.ProcessesIn).ToHashSet();
            var left = ProcessStat.All().Where(p => p.IsAlive && (held.Contains(p.Id) || homes.Any(h => ProcessGroups.IsMember(p, h)))).ToDictionary(p => p.Id);
            return [.. left.Values.Where(p => !left.ContainsKey(p.Parent)).Select(p => p.Id)];
        }
        // The directory is there only when systemd is the running init.
        if (resource is not ServiceDefinition service || !Directory.Exists("/run/systemd/system")) return [];
        var unit = await ShowAsync([service.ServiceName]);
        // Debian's postgresql.service has no process, but one unit for each database, which is PartOf it.
        return unit.Processes.Length > 0 || unit.Parts.Length == 0 ? unit.Processes : (await ShowAsync(unit.Parts)).Processes;

        async Task<(int[] Processes, string[] Parts)> ShowAsync(string[] units)
        {
            var result = await runner.RunAsync(
                new ScriptCall
                {
                    Resource = resource.Id, Action = ScriptAction.Status, Context = context, Timeout = UnitPatience,
                    Words = ["systemctl", "show", "--no-pager", "--property=MainPID,ConsistsOf", "--", .. units],
                },
                cancellationToken);
            var values = result.Succeeded ? result.Output.Split('\n').Select(line => line.Split('=', 2)).Where(l => l.Length == 2).ToLookup(l => l[0], l => l[1]) : null;
            return (
                [.. values?["MainPID"].Select(v => int.Parse(v, CultureInfo.InvariantCulture)).Where(id => id > 0) ?? []],
                [.. values?["ConsistsOf"].SelectMany(v => v.Split(' ', StringSplitOptions.RemoveEmptyEntries)) ?? []]);
        }
    }
}
