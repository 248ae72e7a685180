using System.Text;
using Drcm.StateMachine.Views.Text;

namespace Drcm.Node.History.AuditTool;

/// <summary>Passes each line on when it is complete, wrapped for a terminal.</summary>
internal sealed class WrappedLines(TextWriter output, int width) : TextWriter
{
    private readonly StringBuilder _line = new();

    public override Encoding Encoding => output.Encoding;

    public override void Write(char value)
    {
        if (value != '\n')
            _line.Append(value);
        else
        {
            output.Write($"{Wrapping.Of(_line.ToString(), width)}\n");
            _line.Clear();
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            output.Dispose();
        base.Dispose(disposing);
    }
}
