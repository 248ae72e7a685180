using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Joining;

/// <summary><c>drcm config apply --with-files</c></summary>
[Calm]
public sealed class TravellingFileStories
{
    private const string Apply = "drcm config apply /run/next.cfg --with-files";

    [Fact]
    public async Task Apply_NewScriptAndAChangedTemplate_ArriveBeforeTheResourceStarts()
    {
        await using var site = await TwoNodesAsync();
        await site.MustAsync(
            1,
            """
            cd /etc/drcm; mkdir -m 750 own; install -m 710 resources/init.sh own/mail.sh; echo '# new' >crontabs/jobs1
            sed '/^web, web,/a mail, mail, /etc/drcm/own/mail.sh' cm.cfg >/run/next.cfg
            echo 'node_services = mail' >>/run/next.cfg
            """
        );

        var foreseen = await site.MustAsync(1, $"{Apply} --dry-run");
        await site.MustAsync(2, "test ! -e /etc/drcm/own; test ! -e /etc/drcm/crontabs/jobs1.drcm-old");
        var said = await site.MustAsync(1, Apply);

        Assert.Contains("node2 would get /etc/drcm/own/mail.sh\n", foreseen, StringComparison.Ordinal);
        Assert.Contains("keeps its own as /etc/drcm/crontabs/jobs1.drcm-old\n", said, StringComparison.Ordinal);
        Assert.DoesNotContain("Not every node has", said, StringComparison.Ordinal);
        var status = await site.UntilAsync(1, "mail runs", s =>
            s.Slots.Any(l => l is { Home: "node2", Phase: SlotPhase.Started })
        );
        Assert.Empty(status.Slots.Single(l => l.Home == "node2").Failures);
        Assert.Equal("750\n710\n", await site.MustAsync(2, "stat -c %a /etc/drcm/own /etc/drcm/own/mail.sh"));

        await site.MustAsync(1, $"echo '# newest' >/etc/drcm/crontabs/jobs1; {Apply}");

        Assert.Equal(
            "# newest\n# jobs of node1\n# new\n",
            await site.MustAsync(2, "cd /etc/drcm/crontabs; cat jobs1 jobs1.drcm-old jobs1.drcm-old.2")
        );
    }

    [Fact]
    public async Task Apply_FilesOfOtherAccounts_KeepTheirOwnersOrAreNamed()
    {
        await using var site = await TwoNodesAsync();
        await site.MustAsync(
            1,
            """
            cd /etc/drcm; install -d -m 750 -g daemon own
            install -m 750 -o bin -g daemon resources/init.sh own/known
            install -m 755 -o 54321 resources/init.sh own/open
            install -m 750 -g 54321 resources/init.sh own/closed
            { cat cm.cfg; echo '[CM_APPLICATIONS]'; } >/run/next.cfg
            for name in known open closed; do echo "$name, root:root, $PWD/own/$name, true"; done >>/run/next.cfg
            """
        );

        var said = await site.MustAsync(1, Apply);

        Assert.Contains("closed is not copied: node2 lacks the user or the group of", said, StringComparison.Ordinal);
        Assert.Equal(
            ". root:daemon\nknown bin:daemon\nopen root:root\n",
            await site.MustAsync(2, "cd /etc/drcm/own; stat -c '%n %U:%G' . *")
        );
    }

    [Fact]
    public async Task Apply_FilesThatMayNotTravel_AreNamedAndStayHere()
    {
        (string Path, string Why)[] files =
        [
            ("link", "it is a link"),
            ("linked/init.sh", "/etc/drcm/linked is a link"),
            ("pipe", "it is not a regular file"),
            ("setuid", "it has the setuid"),
            ("large", "it is larger than"),
            (".auth/extra", "a name in its path"),
            ("../outside", "a name in its path"),
            ("absent", "it does not exist"),
            ("blocked", "/etc/drcm/blocked is a link on node2"),
        ];
        await using var site = await TwoNodesAsync();
        await site.MustAsync(2, "ln -s /etc/elsewhere /etc/drcm/blocked");
        await site.MustAsync(
            1,
            $"""
            cd /etc/drcm; ln -s resources/init.sh link; ln -s resources linked; mkfifo pipe
            for name in setuid .auth/extra ../outside blocked; do cp resources/init.sh $name; done
            chmod u+s setuid; truncate -s 257K large
            cp cm.cfg /run/next.cfg; echo '[CM_APPLICATIONS]' >>/run/next.cfg
            printf '%s\n' {string.Join(' ', files.Select((f, i) => $"'a{i}, root:root, /etc/drcm/{f.Path}, true'"))} \
                >>/run/next.cfg
            """
        );
        const string list = "find /etc/drcm /etc/outside /etc/elsewhere ! -name 'cm.cfg*' 2>&1 | sort";
        var before = await site.MustAsync(2, list);

        var said = await site.MustAsync(1, Apply);

        Assert.All(files, f => Assert.Contains($"/{f.Path} is not copied: {f.Why}", said, StringComparison.Ordinal));
        Assert.Equal(before, await site.MustAsync(2, list));
    }

    [Fact]
    public async Task Apply_WithoutTheOptionOrRefused_CopiesNothing()
    {
        await using var site = await TwoNodesAsync();
        await site.MustAsync(1, "cd /etc/drcm; echo '# new' >crontabs/jobs1; { cat cm.cfg; echo '#'; } >/run/next.cfg");

        await site.MustAsync(1, "drcm config apply /run/next.cfg");
        var refused = await site.RunAsync(1, $"sed -i '/^http_port/a udpport = 5000' /run/next.cfg; {Apply}");

        Assert.Contains("cannot change udpport", refused.Output, StringComparison.Ordinal);
        Assert.Equal("# jobs of node1\n", site.Read(2, "crontabs/jobs1"));
    }

    private static async Task<JoinSite> TwoNodesAsync()
    {
        var site = await JoinSite.StartAsync(2, JoinSite.File);
        await site.Cluster.ReadyAsync(async () =>
        {
            await site.MustAsync(2, await site.InviteAsync());
            await site.UntilVotersAsync("node1", "node2");
        });
        return site;
    }
}
