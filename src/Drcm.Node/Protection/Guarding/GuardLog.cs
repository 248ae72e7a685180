using System.Buffers.Text;
using System.Runtime.InteropServices;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Protection.Guarding;

/// <summary>Writes the lines of the guard to its stderr: the unit's journal, or <c>guard.log</c> in the run directory
/// if the daemon started it. Neither allocates memory nor waits.</summary>
/// <param name="descriptor">File descriptor that receives the lines.</param>
internal sealed unsafe class GuardLog(int descriptor = GuardLog.StandardError) : IDisposable
{
    private const int StandardError = 2;
    private const int LineBytesMax = 1024;

    /// <summary>Most bytes that one guard writes. A resource that cannot be released is logged again and again, and a
    /// run directory is small.</summary>
    private const int BytesMax = 1024 * 1024;

    private byte* _line = (byte*)NativeMemory.AllocZeroed(LineBytesMax);
    private int _length;
    private int _written;

    public GuardLog Begin(ReadOnlySpan<byte> text)
    {
        _length = 0;
        if (Utf8Formatter.TryFormat(DateTime.UtcNow, Rest, out var written, 'O'))
            _length += written;
        return Add(" "u8).Add(text);
    }

    public GuardLog Add(ReadOnlySpan<byte> text)
    {
        if (text.TryCopyTo(Rest))
            _length += text.Length;
        return this;
    }

    public GuardLog Add(byte* text) => Add(MemoryMarshal.CreateReadOnlySpanFromNullTerminated(text));

    public GuardLog Add(long number)
    {
        if (Utf8Formatter.TryFormat(number, Rest, out var written))
            _length += written;
        return this;
    }

    public void End()
    {
        _line[_length++] = (byte)'\n';
        _written += _length;
        if (_written <= BytesMax)
            _ = RawPosix.Write(descriptor, _line, (nuint)_length);
    }

    public void Dispose()
    {
        NativeMemory.Free(_line);
        _line = null;
    }

    /// <summary>Leaves one byte for the line break.</summary>
    private Span<byte> Rest => new(_line + _length, LineBytesMax - _length - 1);
}
