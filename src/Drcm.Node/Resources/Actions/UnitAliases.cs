using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.Node.Resources.Actions;

/// <summary>Finds rows that name the same systemd unit in different ways.</summary>
/// <param name="run">Runs a command, and returns its output; empty if it cannot run.</param>
internal sealed class UnitAliases(Func<ImmutableArray<string>, Task<string>> run)
{
    private ImmutableArray<string> _asked = [];

    /// <summary>Receives the names after each configuration that changes them.</summary>
    public Action<UnitNames>? Changed { get; set; }

    /// <summary>Asks about the services that this node may run. One service alone cannot be named twice.</summary>
    public async Task FollowAsync(NodeId self, ClusterDefinition definition)
    {
        if (definition.Nodes.FirstOrDefault(n => n.Id == self) is not { } node)
            return;
        ImmutableArray<string> names =
        [
            .. definition
                .Resources.OfType<ServiceDefinition>()
                .Where(s => ReleaseRules.MayRun(node, s.Id))
                .Select(s => s.Unit)
                .OfType<string>()
                .Where(IsName)
                .Distinct()
                .Order(StringComparer.Ordinal),
        ];
        if (names.SequenceEqual(_asked))
            return;
        _asked = names;
        Changed?.Invoke(
            names.Length < 2
                ? UnitNames.None
                : UnitNames.Read(names, await run(["systemctl", "show", "--no-pager", "--property=Id", "--", .. names]))
        );
    }

    /// <summary>systemctl refuses a call with a name that no unit can have, and takes some for patterns.</summary>
    private static bool IsName(string name) =>
        name.Length > 0
        && name[0] != '-'
        && name[^1] != '@'
        && name.All(c => char.IsAsciiLetterOrDigit(c) || ":_.@-\\".Contains(c, StringComparison.Ordinal));
}
