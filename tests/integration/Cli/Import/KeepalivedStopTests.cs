using Drcm.Cli.Migration.Import.Keepalived;
using Xunit;

namespace Drcm.Integration.Tests.Cli.Import;

public sealed class KeepalivedStopTests
{
    [Theory]
    [InlineData("pgrep -x nginx >/dev/null || systemctl stop keepalived", true)]
    [InlineData("/etc/init.d/keepalived stop", true)]
    [InlineData("if ! pidof nginx; then /usr/bin/killall keepalived; fi", true)]
    [InlineData("kill $(cat /run/keepalived.pid)", true)]
    [InlineData("exit 1 # systemctl stop keepalived", false)]
    [InlineData("killall -0 nginx 2>/etc/keepalived/errors", false)]
    [InlineData("logger -t keepalived nginx is down", false)]
    public void Warnings_LineOfAScript_NamesItIfItStopsKeepalived(string line, bool stops) =>
        Assert.Equal(stops ? "line 2 of /opt/alive seems to stop keepalived" : "", Of("/opt/alive 80", $"#!\n{line}"));

    [Theory]
    [InlineData("/bin/sh -c 'pidof nginx || pkill keepalived'", "its command seems to stop keepalived")]
    [InlineData("/bin/bash /opt/alive.sh", "/opt/alive.sh cannot be read here")]
    [InlineData("/usr/bin/test -e /run/up", "")]
    public void Warnings_NoScriptOnThisHost_SaysWhatIsKnown(string command, string expected) =>
        Assert.Equal(expected, Of(command, script: null));

    private static string Of(string command, string? script) =>
        string.Concat(KeepalivedStop.Warnings(command, _ => script).Select(warning => warning.Split(';')[0]));
}
