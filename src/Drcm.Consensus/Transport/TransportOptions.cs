namespace Drcm.Consensus.Transport;

/// <summary>How one member reaches the others. The times have to be the same on every member.</summary>
public record TransportOptions
{
    /// <summary>This member's name, one of <see cref="Members"/>.</summary>
    public required string Self { get; init; }

    /// <summary>The voters of a new cluster, by name, with the address of their log port. A single voter leads at once.
    /// After the start of the cluster, the member list in the log counts, and only the address of this member itself is
    /// used.</summary>
    public required IReadOnlyDictionary<string, IPEndPoint> Members { get; init; }

    /// <summary>The keys with which members authenticate each other; the same on all members.</summary>
    public required TransportKeys Keys { get; init; }

    /// <summary>The generation of the log.</summary>
    public LogGeneration Generation { get; init; } = LogGeneration.First;

    /// <summary>Local address for connections to other members. Null: this member's own address, or the system's choice
    /// if that is a wildcard address.</summary>
    public IPAddress? LocalAddress { get; init; }

    /// <summary>Further addresses of this member and the others.</summary>
    public PeerPaths Paths { get; init; } = new();

    /// <summary>Takes the connections of hosts that are no members yet; null: there are none.</summary>
    public GuestDoor? Guests { get; init; }

    /// <summary>Decides who may send which request.</summary>
    public RequestDoor Door { get; init; } = new();

    /// <summary>When members become candidates, and how long they wait for each other.</summary>
    public ElectionTimes Times { get; init; } = ElectionTimes.Default;

    /// <summary>Longest wait for the first bytes of an incoming connection.</summary>
    /// <remarks>Two seconds, or the longest election timeout: slow times are chosen for slow hosts.</remarks>
    public TimeSpan PreambleTimeout
    {
        get => field != default ? field : TimeSpan.FromSeconds(Math.Max(2, Times.Upper.TotalSeconds));
        init;
    }
}
