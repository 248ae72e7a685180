using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Actions;

/// <summary>Finds the processes whose end may be the end of a resource.</summary>
internal sealed class MainProcesses(NodeId self, StartedGroups groups, ScriptRunner runner)
{
    private const string Properties = "MainPID,ConsistsOf,InvocationID,NRestarts,RestartForceExitStatus";

    /// <summary>systemctl answers within milliseconds, or hangs.</summary>
    private static readonly TimeSpan UnitTimeout = TimeSpan.FromSeconds(1);

    /// <summary>A large journal may have to be read from the disk.</summary>
    private static readonly TimeSpan JournalTimeout = TimeSpan.FromSeconds(5);

    public UnitCrashes Crashes { get; } =
        new(
            async (words, cancellationToken) =>
                (
                    await runner.RunAsync(
                        new ScriptCall
                        {
                            Resource = default,
                            Action = ScriptAction.Status,
                            Words = [.. words],
                            Timeout = JournalTimeout,
                            Context = new ScriptContext(self, LogIndex.None, "asks why a unit was restarted"),
                        },
                        cancellationToken
                    )
                ).Output
        );

    /// <summary>The processes that the start of the resource has left running, without their children. If it left none,
    /// the main process of the systemd unit. Empty: the end of the resource cannot be noticed.</summary>
    public async Task<IReadOnlyCollection<int>> OfAsync(
        ResourceDefinition resource,
        ScriptContext context,
        CancellationToken cancellationToken
    )
    {
        var homes = groups.HomesOf(resource.Id);
        if (homes.Count > 0)
        {
            var held = homes.SelectMany(ControlGroups.ProcessesIn).ToHashSet();
            var left = ProcessStat
                .All()
                .Where(p => p.IsAlive && (held.Contains(p.Id) || homes.Any(h => ProcessGroups.IsMember(p, h))))
                .ToDictionary(p => p.Id);
            return [.. left.Values.Where(p => !left.ContainsKey(p.Parent)).Select(p => p.Id)];
        }
        // The directory is there only when systemd is the running init.
        if (resource is not ServiceDefinition service || !Directory.Exists("/run/systemd/system"))
            return [];
        var unit = await ShowAsync([service.ServiceName]);
        // Debian's postgresql.service has no process, but one unit for each database, which is PartOf it.
        if (ProcessesOf(unit) is [] && WordsOf(unit, "ConsistsOf") is [_, ..] parts)
            unit = await ShowAsync(parts);
        var processes = ProcessesOf(unit);
        if (processes.Length > 0)
            Crashes.Follow(
                resource.Id,
                WordsOf(unit, "InvocationID"),
                isRestarted: WordsOf(unit, "NRestarts") is [not "0"],
                WordsOf(unit, "RestartForceExitStatus")
            );
        return processes;

        async Task<ILookup<string, string>> ShowAsync(string[] units)
        {
            var result = await runner.RunAsync(
                new ScriptCall
                {
                    Resource = resource.Id,
                    Action = ScriptAction.Status,
                    Context = context,
                    Timeout = UnitTimeout,
                    Words = ["systemctl", "show", "-p", Properties, "--", .. units],
                },
                cancellationToken
            );
            return (result.Succeeded ? result.Output : "")
                .Split('\n')
                .Select(line => line.Split('=', 2))
                .Where(l => l.Length == 2)
                .ToLookup(l => l[0], l => l[1], StringComparer.Ordinal);
        }
    }

    private static int[] ProcessesOf(ILookup<string, string> units) =>
        [.. WordsOf(units, "MainPID").Select(v => int.Parse(v, CultureInfo.InvariantCulture)).Where(id => id > 0)];

    private static string[] WordsOf(ILookup<string, string> units, string property) =>
        [.. units[property].SelectMany(v => v.Split(' ', StringSplitOptions.RemoveEmptyEntries))];
}
