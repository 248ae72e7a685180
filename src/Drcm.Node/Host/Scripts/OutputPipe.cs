using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts.Native;

namespace Drcm.Node.Host.Scripts;

/// <summary>Receives the output of a script. Background programs may keep the writing end open: after the run,
/// <see cref="OutputSink"/> reads their output. The writing end is also open for reading, so that no program gets
/// SIGPIPE in between.</summary>
internal sealed unsafe class OutputPipe : IDisposable
{
    private const int ChunkBytes = 16 * 1024;

    private OutputPipe(Descriptor ours, Descriptor theirs) => (Ours, Theirs) = (ours, theirs);

    /// <summary>Descriptor that the script gets.</summary>
    internal Descriptor Theirs { get; }

    /// <summary>Readable after the script has written.</summary>
    internal Descriptor Ours { get; }

    /// <summary>Null, with the reason, if no descriptors are left.</summary>
    /// <param name="mayBreak">The writing end is not open for reading.</param>
    internal static OutputPipe? Open(Account? owner, out string problem, bool mayBreak = false)
    {
        problem = "";
        if (!Posix.TryPipe(out var ours, out var theirs))
        {
            problem = "no pipe for its output: " + Posix.Describe(Marshal.GetLastPInvokeError());
            return null;
        }
        var both = Posix.Open(ours.Path, (mayBreak ? Posix.WriteOnly : Posix.ReadWrite) | Posix.CloseOnExec, 0);
        if (both.IsInvalid)
            both = theirs;
        else
            theirs.Dispose();
        _ = Posix.Control(ours, Posix.SetFlags, Posix.NonBlocking);
        // A script of another user may open /dev/stderr, which needs the right to open this pipe.
        if (owner is not null)
            _ = Posix.ChangeOwner(both, owner.User, owner.Group);
        return new OutputPipe(ours, both);
    }

    /// <summary>Reads what has been written until now, at most <paramref name="bytesMax"/>, so that a script with
    /// endless output cannot delay the daemon.</summary>
    internal void Drain(ScriptOutput output, int bytesMax)
    {
        var buffer = stackalloc byte[ChunkBytes];
        for (var taken = 0; taken < bytesMax; )
        {
            var count = (int)Posix.Read(Ours, buffer, ChunkBytes);
            if (count <= 0)
                return;
            taken += count;
            output.Append(new ReadOnlySpan<byte>(buffer, count));
        }
    }

    public void Dispose()
    {
        Theirs.Dispose();
        if (!Ours.IsClosed && IsHeld())
            OutputSink.Take(Ours);
        Ours.Dispose();
    }

    /// <summary>Whether a process still has the writing end open.</summary>
    private bool IsHeld()
    {
        var look = new Posix.PollFd(Ours);
        _ = Posix.Poll(&look, 1, 0);
        return !look.HasHungUp;
    }
}
