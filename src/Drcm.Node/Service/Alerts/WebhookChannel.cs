using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text.Json;
using Drcm.Node.Host.Files;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Views.Alerts;
using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.Service.Alerts;

/// <summary>JSON by HTTP POST, signed as Standard Webhooks 1.0 says (https://www.standardwebhooks.com):
/// <c>webhook-signature: v1,</c> and base64 of HMAC-SHA256 over <c>id.timestamp.body</c>. Any 2xx is success;
/// redirections are not followed. 410 refuses all further messages; 429, 502, 504 and <c>retry-after</c> ask for a
/// pause.</summary>
internal sealed class WebhookChannel(NodeId self, TimeProvider wallClock)
{
    /// <summary>A longer file is not a secret, but the wrong file.</summary>
    private const int SecretBytesMax = 4096;

    private const string EncodedPrefix = "whsec_";

    /// <summary>Pause if the receiver is overloaded and sends no <c>retry-after</c>.</summary>
    public static readonly TimeSpan PauseDefault = TimeSpan.FromMinutes(1);

    /// <summary>Longest <c>retry-after</c> that counts, so that critical alerts do not wait for longer.</summary>
    public static readonly TimeSpan PauseMax = TimeSpan.FromHours(1);

    public async Task<AlertResult> SendAsync(
        AlertRow row,
        AlertMessage message,
        AlertText text,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var now = wallClock.GetUtcNow();
            var body = JsonSerializer.SerializeToUtf8Bytes(
                AlertPayload.Of(message.Id, self, now, text, message.Items, AlertPayload.IncidentsMax),
                ControlJson.Default.AlertPayload
            );
            using var request = new HttpRequestMessage(HttpMethod.Post, row.Url)
            {
                Content = new ByteArrayContent(body),
            };
            request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json", "utf-8");
            var timestamp = now.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
            request.Headers.Add("webhook-id", message.Id);
            request.Headers.Add("webhook-timestamp", timestamp);
            if (row.SecretFile.Length > 0)
                request.Headers.Add(
                    "webhook-signature",
                    Signature(await SecretAsync(row.SecretFile, cancellationToken), message.Id, timestamp, body)
                );
            using var client = Client();
            using var response = await client.SendAsync(
                request,
                HttpCompletionOption.ResponseHeadersRead,
                cancellationToken
            );
            return ResultOf(response, now);
        }
        catch (Exception e)
            when (e is HttpRequestException or IOException or UnauthorizedAccessException or FormatException)
        {
            return AlertResult.Failed(
                e
                    is HttpRequestException
                    {
                        HttpRequestError: HttpRequestError.SecureConnectionError,
                        InnerException: { } tls
                    }
                    ? $"no TLS connection: {tls.GetBaseException().Message}"
                    : e.Message
            );
        }
    }

    private static HttpClient Client() =>
        new(
            new SocketsHttpHandler
            {
                AllowAutoRedirect = false,
                UseCookies = false,
                SslOptions = { CertificateChainPolicy = HostAuthorities.Policy() },
            }
        )
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };

    private static AlertResult ResultOf(HttpResponseMessage response, DateTimeOffset now)
    {
        var answer = $"it answered {(int)response.StatusCode}";
        if (response.IsSuccessStatusCode)
            return new AlertResult(true, answer);
        var failed = AlertResult.Failed($"{answer} {response.ReasonPhrase}");
        if (response.StatusCode == HttpStatusCode.Gone)
            return failed with { IsUnwanted = true };
        var asked = response.Headers.RetryAfter switch
        {
            { Delta: { } delta } => delta,
            // The date is relative to the clock of the receiver.
            { Date: { } date } => date - (response.Headers.Date ?? now),
            _ => response.StatusCode
                is HttpStatusCode.TooManyRequests
                    or HttpStatusCode.BadGateway
                    or HttpStatusCode.GatewayTimeout
                ? PauseDefault
                : TimeSpan.Zero,
        };
        var pause = asked < PauseMax ? asked : PauseMax;
        return pause <= TimeSpan.Zero
            ? failed
            : failed with
            {
                Pause = pause,
                Detail = $"{failed.Detail}, and gets nothing for {pause.TotalSeconds:0} s",
            };
    }

    internal static string Signature(byte[] secret, string id, string timestamp, byte[] body) =>
        "v1,"
        + Convert.ToBase64String(
            HMACSHA256.HashData(secret, (byte[])[.. Encoding.UTF8.GetBytes($"{id}.{timestamp}."), .. body])
        );

    /// <exception cref="IOException">The file cannot be read, is empty, or is too long.</exception>
    /// <exception cref="FormatException">It begins with <c>whsec_</c>, but the rest is not valid base64.</exception>
    private static async Task<byte[]> SecretAsync(string path, CancellationToken cancellationToken)
    {
        if (new FileInfo(path).Length > SecretBytesMax)
            throw new IOException($"secret_file {path} is longer than {SecretBytesMax} bytes");
        var text = (await File.ReadAllTextAsync(path, cancellationToken)).TrimEnd('\r', '\n');
        if (text.Length == 0)
            throw new IOException($"secret_file {path} is empty");
        return text.StartsWith(EncodedPrefix, StringComparison.Ordinal)
            ? Convert.FromBase64String(text[EncodedPrefix.Length..])
            : Encoding.UTF8.GetBytes(text);
    }
}
