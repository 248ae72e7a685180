using Drcm.Chaos.Faults;
using Drcm.Chaos.Files;
using Drcm.Chaos.Observation;

namespace Drcm.Chaos.Reports;

/// <summary>Records the times without an owner for each kind of step.</summary>
internal sealed class StepTimes(TimeSpan deadAfter)
{
    /// <summary>Time for flush, commit, start and the wake-ups between them (docs/timing.md, "What a takeover
    /// costs").</summary>
    private const double TakeoverMarginMs = 150;

    private readonly SortedDictionary<string, int> _faults = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, OwnerlessLine> _lines = new(StringComparer.Ordinal);

    public SortedDictionary<string, int> Faults => _faults;

    public IReadOnlyList<OwnerlessLine> Lines => [.. _lines.Values];

    /// <summary>Counts a file that was applied while faults were active.</summary>
    public void AddFile() => _faults["another cm.cfg"] = _faults.GetValueOrDefault("another cm.cfg") + 1;

    /// <param name="isComparable">False: the cluster was still recovering when the next step began, or another cm.cfg
    /// moved a resource. Then the times do not show the cost of the fault.</param>
    public void Add(FaultStep step, bool isComparable, ResourceObserver watch, TimeSpan client)
    {
        foreach (var fault in step.Faults)
            _faults[Fault.Words(fault.Kind)] = _faults.GetValueOrDefault(Fault.Words(fault.Kind)) + 1;
        if (!isComparable)
            return;
        var so = _lines.GetValueOrDefault(step.Kind) ?? new OwnerlessLine(step.Kind, 0, 0, 0, 0, 0, 0, 0, 0);
        double Longer(double ms, Sight sight) => Math.Max(ms, watch.Ownerless(sight).TotalMilliseconds);
        _lines[step.Kind] = so with
        {
            Steps = so.Steps + 1,
            BudgetMs = Math.Max(so.BudgetMs, Budget(step)),
            AddressMs = Longer(so.AddressMs, RowGroups.Address[^1]),
            ClientMs = Math.Max(so.ClientMs, client.TotalMilliseconds),
            CustomMs = Longer(so.CustomMs, RowGroups.CustomAddress[^1]),
            CrontabMs = Longer(so.CrontabMs, RowGroups.Crontab[^1]),
            ExclusiveMs = Longer(so.ExclusiveMs, RowGroups.ExclusiveService),
            ServiceMs = Longer(so.ServiceMs, RowGroups.SharedService),
        };
    }

    private double Budget(FaultStep step)
    {
        var takeover = deadAfter.TotalMilliseconds + TakeoverMarginMs;
        // Without a majority no node may own anything while the fault lasts. After that, a death may still have to be
        // detected.
        if (!step.HasMajority)
            return step.Hold.TotalMilliseconds + takeover;
        return step.Faults.Max(f =>
            f.Kind switch
            {
                FaultKind.KillGuard or FaultKind.SlowScripts => 0,
                // A node whose log stands still is no longer acknowledged after 2 D (O7).
                FaultKind.DiskFull => (2 * deadAfter.TotalMilliseconds) + takeover,
                _ => takeover,
            }
        );
    }
}
