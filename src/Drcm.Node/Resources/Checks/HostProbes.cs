using System.Buffers;
using System.Net.Http;
using System.Net.Http.Headers;
using System.Net.Sockets;
using Drcm.Node.Host.Files;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Nodes;

namespace Drcm.Node.Resources.Checks;

/// <summary>A check that only a later release can make.</summary>
internal sealed class UnknownProbe(string target) : Probe
{
    public override ValueTask<CheckResult> CheckAsync(CancellationToken cancellationToken) =>
        new(new CheckResult($"this release cannot check {target}"));
}

/// <summary>A port accepts connections.</summary>
internal sealed class TcpProbe(string endpoint) : Probe
{
    public override async ValueTask<CheckResult> CheckAsync(CancellationToken cancellationToken)
    {
        var (host, port) = CheckTarget.Endpoint(endpoint)!.Value;
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(host, port, cancellationToken);
            // If nobody listens, the kernel may by chance choose the same port for the client, which then reaches
            // itself.
            return Equals(socket.LocalEndPoint, socket.RemoteEndPoint)
                ? new CheckResult($"{endpoint}: nobody listens")
                : CheckResult.Good;
        }
        catch (SocketException e)
        {
            return new CheckResult($"{endpoint}: {e.Message}");
        }
    }
}

/// <summary>A URL answers with a status below 400. Its certificate is not checked: the question is whether the service
/// works.</summary>
internal sealed class HttpProbe(Uri url) : Probe
{
    private const int PageBytesMax = 64 * 1024;

    private readonly HttpClient _client = new(
        new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            UseCookies = false,
            PooledConnectionLifetime = TimeSpan.Zero,
            SslOptions =
            {
                CertificateChainPolicy = HostAuthorities.None(),
                RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
            },
        }
    )
    {
        Timeout = Timeout.InfiniteTimeSpan,
    };

    public override async ValueTask<CheckResult> CheckAsync(CancellationToken cancellationToken)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, url);
            // HttpClient ignores the user and password of a URL.
            if (url.UserInfo.Length > 0)
                request.Headers.Authorization = Login(url.UserInfo);
            using var answer = await _client.SendAsync(
                request,
                HttpCompletionOption.ResponseHeadersRead,
                cancellationToken
            );
            if ((int)answer.StatusCode >= 400)
                return new CheckResult($"{url.AbsoluteUri} answers {(int)answer.StatusCode}");
            await ReadAsync(answer.Content, cancellationToken);
            return CheckResult.Good;
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            return new CheckResult($"{url.AbsoluteUri}: {(e.InnerException ?? e).Message}");
        }
    }

    public override void Dispose()
    {
        _client.Dispose();
        base.Dispose();
    }

    /// <summary>A server may send its status, and hang before the page. A stream of events has no end.</summary>
    private static async Task ReadAsync(HttpContent page, CancellationToken cancellationToken)
    {
        if (page.Headers.ContentType?.MediaType is "text/event-stream")
            return;
        await using var body = await page.ReadAsStreamAsync(cancellationToken);
        using var room = MemoryPool<byte>.Shared.Rent(PageBytesMax);
        _ = await body.ReadAtLeastAsync(room.Memory, PageBytesMax, throwOnEndOfStream: false, cancellationToken);
    }

    private static AuthenticationHeaderValue Login(string account) =>
        new(
            "Basic",
            Convert.ToBase64String(
                Encoding.UTF8.GetBytes(Uri.UnescapeDataString(account.Contains(':') ? account : $"{account}:"))
            )
        );
}

internal sealed class FileProbe(string path) : Probe
{
    private Task<bool> _exists = Task.FromResult(false);

    /// <summary>A mount that hangs takes one thread, and none of the pool. Later looks wait for the same.</summary>
    public override async ValueTask<CheckResult> CheckAsync(CancellationToken cancellationToken)
    {
        if (_exists.IsCompleted)
        {
            _exists = Task.Factory.StartNew(
                Exists,
                CancellationToken.None,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            );
        }

        return await _exists.WaitAsync(cancellationToken) ? CheckResult.Good : new CheckResult($"there is no {path}");
    }

    /// <summary>As <c>test -e</c>: a link counts only with its target.</summary>
    private bool Exists()
    {
        try
        {
            // Unlike Path.Exists, this follows links as the kernel does.
            _ = File.GetUnixFileMode(path);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}

/// <summary>A network interface is up and has a carrier.</summary>
/// <param name="names">Several names are separated by |, because hosts differ; one that works is enough.</param>
internal sealed class InterfaceProbe(string names) : Probe
{
    private readonly string[] _names = names.Trim('\'').Split('|');

    public override async ValueTask<CheckResult> CheckAsync(CancellationToken cancellationToken)
    {
        var present = Array.FindAll(_names, n => Path.Exists($"/sys/class/net/{n}"));
        foreach (var name in present)
        {
            if (await HasCarrierAsync(name, cancellationToken))
                return CheckResult.Good;
        }
        return new CheckResult(
            present.Length == 0
                ? $"there is no interface {string.Join(" or ", _names)}"
                : $"{string.Join(" and ", present)} has no carrier, or is switched off"
        );
    }

    private static async Task<bool> HasCarrierAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            return (await File.ReadAllTextAsync($"/sys/class/net/{name}/carrier", cancellationToken)).Trim() == "1";
        }
        catch (IOException)
        {
            // The carrier of an interface that is switched off cannot be read.
            return false;
        }
    }
}
