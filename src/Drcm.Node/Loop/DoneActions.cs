using Drcm.StateMachine.Leases.KeepAlive.Reports;
using Drcm.StateMachine.Reconciliation;

namespace Drcm.Node.Loop;

/// <summary>Collects the results of actions, so that the loop processes all of them as one input.
/// Thread-safe.</summary>
/// <param name="ring">Called for the first result after <see cref="Take"/>.</param>
internal sealed class DoneActions(Action ring)
{
    private readonly Lock _lock = new();
    private List<ActionResult> _results = [];
    private List<CrontabReport> _crontabs = [];

    /// <param name="crontab">Report about a crontab that belongs to the result; null: none.</param>
    public void Add(ActionResult result, CrontabReport? crontab)
    {
        bool isFirst;
        lock (_lock)
        {
            isFirst = _results.Count == 0;
            _results.Add(result);
            if (crontab is not null)
                _crontabs.Add(crontab);
        }
        if (isFirst)
            ring();
    }

    public (List<ActionResult> Results, List<CrontabReport> Crontabs) Take()
    {
        lock (_lock)
        {
            var taken = (_results, _crontabs);
            (_results, _crontabs) = ([], []);
            return taken;
        }
    }
}
