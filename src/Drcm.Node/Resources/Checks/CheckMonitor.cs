using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Events.Databases;
using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Nodes;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Resources.Checks;

/// <summary>Makes the checks of everything that this node may run, and reports those that are not good.
/// Thread-safe.</summary>
internal sealed partial class CheckMonitor : IDisposable
{
    private readonly Lock _lock = new();
    private readonly NodeId _self;
    private readonly ScriptRunner _runner;
    private readonly ILogger _logger;
    private readonly SystemdUnits _units;
    private readonly SortedDictionary<string, CheckRun> _runs = new(StringComparer.Ordinal);
    private ImmutableArray<CheckDefinition> _wanted;
    private ImmutableArray<UnfitReport> _told;
    private ImmutableArray<UnfitReport> _unsteady = [];
    private ImmutableArray<string> _wavering = [];
    private bool _hasStarted;

    public CheckMonitor(NodeId self, ClusterDefinition definition, ScriptRunner runner, ILogger<CheckMonitor> logger)
    {
        (_self, _runner, _logger) = (self, runner, logger);
        _units = new SystemdUnits(logger);
        _wanted = Topology.Of(definition).ChecksOn(self);
        First = _told = [.. _wanted.Select(c => new CheckRecord(c).Report).OfType<UnfitReport>()];
    }

    /// <summary>What is known at the creation of this object: nothing about any check.</summary>
    public ImmutableArray<UnfitReport> First { get; }

    /// <summary>This node's copy of a replicated database; null: it has none.</summary>
    public Func<string, ReplicaReport?> CopyOf { get; init; } = _ => null;

    /// <summary>Called after each change.</summary>
    public Action<CheckResults>? Changed { get; set; }

    public void Start()
    {
        lock (_lock)
        {
            _hasStarted = true;
            Renew();
        }
    }

    /// <summary>Makes the checks of a new configuration. Those that stay the same go on.</summary>
    public void Follow(ClusterDefinition definition)
    {
        var wanted = Topology.Of(definition).ChecksOn(_self);
        lock (_lock)
        {
            if (wanted.SequenceEqual(_wanted))
                return;
            _wanted = wanted;
            if (_hasStarted)
                Renew();
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            foreach (var run in _runs.Values)
                run.Dispose();
            _runs.Clear();
        }
        _units.Dispose();
    }

    private void Renew()
    {
        var former = _runs.ToDictionary(r => r.Key, r => r.Value, StringComparer.Ordinal);
        _runs.Clear();
        foreach (var check in _wanted)
        {
            if (former.TryGetValue(check.Nickname, out var run) && run.Record.Check == check)
            {
                _runs.Add(check.Nickname, run);
                former.Remove(check.Nickname);
                continue;
            }
            _runs.Add(
                check.Nickname,
                run = new CheckRun(run?.Record.For(check) ?? new CheckRecord(check), ProbeOf(check), Tell)
            );
            run.Start();
        }
        foreach (var gone in former.Values)
            gone.Dispose();
        Tell(areRenewed: true);
    }

    private Probe ProbeOf(CheckDefinition check)
    {
        // The reader of cm.cfg has refused everything that cannot be parsed. A later release may have written the log.
        if (CheckTarget.Parse(check.Target) is not { } target)
            return new UnknownProbe(check.Target);
        return target.Kind switch
        {
            CheckKind.Service => new UnitProbe(
                _units,
                target.Of,
                new ProgramProbe(_self, check, ["systemctl", "is-active", "--", target.Of], _runner)
            ),
            CheckKind.Process => new ProcessProbe(target.Of),
            CheckKind.Tcp => new TcpProbe(target.Of),
            CheckKind.Http => new HttpProbe(new Uri(target.Of)),
            CheckKind.File => new FileProbe(target.Of),
            CheckKind.Interface => new InterfaceProbe(target.Of),
            CheckKind.Standby => new ReplicaProbe(target.Of, CopyOf),
            CheckKind.Ocf => ProgramProbe.OfAgent(_self, check, _runner),
            CheckKind.Program => ProgramProbe.OfProgram(_self, check, _runner),
        };
    }

    private void Tell() => Tell(areRenewed: false);

    private void Tell(bool areRenewed)
    {
        lock (_lock)
        {
            ImmutableArray<UnfitReport> unfit = [.. _runs.Values.Select(r => r.Report).OfType<UnfitReport>()];
            ImmutableArray<UnfitReport> unsteady =
            [
                .. _runs.Values.Select(r => r.Record.Unsteady).OfType<UnfitReport>(),
            ];
            ImmutableArray<string> wavering =
            [
                .. _runs.Values.Where(r => r.Record.IsWavering).Select(r => r.Record.Check.Name),
            ];
            var isSame =
                unfit.SequenceEqual(_told) && unsteady.SequenceEqual(_unsteady) && wavering.SequenceEqual(_wavering);
            if (isSame && !areRenewed)
                return;
            foreach (var bad in unfit.Where(u => u.Why.Length > 0 && !_told.Contains(u)))
                LogBad(bad.What, bad.Why);
            foreach (
                var good in _told.Where(t =>
                    t.Why.Length > 0
                    && !unfit.Any(u => u.What == t.What)
                    && _runs.Values.Any(r => r.Record.Check.Name == t.What)
                )
            )
                LogGood(good.What);
            (_told, _unsteady, _wavering) = (unfit, unsteady, wavering);
            Changed?.Invoke(new CheckResults(unfit.AddRange(unsteady)) { Made = _wanted, Wavering = wavering });
        }
    }

    [LoggerMessage(2340, LogLevel.Warning, "{Check} is bad: {Why}")]
    private partial void LogBad(string check, string why);

    [LoggerMessage(2341, LogLevel.Information, "{Check} is good again")]
    private partial void LogGood(string check);
}
