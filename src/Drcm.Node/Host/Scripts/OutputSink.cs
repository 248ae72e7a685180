using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts.Native;

namespace Drcm.Node.Host.Scripts;

/// <summary>Discards the output that a background program writes after its start command has returned. A separate
/// process does that, because the program must continue when the daemon ends. That process ends with the last process
/// that can write.</summary>
internal static class OutputSink
{
    private const string Program = "/bin/cat";
    private const string Nowhere = "/dev/null";

    /// <param name="pipe">The end to be read.</param>
    internal static void Take(Descriptor pipe)
    {
        // Blocking, as cat expects.
        _ = Posix.Control(pipe, Posix.SetFlags, 0);
        using var nowhere = Posix.Open(Nowhere, Posix.WriteOnly | Posix.CloseOnExec, 0);
        if (Spawn.Start(Program, ["cat"], [], "/", nowhere, out var id, input: pipe) == 0)
            UnreapedChildren.Add(id);
    }
}
