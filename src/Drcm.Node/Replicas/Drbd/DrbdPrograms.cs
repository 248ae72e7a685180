using Drcm.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.HostChecks.Drbd;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Replicas.Drbd;

namespace Drcm.Node.Replicas.Drbd;

/// <summary>Runs <c>drbdsetup</c> and <c>drbdadm</c> with timeouts, for the daemon's monitoring of DRBD resources and
/// for the <c>drcm drbd</c> commands.</summary>
internal sealed class DrbdPrograms(NodeId self, ScriptRunner runner)
{
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Timeout of a promotion or demotion. It is long because DRBD without its peer calls the fence-peer
    /// handler before a promotion.</summary>
    private static readonly TimeSpan RoleChangeTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Time after which <c>drbdsetup events2</c> is restarted, in case the kernel module was reloaded between
    /// two polls.</summary>
    private static readonly TimeSpan FollowerLifetime = TimeSpan.FromMinutes(1);

    /// <summary>Folder of the programs, with a slash at its end; empty: they are found in the path.</summary>
    public string Folder { get; init; } = "";

    private string Setup => $"{Folder}drbdsetup";

    /// <summary>The text of <c>/proc/drbd</c>, beginning with the version of the kernel module; empty: the module is
    /// not loaded.</summary>
    public static string LoadedVersion() =>
        BestEffort.Read(() => File.ReadAllText("/proc/drbd"), "").Replace("version: ", "", StringComparison.Ordinal);

    /// <summary>Whether DRBD asks drcm before it writes without its peer. Reads the fence-peer handler from the
    /// configuration file, and the other options from the kernel.</summary>
    /// <returns>Null: DRBD cannot tell now.</returns>
    public async Task<bool?> IsGuardedAsync(string resource, CancellationToken cancellationToken) =>
        DrbdFile.Read(await RunAsync([$"{Folder}drbdadm", "-d", "dump-xml", resource], cancellationToken)) switch
        {
            { IsGuarded: false } => false,
            var file => DrbdKernelOptions.Guard(file, await RunAsync([Setup, "show", resource], cancellationToken)),
        };

    /// <returns>Null: the resource is not up on this host.</returns>
    public async Task<DrbdState?> StateAsync(string resource, CancellationToken cancellationToken) =>
        await RunAsync([Setup, "events2", "--now", "--statistics", resource], CommandTimeout, cancellationToken)
            is { TimedOut: false } result
            ? DrbdState.Read(result.Output)
            : DrbdState.Silent;

    /// <summary>Follows the events of a resource until the call is cancelled, or <c>drbdsetup</c> fails.</summary>
    /// <param name="changed">Called for the present state, and after each change. Must not block.</param>
    public async Task FollowAsync(string resource, Action changed, CancellationToken cancellationToken)
    {
        var call = CallOf([Setup, "events2", resource], FollowerLifetime) with
        {
            OnOutput = _ => changed(),
            EndsWithDaemon = true,
        };
        for (var isRenewed = true; isRenewed; )
            isRenewed = (await runner.RunAsync(call, cancellationToken)).TimedOut;
    }

    /// <summary>Lets frozen writes continue without the peer. Uses <c>drbdsetup</c>, which reads no configuration file,
    /// so a typing error there does not stop it.</summary>
    public async Task ResumeAsync(DrbdState seen, CancellationToken cancellationToken)
    {
        foreach (var minor in seen.Minors)
            await RunAsync([Setup, "resume-io", minor], cancellationToken);
    }

    /// <returns>Why the promotion failed; null: it succeeded.</returns>
    public Task<string?> ForcePrimaryAsync(string resource, DrbdState seen, CancellationToken cancellationToken) =>
        SetRoleAsync(resource, seen, target => [Setup, "primary", target, "--force"], cancellationToken);

    /// <returns>Why the demotion failed; null: it succeeded.</returns>
    public Task<string?> DemoteAsync(string resource, DrbdState seen, CancellationToken cancellationToken) =>
        SetRoleAsync(resource, seen, target => [Setup, "secondary", target], cancellationToken);

    public Task<ScriptResult> RunAsync(
        ImmutableArray<string> words,
        TimeSpan limit,
        CancellationToken cancellationToken
    ) => runner.RunAsync(CallOf(words, limit), cancellationToken);

    private ScriptCall CallOf(ImmutableArray<string> words, TimeSpan limit) =>
        new()
        {
            Resource = default,
            Action = ScriptAction.Status,
            Words = words,
            Timeout = limit,
            Context = new ScriptContext(self, LogIndex.None, "looks at DRBD"),
        };

    /// <summary>Runs a role change: once for the resource on DRBD 9, and for each device on 8.4.</summary>
    private async Task<string?> SetRoleAsync(
        string resource,
        DrbdState seen,
        Func<string, ImmutableArray<string>> command,
        CancellationToken cancellationToken
    )
    {
        foreach (var target in LoadedVersion() is "" or ['8', '.', ..] ? seen.Minors : [resource])
        {
            if (await RunAsync(command(target), RoleChangeTimeout, cancellationToken) is { Succeeded: false } failed)
                return $"drbdsetup: {failed.Summary}";
        }
        return null;
    }

    private async Task<string> RunAsync(ImmutableArray<string> words, CancellationToken cancellationToken) =>
        (await RunAsync(words, CommandTimeout, cancellationToken)).Output;
}
