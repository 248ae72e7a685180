using System.Collections.Concurrent;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Drcm.Integration.Tests.Node.Service.Alerts;

/// <summary>A mail as it came over the wire.</summary>
/// <param name="Client">The name that the client gave with EHLO.</param>
internal sealed record ReceivedMail(
    string Client,
    bool IsEncrypted,
    string From,
    IReadOnlyList<string> To,
    string Data
);

/// <summary>A small real SMTP server on loopback that follows RFC 5321. It always refuses recipients whose address
/// begins with "nobody", and refuses those that begin with "later" the first time.</summary>
internal sealed class SmtpListener : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentDictionary<string, bool> _greylist = new();
    private readonly Task _accepting;

    public SmtpListener()
    {
        _listener.Start();
        _accepting = AcceptAsync();
    }

    public string Endpoint => $"127.0.0.1:{((IPEndPoint)_listener.LocalEndpoint).Port}";

    public ConcurrentQueue<ReceivedMail> Mails { get; } = new();

    /// <summary>The certificate with which the server offers STARTTLS; null: no TLS.</summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary>Whether the connection uses TLS from the first byte.</summary>
    public bool IsWrapped { get; init; }

    /// <summary>Runs after the server has received a mail completely, and before it confirms that.</summary>
    public Func<ReceivedMail, Task> BeforeReply { get; init; } = _ => Task.CompletedTask;

    /// <summary>Whether the server closes the connection right after it has confirmed a mail, without waiting for
    /// QUIT.</summary>
    public bool HasAsyncCommits { get; init; }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _accepting;
        _listener.Stop();
        _stopping.Dispose();
    }

    private async Task AcceptAsync()
    {
        var sessions = new List<Task>();
        try
        {
            while (true)
                sessions.Add(ServeAsync(await _listener.AcceptTcpClientAsync(_stopping.Token)));
        }
        catch (Exception e) when (e is OperationCanceledException or SocketException or ObjectDisposedException)
        {
            await Task.WhenAll(sessions);
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        using var own = client;
        Stream stream = client.GetStream();
        try
        {
            if (IsWrapped)
                stream = await EncryptedAsync(stream);
            await SayAsync(stream, "220 test ESMTP");
            while (await TalkAsync(stream) is { } encrypted)
                stream = encrypted;
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or AuthenticationException)
        {
            // The client is gone, or the test is over.
        }
        finally
        {
            await stream.DisposeAsync();
        }
    }

    /// <returns>The encrypted stream after STARTTLS; null: the conversation has ended.</returns>
    private async Task<Stream?> TalkAsync(Stream stream)
    {
        using var reader = new StreamReader(stream, Encoding.UTF8, leaveOpen: true);
        var (name, from, to) = ("", "", new List<string>());
        while (await reader.ReadLineAsync(_stopping.Token) is { } line)
        {
            var verb = line.Split(' ', ':')[0].ToUpperInvariant();
            if (verb == "EHLO")
                name = line["EHLO ".Length..];
            if (verb == "MAIL")
                from = Address(line);
            var reply = verb switch
            {
                "EHLO" => "250-test\r\n250-PIPELINING\r\n"
                    + $"{(Certificate is null || stream is SslStream ? "" : "250-STARTTLS\r\n")}250 8BITMIME",
                "STARTTLS" => "220 go ahead",
                "RCPT" => ReplyTo(Address(line)),
                "DATA" => "354 go on",
                "QUIT" => "221 bye",
                _ => "250 ok",
            };
            if (verb == "RCPT" && reply.StartsWith("250", StringComparison.Ordinal))
                to.Add(Address(line));
            await SayAsync(stream, reply);
            if (verb == "QUIT")
                return null;
            if (verb == "STARTTLS")
                return await EncryptedAsync(stream);
            if (verb != "DATA")
                continue;
            var mail = new ReceivedMail(name, stream is SslStream, from, [.. to], await DataAsync(reader));
            Mails.Enqueue(mail);
            to.Clear();
            await BeforeReply(mail).WaitAsync(_stopping.Token);
            await SayAsync(stream, "250 taken");
            if (HasAsyncCommits)
                return null;
        }
        return null;
    }

    private string ReplyTo(string address) =>
        address.StartsWith("nobody", StringComparison.Ordinal) ? "550 5.1.1 no such mailbox"
        : address.StartsWith("later", StringComparison.Ordinal) && _greylist.TryAdd(address, value: true)
            ? "451 4.7.1 greylisted"
        : "250 ok";

    private async Task<SslStream> EncryptedAsync(Stream stream)
    {
        var encrypted = new SslStream(stream);
        await encrypted.AuthenticateAsServerAsync(
            new SslServerAuthenticationOptions { ServerCertificate = Certificate },
            _stopping.Token
        );
        return encrypted;
    }

    private async Task<string> DataAsync(StreamReader reader)
    {
        var data = new StringBuilder();
        while (await reader.ReadLineAsync(_stopping.Token) is { } line && line != ".")
            data.Append(line.StartsWith("..", StringComparison.Ordinal) ? line[1..] : line).Append('\n');
        return data.ToString();
    }

    private static string Address(string line) =>
        line[(line.IndexOf('<', StringComparison.Ordinal) + 1)..line.LastIndexOf('>')];

    private Task SayAsync(Stream stream, string line) =>
        stream.WriteAsync(Encoding.ASCII.GetBytes(line + "\r\n"), _stopping.Token).AsTask();
}
