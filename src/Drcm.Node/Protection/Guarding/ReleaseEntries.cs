using Drcm.Node.Host.Scripts;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.Node.Protection.Guarding;

/// <summary>Makes the guard's table from the run table: how to release each exclusive resource that may be on this
/// node. Programs and accounts are looked up now, not at the deadline.</summary>
/// <param name="interfaces">Null: interfaces keep their names.</param>
internal sealed class ReleaseEntries(NodeId self, StartedGroups groups, InterfaceRecord? interfaces = null)
{
    private const string Reason = "the lease is over: released by the guard";

    /// <summary>Cache of the entries, each valid for one definition and token; no larger than the run table.</summary>
    private readonly Dictionary<
        ResourceId,
        (ResourceDefinition Definition, LogIndex Token, ReleaseEntry Entry)
    > _known = [];

    /// <summary>Longest time until the users of a file system have stopped, so that it can be unmounted.</summary>
    public Func<ResourceId, TimeSpan> UsersTime { get; set; } = _ => TimeSpan.Zero;

    /// <summary>Whether a resource uses an exclusive file system, which cannot be unmounted before the resource has
    /// stopped.</summary>
    public Func<ResourceId, bool> IsInTheWay { get; set; } = _ => false;

    /// <summary>Looks up the scripts and accounts of all resources that this node may get, so that a failover does not
    /// wait for a disk. On any thread.</summary>
    public void Prepare(ClusterDefinition definition)
    {
        if (definition.Nodes.FirstOrDefault(n => n.Id == self) is not { } node)
            return;
        foreach (var resource in definition.Resources.Where(r => ReleaseRules.MayRun(node, r.Id)))
            _ = Make(resource, LogIndex.None);
    }

    public IReadOnlyList<ReleaseEntry> Of(RunTable table)
    {
        var entries = new List<ReleaseEntry>();
        foreach (var running in table.Entries)
        {
            if (running.Definition is not { } definition || !(definition.IsExclusive || IsInTheWay(definition.Id)))
                continue;
            if (
                !_known.TryGetValue(definition.Id, out var known)
                || !ReferenceEquals(known.Definition, definition)
                || known.Token != running.Token
            )
                _known[definition.Id] = known = (definition, running.Token, Make(definition, running.Token));
            entries.Add(
                known.Entry with
                {
                    Limit = ReleaseRules.EndsHostAfter(definition, UsersTime(definition.Id)),
                    UsersTime = UsersTime(definition.Id),
                    Groups = [.. groups.Of(definition.Id)],
                    Links = definition is IpAddressDefinition ip && interfaces is not null ? interfaces.Of(ip) : [],
                    Script = known.Entry.Script is { } stop
                        ? LenientStop.Of(stop, definition, groups.HomesOf(definition.Id))
                        : null,
                }
            );
            // An entry has one address. The guard removes all of a row, so it need not know which one was added.
            foreach (var further in definition.HeldAddresses.Skip(1))
                entries.Add(entries[^1] with { Address = Bytes(further) });
        }
        foreach (var gone in _known.Keys.Except(entries.Select(e => e.Resource)).ToArray())
            _known.Remove(gone);
        return entries;
    }

    /// <summary>Builds the entry of a resource. A script that cannot be run here is left out; the guard's own steps and
    /// the process groups remain.</summary>
    private ReleaseEntry Make(ResourceDefinition definition, LogIndex token)
    {
        var entry = new ReleaseEntry(definition.Id, [])
        {
            Address = definition.HeldAddresses is [var first, ..] ? Bytes(first) : [],
            Interfaces = definition.HeldOn,
            Files = definition.HeldFiles,
        };
        if (definition is ScriptedDefinition scripted && BuiltInScript.Is(scripted))
            return entry;
        var context = new ScriptContext(self, token, Reason) { IsAlone = true };
        if (ResourceCalls.For(definition, ScriptAction.Stop, context) is not { } call)
            return entry;
        return entry with { Script = LaunchPlan.Recent(call), Timeout = call.Timeout };
    }

    private static ImmutableArray<byte> Bytes(string address) =>
        IPAddress.TryParse(address, out var it) ? [.. it.GetAddressBytes()] : [];
}
