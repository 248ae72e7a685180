using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.Simulation.Cluster.Hosts;

/// <content>The check of addresses, see <see cref="WorldCluster.WithCheck"/>.</content>
internal sealed partial class WorldHost
{
    private TimeSpan? _wellAt;

    /// <summary>The check was bad at some time.</summary>
    public bool HasAiled { get; private set; }

    private ImmutableArray<UnfitReport> Unfit =>
        _wellAt is null ? [] : [new UnfitReport("check:answers", "it does not answer")];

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
