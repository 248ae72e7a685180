using System.Net.Security;
using System.Net.Sockets;
using Drcm.StateMachine.Configuration.Model;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Joining;

/// <summary>Only the host with a good token gets the key, and only the node that has made it gets the token.</summary>
[Calm]
public sealed class TokenStories
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Join_WrongTokens_AreEventsAndFiveEndTheInvitation()
    {
        await using var site = await JoinSite.StartAsync(2, JoinSite.File);
        Assert.False(await AnswersAsync(site));
        var line = await site.InviteAsync();
        Assert.True(await AnswersAsync(site));

        for (var tried = 0; tried < 5; tried++)
            await site.RefusedAsync(2, Mistyped(line, 40), "the token is wrong");

        await site.RefusedAsync(2, line, "does not answer a join");
        Assert.False(await AnswersAsync(site));
        var events = await site.EventsAsync("join.refused");
        Assert.Equal(Enumerable.Repeat("10.88.0.12", 5), events.Select(e => e.Detail));
        Assert.Contains("all its invitations have ended", events[^1].Reason, StringComparison.Ordinal);
        var next = await site.InviteAsync();
        await site.RefusedAsync(2, line, "the token has ended after 5 wrong tokens");
        await site.MustAsync(2, next);
    }

    [Fact]
    public async Task Join_UsedToken_IsRefused()
    {
        await using var site = await JoinSite.StartAsync(3, JoinSite.File);
        var line = await site.InviteAsync();
        await site.MustAsync(2, "echo old >/etc/drcm/cm.cfg");
        await site.RefusedAsync(2, line, "add --yes");

        await site.RefusedAsync(3, line, "the token was used by another host");
        await site.MustAsync(2, $"{line} --yes");
        await site.RefusedAsync(3, line, "does not answer a join");
        await site.InviteAsync();
        await site.RefusedAsync(3, line, "the token was used already");

        Assert.Equal(["10.88.0.13", "10.88.0.13"], (await site.EventsAsync("join.refused")).Select(e => e.Detail));
    }

    [Fact]
    public async Task Join_GoodTokenFromAPortOfAnyUser_GetsNoKey()
    {
        await using var site = await JoinSite.StartAsync(2, JoinSite.File);
        await using var link = new LossyLink(site[1], _ => Loss.Nothing, isRoot: false);
        var line = await site.InviteAsync();

        await site.RefusedAsync(2, link.Line(line), "the token was not sent by root");

        Assert.Empty(await site.EventsAsync("join.admitted"));
        Assert.Single(await site.EventsAsync("join.refused"));
        await site.MustAsync(2, line);
    }

    [Fact]
    public async Task Join_LateToken_IsRefused()
    {
        await using var site = await JoinSite.StartAsync(2, JoinSite.File);
        var line = await site.InviteAsync(options: "--for 1s");
        await site.Cluster.UntilAsync("the invitation has ended", async _ => !await AnswersAsync(site), Test);

        await site.RefusedAsync(2, line, "does not answer a join");
        await site.InviteAsync();
        await site.RefusedAsync(2, line, "the token has expired");

        Assert.Single(await site.EventsAsync("join.refused"));
        var longer = await site.RunAsync(1, "drcm node invite --for 16m");
        Assert.Contains("at most 15 minutes", longer.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Join_AnotherClusterAtTheAddress_DoesNotGetTheToken()
    {
        await using var site = await JoinSite.StartAsync(3, JoinSite.File);
        await site.MustAsync(3, "drcm cluster init");
        await site.InviteAsync();
        var line = (await site.InviteAsync(3)).Replace("10.88.0.13", "10.88.0.11", StringComparison.Ordinal);

        var said = await site.RefusedAsync(2, line, "is not the node that has made this token");

        Assert.DoesNotContain(line.Split(' ')[4], said, StringComparison.Ordinal);
        // A token that arrives is one of these events.
        Assert.Empty(await site.EventsAsync("join.refused"));
        Assert.Empty(await site.EventsAsync("join.admitted"));
    }

    [Fact]
    public async Task Join_WordsInTheWrongOrderOrCut_TheMessageHasNoToken()
    {
        await using var site = await JoinSite.StartAsync(2, JoinSite.File);
        var token = (await site.InviteAsync()).Split(' ')[4];

        string[] said =
        [
            await site.RefusedAsync(2, $"drcm node join {token} 10.88.0.11", "ADDRESS is not an IP address"),
            await site.RefusedAsync(2, $"drcm node join 10.88.0.11 {token[..^1]}", "TOKEN is not the 44 characters"),
            await site.RefusedAsync(2, $"drcm node join n2 10.88.0.11 {token}", "a word too many"),
            await site.RefusedAsync(2, "drcm node join 10.88.0.11 - </dev/zero", "TOKEN is not the 44 characters"),
        ];

        Assert.All(said, text => Assert.DoesNotContain(token[..20], text, StringComparison.Ordinal));
    }

    /// <param name="fromEnd">The last 21 characters are the pin; the secret is before them.</param>
    private static string Mistyped(string line, int fromEnd) =>
        $"{line[..^fromEnd]}{(line[^fromEnd] == 'x' ? 'y' : 'x')}{line[^(fromEnd - 1)..]}";

    /// <summary>Whether node1 shows a certificate to a new host.</summary>
    private static async Task<bool> AnswersAsync(JoinSite site)
    {
        using var socket = site[2].OpenSocket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(new IPEndPoint(site[1].Address, ConfigDefaults.Port), Test);
        await socket.SendAsync("J"u8.ToArray(), Test);
        await using var tls = new SslStream(new NetworkStream(socket));
        var failure = await Record.ExceptionAsync(() =>
            tls.AuthenticateAsClientAsync(new() { TargetHost = "x" }, Test)
        );
        // No authority has signed the certificate. Without one, the connection just ends.
        return failure is System.Security.Authentication.AuthenticationException;
    }
}
