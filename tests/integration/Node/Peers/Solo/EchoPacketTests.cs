using System.Net.Sockets;
using Drcm.Node.Host.Network;
using Xunit;

namespace Drcm.Integration.Tests.Node.Peers.Solo;

public sealed class EchoPacketTests
{
    private static readonly byte[] Nonce = [.. Enumerable.Range(1, EchoPacket.NonceBytes).Select(i => (byte)i)];

    private static readonly byte[] Mac = [2, 0, 0, 0x88, 0, 11];

    private static byte[] Reply(byte[] request)
    {
        var reply = (byte[])request.Clone();
        reply[0] = request[0] == 8 ? (byte)0 : (byte)129;
        return reply;
    }

    [Fact]
    public void NonceOf_ReplyOfEitherFamily_TheNonceOfTheRequest()
    {
        Assert.Equal(
            Nonce,
            EchoPacket.NonceOf(
                Reply(EchoPacket.Request(AddressFamily.InterNetwork, 7, Nonce)),
                AddressFamily.InterNetwork,
                hasIpHeader: false
            )
        );
        Assert.Equal(
            Nonce,
            EchoPacket.NonceOf(
                Reply(EchoPacket.Request(AddressFamily.InterNetworkV6, 7, Nonce)),
                AddressFamily.InterNetworkV6,
                hasIpHeader: false
            )
        );
        byte[] raw = [0x46, .. new byte[23], .. Reply(EchoPacket.Request(AddressFamily.InterNetwork, 7, Nonce))];
        Assert.Equal(Nonce, EchoPacket.NonceOf(raw, AddressFamily.InterNetwork, hasIpHeader: true));
    }

    [Fact]
    public void NonceOf_RequestsAndPiecesAndGarbage_None()
    {
        var request = EchoPacket.Request(AddressFamily.InterNetwork, 7, Nonce);
        Assert.Empty(EchoPacket.NonceOf(request, AddressFamily.InterNetwork, hasIpHeader: false).ToArray());
        Assert.Empty(EchoPacket.NonceOf(Reply(request), AddressFamily.InterNetworkV6, hasIpHeader: false).ToArray());
        var random = new Random(1);
        for (var length = 0; length < 64; length++)
        {
            var bytes = new byte[length];
            random.NextBytes(bytes);
            if (length > 0 && bytes[0] == 0)
                bytes[0] = 1;
            Assert.Empty(EchoPacket.NonceOf(bytes, AddressFamily.InterNetwork, hasIpHeader: false).ToArray());
            _ = EchoPacket.NonceOf(bytes, AddressFamily.InterNetwork, hasIpHeader: true);
        }
    }

    [Fact]
    public void Answers_OfArp_OnlyToThisQuestionAndThisInterface()
    {
        var (asked, own) = (IPAddress.Parse("10.88.0.1"), IPAddress.Parse("10.88.0.11"));
        byte[] Answer(string to, string targetMac, string operation = "0002") =>
            Convert.FromHexString(
                "02000088000B"
                    + "020000880001"
                    + "0806"
                    + "000108000604"
                    + operation
                    + "020000880001"
                    + "0A580001"
                    + targetMac
                    + to
            );
        Assert.True(AnnouncementFrames.Answers(asked, Mac, own, Answer("0A58000B", "02000088000B")));
        Assert.True(AnnouncementFrames.Answers(asked, Mac, IPAddress.Any, Answer("00000000", "02000088000B")));
        // None of these is a valid answer: one to an earlier sample, one to another host, an announcement, one about
        // another address, and a truncated packet.
        Assert.False(AnnouncementFrames.Answers(asked, Mac, IPAddress.Any, Answer("0A58000B", "02000088000B")));
        Assert.False(AnnouncementFrames.Answers(asked, Mac, own, Answer("0A58000B", "02000088000C")));
        Assert.False(AnnouncementFrames.Answers(asked, Mac, own, Answer("0A58000B", "02000088000B", "0001")));
        Assert.False(
            AnnouncementFrames.Answers(IPAddress.Parse("10.88.0.2"), Mac, own, Answer("0A58000B", "02000088000B"))
        );
        Assert.False(AnnouncementFrames.Answers(asked, Mac, own, Answer("0A58000B", "02000088000B").AsSpan(0, 41)));
    }
}
