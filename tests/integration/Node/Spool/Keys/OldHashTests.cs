using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Spool.Keys;
using Drcm.StateMachine.Configuration.HostChecks;
using Xunit;

namespace Drcm.Integration.Tests.Node.Spool.Keys;

/// <summary>The hash by which a node recognises hosts that run the DataReel Cluster Manager.</summary>
public sealed class OldHashTests : IDisposable
{
    private static readonly byte[] Key = new byte[AuthKeyRules.KeyLength];

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    /// <summary>The DataReel Cluster Manager never checks whether the hash in the file matches the key.</summary>
    [Fact]
    public void OldHash_FileThatDoesNotFitTheKey_IsWhatTheOthersShow()
    {
        var shown = new string('7', AuthKeyRules.OldHashChars);

        var ring = RingWith($"{shown}  authkey\n");

        Assert.Equal(shown, ring.OldHash);
        Assert.True(ring.IsOldHash(shown));
        Assert.True(ring.IsOldHash(AuthKeyRules.OldHashOf(Key)));
        Assert.False(ring.IsOldHash(new string('8', AuthKeyRules.OldHashChars)));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("7777\n")]
    public void OldHash_NoFileOrAShortOne_IsThatOfTheKey(string? file) =>
        Assert.Equal(AuthKeyRules.OldHashOf(Key), RingWith(file).OldHash);

    private KeyRing RingWith(string? file)
    {
        _directory.Make(".auth");
        var config = _directory["cm.cfg"];
        if (file is not null)
            File.WriteAllText(AuthKeyRules.HashPathOf(config), file);
        return new KeyRing(new AuthKeyStore(config, Key));
    }
}
