using Xunit;

namespace Drcm.Integration.Tests.Node.Host.Scripts;

/// <summary><c>send_alert.sh</c> and <c>watch_cluster.sh</c>, with a stand-in for <c>mail</c>.</summary>
public sealed class AlertUtilityTests : IDisposable
{
    /// <summary>Calls the function as the documentation of the original describes it.</summary>
    private const string Test = """
        SUBJECT="[!ACTION!] Cluster Alert Test Message"
        BODY="This is an cluster manager alert test message"
        source $utils/send_alert.sh
        send_alert "${SUBJECT}" "${BODY}"
        """;

    private const string List = "my_cluster_conf/cm_alert_list.sh";

    private readonly UtilityShell _shell = new();

    private string[] Mails => [.. _shell.Calls.Split('\n').Where(l => l.StartsWith("mail ", StringComparison.Ordinal))];

    public AlertUtilityTests() => _shell.StandIn("mail", "cat >>$dir/mails");

    public void Dispose() => _shell.Dispose();

    [Fact]
    public async Task SendAlert_NoListYet_RootIsToldAndAListIsWrittenToBeEdited()
    {
        var result = await _shell.RunAsync(Test);
        Assert.True(result.Succeeded, result.Output);
        Assert.Equal("mail -s [!ACTION!] Cluster Alert Test Message root\n", _shell.Calls);
        Assert.Equal("This is an cluster manager alert test message\n", _shell.Read("mails"));
        Assert.Contains("##export EMAILlist=\"root,name@example.com\"\n", _shell.Read(List), StringComparison.Ordinal);
        Assert.Contains(
            "##export TEXTlist=\"555-555-5555@mobile_domain.com\"\n",
            _shell.Read(List),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task SendAlert_BothLists_EachAddressIsOneWord()
    {
        _shell.Write(List, "export EMAILlist=\"root,name@example.com\"\nexport TEXTlist=\"555@example.com\"\n");
        Assert.True((await _shell.RunAsync(Test)).Succeeded);
        Assert.Equal(
            "mail -s [!ACTION!] Cluster Alert Test Message root name@example.com\n"
                + "mail -s [!ACTION!] Cluster Alert Test Message 555@example.com\n",
            _shell.Calls
        );
    }

    [Theory]
    [InlineData("\uFEFFEMAILlist=\"ops@example.com\"\n")]
    [InlineData("EMAILlist=ops@example.com\r\n")]
    public async Task SendAlert_ListOfAnEditorOfWindows_IsRead(string list)
    {
        _shell.Write(List, list);
        Assert.True((await _shell.RunAsync(Test)).Succeeded);
        Assert.Equal("mail -s [!ACTION!] Cluster Alert Test Message ops@example.com\n", _shell.Calls);
    }

    [Theory]
    [InlineData("EMAILlist='a@example.com; b@example.com'")]
    [InlineData("EMAILlist='a@example.com,\nb@example.com'")]
    [InlineData("EMAILlist='a@example.com,\u00A0b@example.com'")]
    [InlineData("EMAILlist=“a@example.com,b@example.com”")]
    [InlineData("EMAILlist='Ops Team <a@example.com>, b@example.com'")]
    [InlineData("EMAILlist=(a@example.com b@example.com)")]
    [InlineData("EMAILlist=a@example.com,b@example.com\nexit 0")]
    public async Task SendAlert_ListAsPeopleWriteIt_EveryAddressIsTold(string list)
    {
        _shell.Write(List, $"{list}\n");
        var result = await _shell.RunAsync(". $utils/send_alert.sh; send_alert S B");
        Assert.True(result.Succeeded, result.Output);
        Assert.Equal("mail -s S a@example.com b@example.com\n", _shell.Calls);
    }

    /// <summary>Cron discards what the script prints, so the mail has the line too.</summary>
    [Theory]
    [InlineData("EMAILlist = a@example.com", "root", "line 2: EMAILlist: command not found")]
    [InlineData("export emaillist=a@example.com", "root", "line 2: export emaillist=a@example.com")]
    [InlineData("export EMAILLIST=a@example.com", "root", "line 2: export EMAILLIST=a@example.com")]
    [InlineData("\e[32mexport EMAILlist=a@example.com\e[0m", "root", "line 2: ")]
    [InlineData("a@example.com", "root", "line 2: a@example.com: command not found")]
    [InlineData(
        "export EMAILlist=a@example.com, b@example.com",
        "a@example.com root",
        "line 2: export: `b@example.com': not a valid identifier"
    )]
    public async Task SendAlert_LineThatIsNotUnderstood_RootIsToldWithTheLine(string line, string told, string expected)
    {
        _shell.Write(List, $"# ours\n{line}\n");
        var result = await _shell.RunAsync(". $utils/send_alert.sh; send_alert S B");
        Assert.Equal(1, result.ExitCode);
        Assert.Equal($"mail -s S {told}\n", _shell.Calls);
        Assert.Contains(expected, result.Output, StringComparison.Ordinal);
        Assert.Contains(expected, _shell.Read("mails"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task SendAlert_TelephoneNumberWithoutDomain_IsRefused()
    {
        _shell.Write(List, "EMAILlist=a@example.com\nTEXTlist=555-555-5555\n");
        var result = await _shell.RunAsync(". $utils/send_alert.sh; send_alert S B");
        Assert.Equal(1, result.ExitCode);
        Assert.Equal("mail -s S a@example.com\n", _shell.Calls);
        Assert.Contains(
            "555-555-5555 is a telephone number; write 555-555-5555@DOMAIN",
            result.Output,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task SendAlert_ListAndBodyFileGiven_TheyCount()
    {
        _shell.Write("body", "from a file\n");
        Assert.True(
            (
                await _shell.RunAsync(
                    "set -eu; . $utils/send_alert.sh; send_alert S $dir/body 'a@example.com, b@example.com'"
                )
            ).Succeeded
        );
        Assert.Equal("mail -s S a@example.com b@example.com\n", _shell.Calls);
        Assert.Equal("from a file\n", _shell.Read("mails"));
    }

    [Theory]
    [InlineData("", 1)]
    [InlineData("export ALERTTIMESPANHOURS=0;", 2)]
    public async Task SendAlert_SecondAlertAtOnce_LeftOutUnlessHoursAreZero(string setting, int expected)
    {
        Assert.True((await _shell.RunAsync(setting + Test)).Succeeded);
        Assert.True((await _shell.RunAsync(setting + Test)).Succeeded);
        Assert.Equal(expected, _shell.Calls.Count(c => c == '\n'));
    }

    [Fact]
    public async Task SendAlert_FourHoursLater_SentAgain()
    {
        Assert.True((await _shell.RunAsync(Test)).Succeeded);
        Assert.True(
            (
                await _shell.RunAsync(
                    "echo $(($(cat $VARdir/cm_alert.timefile) - 4 * 3600 - 1)) >$VARdir/cm_alert.timefile;" + Test
                )
            ).Succeeded
        );
        Assert.Equal(2, _shell.Calls.Count(c => c == '\n'));
    }

    /// <summary>An alert that could not be sent must not suppress the next one for four hours.</summary>
    [Fact]
    public async Task SendAlert_MailFails_SaidAndTriedAgainTheNextTime()
    {
        _shell.StandIn("mail", "exit 5");
        var result = await _shell.RunAsync(Test);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("ERROR - mail could not send to root", result.Output, StringComparison.Ordinal);
        _shell.StandIn("mail");
        Assert.True((await _shell.RunAsync(Test)).Succeeded);
        Assert.Equal(2, _shell.Calls.Count(c => c == '\n'));
    }

    /// <summary>Cron calls the script every hour or minute.</summary>
    [Theory]
    [InlineData("EMAILlist = a@example.com", "root")]
    [InlineData("export EMAILlist=\"a@example.com", "root")]
    [InlineData("export EMAILlist=a@example.com, b@example.com", "a@example.com root")]
    [InlineData("EMAILlist=a@example.com,555-555-5555", "a@example.com")]
    [InlineData("EMAILlist=a@example.com\nTEXTlist=555-555-5555", "a@example.com")]
    public async Task WatchCluster_FaultInTheList_OneMailUntilItIsCorrected(string list, string told)
    {
        _shell.StandInServer("  Cluster status: DOWN nodes FAILEDOVER resources\n");
        _shell.Write(List, $"{list}\n");
        for (var i = 0; i < 3; i++)
            await _shell.RunAsync("$utils/watch_cluster.sh CLUSTER1");
        Assert.Equal([$"mail -s [!ACTION!] CM Alert Message From CLUSTER1 {told}"], Mails);

        _shell.Write(List, "EMAILlist=b@example.com\nTEXTlist=555@example.com\n");
        for (var i = 0; i < 3; i++)
            await _shell.RunAsync("$utils/watch_cluster.sh CLUSTER1");
        Assert.Equal("mail -s [!ACTION!] CM Alert Message From CLUSTER1 555@example.com", Mails[^1]);
        Assert.InRange(Mails.Length, 2, 3);
    }

    [Fact]
    public async Task SendAlert_TextMessagesFail_OnlyTheyAreSentAgain()
    {
        const string Call = ". $utils/send_alert.sh; send_alert S B";
        _shell.Write(List, "EMAILlist=a@example.com\nTEXTlist=555@example.com\n");
        _shell.StandIn("mail", "[ \"$3\" != 555@example.com ]");
        Assert.Equal(1, (await _shell.RunAsync(Call)).ExitCode);
        _shell.StandIn("mail");
        Assert.True((await _shell.RunAsync(Call)).Succeeded);
        Assert.True((await _shell.RunAsync(Call)).Succeeded);
        Assert.Equal(["mail -s S a@example.com", "mail -s S 555@example.com", "mail -s S 555@example.com"], Mails);
    }

    /// <summary>A full disk leaves the file of the last alert empty.</summary>
    [Fact]
    public async Task SendAlert_TimeCouldNotBeWritten_TheTimeOfTheFileCounts()
    {
        Assert.True((await _shell.RunAsync(Test)).Succeeded);
        Assert.True((await _shell.RunAsync(": >$VARdir/cm_alert.timefile;" + Test)).Succeeded);
        Assert.Single(Mails);
        Assert.True((await _shell.RunAsync("touch -d '5 hours ago' $VARdir/cm_alert.timefile;" + Test)).Succeeded);
        Assert.Equal(2, Mails.Length);
    }

    [Fact]
    public async Task SendAlert_ListOfNoUse_RootIsToldAllTheSame()
    {
        _shell.Write(List, "export EMAILlist=\"root\nexit 0");
        var result = await _shell.RunAsync(". $utils/send_alert.sh; send_alert S B");
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("is not good shell", result.Output, StringComparison.Ordinal);
        Assert.Equal("mail -s S root\n", _shell.Calls);
    }

    [Theory]
    [InlineData("UNIXMAILPROGRAM=absent;", "install a mail program")]
    [InlineData("ALERTTIMESPANHOURS=four;", "set it to a number of hours")]
    [InlineData("VARdir=/proc/absent;", "set VARdir")]
    public async Task SendAlert_BadSetting_FailsWithTheRemedy(string setting, string expected)
    {
        var result = await _shell.RunAsync(setting + Test);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains(expected, result.Output, StringComparison.Ordinal);
        Assert.Equal("", _shell.Calls);
    }

    [Fact]
    public async Task WatchCluster_Healthy_NobodyIsToldAndTheListIsThere()
    {
        _shell.StandInServer("  Cluster status: HEALTHY\n");
        var result = await _shell.RunAsync("$utils/watch_cluster.sh");
        Assert.True(result.Succeeded, result.Output);
        Assert.Contains("All cluster nodes and resources are healthy", result.Output, StringComparison.Ordinal);
        Assert.Equal("drcm_server --client --command=cm_stat\n", _shell.Calls);
        Assert.NotEmpty(_shell.Read(List));
    }

    [Fact]
    public async Task WatchCluster_NodeDown_ReportIsMailedOnceUnderTheClustersName()
    {
        _shell.Write(
            "my_cluster_conf/my_cluster_info.sh",
            "export CLUSTER_NAME=\"NFS-CLUSTER1\"\n[ -n \"$NOT_SET\" ] && true\n"
        );
        _shell.StandInServer(
            "  Node status: Cluster has 1 node DOWN\n  Cluster status: DOWN nodes FAILEDOVER resources\n"
        );
        Assert.True((await _shell.RunAsync("$utils/watch_cluster.sh '' '' 'call the office'")).Succeeded);
        Assert.True((await _shell.RunAsync("$utils/watch_cluster.sh")).Succeeded);
        Assert.Equal(
            1,
            _shell.Calls.Split('\n').Count(l => l == "mail -s [!ACTION!] CM Alert Message From NFS-CLUSTER1 root")
        );
        Assert.Equal(
            "call the office\n\n  Node status: Cluster has 1 node DOWN\n  Cluster status: "
                + "DOWN nodes FAILEDOVER resources\n",
            _shell.Read("mails")
        );
    }

    /// <summary>An upgrade keeps an edited <c>send_alert.sh</c>. The original's file defines only the
    /// function.</summary>
    [Fact]
    public async Task WatchCluster_SendAlertOfOld_TellsByIt()
    {
        Directory.CreateDirectory(_shell["utils"]);
        foreach (var name in new[] { "watch_cluster.sh", "utils_include.sh" })
            File.Copy(Path.Combine(UtilityShell.Utilities, name), _shell[$"utils/{name}"]);
        _shell.Write("utils/send_alert.sh", "send_alert() { mail -s \"$1\" edited <<<\"$2\"; }\n");
        _shell.StandInServer("  Cluster status: DOWN nodes FAILEDOVER resources\n");
        var result = await _shell.RunAsync("bash $dir/utils/watch_cluster.sh CLUSTER1");
        Assert.True(result.Succeeded, result.Output);
        Assert.Contains(
            "mail -s [!ACTION!] CM Alert Message From CLUSTER1 edited\n",
            _shell.Calls,
            StringComparison.Ordinal
        );
        Assert.Equal("  Cluster status: DOWN nodes FAILEDOVER resources\n", _shell.Read("mails"));
    }

    [Fact]
    public async Task WatchCluster_NoServer_IsAnAlertToo()
    {
        Assert.True((await _shell.RunAsync("$utils/watch_cluster.sh")).Succeeded);
        Assert.Contains("/bin/drcm_server not found; install it", _shell.Read("mails"), StringComparison.Ordinal);
    }
}
