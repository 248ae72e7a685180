using System.Diagnostics;
using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts.Native;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Host.Scripts;

/// <summary>One run of a script: starts it, waits, reads its output, and kills it if necessary. Synchronous, on the
/// runner's thread.</summary>
internal sealed unsafe class ScriptRun(ScriptCall call, ScriptRunnerOptions options) : IDisposable
{
    /// <summary>Interval of the checks if the kernel has no descriptor for a process.</summary>
    private const int PollMilliseconds = 10;

    /// <summary>Exit code of a shell whose command may not be executed.</summary>
    private const int NotExecutable = 126;

    /// <summary>Exit code of a shell whose command does not exist.</summary>
    private const int NotFound = 127;

    private readonly ScriptOutput _output = new(call.OutputMax, call.OnOutput);
    private readonly long _since = Stopwatch.GetTimestamp();
    private Descriptor? _wake;
    private Descriptor? _process;
    private OutputPipe? _pipe;
    private HeldStart? _hold;

    private enum Phase
    {
        Running,
        Terminating,
        Killing,
    }

    private TimeSpan Elapsed => Stopwatch.GetElapsedTime(_since);

    internal ScriptResult Execute(CancellationToken cancellationToken)
    {
        UnreapedChildren.Reap();
        var (plan, problem) = LaunchPlan.Make(call);
        if (plan is null)
            return ScriptResult.NotStarted(problem!, Elapsed) with { IsFinal = true };
        _pipe = OutputPipe.Open(plan.Owner, out problem, call.EndsWithDaemon);
        if (_pipe is null)
            return ScriptResult.NotStarted(problem, Elapsed);
        if ((call.IsAcquirer || call.IsHeld) && (_hold = HeldStart.Open(out problem)) is null)
            return ScriptResult.NotStarted(problem, Elapsed);
        if (cancellationToken.IsCancellationRequested)
            return ScriptResult.NotStarted("cancelled before it was started", Elapsed) with { Killed = true };
        using var input = InputPipe.Open(call.Input, out problem);
        if (input is null)
            return ScriptResult.NotStarted(problem, Elapsed);
        var error = Start(plan, input.Theirs, out var pid);
        if (error != 0)
            return ScriptResult.NotStarted(Explain(plan, error), Elapsed) with
            {
                IsFinal = error is Posix.Eacces or Posix.Enoent or Posix.Enotdir,
            };

        // The child is not reaped before the end of the run, so the kernel cannot reuse its number until then.
        var group = ProcessGroups.OfLeader(pid) ?? new ProcessGroup(pid, 0);
        call.OnStarted?.Invoke(group);
        _hold?.Release();
        _process = Posix.PidFdOpen(pid);
        _wake = Posix.EventFd(0, Posix.CloseOnExec | Posix.NonBlocking);
        using var registration = cancellationToken.Register(_wake.Ring);
        return Watch(group, cancellationToken);
    }

    public void Dispose()
    {
        _pipe?.Dispose();
        _hold?.Dispose();
        _process?.Dispose();
        _wake?.Dispose();
    }

    private int Start(LaunchPlan plan, Descriptor? input, out int pid)
    {
        if (_hold is not null)
            return StartHeld(plan, input, out pid);
        var error = Spawn.Start(
            plan.Path,
            plan.Arguments,
            plan.Environment,
            plan.WorkingDirectory,
            _pipe!.Theirs,
            out pid,
            input: input
        );
        if (error != Posix.Enoexec)
            return error;
        // The file has no "#!" line. A shell would interpret it itself, and older scripts rely on that.
        return Spawn.Start(
            "/bin/sh",
            ["sh", plan.Path, .. plan.Arguments.Skip(1)],
            plan.Environment,
            plan.WorkingDirectory,
            _pipe.Theirs,
            out pid,
            input: input
        );
    }

    /// <summary>Starts the script in a shell that waits until the hold is released. Checks first whether the file can
    /// be executed: otherwise the shell would report the failure in its own words.</summary>
    private int StartHeld(LaunchPlan plan, Descriptor? input, out int pid)
    {
        pid = 0;
        if (Posix.Access(plan.Path, Posix.MayExecute) != 0)
            return Marshal.GetLastPInvokeError();
        var held = HeldStart.Wrap(plan);
        return Spawn.Start(
            held.Path,
            held.Arguments,
            held.Environment,
            held.WorkingDirectory,
            _pipe!.Theirs,
            out pid,
            _hold!.Theirs,
            input
        );
    }

    private ScriptResult Watch(ProcessGroup group, CancellationToken cancellationToken)
    {
        var phase = Phase.Running;
        var phaseEnd = call.Timeout;
        var isTimedOut = false;
        var hasEnded = false;
        while (true)
        {
            if (phase == Phase.Running)
                Wait(phaseEnd - Elapsed, _process, _wake);
            else
                Wait(TimeSpan.FromMilliseconds(PollMilliseconds), hasEnded ? null : _process, null);
            _pipe!.Drain(_output, ScriptOutput.BytesMax);
            hasEnded = hasEnded || HasEnded(group.Id);
            if (hasEnded && (phase == Phase.Running || ProcessGroups.IsEmpty(group)))
                break;
            if (phase == Phase.Running)
            {
                if (!cancellationToken.IsCancellationRequested && Elapsed < phaseEnd)
                    continue;
                isTimedOut = !cancellationToken.IsCancellationRequested;
                // Other actions may have started the resource itself.
                if (call.Action == ScriptAction.Status)
                    ProcessGroups.KillOffspring(group);
                if (call.IsAcquirer && !isTimedOut)
                {
                    (phase, phaseEnd) = (Phase.Killing, Elapsed + options.DeathLimit);
                }
                else
                {
                    _ = Posix.Kill(-group.Id, Posix.SigTerm);
                    (phase, phaseEnd) = (Phase.Terminating, Elapsed + (call.Grace ?? options.Grace));
                }
            }
            else if (phase == Phase.Terminating && Elapsed >= phaseEnd)
            {
                (phase, phaseEnd) = (Phase.Killing, Elapsed + options.DeathLimit);
            }
            else if (phase == Phase.Killing && Elapsed >= phaseEnd)
            {
                break;
            }
            // Repeated in every round, because a member that forks while the signal is sent leaves a child that did not
            // receive it.
            if (phase == Phase.Killing)
                _ = Posix.Kill(-group.Id, Posix.SigKill);
        }
        var isEmpty = phase == Phase.Running || ProcessGroups.IsEmpty(group);
        _pipe.Drain(_output, ScriptOutput.BytesMax);
        int? exitCode = Posix.TryReap(group.Id, out var reaped) ? Posix.ExitCode(reaped) : null;
        if (exitCode is null)
            UnreapedChildren.Add(group.Id);
        return new ScriptResult(exitCode, isTimedOut, phase != Phase.Running, _output.ToString(), Elapsed)
        {
            IsGroupEmptyAfterKill = isEmpty,
            IsFinal = phase == Phase.Running && exitCode is NotExecutable or NotFound,
        };
    }

    /// <summary>Waits until there is output, the process ends, the caller cancels, or the time is over.</summary>
    private void Wait(TimeSpan limit, Descriptor? process, Descriptor? wake)
    {
        if (_process!.IsInvalid)
            limit = TimeSpan.FromMilliseconds(Math.Min(limit.TotalMilliseconds, PollMilliseconds));
        var milliseconds = (int)Math.Clamp(Math.Ceiling(limit.TotalMilliseconds), 0, int.MaxValue);
        var descriptors = stackalloc Posix.PollFd[3];
        descriptors[0] = new Posix.PollFd(_pipe!.Ours);
        descriptors[1] = new Posix.PollFd(process);
        descriptors[2] = new Posix.PollFd(wake);
        _ = Posix.Poll(descriptors, 3, milliseconds);
    }

    private static bool HasEnded(int pid) => ProcessStat.Of(pid) is not { IsAlive: true };

    private static string Explain(LaunchPlan plan, int error) =>
        error switch
        {
            Posix.Eacces => $"{plan.Path} may not be executed; chmod 755 it, and look for a noexec mount",
            Posix.Enoent or Posix.Enotdir =>
                $"{plan.Path} cannot be started: its interpreter (the #! line) does not exist; correct it",
            _ => $"{plan.Path} cannot be started: {Posix.Describe(error)}",
        };
}
