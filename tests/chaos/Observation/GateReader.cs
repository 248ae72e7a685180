using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Drcm.TestHosts;

namespace Drcm.Chaos.Observation;

/// <summary>Reads from a host's kernel, through libnftables, whether the gate lets an address pass. Uses only the names
/// of the sets, not the product's code.</summary>
internal sealed partial class GateReader : IDisposable
{
    private const string Library = "libnftables.so.1";

    private readonly nint _context;

    public GateReader(TestHost host)
    {
        _context = host.Within(() => New(0));
        if (_context == 0)
            throw new InvalidOperationException("libnftables gives no context");
        _ = BufferOutput(_context);
        _ = BufferErrors(_context);
    }

    /// <summary>Whether packets to the address pass. They do if there is no gate, or none for this address.</summary>
    public bool Passes(IPAddress address)
    {
        _ = Run(_context, "list ruleset");
        _ = Errors(_context);
        var text = Marshal.PtrToStringUTF8(Output(_context)) ?? "";
        var (isGated, isOpen, isLeased) = (false, false, false);
        foreach (Match set in Set().Matches(text))
        {
            var elements = set.Groups["elements"];
            var has = Element().Matches(elements.Value).Any(e => e.Value == address.ToString());
            switch (set.Groups["name"].Value)
            {
                case "gated4":
                    isGated |= has;
                    break;
                case "open4":
                    isOpen |= has;
                    break;
                default:
                    // The kernel does not list expired elements.
                    isLeased |= elements.Success;
                    break;
            }
        }
        return !isGated || (isOpen && isLeased);
    }

    public void Dispose() => Free(_context);

    /// <summary>Limit for one match, far more than nft's output needs. It keeps a pattern that does not fit from
    /// delaying the observer.</summary>
    private const int TimeoutMilliseconds = 1000;

    [GeneratedRegex(
        @"set (?<name>gated4|open4|lease) \{[^{}]*?(elements = \{(?<elements>[^}]*)\}\s*)?\}",
        RegexOptions.ExplicitCapture,
        TimeoutMilliseconds
    )]
    private static partial Regex Set();

    [GeneratedRegex(@"\d+\.\d+\.\d+\.\d+", RegexOptions.ExplicitCapture, TimeoutMilliseconds)]
    private static partial Regex Element();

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

    [LibraryImport(Library, EntryPoint = "nft_run_cmd_from_buffer", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Run(nint context, string commands);
}
