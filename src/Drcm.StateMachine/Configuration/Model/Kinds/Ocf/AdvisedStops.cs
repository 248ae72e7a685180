namespace Drcm.StateMachine.Configuration.Model.Ocf;

/// <summary>Finds OCF agents that advise a longer stop timeout than the nodes assume.</summary>
/// <remarks>If <c>self_fence</c> is on, every node computes from the stop timeout when a dead owner has released a
/// resource, or its host is reset (O19). Agents differ from host to host, so only cm.cfg counts: <c>drcm config
/// apply</c> writes the timeout into the file that it applies, and <c>drcm config check</c> reports it.</remarks>
public static class AdvisedStops
{
    public static ImmutableArray<FoundOption> Of(ClusterDefinition definition, IHostFacts host) =>
        definition.SelfFence == SelfFence.Off
            ? []
            :
            [
                .. from resource in definition.Resources.OfType<ScriptedDefinition>()
                where
                    resource.StopTimeout.IsOpen
                    && !resource.Id.Kind.IsAlwaysExclusive()
                    && resource.Agent is not null
                    && host.Stat(resource.Agent.Path) is { IsDirectory: false }
                let advised = host.AskOcf(resource.Agent!.Path).TimeoutOf("stop")
                where advised > resource.StopTimeout.Time
                select new FoundOption(
                    resource.Id,
                    $"stop_timeout={DurationText.Seconds(advised.Value)}",
                    $"advised by {resource.Agent}",
                    $"may take {DurationText.Seconds(advised.Value)} s to stop"
                ),
            ];
}
