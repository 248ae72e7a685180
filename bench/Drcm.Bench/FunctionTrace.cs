using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Drcm.Bench;

/// <summary>Prints the C# functions in which the threads of a native daemon wait, and then each one that it calls, in
/// the order of the first calls. Each function gets a breakpoint that is removed when it is hit; samples would miss the
/// short ones. Only for x86-64.</summary>
/// <remarks>A process of its own, because the runtime would take the stops of a child for its end.</remarks>
internal sealed partial class FunctionTrace(int process, NativeCode code)
{
    public const string Verb = "trace-functions";

    private const byte Breakpoint = 0xCC;
    private const int StackBytesMax = 16 * 1024;

    // ptrace(2) and waitpid(2).
    private const int PeekUser = 3,
        PokeUser = 6,
        Continue = 7,
        Seize = 0x4206,
        TraceClone = 8,
        AllThreads = 0x40000000;
    private const int InstructionPointer = 16 * sizeof(long),
        Stopped = 0x7F,
        SigTrap = 5;

    /// <summary>The first mapping is that of the program.</summary>
    private readonly long _start =
        code.Address
        + long.Parse(File.ReadLines($"/proc/{process}/maps").First().Split('-')[0], NumberStyles.AllowHexSpecifier);

    /// <summary>Ends with the daemon, which cannot continue without it.</summary>
    public void Run()
    {
        using var memory = File.OpenHandle($"/proc/{process}/mem", FileMode.Open, FileAccess.ReadWrite);
        foreach (var thread in Directory.GetDirectories($"/proc/{process}/task"))
        {
            foreach (var name in OnStack(memory, thread))
                Console.WriteLine(name);
            if (ptrace(Seize, int.Parse(Path.GetFileName(thread)), 0, TraceClone) < 0)
                throw new Win32Exception();
        }
        var original = SetBreakpoints(memory);
        for (int thread; (thread = waitpid(-1, out var status, AllThreads)) > 0; )
        {
            if ((status & 0xFF) != Stopped)
                continue;
            var signal = status >> 16 == 0 ? status >> 8 : 0;
            if (signal == SigTrap)
                TakeBack(memory, thread, original);
            _ = ptrace(Continue, thread, 0, signal == SigTrap ? 0 : signal);
        }
    }

    /// <summary>Each garbage collection reads the tables of these functions. Every word that points into the code
    /// counts as a return address.</summary>
    /// <param name="thread">Its folder in <c>/proc</c>.</param>
    private IEnumerable<string> OnStack(SafeFileHandle memory, string thread)
    {
        if (File.ReadAllText($"{thread}/syscall").Split(' ') is not [_, .., var stackPointer, _])
            return [];
        var stack = new byte[StackBytesMax];
        RandomAccess.Read(memory, stack, Convert.ToInt64(stackPointer, 16));
        int[] starts = [.. code.Functions.Keys.Order()];
        return MemoryMarshal
            .Cast<byte, long>(stack)
            .ToArray()
            .Where(word => word >= _start + starts[0] && word <= _start + starts[^1])
            .Select(word => Array.BinarySearch(starts, (int)(word - _start)))
            .Select(place => code.Functions[starts[place < 0 ? ~place - 1 : place]]);
    }

    /// <returns>The code without them.</returns>
    private byte[] SetBreakpoints(SafeFileHandle memory)
    {
        var original = new byte[code.Functions.Keys.Max() + 1];
        RandomAccess.Read(memory, original, _start);
        byte[] changed = [.. original];
        foreach (var offset in code.Functions.Keys)
            changed[offset] = Breakpoint;
        RandomAccess.Write(memory, changed, _start);
        return original;
    }

    private void TakeBack(SafeFileHandle memory, int thread, byte[] original)
    {
        var address = ptrace(PeekUser, thread, InstructionPointer, 0) - 1;
        var offset = (int)(address - _start);
        RandomAccess.Write(memory, original.AsSpan(offset, 1), address);
        _ = ptrace(PokeUser, thread, InstructionPointer, address);
        Console.WriteLine(code.Functions[offset]);
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial long ptrace(int request, int thread, long address, long data);

    [LibraryImport("libc")]
    private static partial int waitpid(int process, out int status, int options);
}
