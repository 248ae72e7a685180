using Drcm.Simulation.Cluster.Roles;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.Simulation.Cluster.Hosts;

/// <content>The check of addresses, see <see cref="WorldCluster.WithCheck"/>.</content>
internal sealed partial class WorldHost
{
    private TimeSpan? _wellAt;
    private bool? _hasRole;

    /// <summary>The check was bad at some time.</summary>
    public bool HasAiled { get; private set; }

    /// <summary>The first node has the role until there is an election.</summary>
    public bool HasRole => _hasRole ?? Id == _world.Definition.Nodes[0].Id;

    private ImmutableArray<UnfitReport> Unfit =>
        _wellAt is not null ? [new UnfitReport("check:answers", "it does not answer")]
        : !HasRole && Topology.Of(_world.Definition).IsRole(WorldRole.Check) ? [new(WorldRole.Check, "a replica")]
        : [];

    public void SetRole(bool hasRole)
    {
        _hasRole = hasRole;
        TellUnfit();
    }

    public void Ail(TimeSpan duration)
    {
        _world.Say($"{Id} its check is bad for {duration.TotalMilliseconds} ms");
        (_wellAt, HasAiled) = (_world.Now + duration, true);
        TellUnfit();
    }

    private void GetWell()
    {
        if (!(_world.Now >= _wellAt))
            return;
        _wellAt = null;
        TellUnfit();
    }

    public void TellCopies(ImmutableArray<CopyReport> copies) =>
        Tell(core => core.Notice(Clock, (host, _) => host.CopiesSeen(copies)));

    private void TellUnfit() => Tell(core => core.Notice(Clock, (host, _) => host.ChecksSeen(new(Unfit))));
}
