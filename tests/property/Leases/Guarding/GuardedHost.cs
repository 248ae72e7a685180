using Drcm.Simulation.Broken;
using Drcm.StateMachine.Leases.Guarding;

namespace Drcm.Property.Tests.Leases.Guarding;

/// <summary>A simulated host with one resource for each entry. Its daemon and a start action may start the resources
/// again until they die.</summary>
internal sealed class GuardedHost(int entries, GuardRules rules) : IGuardEffects
{
    private readonly GuardCore _core = new(entries);
    private readonly bool[] _isActive = [.. Enumerable.Repeat(true, entries)];

    /// <summary>Number of steps that a killed daemon needs to end.</summary>
    public int DaemonDiesAfter { get; set; }

    /// <summary>Number of steps that the killed processes of a start need to end.</summary>
    public int StartsDieAfter { get; set; }

    /// <summary>Number of releases that fail before one succeeds.</summary>
    public int ReleaseFails { get; set; }

    /// <summary>The daemon and the start action start every resource again whenever they can.</summary>
    public bool Acquires { get; set; }

    public bool IsDaemonAlive { get; private set; } = true;

    public bool AreStartsAlive { get; set; }

    public int DaemonKills { get; private set; }

    public int Releases { get; private set; }

    public List<TimeSpan> Looks { get; } = [];

    /// <summary>Times at which the guard tried to end this host.</summary>
    public List<TimeSpan> Ends { get; } = [];

    /// <summary>Times at which the guard fed the watchdog.</summary>
    public List<TimeSpan> Feeds { get; } = [];

    public GuardCore Core => _core;

    public bool IsAnyActive => _isActive.Any(a => a);

    public void Load(int count)
    {
        _core.Load(count);
        for (var i = 0; i < count; i++)
            _isActive[i] = true;
    }

    /// <summary>Runs the steps of the guard when they are due, until <paramref name="until"/>.</summary>
    public void Run(TimeSpan from, TimeSpan until, GuardOrder order)
    {
        for (var now = from; now <= until; now = _core.NextWake)
        {
            Looks.Add(now);
            _core.Step(now, order, rules.Over(this));
            if (!_core.IsOverdue)
                Feeds.Add(now);
            Acquire();
        }
    }

    public bool EndDaemon()
    {
        DaemonKills++;
        if (DaemonDiesAfter-- <= 0)
            IsDaemonAlive = false;
        return !IsDaemonAlive;
    }

    public bool EndStarts(int entry)
    {
        if (StartsDieAfter-- <= 0)
            AreStartsAlive = false;
        return !AreStartsAlive;
    }

    public bool Release(int entry)
    {
        Releases++;
        if (ReleaseFails-- > 0)
            return false;
        _isActive[entry] = false;
        return true;
    }

    public void EndHost(int entry) => Ends.Add(Looks[^1]);

    /// <summary>Between two steps of the guard, every living process starts whatever it can, also just before it is
    /// killed.</summary>
    private void Acquire()
    {
        if (Acquires && (IsDaemonAlive || AreStartsAlive))
            Array.Fill(_isActive, true);
    }
}
