using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Crontabs;

internal sealed class CrontabWork(CrontabDefinition crontab, CrontabPlace place, ClockWait clock)
    : ResourceWork(crontab)
{
    public override ProbeResult Probe() => place.Probe(crontab);

    public override async Task<WorkStep> ActAsync(
        ScriptAction action,
        LogIndex token,
        CancellationToken cancellationToken
    )
    {
        if (action != ScriptAction.Start)
            return await place.WithdrawAsync(crontab);
        if (!await place.Removals.EndAsync(crontab.Id, cancellationToken))
            return new WorkStep("ended while it waited for its disk");
        return await clock.EndAsync(cancellationToken)
            ? place.Start(crontab, token)
            : new WorkStep("ended while it waited for the clock");
    }
}
