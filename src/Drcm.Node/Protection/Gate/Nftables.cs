using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Protection.Gate;

/// <summary>libnftables(3): runs commands of nft inside this process, in the network namespace of the thread that opens
/// it. A process for each command would cost 20 ms. One thread only.</summary>
internal sealed unsafe partial class Nftables : IDisposable
{
    private const string Library = "libnftables.so.1";

    private const int FamilyNetlink = 16;
    private const int RawCloseOnExec = 3 | 0x80000;
    private const int NetlinkNetfilter = 12;

    private nint _context;

    private Nftables(nint context) => _context = context;

    /// <summary>Null with the reason if the library cannot be used.</summary>
    internal static Nftables? TryOpen(out string whyNot)
    {
        try
        {
            // If the kernel does not have this family, the library would end the whole process.
            using (var socket = Posix.Socket(FamilyNetlink, RawCloseOnExec, NetlinkNetfilter))
            {
                if (socket.IsInvalid)
                {
                    whyNot = "the kernel has no nftables";
                    return null;
                }
            }
            var context = New(0);
            whyNot = context == 0 ? "libnftables has no room for a context" : "";
            if (context == 0)
                return null;
            _ = BufferOutput(context);
            _ = BufferErrors(context);
            return new Nftables(context);
        }
        catch (Exception e) when (e is DllNotFoundException or EntryPointNotFoundException)
        {
            whyNot = $"{Library} is missing: install libnftables1 (Debian, Ubuntu) or nftables (others)";
            return null;
        }
    }

    /// <summary>Runs all commands in one transaction: all of them or none.</summary>
    /// <param name="commands">UTF-8, ended by a zero.</param>
    /// <returns>Null: done. Otherwise the first line of nft's error.</returns>
    internal string? Run(ReadOnlySpan<byte> commands)
    {
        int result;
        fixed (byte* bytes = commands)
            result = Run(_context, bytes);
        // Reading the buffers empties them.
        _ = Output(_context);
        var errors = Errors(_context);
        if (result == 0)
            return null;
        var text = Marshal.PtrToStringUTF8(errors) ?? "";
        return text.Split('\n', 2)[0] is { Length: > 0 } line ? line : "nft gives no reason";
    }

    public void Dispose()
    {
        if (_context != 0)
            Free(_context);
        _context = 0;
    }

    [LibraryImport(Library, EntryPoint = "nft_ctx_new")]
    private static partial nint New(uint flags);

    [LibraryImport(Library, EntryPoint = "nft_ctx_free")]
    private static partial void Free(nint context);

    [LibraryImport(Library, EntryPoint = "nft_ctx_buffer_output")]
    private static partial int BufferOutput(nint context);

    [LibraryImport(Library, EntryPoint = "nft_ctx_buffer_error")]
    private static partial int BufferErrors(nint context);

    [LibraryImport(Library, EntryPoint = "nft_ctx_get_output_buffer")]
    private static partial nint Output(nint context);

    [LibraryImport(Library, EntryPoint = "nft_ctx_get_error_buffer")]
    private static partial nint Errors(nint context);

    [LibraryImport(Library, EntryPoint = "nft_run_cmd_from_buffer")]
    private static partial int Run(nint context, byte* commands);
}
