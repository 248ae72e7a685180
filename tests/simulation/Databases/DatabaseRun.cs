using Drcm.StateMachine;

namespace Drcm.Simulation.Databases;

/// <summary>One seed: random steps, each with a weight of its own that changes now and then. So a node may be frozen,
/// cut off or slow for a while. Then all faults end, and a primary has to acknowledge rows.</summary>
internal sealed class DatabaseRun
{
    /// <summary>From this seed on, some have a remote copy, restores or upgrades. Those before keep their meaning.
    /// </summary>
    public const ulong FirstWithSites = 30_001;

    /// <summary>From this seed on, a primary may be set back, <c>sync</c> changes, and an operator accepts a loss
    /// without switching a host off.</summary>
    public const ulong FirstWithMishaps = 100_001;

    /// <summary>From this seed on, the log has the early successors of feature level 5. Two in five have mishaps.
    /// </summary>
    public const ulong FirstWithEarlySuccessors = 200_001;

    private const int Steps = 6000;
    private const int StepsPerWeather = 150;

    /// <summary>Rounds in which every node does everything once.</summary>
    private const int CalmRounds = 60;

    /// <summary>An order takes a daemon several steps.</summary>
    private const int TurnsPerRound = 6;

    /// <summary>Rounds that the target of the last planned move misses. The former primary answers before it.</summary>
    private const int SlowRounds = 5;

    private static readonly TimeSpan FlakyTime = TimeSpan.FromSeconds(5);

    private readonly SplitMix64 _random;
    private readonly (Action Run, double Weight)[] _steps;
    private readonly double[] _weather;
    private readonly SimulatedUpgrade _upgrade;
    private readonly bool _hasBackups;

    public DatabaseRun(ulong seed, DatabaseRules rules)
    {
        _random = new SplitMix64(seed);
        var hasEarlySuccessors = seed >= FirstWithEarlySuccessors;
        var hasMishaps = hasEarlySuccessors ? seed % 5 < 2 : seed >= FirstWithMishaps;
        World = new DatabaseWorld(_random, rules, hasMishaps, hasEarlySuccessors);
        var hasBackups = _random.Chance(0.3);
        var steps = new List<(Action, double)>
        {
            (World.Leader.Decide, 3),
            (World.Leader.Replace, 0.05),
            (World.Leader.CancelMove, 0.02),
        };
        for (var i = 0; i < World.Copies.Length; i++)
        {
            var (copy, node) = (World.Copies[i], i);
            steps.AddRange([
                (copy.Apply, 1),
                (copy.Obey, 2),
                (copy.Server.Write, 1),
                (copy.Receive, 3),
                (copy.Server.Flush, 1),
                (copy.Server.Replay, 1),
                (copy.EndPromotion, 2),
                (copy.Stop, 0.04),
                (copy.Reboot, 0.01),
                (copy.RestartDaemon, 0.01),
                (() => copy.FlakyUntil = copy.Now + FlakyTime, 0.01),
                (() => copy.Server.IsFull = _random.Chance(0.1), 0.1),
                (() => World.Leader.Send(node), 2),
                (() => World.Leader.Hear(node), 2),
                (() => World.Leader.Switch(node), 0.1),
                (() => World.Leader.Move(node), 0.05),
                (() => World.Leader.AcceptLoss(node), 0.02),
            ]);
            if (seed >= FirstWithSites && seed % 2 == 1)
                steps.Add((() => World.Leader.MakeRemote(copy.Node), 0.005));
            if (seed >= FirstWithSites && seed % 3 == 1)
                steps.Add((() => World.Leader.Restore(node), 0.005));
            if (hasBackups)
                steps.Add((copy.RestoreByHand, 0.02));
            if (World.HasMishaps)
                steps.AddRange([(copy.Look, 0.1), (() => World.Leader.AcceptBlindly(node), 0.05)]);
            if (World.HasMishaps && seed % 4 != 0)
                steps.Add((copy.SetBack, 0.1));
        }
        if (World.HasMishaps)
            steps.Add((World.Leader.Configure, 0.03));
        _upgrade = new SimulatedUpgrade(World);
        if (seed >= FirstWithSites && seed % 3 == 2)
            steps.AddRange([(_upgrade.Stop, 0.05), (_upgrade.Run, 2), (_upgrade.Commit, 0.3), (_upgrade.Start, 0.3)]);
        _steps = [.. steps];
        _weather = new double[_steps.Length];
        _hasBackups = hasBackups;
    }

    public DatabaseWorld World { get; }

    /// <summary>After an old backup was restored, or a primary was set back, the rows may be on no node.</summary>
    private bool CanSettle => !_hasBackups && !World.SetBacks.HasHappened;

    public string Run()
    {
        for (var i = 0; i < Steps && World.Violation.Length == 0; i++)
        {
            if (i % StepsPerWeather == 0)
                Change();
            Next().Invoke();
            World.Acknowledge();
        }
        if (World.Violation.Length == 0 && CanSettle && (!World.Rules.Last || World.Rules == DatabaseRules.All))
            Settle();
        return World.Violation;
    }

    private void Change()
    {
        for (var i = 0; i < _weather.Length; i++)
            _weather[i] = _steps[i].Weight * (_random.Chance(0.2) ? 0.01 : 1);
    }

    private Action Next()
    {
        var at = _weather.Sum() * _random.Below(1 << 24) / (1 << 24);
        var i = 0;
        while (i < _weather.Length - 1 && (at -= _weather[i]) >= 0)
            i++;
        return _steps[i].Run;
    }

    private void Settle()
    {
        var (rows, missed) = (0, 0);
        NodeId? target = null;
        foreach (var copy in World.Copies)
            (copy.Server.IsFull, copy.FlakyUntil) = (false, default);
        World.Leader.MakeRemote(null);
        _upgrade.Start();
        for (var i = 0; i < CalmRounds && World.Violation.Length == 0; i++)
        {
            if (i == CalmRounds / 2)
                rows = World.Acknowledged.Length;
            foreach (var copy in World.Copies)
            {
                if (copy.Node == target && World.Log.Database.AwaitsPrimary && missed++ < SlowRounds)
                    continue;
                copy.Apply();
                for (var turn = 0; turn < TurnsPerRound; turn++)
                    copy.Obey();
                copy.EndPromotion();
                copy.Server.Write();
                for (var n = 0; n < 200; n++)
                    copy.Receive();
                copy.Server.Flush();
                copy.Receive();
                World.Acknowledge();
            }
            World.Leader.HearAll();
            if (i >= CalmRounds / 2)
                target ??= World.Leader.MoveAnywhere();
            World.Leader.Decide();
        }
        var database = World.Log.Database;
        if (World.Acknowledged.Length <= rows)
            World.Fail($"no primary acknowledges rows; {database}");
        else if (database.Last.Node != target)
            World.Fail($"the primary does not move to {target}; {database}");
        else if (database.Successors.IsNobody)
            World.Fail($"nobody may replace the primary; {database}");
    }
}
