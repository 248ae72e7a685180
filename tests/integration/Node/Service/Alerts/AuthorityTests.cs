using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Threading.Channels;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Membership;
using Drcm.Node.Host.Files;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Service.Alerts;

/// <summary>Which certificate authorities a daemon trusts, and when it reads them.</summary>
[Calm]
public sealed class AuthorityTests : IDisposable
{
    private readonly TestCertificates _certificates = new();
    private readonly TemporaryDirectory _files = new();
    private readonly LoopbackCluster _cluster = new();
    private readonly TcpListener _receiver = new(IPAddress.Loopback, 0);

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _cluster.Dispose();
        _receiver.Dispose();
        _files.Dispose();
        _certificates.Dispose();
    }

    [Theory]
    [InlineData("SSL_CERT_FILE={0}/site.pem", true)]
    [InlineData("SSL_CERT_DIR=/nowhere:{0}", true)]
    [InlineData("", false)]
    public async Task Webhook_ByHttps_ArrivesOnlyIfTheHostTrustsTheAuthority(string variable, bool isTrusted)
    {
        _files.Write("site.pem", _certificates.AuthorityPem);
        await StartAsync(variable.Replace("{0}", _files.Root, StringComparison.Ordinal));
        var receiving = ReceiveAsync();

        var told = await _cluster.RunAsync(1, ["alerts", "test"], Test);

        Assert.Equal(isTrusted ? "POST /hook HTTP/1.1" : null, await receiving);
        Assert.Equal(isTrusted, told.Exit == 0);
        Assert.Equal(!isTrusted, $"{told.Output}{told.Errors}".Contains("certificate", StringComparison.Ordinal));
        Assert.False(_certificates.WasAsked);
    }

    [Fact]
    public async Task Authorities_AreReadForTheFirstAlert_AndNotForTheLog()
    {
        var site = _files.Write("site.pem", _certificates.AuthorityPem);
        var marker = _files.Write("marker.pem", "read by the test");
        var read = Channel.CreateUnbounded<string>();
        using var watcher = new FileSystemWatcher(_files.Root, "*.pem") { NotifyFilter = NotifyFilters.LastAccess };
        watcher.Changed += (_, file) => read.Writer.TryWrite(file.FullPath);
        watcher.EnableRaisingEvents = true;

        await StartAsync($"SSL_CERT_FILE={site}");
        await File.ReadAllTextAsync(marker, Test);
        Assert.Equal(marker, await read.Reader.ReadAsync(Test));

        await Task.WhenAll(ReceiveAsync(), _cluster.RunAsync(1, ["alerts", "test"], Test));
        Assert.Equal(site, await read.Reader.ReadAllAsync(Test).FirstAsync(path => path != marker, Test));
    }

    [Fact]
    public void In_ADirectoryWithCopiesKeysAndDamage_FindsEachAuthorityOnce()
    {
        static string Block(string label) => $"-----BEGIN {label}-----\nAAAA\n-----END {label}-----\n";
        _files.Write(
            "bundle.crt",
            $"# comment\n{Block("CERTIFICATE")}{Block("PRIVATE KEY")}{_certificates.AuthorityPem}\n"
        );
        File.CreateSymbolicLink(_files["1a2b.0"], _files["bundle.crt"]);
        File.CreateSymbolicLink(_files["3c4d.0"], _files["removed.pem"]);

        var found = HostAuthorities.In([_files.Root, _files["missing"]], [_files["missing.pem"]]);

        Assert.Equal("CN=authority of a test", Assert.Single(found).Subject);
    }

    private async Task StartAsync(string variable)
    {
        _receiver.Start();
        var daemon = _files.Write(
            "drcmd",
            $"#!/bin/sh\n{variable} exec {TestPrograms.Daemon} \"$@\"\n",
            isProgram: true
        );
        var row = $"webhook, url=https://{_receiver.LocalEndpoint}/hook, severity=critical";
        _cluster.Start(1, $"{_cluster.Text([1])}[CM_ALERTS]\n{row}\n", daemon);
        await _cluster.UntilAtHomeAsync(1, [1], Test);
    }

    /// <returns>The first line of the request; null: the daemon has refused the certificate.</returns>
    private async Task<string?> ReceiveAsync()
    {
        using var client = await _receiver.AcceptTcpClientAsync(Test);
        await using var stream = new SslStream(client.GetStream());
        try
        {
            var options = new SslServerAuthenticationOptions { ServerCertificate = _certificates.Relay };
            await stream.AuthenticateAsServerAsync(options, Test);
            using var reader = new StreamReader(stream, leaveOpen: true);
            if (await reader.ReadLineAsync(Test) is not { } line)
                return null;
            await stream.WriteAsync("HTTP/1.1 204 No Content\r\n\r\n"u8.ToArray(), Test);
            await reader.ReadToEndAsync(Test);
            return line;
        }
        catch (Exception e) when (e is IOException or AuthenticationException)
        {
            return null;
        }
    }
}
