using System.Collections.Concurrent;
using Drcm.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Ocf;

namespace Drcm.Node.Resources.Actions;

/// <summary>The metadata of the OCF agents on this host. Each agent is asked once, and again if its program has changed
/// or it did not answer. Thread-safe.</summary>
internal sealed class OcfAgents(NodeId self, ScriptRunner runner)
{
    /// <summary>Directory in which agents keep state about their resources. systemd creates it at boot; on other hosts
    /// drcm has to.</summary>
    private const string StateDirectory = "/run/resource-agents";

    private const UnixFileMode StateMode =
        UnixFileMode.StickyBit
        | UnixFileMode.UserRead
        | UnixFileMode.UserWrite
        | UnixFileMode.UserExecute
        | UnixFileMode.GroupRead
        | UnixFileMode.GroupExecute
        | UnixFileMode.OtherRead
        | UnixFileMode.OtherExecute;

    private readonly ConcurrentDictionary<string, (DateTime ChangedAt, Task<OcfMetadata> Answer)> _known = new(
        StringComparer.Ordinal
    );

    /// <summary>Returns at once, because the node loop must not wait for a disk.</summary>
    public void Follow(ClusterDefinition definition) =>
        _ = Task.Run(() => Task.WhenAll(definition.Resources.Select(AgentOf).OfType<OcfAgent>().Select(AskAsync)));

    /// <summary>Null: the agent may start the resource, or the resource has no agent.</summary>
    public async Task<string?> WhyNotStartAsync(ResourceDefinition resource) =>
        AgentOf(resource) is { } agent && (await AskAsync(agent)).NeedsPromotion(agent.Type)
            ? OcfCheck.NeedsPromotion(agent)
            : null;

    /// <summary>The timeout that the agent advises, if no option sets one; null: the timeout of the row
    /// applies.</summary>
    public async Task<TimeSpan?> TimeoutAsync(ResourceDefinition resource, ScriptAction action)
    {
        var limit = action switch
        {
            ScriptAction.Start => resource.StartTimeout,
            ScriptAction.Stop => resource.StopTimeout,
            ScriptAction.Watch or ScriptAction.Status or ScriptAction.CatchUp or ScriptAction.Push =>
                resource.MonitorTimeout,
        };
        if (!limit.IsOpen || AgentOf(resource) is not { } agent || resource.ScriptFor(action) is not { } script)
            return null;
        return (await AskAsync(agent)).TimeoutOf(script.Arguments[^1]);
    }

    private static OcfAgent? AgentOf(ResourceDefinition resource) => (resource as ScriptedDefinition)?.Agent;

    private Task<OcfMetadata> AskAsync(OcfAgent agent)
    {
        // For a missing file, this is a date long ago.
        var changedAt = File.GetLastWriteTimeUtc(agent.Path);
        if (
            _known.TryGetValue(agent.Path, out var known)
            && known.ChangedAt == changedAt
            && !(known.Answer is { IsCompletedSuccessfully: true, Result.Problem: not null })
        )
            return known.Answer;
        var answer = RunAsync(agent);
        _known[agent.Path] = (changedAt, answer);
        return answer;
    }

    /// <summary>If this fails, an agent that needs the directory reports the problem itself.</summary>
    private static void MakeStateDirectory() =>
        BestEffort.Do(() => Directory.CreateDirectory(StateDirectory, StateMode));

    private async Task<OcfMetadata> RunAsync(OcfAgent agent)
    {
        MakeStateDirectory();
        var result = await runner.RunAsync(
            new ScriptCall
            {
                Resource = default,
                Action = ScriptAction.Status,
                Context = new ScriptContext(self, LogIndex.None, "reading the metadata of an OCF agent"),
                Words = [agent.Path, OcfCall.MetaData],
                Environment = OcfCall.Common,
                Timeout = OcfMetadata.Timeout,
            },
            CancellationToken.None
        );
        return OcfMetadata.Read(result.Killed ? null : result.ExitCode ?? -1, result.Output);
    }
}
