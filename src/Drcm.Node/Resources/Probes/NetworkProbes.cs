using System.Buffers;
using System.Net.Http;
using System.Net.Http.Headers;
using System.Net.Sockets;
using Drcm.Node.Host.Files;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Nodes;

namespace Drcm.Node.Resources.Probes;

/// <summary>A port accepts connections.</summary>
internal sealed class TcpProbe(string endpoint, NameLookup? names = null) : Probe
{
    private readonly NameLookup _names = names ?? new();

    public override async ValueTask<CheckResult> CheckAsync(CancellationToken cancellationToken)
    {
        var (host, port) = CheckTarget.Endpoint(endpoint)!.Value;
        try
        {
            using var socket = await _names.ConnectAsync(host, port, cancellationToken);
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
internal sealed class HttpProbe(Uri url, NameLookup? names = null) : Probe
{
    private const int PageBytesMax = 64 * 1024;

    private readonly HttpClient _client = new(
        new SocketsHttpHandler
        {
            ConnectCallback = (names ?? new()).OpenAsync,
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
            {
                return new CheckResult($"{url.AbsoluteUri} answers {(int)answer.StatusCode}")
                {
                    IsError = answer.StatusCode != HttpStatusCode.ServiceUnavailable,
                };
            }
            await ReadAsync(answer.Content, cancellationToken);
            return CheckResult.Good;
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            return new CheckResult($"{url.AbsoluteUri}: {e.GetBaseException().Message}");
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
