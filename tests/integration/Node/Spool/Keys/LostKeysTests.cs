using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Spool.Keys;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Leases.KeepAlive;
using Xunit;

namespace Drcm.Integration.Tests.Node.Spool.Keys;

/// <summary>The file by which a recovered cluster refuses the hosts that it left behind.</summary>
public sealed class LostKeysTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly string _config;

    public LostKeysTests()
    {
        _config = Path.Combine(_directory.Root, "cm.cfg");
        Directory.CreateDirectory(AuthKeyRules.DirectoryOf(_config));
    }

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Keep_KeysOfSeveralRecoveries_NewestFourAreThereAfterARestartForNobodyElseToRead()
    {
        var keys = new LostKeys(_config);
        Assert.Null(keys.Codec);
        for (var i = 1; i <= 6; i++)
            keys.Keep(Recovery(i), [KeyOf(i)]);
        keys.Keep(Recovery(6), [KeyOf(7)]);

        var read = new LostKeys(_config);

        Assert.Equal([false, false, true, true, true, true, false], Enumerable.Range(1, 7).Select(i => Reads(read, i)));
        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite,
            File.GetUnixFileMode(AuthKeyRules.LostPathOf(_config))
        );
    }

    [Fact]
    public void Open_LinesOfALaterRelease_AreIgnored()
    {
        new LostKeys(_config).Keep(Recovery(1), [KeyOf(1)]);
        File.AppendAllText(AuthKeyRules.LostPathOf(_config), "2-n3-5 not/a=key\nmore words here\n\n");

        Assert.True(Reads(new LostKeys(_config), 1));
    }

    private static bool Reads(LostKeys keys, int number) =>
        keys.Codec!.TryDecode(
            new MessageCodec(KeyOf(number)).Encode(
                new AnswerMessage(new("n1"), new(1), new("n3"), new(1), 1, 1, AnswerKind.Withheld, [])
            ),
            out _,
            out _
        );

    private static Generation Recovery(int number) => new(number, new NodeId("n3"), new Incarnation(5));

    private static byte[] KeyOf(int number) => AuthKeys.Derive(Enumerable.Repeat((byte)number, 64).ToArray()).KeepAlive;
}
