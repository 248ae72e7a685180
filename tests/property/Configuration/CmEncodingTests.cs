using Drcm.StateMachine.Configuration.Syntax;
using Xunit;

namespace Drcm.Property.Tests.Configuration;

public sealed class CmEncodingTests
{
    /// <param name="bytes">One character for each byte.</param>
    [Theory]
    [InlineData("# Gr\u00FC\u00DFe, 5 \u0080\r\na = 1\n", "# Grüße, 5 €\r\na = 1\n")]
    [InlineData("a = \u00C3\u00A4 # \u00FC\n# \u00C3\u00B6", "a = ä # ü\n# ö")]
    [InlineData("a = \"x # \u00FC\", b\\#\u00FC # \u00FC #", "a = \"x # \uFFFD\", b\\#\uFFFD # ü #")]
    [InlineData("# \u00FC\ra = \u00FC\r", "# ü\ra = \uFFFD\r")]
    [InlineData("\u00EF\u00BB\u00BF# \u00FC", "# ü")]
    [InlineData("\u00FF\u00FE#\0\u00FC\0", "#ü")]
    public void Text_NotUtf8_KeepsCommentsAndMarksValues(string bytes, string text) =>
        Assert.Equal(text, CmEncoding.Text(Encoding.Latin1.GetBytes(bytes)));
}
