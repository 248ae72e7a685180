using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Host.Scripts;

/// <summary>A script that begins only when the daemon releases it. By then, the guard knows its process group, which it
/// may have to kill. If the daemon dies before that, the script ends without having begun. So no process acquires a
/// resource without being known (O17).</summary>
internal sealed unsafe class HeldStart : IDisposable
{
    /// <summary>Descriptor from which the shell reads while it waits. It is closed before the script begins.</summary>
    internal const int Gate = 3;

    /// <summary>If the pipe ends without a line, the daemon is gone. Before the script begins, the shell removes the
    /// variables that it has added, and the daemon's protection from the out-of-memory killer, which children inherit
    /// (proc(5), oom_score_adj).</summary>
    private const string Text =
        "read -r go <&3 || exit 125; exec 3<&-; unset go PWD OLDPWD SHLVL; { echo 0 >/proc/self/oom_score_adj; "
        + "} 2>/dev/null; exec \"$0\" \"$@\"";

    private readonly Descriptor _ours;

    private HeldStart(Descriptor theirs, Descriptor ours) => (Theirs, _ours) = (theirs, ours);

    /// <summary>Descriptor that becomes <see cref="Gate"/> in the child.</summary>
    internal Descriptor Theirs { get; }

    /// <summary>Null, with the reason, if no descriptors are left.</summary>
    internal static HeldStart? Open(out string problem)
    {
        problem = "";
        if (Posix.TryPipe(out var theirs, out var ours))
            return new HeldStart(theirs, ours);
        problem = "no pipe to hold it back: " + Posix.Describe(Marshal.GetLastPInvokeError());
        return null;
    }

    /// <summary>Runs the same program after a shell that waits.</summary>
    internal static LaunchPlan Wrap(LaunchPlan plan) =>
        plan with
        {
            Path = "/bin/sh",
            Arguments = ["sh", "-c", Text, plan.Path, .. plan.Arguments.Skip(1)],
        };

    internal void Release()
    {
        byte line = (byte)'\n';
        _ = Posix.Write(_ours, &line, 1);
        Dispose();
    }

    public void Dispose()
    {
        _ours.Dispose();
        Theirs.Dispose();
    }
}
