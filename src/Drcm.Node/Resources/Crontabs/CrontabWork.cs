using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Resources.Crontabs;

internal sealed class CrontabWork(CrontabDefinition crontab, CrontabPlace place) : ResourceWork(crontab)
{
    public override ProbeResult Probe() => place.Probe(crontab);

    public override Task<WorkStep> ActAsync(ScriptAction action, LogIndex token, CancellationToken cancellationToken) =>
        Task.FromResult(action == ScriptAction.Start ? place.Start(crontab, token) : place.Stop(crontab));
}
