using System.Buffers;
using System.Net.Sockets;
using System.Text.Json;
using Drcm.Node.History.LogTool;
using Drcm.StateMachine.Views.Protocol;

namespace Drcm.Node.History.AuditTool;

/// <summary>Asks the running daemon about its own history. Only the daemon may read its log while it writes to it, and this user may not be allowed to read the
/// spool.</summary>
internal static class DaemonAsk
{
    private const int UsageCode = 2;
    private const int BufferBytes = 64 * 1024;

    /// <summary>Waits as long as the daemon needs.</summary>
    /// <exception cref="IOException">The daemon does not answer, or refuses.</exception>
    public static AuditAnswer Ask(string runDir, string command)
    {
        var path = Path.Combine(runDir, ControlProtocol.SocketName);
        foreach (var answer in Answers(path, new ControlRequest(ControlProtocol.Version, command), "a drcmd runs on this spool and does not answer"))
            return answer.Audit ?? throw new IOException(answer.Error is { } error ? $"{error}; {answer.Remedy}" : Silent(path));
        throw new IOException(Silent(path));
    }

    /// <summary>Prints a report that the daemon makes. It looks as if it had been made here.</summary>
    /// <exception cref="UsageException">The history knows no such resource or node.</exception>
    /// <exception cref="IOException">The daemon does not answer, or refuses.</exception>
    public static void Report(string runDir, string[] words, TextWriter output)
    {
        var path = Path.Combine(runDir, ControlProtocol.SocketName);
        var request = new ControlRequest(ControlProtocol.Version, ControlProtocol.AuditReport, Words: [.. words]);
        foreach (var answer in Answers(path, request, "you may not read the history, and its daemon cannot be asked"))
        {
            if (answer.Done == true) return;
            if (answer.Error is { } error)
                throw answer.Code == UsageCode ? new UsageException(error) : new IOException($"{error}{(answer.Remedy is { Length: > 0 } remedy ? $"; {remedy}" : "")}");
            output.Write(answer.Text);
        }
        throw new IOException(Silent(path));
    }

    private static string Silent(string path) => $"the daemon at {path} gave no complete answer; see its log";

    private static IEnumerable<ControlAnswer> Answers(string path, ControlRequest request, string otherwise)
    {
        using var socket = Connect(path, otherwise);
        using var stream = new NetworkStream(socket);
        stream.Write(ControlLines.Of(request));
        var buffer = new byte[BufferBytes];
        for (var length = 0; stream.Read(buffer, length, buffer.Length - length) is > 0 and var count;)
        {
            var arrived = new ReadOnlySequence<byte>(buffer, 0, length + count);
            while (Take(ref arrived, path) is { } answer) yield return answer;
            length = (int)arrived.Length;
            var rest = arrived.ToArray();
            if (length == buffer.Length) buffer = new byte[length * 2];
            rest.CopyTo(buffer, 0);
        }
    }

    private static ControlAnswer? Take(ref ReadOnlySequence<byte> arrived, string path)
    {
        try
        {
            return ControlLines.Take(ref arrived);
        }
        catch (JsonException e)
        {
            throw new IOException(Silent(path), e);
        }
    }

    private static Socket Connect(string path, string otherwise)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Connect(new UnixDomainSocketEndPoint(path));
            return socket;
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            socket.Dispose();
            var remedy = e is SocketException { SocketErrorCode: SocketError.AccessDenied } ? "become root or a member of the cluster_group of cm.cfg" : "name its --run-dir, or stop it";
            throw new IOException($"{otherwise} at {path}: {e.Message}; {remedy}", e);
        }
    }
}
