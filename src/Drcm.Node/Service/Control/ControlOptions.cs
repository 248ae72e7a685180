using Drcm.Node.Host.Clock;

namespace Drcm.Node.Service.Control;

/// <param name="SocketPath">At most 107 bytes: the limit of the kernel.</param>
/// <param name="Group">Members of this group may use the socket (<c>cluster_group</c>).</param>
internal sealed record ControlOptions(string SocketPath, string Group)
{
    /// <summary>Longest socket path in bytes that the kernel accepts, without its final zero.</summary>
    public const int PathBytesMax = 107;

    /// <summary>Connections at the same time; another one is refused. People and their scripts need only a
    /// few.</summary>
    public int ConnectionsMax { get; init; } = 64;

    /// <summary>Time limit for the request line, which a client writes at once.</summary>
    public TimeSpan RequestTimeout { get; init; } = Patience.For(TimeSpan.FromSeconds(5));

    /// <summary>Pause after a failed accept: a descriptor may become free, and a busy loop would not help.</summary>
    public TimeSpan AcceptPause { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Time for a client to read one line of an answer. A client that has stopped reading must not occupy its
    /// place indefinitely.</summary>
    public TimeSpan AnswerTimeout { get; init; } = Patience.For(TimeSpan.FromSeconds(10));
}
