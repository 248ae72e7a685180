using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Host.Scripts.Native;

/// <summary>Starts processes with posix_spawn, because <see cref="System.Diagnostics.Process"/> cannot set these: a new
/// session before the first instruction, one file description for both stdout and stderr, and an exact
/// environment.</summary>
internal static unsafe class Spawn
{
    private const int ReadOnly = 0;

    /// <summary>Starts <paramref name="argv"/> in a new session and process group; 0 or an errno.</summary>
    /// <param name="path">File to execute. PATH is not searched.</param>
    /// <param name="argv">Argument vector. The first one is the name of the program.</param>
    /// <param name="environment">The complete environment, as <c>NAME=value</c>.</param>
    /// <param name="directory">Working directory.</param>
    /// <param name="output">Descriptor that becomes stdout and stderr.</param>
    /// <param name="gate">Descriptor that becomes <see cref="HeldStart.Gate"/>; null: none.</param>
    /// <param name="pid">The child: leader of the new session and group.</param>
    /// <param name="input">Descriptor that becomes stdin; null: /dev/null.</param>
    internal static int Start(
        string path,
        IReadOnlyList<string> argv,
        IReadOnlyList<string> environment,
        string directory,
        Descriptor output,
        out int pid,
        Descriptor? gate = null,
        Descriptor? input = null
    )
    {
        var attributes = stackalloc byte[RawPosix.OpaqueBytes];
        var actions = stackalloc byte[RawPosix.OpaqueBytes];
        var arguments = new StringVector(argv);
        var variables = new StringVector(environment);
        var places = new StringVector([path, directory, "/dev/null"]);
        RawPosix.AttributesOfSession(attributes, resetsPriority: DaemonPriority.IsGranted);
        _ = RawPosix.ActionsInit(actions);
        try
        {
            var error = input is null
                ? RawPosix.ActionsAddOpen(actions, 0, places.Pointer[2], ReadOnly, 0)
                : RawPosix.ActionsAddDup2(actions, input, 0);
            if (error == 0)
                error = RawPosix.ActionsAddDup2(actions, output, 1);
            if (error == 0)
                error = RawPosix.ActionsAddDup2(actions, output, 2);
            if (error == 0 && gate is not null)
                error = RawPosix.ActionsAddDup2(actions, gate, HeldStart.Gate);
            if (error == 0)
                error = RawPosix.ActionsAddChdir(actions, places.Pointer[1]);
            var child = 0;
            if (error == 0)
                error = RawPosix.Spawn(
                    &child,
                    places.Pointer[0],
                    actions,
                    attributes,
                    arguments.Pointer,
                    variables.Pointer
                );
            pid = child;
            return error;
        }
        finally
        {
            _ = RawPosix.ActionsDestroy(actions);
            _ = RawPosix.AttributesDestroy(attributes);
            arguments.Free();
            variables.Free();
            places.Free();
        }
    }

    /// <summary>A NULL-terminated vector of C strings.</summary>
    private readonly struct StringVector
    {
        private readonly int _count;

        internal StringVector(IReadOnlyList<string> values)
        {
            _count = values.Count;
            Pointer = (byte**)NativeMemory.AllocZeroed((nuint)(_count + 1), (nuint)sizeof(byte*));
            for (var i = 0; i < _count; i++)
                Pointer[i] = (byte*)Marshal.StringToCoTaskMemUTF8(values[i]);
        }

        internal byte** Pointer { get; }

        internal void Free()
        {
            for (var i = 0; i < _count; i++)
                Marshal.FreeCoTaskMem((nint)Pointer[i]);
            NativeMemory.Free(Pointer);
        }
    }
}
