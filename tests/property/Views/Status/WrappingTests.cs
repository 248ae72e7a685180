using Drcm.StateMachine.Views.Text;
using Xunit;

namespace Drcm.Property.Tests.Views.Status;

public sealed class WrappingTests
{
    private const string Reason = "the node has not answered for some time, so it is down";

    [Theory]
    [InlineData(Reason, 0, Reason)]
    [InlineData(Reason, 54, Reason)]
    [InlineData(Reason, 30, "the node has not answered for\n  some time, so it is down")]
    [InlineData(
        $"n1  down  {Reason}",
        50,
        "n1  down  the node has not answered for some time,\n          so it is down"
    )]
    [InlineData($"n1  a column that is wide  {Reason}", 60, $"n1  a column that is wide\n    {Reason}")]
    [InlineData("to end it, run drcm node activate n1.", 30, "to end it, run\n  drcm node activate n1.")]
    [InlineData("see /a/path/that/is/too/long", 10, "see\n  /a/path/that/is/too/long")]
    public void Of_Line_FitsOrStaysWhole(string line, int width, string wrapped) =>
        Assert.Equal(wrapped, Wrapping.Of(line, width));
}
