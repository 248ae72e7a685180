using System.Security.Cryptography;
using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Node.Spool.Keys;
using Drcm.StateMachine.Configuration.HostChecks;
using Xunit;

namespace Drcm.Integration.Tests.Node.Spool.Keys;

/// <summary>Other readers of the key than the daemon, such as utilities of users other than root.</summary>
public sealed class KeyReadersTests : IDisposable
{
    /// <summary>A group that nobody belongs to. Only root can give a file to it.</summary>
    private const string SomeGroup = "4242";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    /// <summary>A group that may read the key may also read it during a rotation, because <c>drcmd ask</c> reads all
    /// three key files.</summary>
    [Calm]
    [Theory]
    [InlineData("640", "640 4242")]
    [InlineData("644", "640 4242")]
    [InlineData("600", "600 0")]
    public async Task Switch_KeyThatAGroupMayRead_ItsSuccessorToo(string mode, string after)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root gives files to groups");
        _directory.Make(".auth");
        var config = _directory["cm.cfg"];
        var key = AuthKeyRules.KeyPathOf(config);
        await File.WriteAllBytesAsync(key, new byte[AuthKeyRules.KeyLength], TestContext.Current.CancellationToken);
        await ShellAsync($"chgrp {SomeGroup} {key} && chmod {mode} {key}");

        var store = new AuthKeyStore(config, new byte[AuthKeyRules.KeyLength]);
        store.Take(RandomNumberGenerator.GetBytes(AuthKeyRules.KeyLength));
        store.Switch();

        Assert.Equal(after, await ShellAsync($"stat -c '%a %g' {key}"));
        Assert.Equal(after, await ShellAsync($"stat -c '%a %g' {key}.previous"));
    }

    private static async Task<string> ShellAsync(string command)
    {
        var result = await RunProgram.ToEndAsync("/bin/sh", ["-c", command], TestContext.Current.CancellationToken);
        Assert.Equal((0, ""), (result.Exit, result.Errors));
        return result.Output.Trim();
    }
}
