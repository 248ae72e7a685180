namespace Drcm.StateMachine;

/// <summary>Identifies one history of the cluster (T5). It comes before the term in every comparison, and indexes of
/// two generations cannot be compared. Each node that continues alone starts a new one. Totally ordered, so that two
/// histories that were started independently have a clear winner: the greater number, then the greater name of the
/// owner, then its later run.</summary>
/// <param name="Number">0: the first generation, which no node started alone.</param>
/// <param name="Owner">The node that started the generation.</param>
/// <param name="By">The run of the daemon that started it.</param>
public readonly record struct Generation(long Number, NodeId Owner, Incarnation By) : IComparable<Generation>
{
    public bool IsFirst => Number == 0;

    public int CompareTo(Generation other)
    {
        var byNumber = Number.CompareTo(other.Number);
        if (byNumber != 0)
            return byNumber;
        var byOwner = Owner.CompareTo(other.Owner);
        return byOwner != 0 ? byOwner : By.CompareTo(other.By);
    }

    public override string ToString() => IsFirst ? "0" : $"{Number} ({Owner})";

    public static bool operator <(Generation a, Generation b) => a.CompareTo(b) < 0;

    public static bool operator >(Generation a, Generation b) => a.CompareTo(b) > 0;

    public static bool operator <=(Generation a, Generation b) => a.CompareTo(b) <= 0;

    public static bool operator >=(Generation a, Generation b) => a.CompareTo(b) >= 0;
}
