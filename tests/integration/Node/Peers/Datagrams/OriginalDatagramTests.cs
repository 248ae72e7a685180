using Drcm.Node.Peers.Datagrams;
using Xunit;

namespace Drcm.Integration.Tests.Node.Peers.Datagrams;

/// <summary>Datagrams as the DataReel Cluster Manager 1.41 lays them out, byte by byte.</summary>
public sealed class OriginalDatagramTests
{
    private const string Hash = "da39a3ee5e6b4b0d3255bfef95601890afd80709";

    private static readonly byte[] KeepAlive =
    [
        0xfe,
        0xfe,
        0x10,
        0x10,
        0,
        0,
        0,
        0,
        0xdc,
        0x05,
        0,
        0,
        3,
        0,
        0,
        0,
        .. Encoding.ASCII.GetBytes(Hash),
    ];

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    [InlineData(2, false)]
    [InlineData(3, true)]
    [InlineData(4, false)]
    [InlineData(9, false)]
    public void TryRead_EachCommand_TellsItsDaemonFromItsClient(byte command, bool isOfDaemon)
    {
        byte[] datagram = [.. KeepAlive[..12], command, .. KeepAlive[13..]];

        Assert.True(OriginalDatagram.TryRead(datagram, out var read, out var hash));
        Assert.Equal((OriginalCommand)command, read);
        Assert.Equal(Hash, hash);
        Assert.Equal(isOfDaemon, OriginalDatagram.IsOfDaemon(read));
    }

    [Fact]
    public void TryRead_OtherSizesAndMarks_AreSomethingElse()
    {
        for (var length = 0; length < KeepAlive.Length; length++)
            Assert.False(OriginalDatagram.TryRead(KeepAlive.AsSpan(0, length), out _, out _));
        Assert.False(OriginalDatagram.TryRead([.. KeepAlive, 0], out _, out _));
        for (var at = 0; at < 4; at++)
        {
            var other = KeepAlive.ToArray();
            other[at] ^= 1;
            Assert.False(OriginalDatagram.TryRead(other, out _, out _));
        }
    }

    [Fact]
    public void TryRead_AnyHash_NeverThrows()
    {
        byte[] datagram = [.. KeepAlive[..16], .. Enumerable.Range(0, 40).Select(n => (byte)(n * 7))];

        Assert.True(OriginalDatagram.TryRead(datagram, out _, out var hash));
        Assert.Equal(40, hash.Length);
    }

    [Fact]
    public void Of_KeepAlive_IsWhatTheOriginalSends() =>
        Assert.Equal(KeepAlive, OriginalDatagram.Of(OriginalCommand.KeepAlive, Hash));
}
