using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host.Scripts;

/// <summary>Two hosts for all tests of a class; on the first, scripts find stand-ins for programs that this machine
/// does not have. Each notes in <c>/run/calls</c> how it was called. A test restores the host, except for directories
/// that the next test recreates.</summary>
public sealed class ScriptHost : IAsyncLifetime
{
    private TestNetwork? _network;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public TestHost First => Network.Hosts[0];

    public TestHost Second => Network.Hosts[1];

    private TestNetwork Network
    {
        get
        {
            Assert.SkipUnless(_network is not null, TestNetwork.WhyUnavailable);
            return _network!;
        }
    }

    private string Programs => Path.Combine(First.SharedDirectory, "bin");

    public async ValueTask InitializeAsync()
    {
        if (TestNetwork.IsAvailable)
            _network = await TestNetwork.CreateAsync(2, Test);
    }

    public async ValueTask DisposeAsync()
    {
        if (_network is not null)
            await _network.DisposeAsync();
    }

    /// <summary>A program that notes how it was called, then does <paramref name="text"/>.</summary>
    public void StandIn(string name, string text)
    {
        Directory.CreateDirectory(Programs);
        ProgramFile.Write(Path.Combine(Programs, name), $"#!/bin/bash\necho \"{name} $*\" >>/run/calls\n{text}\n");
    }

    /// <summary>Runs a script of this repository by its name.</summary>
    public Task<ToolResult> RunAsync(string script, params string[] arguments) =>
        First.RunAsync(
            [
                "env",
                $"PATH={Programs}:/usr/sbin:/usr/bin:/sbin:/bin",
                "DRCM_ANSWER_SECONDS=2",
                ResourceScripts.PathOf(script),
                .. arguments,
            ],
            Test
        );

    public async Task MustAsync(string script, params string[] arguments)
    {
        var result = await RunAsync(script, arguments);
        Assert.True(result.ExitCode == 0, result.Output);
    }

    /// <summary>Runs a script that has to exit with 1 and print <paramref name="expected"/>.</summary>
    public async Task MustFailAsync(string expected, string script, params string[] arguments)
    {
        var result = await RunAsync(script, arguments);
        Assert.Contains(expected, result.Output, StringComparison.Ordinal);
        Assert.Equal(1, result.ExitCode);
    }

    /// <summary>Runs a shell that finds stand-ins and scripts by their names, and returns its output. One shell for
    /// many steps is faster than one for each step.</summary>
    public Task<string> ScenarioAsync(string text) =>
        ShellAsync($"PATH={Programs}:{ResourceScripts.Directory}:/usr/sbin:/usr/bin:/sbin:/bin\n{text}");

    /// <summary>Output of a shell on the first host.</summary>
    public async Task<string> ShellAsync(string text)
    {
        var result = await First.RunAsync(["bash", "-c", text], Test);
        Assert.True(result.ExitCode == 0, result.Output);
        return result.Output;
    }

    /// <summary>The devices that have the address, with its length.</summary>
    public async Task<string> HoldersAsync(string address) =>
        (await ShellAsync($"ip -o addr show to {address} | awk '{{ print $2, $4 }}'")).TrimEnd();
}
