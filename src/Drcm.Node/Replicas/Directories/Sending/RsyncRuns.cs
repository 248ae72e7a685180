using Drcm.Node.Host.Clock;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Host.Scripts.Native;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Events;
using Drcm.StateMachine.Replicas.Directories;

namespace Drcm.Node.Replicas.Directories.Sending;

/// <summary>What the daemon needs to run rsync and the scripts.</summary>
/// <param name="Folder">Below <c>run_dir</c>, for lists of names and the sockets of ssh.</param>
internal sealed record PushTools(NodeId Self, Func<string> Folder, StartedGroups Groups, ResourceLogs Logs)
{
    /// <summary>Runs a program that is killed when the resource leaves, or by the guard if the daemon hangs. So a former
    /// owner cannot overwrite the files of the new one.</summary>
    public async Task<ScriptResult> RunAsync(ScriptCall call, CancellationToken cancellationToken)
    {
        var held = call with
        {
            IsAcquirer = true,
            OnStarted = group => Groups.Remember(call.Resource, group, GroupWork.Push),
        };
        var result = await new ScriptRunner().RunAsync(held, cancellationToken);
        Groups.Tidy(call.Resource);
        if (!result.Succeeded)
            Logs.Append(call, result);
        return result;
    }
}

/// <summary>Runs the commands of one push, within its time and as its user.</summary>
internal sealed class RsyncRuns(PushTools tools, PushOrder order, CancellationToken cancellationToken)
{
    /// <summary>A script's variables get their names only after the change of the user, or they would act on root.
    /// </summary>
    private const string AsScript =
        "for v in ${!DRCM_SCRIPT_@}; do export \"${!v}\"; done 2>/dev/null; cd \"$PWD\" 2>/dev/null; LC_ALL=C exec ";

    private readonly TimeSpan _deadline = MonotonicClock.Now + order.Limit;
    private readonly StringBuilder _output = new();

    public PushOrder Order => order;

    /// <summary>What the receiver could not store.</summary>
    public FileExtras Refused { get; private set; }

    public RsyncOutput Statistics { get; private set; } = new(0, 0, 0);

    /// <summary>All runs that have sent something, as one.</summary>
    public ScriptResult Summary =>
        new(Refused == FileExtras.None ? 0 : RsyncOutput.Partial, false, false, _output.ToString(), TimeSpan.Zero);

    /// <summary>Sends something.</summary>
    /// <exception cref="PushException">Not all has arrived.</exception>
    public async Task SendAsync(RsyncWords words, Func<RsyncWords, ImmutableArray<string>> command)
    {
        var result = await RunAsync(command(words with { Extras = words.Extras & ~Refused }));
        Statistics = Statistics.Plus(RsyncOutput.Read(result.Output));
        _output.Append(result.Output);
        // Only a run without these errors shows that all files have arrived.
        if (
            RsyncOutput.Refused(result.ExitCode, result.Output) is var refused
            && (refused & ~Refused) != FileExtras.None
        )
        {
            Refused |= refused;
            result = await RunAsync(command(words with { Extras = words.Extras & ~Refused }));
        }
        Require(result);
    }

    /// <summary>Provides a file with the entries, for as long as the work takes.</summary>
    public async Task WithListAsync(IEnumerable<string> entries, Func<string, Task> work)
    {
        var path = Path.Combine(tools.Folder(), $"names-{LocalCopy.NewName()}");
        try
        {
            var options = new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = UnixFileMode.UserRead,
            };
            await using (var writer = new StreamWriter(path, Encoding.Latin1, options))
            {
                foreach (var entry in entries)
                    await writer.WriteAsync($"{entry}\0");
            }
            if (order.Script is { } script && Accounts.TryFindUser(script.User, out var account))
                _ = Posix.ChangeOwner(path, account.User, account.Group);
            await work(path);
        }
        finally
        {
            File.Delete(path);
        }
    }

    /// <summary>The entry of a name in a list. rsync would skip one that begins like a comment.</summary>
    public static string Listed(string name) => $"./{name}";

    /// <summary>Runs a command that changes nothing, and prints <see cref="ScanLine"/>.</summary>
    /// <returns>Its result, with the other lines as the output.</returns>
    public async Task<ScriptResult> ScanAsync(ImmutableArray<string> words, Action<ScanLine> found)
    {
        var (rest, messages) = ("", new StringBuilder());
        var call = CallOf(words) with
        {
            OnOutput = text =>
            {
                var lines = (rest + text).Split('\n');
                rest = lines[^1];
                foreach (var line in lines[..^1])
                {
                    if (ScanLine.Read(line) is { } name)
                        found(name);
                    else if (messages.Length < ScriptOutput.BytesMax)
                        messages.Append(line).Append('\n');
                }
            },
        };
        var result = await new ScriptRunner().RunAsync(call, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        result = result.HasStarted ? result with { Output = messages + rest } : result;
        if (!result.Succeeded)
            tools.Logs.Append(call, result);
        return result;
    }

    public async Task<ScriptResult> RunAsync(ImmutableArray<string> words)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var result = await tools.RunAsync(CallOf(words), cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        return result;
    }

    /// <exception cref="PushException">The run is not complete.</exception>
    public void Require(ScriptResult result)
    {
        if (RsyncOutput.IsComplete(result.ExitCode) && !result.TimedOut)
            return;
        var job = order.Job;
        var why =
            result.TimedOut
                ? $"it took longer than {order.Limit.TotalSeconds:0} s and was ended; allow more, or less at a time"
            : result.HasStarted
                ? RsyncOutput.Explain(result.ExitCode, result.Output, $"{job.User}@{job.Address}", job.Directory)
            : result.Output;
        var source = RsyncOutput.IsUnreadable(result.ExitCode, result.Output) ? PushSource.Unusable : PushSource.Usable;
        throw new PushException(new PushResult(PushOutcome.Failed, why, source) { Rsync = result });
    }

    private ScriptCall CallOf(ImmutableArray<string> words) =>
        new()
        {
            Resource = order.Follows,
            Action = ScriptAction.Push,
            Context = new(tools.Self, order.Token, $"push {order.Place.Name.Name} to {order.To}"),
            Words = order.Script is null ? words : [AsScript + string.Join(' ', words.Select(ShellWords.Quoted))],
            RunAs = order.Script is { } script ? new(script.User, "") : null,
            HasProfile = true,
            Environment = order.Script is null
                ? ["LC_ALL=C"]
                : [.. order.Script.Environment.Select((pair, i) => $"DRCM_SCRIPT_{i}={pair}")],
            Timeout = TimeSpan.FromTicks(
                Math.Max((_deadline - MonotonicClock.Now).Ticks, TimeSpan.TicksPerMillisecond)
            ),
        };
}
