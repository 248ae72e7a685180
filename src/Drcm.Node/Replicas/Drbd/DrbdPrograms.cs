using Drcm.Node.Host.Scripts;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.HostChecks.Drbd;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Replicas.Drbd;

namespace Drcm.Node.Replicas.Drbd;

/// <summary>Runs the programs of DRBD.</summary>
internal sealed class DrbdPrograms(NodeId self, ScriptRunner runner)
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    /// <summary>Without its peer, DRBD calls the handler before a promotion.</summary>
    private static readonly TimeSpan RoleLimit = TimeSpan.FromMinutes(1);

    /// <summary>A follower is replaced after this time, in case the module was loaded again between two
    /// looks.</summary>
    private static readonly TimeSpan FollowLimit = TimeSpan.FromMinutes(1);

    /// <summary>Folder of the programs, with a slash at its end; empty: they are found in the path.</summary>
    public string Folder { get; init; } = "";

    private string Setup => $"{Folder}drbdsetup";

    /// <summary>Begins with the version of the kernel module; empty: it is not loaded.</summary>
    public static string LoadedVersion() =>
        BestEffort.Read(() => File.ReadAllText("/proc/drbd"), "").Replace("version: ", "", StringComparison.Ordinal);

    /// <summary>Whether DRBD asks drcm before it writes alone. The handler is in the file, and the other options count
    /// as the kernel has them.</summary>
    /// <returns>Null: DRBD cannot tell now.</returns>
    public async Task<bool?> IsGuardedAsync(string resource, CancellationToken cancellationToken) =>
        DrbdFile.Read(await RunAsync([$"{Folder}drbdadm", "-d", "dump-xml", resource], cancellationToken)) switch
        {
            { IsGuarded: false } => false,
            var file => DrbdKernelOptions.Guard(file, await RunAsync([Setup, "show", resource], cancellationToken)),
        };

    /// <returns>Null: the resource is not up on this host.</returns>
    public async Task<DrbdState?> StateAsync(string resource, CancellationToken cancellationToken) =>
        await RunAsync([Setup, "events2", "--now", "--statistics", resource], Limit, cancellationToken)
            is { TimedOut: false } look
            ? DrbdState.Read(look.Output)
            : DrbdState.Silent;

    /// <summary>Ends when it is cancelled, or when <c>drbdsetup</c> fails.</summary>
    /// <param name="changed">Called for the present state, and after each change. Must not block.</param>
    public async Task FollowAsync(string resource, Action changed, CancellationToken cancellationToken)
    {
        var call = CallOf([Setup, "events2", resource], FollowLimit) with
        {
            OnOutput = _ => changed(),
            EndsWithDaemon = true,
        };
        for (var isRenewed = true; isRenewed; )
            isRenewed = (await runner.RunAsync(call, cancellationToken)).TimedOut;
    }

    /// <summary>Lets frozen writes continue without the peer. <c>drbdsetup</c> reads no file, so a typing error does
    /// not stop it.</summary>
    public async Task ResumeAsync(DrbdState seen, CancellationToken cancellationToken)
    {
        foreach (var minor in seen.Minors)
            await RunAsync([Setup, "resume-io", minor], cancellationToken);
    }

    /// <returns>Why it failed; null: it did not.</returns>
    public Task<string?> ForcePrimaryAsync(string resource, DrbdState seen, CancellationToken cancellationToken) =>
        SetRoleAsync(resource, seen, target => [Setup, "primary", target, "--force"], cancellationToken);

    /// <returns>Why it failed; null: it did not.</returns>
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

    /// <summary>DRBD 9 has a role for the resource, 8.4 one for each device.</summary>
    private async Task<string?> SetRoleAsync(
        string resource,
        DrbdState seen,
        Func<string, ImmutableArray<string>> command,
        CancellationToken cancellationToken
    )
    {
        foreach (var target in LoadedVersion() is "" or ['8', '.', ..] ? seen.Minors : [resource])
        {
            if (await RunAsync(command(target), RoleLimit, cancellationToken) is { Succeeded: false } failed)
                return $"drbdsetup: {failed.Summary}";
        }
        return null;
    }

    private async Task<string> RunAsync(ImmutableArray<string> words, CancellationToken cancellationToken) =>
        (await RunAsync(words, Limit, cancellationToken)).Output;
}
