using System.Net.Sockets;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Property.Tests.Configuration;
using Xunit;

namespace Drcm.Integration.Tests.Cli;

/// <summary>The demo with a production configuration. Stand-ins replace everything that the file names: a program that
/// records each call, files, and a loopback port.</summary>
[Timed]
public sealed class DemoOutsideTests : IDisposable
{
    private readonly TemporaryDirectory _outside = new();
    private readonly TcpListener _server = new(IPAddress.Loopback, 0);

    public DemoOutsideTests() => _server.Start();

    public void Dispose()
    {
        _server.Dispose();
        _outside.Dispose();
    }

    [Fact]
    public Task Demo_FileWithEveryKey_TouchesNothingOutside() => PlayAsync(EveryKey.Text(Program, _outside.Root, Port));

    /// <summary>In production, the owner of an exclusive application without a watchdog is fenced when it dies, and an
    /// alert is sent. The name of this application has characters that are special in paths and in a shell.</summary>
    [Fact]
    public Task Demo_FileWithFenceAgentsAndAlerts_CallsNeither() =>
        PlayAsync(
            $"""
            [CM_SERVER]
            [CM_APPLICATIONS]
            my 'db/1', root:root, true, true
            [CM_OPTIONS]
            application:my 'db/1', exclusive=yes
            [CM_ALERTS]
            exec, program={Program}
            [CM_NODE]
            nodename = alpha
            hostname = alpha.example.com
            keep_alive_ip = 127.0.0.11
            fence = {Program}, ip=127.0.0.7
            node_applications = my 'db/1'
            [CM_NODE]
            nodename = beta
            hostname = beta.example.com
            keep_alive_ip = 127.0.0.12
            fence = {Program}, ip=127.0.0.7
            node_backup_applications = alpha:my 'db/1'
            [CM_NODE]
            nodename = gamma
            hostname = gamma.example.com
            keep_alive_ip = 127.0.0.13
            witness = 1
            """
        );

    private string Program => _outside["program"];

    private int Port => ((IPEndPoint)_server.LocalEndpoint).Port;

    private async Task PlayAsync(string text)
    {
        _outside.Write("program", $"#!/bin/sh\necho \"$0 $*\" >>{_outside["called"]}\n", isProgram: true);
        foreach (var name in new[] { "watchdog", "template", "password", "secret", "key" })
            _outside.Write(name, "as before");
        foreach (var name in new[] { "source", "mount", "cron.d", "files", "other" })
            _outside.Make(name);
        var config = _outside.Write("cm.cfg", text);
        var before = Files();

        var result = await RunProgram.ToEndAsync(
            RunProgram.Drcm,
            ["demo", "--json", "--config", config],
            TestContext.Current.CancellationToken
        );

        Assert.Equal(before, Files());
        Assert.False(_server.Pending(), "a webhook, a mail relay or a collector of the file was called");
        Assert.True(result.Exit == 0, result.Errors);
    }

    /// <summary>Every path, with the text of each file.</summary>
    private string Files() =>
        string.Join(
            '\n',
            Directory
                .EnumerateFileSystemEntries(_outside.Root, "*", SearchOption.AllDirectories)
                .Order(StringComparer.Ordinal)
                .Select(path => File.Exists(path) ? $"{path}: {File.ReadAllText(path)}" : path)
        );
}
