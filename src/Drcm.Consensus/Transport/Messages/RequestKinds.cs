namespace Drcm.Consensus.Transport.Messages;

/// <summary>Kinds of <see cref="Transport.IPeerRequests"/> that the log itself uses.</summary>
internal static class RequestKinds
{
    public const byte Hello = 1;
    public const byte Join = 2;
    public const byte Follow = 3;
    public const byte Barrier = 4;
    public const byte Snapshot = 5;

    /// <summary>A member without a log asks the leader to remove it.</summary>
    public const byte RemoveMe = 6;
}
