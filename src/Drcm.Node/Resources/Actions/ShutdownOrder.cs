using Drcm.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Actions;

/// <summary>When a host shuts down, systemd stops all services at once, while drcm still hands its resources over. A
/// unit without a process prevents that: systemd stops it after the daemon and before the services.</summary>
/// <param name="ownUnit">The systemd unit in which this daemon runs; empty: none.</param>
/// <param name="run">Runs a command. Does not throw if it fails.</param>
internal sealed class ShutdownOrder(NodeId self, string ownUnit, Func<ImmutableArray<string>, Task> run)
{
    /// <summary>The unit of the package. A daemon in any other unit, as in tests, changes nothing on the
    /// host.</summary>
    public const string PackagedUnit = "drcm.service";

    private const string Unit = "drcm-resources.service";

    /// <summary>What a unit's name may contain besides letters and digits (systemd.unit(5)).</summary>
    private const string UnitCharacters = @":-_.\@";

    private static readonly string[] UnitTypes =
    [
        ".service",
        ".socket",
        ".target",
        ".timer",
        ".path",
        ".mount",
        ".automount",
        ".swap",
        ".slice",
    ];

    private readonly Lock _lock = new();
    private ImmutableArray<string> _units = [];
    private Task _last = Task.CompletedTask;

    /// <summary>Orders the services that this node may run by a configuration. Returns at once.</summary>
    /// <returns>Ends when systemd knows the order.</returns>
    public Task FollowAsync(ClusterDefinition definition)
    {
        if (ownUnit != PackagedUnit || definition.Nodes.FirstOrDefault(n => n.Id == self) is not { } node)
            return Task.CompletedTask;
        lock (_lock)
            return _last = OrderAsync(_last, definition, node);
    }

    private async Task OrderAsync(Task before, ClusterDefinition definition, NodeDefinition node)
    {
        // Leaves the thread of the node loop, because scripts are read.
        await Task.Yield();
        await before;
        ImmutableArray<string> units =
        [
            .. definition
                .Resources.OfType<ServiceDefinition>()
                .Where(s => ReleaseRules.MayRun(node, s.Id) && BuiltInScript.StopsAtShutdown(s))
                .Select(s => UnitOf(s.ServiceName))
                .OfType<string>(),
        ];
        if (units.SequenceEqual(_units))
            return;
        _units = units;
        // An earlier daemon may have left the unit with another list.
        await run(["systemctl", "stop", Unit]);
        if (units.IsEmpty)
            return;
        await run([
            "systemd-run",
            "--quiet",
            $"--unit={Unit}",
            "--description=Services that drcm hands over before systemd stops them",
            "--property=Type=oneshot",
            "--property=RemainAfterExit=yes",
            $"--property=Before={ownUnit}",
            .. units.Select(u => $"--property=After={u}"),
            "/bin/true",
        ]);
    }

    /// <summary>Full name of the unit that systemctl means by a name; null: there is no such unit, and the site's
    /// script knows what the name means.</summary>
    private static string? UnitOf(string name)
    {
        if (!name.All(c => char.IsAsciiLetterOrDigit(c) || UnitCharacters.Contains(c, StringComparison.Ordinal)))
            return null;
        return UnitTypes.Contains(Path.GetExtension(name)) ? name : $"{name}.service";
    }
}
