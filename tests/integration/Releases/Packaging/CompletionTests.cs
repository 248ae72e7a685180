using Drcm.Cli;
using Drcm.Cli.Help.Completion;
using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>Shell completion in a real bash. The completions come from the tree of commands.</summary>
public sealed class CompletionTests
{
    /// <summary>A command line up to the cursor, and the completions for it.</summary>
    private static readonly (string Line, string Offered)[] Cases =
    [
        ("drcm mainte", "maintenance"),
        ("drcm maintenance ", "on off"),
        ("drcm node standby ", "alpha beta"),
        ("drcm node standby b", "beta"),
        ("drcm resource move ip:w", "web"),
        ("drcm resource move ip:web ", "alpha beta"),
        ("drcm resource move --wait ip:web ", "alpha beta"),
        ("drcm resource move --for 1h ip:web ", "alpha beta"),
        ("drcm resource stop g", "group:web"),
        ("drcm resource stop w", "web"),
        ("drcm resource clear web --on ", "alpha beta"),
        ("drcm maintenance on alpha b", "beta"),
        ("drcm postgres switchover ", "shop"),
        ("drcm postgres switchover shop ", "alpha beta"),
        ("drcm sync ", "status run"),
        ("drcm sync run ", "wiki"),
        ("drcm logs ch", "check:proxy"),
        ("drcm import keepalived try", "try.sh"),
        ("drcm import keepalived alpha=a.conf beta=try", "try.sh"),
        ("drcm audit --format ", "table json csv"),
        ("drcm events --node a", "alpha"),
        ("drcm events --since ", ""),
        ("drcm log ins", "inspect"),
        ("drcm audit --out", "--outages"),
        ("drcm status --w", "--watch"),
        ("drcm nosuch ", ""),
    ];

    private const string Config = """
        [CM_SERVER]
        [CM_POSTGRES]
        shop, 17/main, nodes=all
        [CM_SERVICES]
        web, nginx
        [CM_IPADDRS]
        web, 192.0.2.50
        [CM_GROUPS]
        web, ip:web, service:web, nodes=all
        [CM_CHECKS]
        proxy, service haproxy
        [CM_REPLICATION]
        wiki, group:web, /srv/wiki, mirror
        [CM_NODE]
        nodename = alpha
        hostname = alpha
        keep_alive_ip = 192.0.2.1
        [CM_NODE]
        nodename = beta
        hostname = beta
        keep_alive_ip = 192.0.2.2
        """;

    [Fact]
    public async Task Bash_CommandLines_OfferWhatFits()
    {
        using var directory = new TemporaryDirectory();
        var config = directory.Write("cm.cfg", Config);
        foreach (var list in "nodes places resources databases replications checks".Split(' '))
        {
            var names = await RunCommand.ToEndAsync(
                ["completion", list, "--config", config],
                TestContext.Current.CancellationToken
            );
            directory.Write(list, names.Output);
        }
        var script =
            BashScript.Of(DrcmCommand.Create())
            + """
                cd "${0%/*}"
                drcm() { cat "$2"; }
                for COMP_LINE in "$@"; do COMP_POINT=${#COMP_LINE} COMPREPLY=(); _drcm; echo "${COMPREPLY[*]}"; done
                """;
        var result = await RunProgram.ToEndAsync(
            "/bin/bash",
            [directory.Write("try.sh", script), .. Cases.Select(c => c.Line)],
            TestContext.Current.CancellationToken,
            ("COMP_WORDBREAKS", " :=")
        );

        Assert.Equal("", result.Errors);
        Assert.Equal(
            Cases.Select(c => $"{c.Line}> {c.Offered}"),
            Cases.Zip(result.Output.Split('\n'), (c, offered) => $"{c.Line}> {offered}")
        );
    }

    [Fact]
    public void Zsh_EveryCommand_HasItsFunctionAndItsOptions()
    {
        var script = ZshScript.Of(DrcmCommand.Create());

        Assert.All(CommandTree.Of(DrcmCommand.Create()), e =>
            Assert.Contains($"\n_{e.Path.Replace(' ', '_')}() {{\n", script, StringComparison.Ordinal)
        );
        Assert.All(
            CommandTree.Of(DrcmCommand.Create()).SelectMany(e => e.Options).SelectMany(CommandTree.Spellings),
            spelling => Assert.Contains($"'{spelling}[", script, StringComparison.Ordinal)
        );
    }
}
