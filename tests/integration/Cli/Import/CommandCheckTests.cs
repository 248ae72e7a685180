using Drcm.Cli.Migration.Import.Common;
using Drcm.StateMachine.Configuration.Model;
using Xunit;

namespace Drcm.Integration.Tests.Cli.Import;

/// <summary>Commands as people write them into a <c>vrrp_script</c>.</summary>
public sealed class CommandCheckTests
{
    [Theory]
    [InlineData("killall -0 haproxy", "process haproxy")]
    [InlineData("/usr/bin/killall -0 haproxy || exit 1", "process haproxy")]
    [InlineData("pidof nginx", "process nginx")]
    [InlineData("/usr/sbin/pidof named >/dev/null 2>&1", "process named")]
    [InlineData("/usr/sbin/pidof /opt/app/bin/java", "/usr/sbin/pidof /opt/app/bin/java")]
    [InlineData("/usr/bin/pgrep -x haproxy", "process haproxy")]
    [InlineData("/usr/bin/pgrep redis", "/usr/bin/pgrep redis")]
    [InlineData("pgrep '^nginx$'", "/usr/bin/env pgrep '^nginx$'")]
    [InlineData("pgrep -f 'java .*broker'", "/usr/bin/env pgrep -f 'java .*broker'")]
    [InlineData("/usr/bin/systemctl is-active --quiet haproxy", "service haproxy")]
    [InlineData("systemctl status mariadb.service", "service mariadb.service")]
    [InlineData("service nginx status", "service nginx")]
    [InlineData("</dev/tcp/127.0.0.1/80", "tcp 127.0.0.1:80")]
    [InlineData("/bin/bash -c '</dev/tcp/::1/443'", "tcp [::1]:443")]
    [InlineData("(echo >/dev/tcp/localhost/25) >/dev/null 2>&1", "tcp localhost:25")]
    [InlineData("nc -z -w 2 127.0.0.1 5432", "tcp 127.0.0.1:5432")]
    [InlineData("nc -zu 127.0.0.1 53", "/usr/bin/env nc -zu 127.0.0.1 53")]
    [InlineData("/usr/bin/curl -sf http://127.0.0.1/ready -o /dev/null", "http://127.0.0.1/ready")]
    [InlineData("curl -f http://localhost:80 || exit 1", "http://localhost:80")]
    [InlineData("curl --silent --fail --insecure --max-time 2 https://localhost/healthz", "https://localhost/healthz")]
    [InlineData("/usr/bin/curl -sf https://localhost/", "/usr/bin/curl -sf https://localhost/")]
    [InlineData("/usr/bin/curl -s http://localhost/", "/usr/bin/curl -s http://localhost/")]
    [InlineData("/usr/bin/curl -sf -X POST http://localhost/", "/usr/bin/curl -sf -X POST http://localhost/")]
    [InlineData("/usr/bin/test -f /run/ready", "file /run/ready")]
    [InlineData("[ -e /run/ready ]", "file /run/ready")]
    [InlineData("test ! -f /run/down", "/bin/sh -c 'test ! -f /run/down'")]
    [InlineData("[[ -f /run/down ]] && exit 1 || exit 0", "/bin/bash -c '[[ -f /run/down ]] && exit 1 || exit 0'")]
    [InlineData("ss -ntl | grep -q :80", "/bin/sh -c 'ss -ntl | grep -q :80'")]
    [InlineData("/etc/keepalived/check.sh 80", "/etc/keepalived/check.sh 80")]
    [InlineData("check.sh 'a", "/bin/sh -c 'check.sh '\\''a'")]
    public void Of_CommandOfAScript_AsksTheSame(string command, string check)
    {
        Assert.Equal(check, CommandCheck.Of(command));
        Assert.NotNull(CheckTarget.Parse(check));
    }
}
