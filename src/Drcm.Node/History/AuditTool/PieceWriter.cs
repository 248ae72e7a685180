using System.Threading.Channels;

namespace Drcm.Node.History.AuditTool;

/// <summary>Passes a text on in pieces and blocks while the reader is slower. Use only on a thread that may
/// block.</summary>
internal sealed class PieceWriter(ChannelWriter<string> pieces, CancellationToken left) : TextWriter
{
    private const int PieceChars = 16 * 1024;

    private readonly StringBuilder _piece = new();

    public override Encoding Encoding => Encoding.UTF8;

    public override void Write(char value)
    {
        _piece.Append(value);
        if (_piece.Length >= PieceChars)
            Hand();
    }

    public override void Write(string? value)
    {
        _piece.Append(value);
        if (_piece.Length >= PieceChars)
            Hand();
    }

    protected override void Dispose(bool disposing)
    {
        if (_piece.Length > 0 && !left.IsCancellationRequested)
            Hand();
        base.Dispose(disposing);
    }

    /// <exception cref="OperationCanceledException">The reader has left.</exception>
    private void Hand()
    {
#pragma warning disable VSTHRD002 // On a thread that has nothing else to do: the report waits for its reader.
        pieces.WriteAsync(_piece.ToString(), left).AsTask().GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        _piece.Clear();
    }
}
