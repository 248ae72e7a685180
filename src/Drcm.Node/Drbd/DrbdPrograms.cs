using Drcm.Node.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration;
using Drcm.StateMachine.Drbd;

namespace Drcm.Node.Drbd;

/// <summary>Runs the programs of DRBD.</summary>
internal sealed class DrbdPrograms(NodeId self, ScriptRunner runner)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    /// <summary>The resource with the options of <c>common { }</c>, as <c>drbdadm</c> prints it.</summary>
    public Task<string> ConfigurationAsync(string resource, CancellationToken cancellationToken) => RunAsync(["drbdadm", "-d", "dump-xml", resource], cancellationToken);

    /// <returns>Null: the resource is not up on this host.</returns>
    public async Task<DrbdState?> StateAsync(string resource, CancellationToken cancellationToken) =>
        DrbdState.Read(await RunAsync(["drbdsetup", "events2", "--now", "--statistics", resource], cancellationToken));

    /// <summary>Lets frozen writes continue without the peer. <c>drbdsetup</c> reads no file, so a typing error does not stop it.</summary>
    public async Task ResumeAsync(DrbdState seen, CancellationToken cancellationToken)
    {
        foreach (var minor in seen.Minors) await RunAsync(["drbdsetup", "resume-io", minor], cancellationToken);
    }

    public Task<ScriptResult> RunAsync(ImmutableArray<string> words, TimeSpan limit, CancellationToken cancellationToken) => runner.RunAsync(
        new ScriptCall { Resource = default, Action = ScriptAction.Status, Words = words, Timeout = limit, Context = new ScriptContext(self, LogIndex.None, "looks at DRBD") },
        cancellationToken);

    private async Task<string> RunAsync(ImmutableArray<string> words, CancellationToken cancellationToken) => (await RunAsync(words, Limit, cancellationToken)).Output;
}
