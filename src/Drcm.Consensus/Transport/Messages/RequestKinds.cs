namespace Drcm.Consensus.Transport.Messages;

/// <summary>Kinds of <see cref="Transport.IPeerRequests"/> that the log itself uses.</summary>
public static class RequestKinds
{
    public const byte Hello = 1;
    public const byte Join = 2;
    public const byte Follow = 3;
    public const byte Barrier = 4;
    public const byte Snapshot = 5;

    /// <summary>A member without a log asks the leader to remove it.</summary>
    public const byte RemoveMe = 6;

    /// <summary>Whether the log itself sends this kind of request.</summary>
    public static bool IsOfLog(byte kind) => kind < 2 * GenerationRequests.LaterKinds;

    /// <summary>Whether the request is a hello of a node in the generation with that number.</summary>
    public static bool IsHello(byte kind, ReadOnlySpan<byte> body, long generation) =>
        generation == 0
            ? kind == Hello
            : kind == Hello + GenerationRequests.LaterKinds
                && body is [_, .. var name]
                && name.StartsWith(Encoding.UTF8.GetBytes($"{generation} "));
}
