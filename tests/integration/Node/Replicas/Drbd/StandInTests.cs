using System.Diagnostics;
using System.Text.RegularExpressions;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Drbd;

/// <summary>The stand-in for DRBD answers as the real programs did on two hosts with DRBD 8.4.</summary>
public sealed class StandInTests
{
    private const string Own = "h1";
    private const string Peer = "h2";

    [Theory]
    [InlineData("03-resync-running.h1", "h1/role=Primary", "h2/disk=Inconsistent")]
    [InlineData("04-connected-primary.h1", "h1/role=Primary")]
    [InlineData("04-connected-primary.h2", "h2/role=Primary")]
    [InlineData("05-peer-dead.h2", "h1/role=Primary", "h2/off=")]
    [InlineData("06-resync-after-return.h1", "h2/role=Primary", "h1/disk=Inconsistent")]
    [InlineData("07-cut-both-primary.h1", "h1/role=Primary", "h2/role=Primary", "cut=")]
    [InlineData("08-split-brain.h1", "h1/role=Primary", "h2/role=Primary", "split=")]
    public void Ask_StateOfACapture_AnswersAsCaptured(string capture, params string[] state)
    {
        using var hosts = Hosts(state);
        string[] questions =
        [
            "drbdadm role r0",
            "drbdadm cstate r0",
            "drbdadm dstate r0",
            "drbdsetup events2 --now r0",
        ];
        var captured = File.ReadAllText(Path.Combine(DrbdHosts.TestData, "captured", $"{capture}.txt"));
        foreach (var question in questions)
            Assert.Equal(AnswerIn(captured, question), Run(hosts, question));
    }

    /// <summary>Numbers differ with every write.</summary>
    [Theory]
    [InlineData("40-frozen.h1", "h1/role=Primary", "cut=", "handler=exit 1")]
    [InlineData("41-peer-outdated.h1", "h1/role=Primary", "cut=", "handler=exit 4", "h1/peer-disk=Outdated")]
    public void Ask_PeerIsLost_HasTheFieldsOfTheCapture(string capture, params string[] state)
    {
        using var hosts = Hosts(state);
        const string question = "drbdsetup events2 --now --statistics r0";
        var captured = File.ReadAllText(Path.Combine(DrbdHosts.TestData, "captured", $"{capture}.txt"));
        Assert.Equal(WithoutNumbers(AnswerIn(captured, question)), WithoutNumbers(Run(hosts, question)));

        static string WithoutNumbers(string text) =>
            Regex.Replace(
                text,
                "(?<=read|written|al-writes|pending|sent|out-of-sync|blocked):\\w+",
                ":",
                RegexOptions.None,
                TimeSpan.FromSeconds(1)
            );
    }

    /// <summary>Messages and exit codes of DRBD 8.4.11 (drbd-utils 9.22).</summary>
    [Theory]
    [InlineData(
        "0: State change failed: (-1) Multiple primaries not allowed by config\n"
            + "Command 'drbdsetup-84 primary 0' terminated with exit code 11\n[exit 11]",
        "h2/role=Primary"
    )]
    [InlineData(
        "0: State change failed: (-2) Need access to UpToDate data\nCommand 'drbdsetup-84 primary 0' terminated with "
            + "exit code 17\n[exit 17]",
        "h1/disk=Outdated"
    )]
    [InlineData("[exit 0]", "h2/role=Primary", "cut=")]
    public void Primary_OtherPrimaryOutdatedAndCutOff_AnswersAsCaptured(string expected, params string[] state)
    {
        using var hosts = Hosts(state);
        Assert.Equal(expected, Run(hosts, "drbdadm primary r0"));
    }

    private static DrbdHosts Hosts(string[] state)
    {
        var hosts = new DrbdHosts(Own, Peer);
        foreach (var part in state)
            hosts[part.Split('=')[0]] = part.Split('=')[1];
        return hosts;
    }

    private static string AnswerIn(string captured, string question)
    {
        var answer = captured[(captured.IndexOf($"$ {question}\n", StringComparison.Ordinal) + question.Length + 3)..];
        const string end = "[exit 0]";
        return answer[..(answer.IndexOf(end, StringComparison.Ordinal) + end.Length)];
    }

    private static string Run(DrbdHosts hosts, string command)
    {
        var start = new ProcessStartInfo("sh", ["-c", $"{hosts.Programs}/{command} 2>&1; echo \"[exit $?]\""])
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
            Environment = { ["DRBD_HOST"] = Own },
        };
        using var process = Process.Start(start)!;
        return process.StandardOutput.ReadToEnd().TrimEnd();
    }
}
