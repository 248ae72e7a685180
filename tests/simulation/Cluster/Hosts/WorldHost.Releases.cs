using Drcm.StateMachine.Events;

namespace Drcm.Simulation.Cluster.Hosts;

/// <content>The installed release. A release that cannot read the log ends (O23).</content>
internal sealed partial class WorldHost
{
    /// <summary>Time to install a package and start its daemon.</summary>
    private static readonly TimeSpan InstallTime = TimeSpan.FromMilliseconds(400);

    /// <summary>Level of a host that runs the DataReel Cluster Manager in place of drcmd.</summary>
    public const int BeforeDrcm = 0;

    /// <summary>Time between two starts that are refused.</summary>
    private static readonly TimeSpan RefusalPace = TimeSpan.FromSeconds(5);

    private bool _isDowngraded;
    private int _runningLevel;

    /// <summary>Feature level that the entries of its own log need.</summary>
    private int _markedLevel;

    /// <summary>Feature level that the installed release knows.</summary>
    public int Level { get; private set; }

    /// <summary>Installs a release, and restarts the daemon.</summary>
    public void Install(int level)
    {
        _isDowngraded = level < Level || (_isDowngraded && level == Level);
        Level = level;
    }

    /// <summary>The daemon finds the mark in its spool before it opens a socket.</summary>
    private bool RefusesItsLog()
    {
        if (_markedLevel <= Level)
            return false;
        _restartAt = _world.Now + RefusalPace;
        return true;
    }

    private void ReplaceDaemon()
    {
        if (Original.IsRunning && Level > BeforeDrcm)
        {
            Original.Stop();
            _restartAt = _world.Now + InstallTime;
        }
        if (_core is null || _runningLevel == Level)
            return;
        _world.Say($"{Id} is reinstalled with feature level {Level}");
        KillDaemon(InstallTime);
    }

    /// <summary>A release that cannot read the log ends. This may only happen if it was installed after the new
    /// features were enabled.</summary>
    private bool IsTooOldFor(EventBatch batch)
    {
        foreach (var happened in batch.Events)
        {
            if (happened.Event is FeaturesEnabled enabled && IsTooOldFor(enabled.Level))
                return true;
        }
        return false;
    }

    private bool IsTooOldFor(int level)
    {
        _markedLevel = level;
        if (level <= _runningLevel)
            return false;
        var before = _core!.State;
        var wasIntroduced = before.Nodes.TryGetValue(Id, out var self) && self.Incarnation.Value == Life;
        if (!_isDowngraded || wasIntroduced)
            _world.Fail(
                $"{Id} knows features up to level {_runningLevel}, and was not waited for: "
                    + $"the log has those of level {level}"
            );
        KillDaemon(InstallTime * 2);
        return true;
    }
}
