namespace Drcm.Node.Host.Scripts;

/// <summary>The last bytes that a script wrote, because errors usually come last.</summary>
/// <param name="max">Number of bytes that are kept.</param>
/// <param name="heard">Receives each part as it comes.</param>
internal sealed class ScriptOutput(int max = ScriptOutput.BytesMax, Action<string>? heard = null)
{
    /// <summary>Default number of bytes that are kept for <c>resource.failed</c> and the log of the kind
    /// (docs/scripts.md, How scripts are run).</summary>
    internal const int BytesMax = 64 * 1024;

    private static readonly byte[] Cut = "[earlier output left out]\n"u8.ToArray();

    private readonly byte[] _ring = new byte[max];
    private int _next;
    private bool _isFull;

    internal void Append(ReadOnlySpan<byte> bytes)
    {
        heard?.Invoke(Encoding.UTF8.GetString(bytes));
        if (bytes.Length > max)
        {
            bytes = bytes[^max..];
            _isFull = true;
        }
        while (!bytes.IsEmpty)
        {
            var part = bytes[..Math.Min(bytes.Length, max - _next)];
            part.CopyTo(_ring.AsSpan(_next));
            _next += part.Length;
            bytes = bytes[part.Length..];
            if (_next < max)
                continue;
            _next = 0;
            _isFull = true;
        }
    }

    public override string ToString()
    {
        if (!_isFull)
            return Encoding.UTF8.GetString(_ring, 0, _next);
        var all = new byte[max];
        _ring.AsSpan(_next).CopyTo(all);
        _ring.AsSpan(0, _next).CopyTo(all.AsSpan(max - _next));
        Cut.CopyTo(all, 0);
        return Encoding.UTF8.GetString(all);
    }
}
