using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Reconciliation;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Loop;

/// <content>Disks that cannot be written: the loop reports them, tries again, and continues.</content>
internal sealed partial class NodeLoop
{
    /// <summary>Pause between two attempts to write the run table.</summary>
    private static readonly TimeSpan TablePause = TimeSpan.FromSeconds(1);

    /// <summary>The newest write of the promises.</summary>
    private Task _storing = Task.CompletedTask;

    /// <summary>The newest write of a configuration.</summary>
    private Task _keeping = Task.CompletedTask;

    private RunTable? _unsavedTable;
    private TimeSpan _tableTriedAt;
    private string? _tableTrouble;
    private string? _promiseTrouble;

    /// <summary>When a failed flush ended this run's use of the log; null: none has.</summary>
    private TimeSpan? _logFailedAt;

    /// <summary>The disk has passed a test since then, and has failed none after it.</summary>
    private bool _isDiskMended;

    /// <summary>Tells the loop that a flush of the log has failed, and asks whether the daemon may restart.</summary>
    public Task<bool> MayReturnAsync() =>
        AskAsync(
            (core, now) =>
            {
                _logFailedAt ??= now;
                return _parts.Disk is not { } disk
                    || (_isDiskMended && disk.Newest?.Test.EndedAt is not null && core.MayReturn(now));
            }
        );

    private void SaveRunTable(RunTable table)
    {
        _tableTriedAt = _parts.Clock.Now;
        try
        {
            _parts.RunTable.Write(table);
            _unsavedTable = null;
            _tableTrouble = null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (_unsavedTable is null)
                LogRunTableFailed(e.Message);
            _unsavedTable = table;
            _tableTrouble = $"its run directory cannot be written: {e.Message}";
        }
    }

    private void LookForTrouble()
    {
        if (_unsavedTable is { } table && _parts.Clock.Now - _tableTriedAt >= TablePause)
            SaveRunTable(table);
        if (_takingOver is not null && _storing.IsCompleted && _parts.Clock.Now - _takeOverTriedAt >= TablePause)
            GiveHistoryUp();
        _isDiskMended =
            _parts.Disk?.Newest is { Fault: null, Test: var test }
            && (_isDiskMended || (test.EndedAt is not null && test.BeganAt > _logFailedAt));
        var log = !_isDiskMended && _parts.Log.Trouble is { } why ? $"its log cannot be written: {why}" : null;
        var disk =
            _core.State.Level >= FeatureLevel.Sixth && _parts.Disk?.Newest?.Fault is { } fault
                ? $"the disk of its spool cannot be written: {fault}"
                : null;
        var spool = _promiseTrouble ?? log ?? disk;
        var damage = _parts.Log.Damage is null ? null : "it cannot use its log";
        if (damage is not null)
            _core.LogLost();
        var isOfSpool = spool is not null || _logFailedAt is not null;
        Step(now => _core.Trouble(now, damage ?? _tableTrouble ?? spool, isOfSpool));
    }

    /// <summary>Marks that this node's log needs the features of a level, so that an older release refuses the
    /// log.</summary>
    public void MarkFeatures(int level) =>
        BestEffort.Do(
            () => FeatureMark.Raise(_parts.SpoolDir, _parts.Log.Generation, level),
            why => LogNotMarked(level, why)
        );
}
