namespace Drcm.StateMachine.Events.Databases;

/// <summary>Copies of a database, of which a commit needs some: <c>synchronous_standby_names = 'ANY k
/// (…)'</c>.</summary>
/// <param name="Copies">Names of the copies.</param>
/// <param name="Needed">How many of them have to flush a commit (k); 0 if there are no copies.</param>
public sealed record SyncList(ImmutableSortedSet<string> Copies, int Needed)
{
    /// <summary>A copy that does not exist: commits wait until another list is in force.</summary>
    public static SyncList Closed { get; } = Of(["drcm_closed"], 1);

    /// <summary>Commits wait for nobody.</summary>
    public static SyncList Nobody { get; } = new([], 0);

    public bool IsNobody => Needed == 0;

    /// <summary>The copies that can confirm a commit. S may also have the name in <see cref="Closed"/>.</summary>
    public ImmutableSortedSet<string> Members => Copies.Except(Closed.Copies);

    /// <summary>Whether a commit can end before so many replicas have it.</summary>
    public bool IsShorterThan(int needed) => Needed < needed && !Equals(Closed);

    /// <param name="needed">Wanted number; a shorter list needs all of its copies.</param>
    public static SyncList Of(IEnumerable<string> copies, int needed)
    {
        var all = copies.ToImmutableSortedSet(StringComparer.Ordinal);
        return new SyncList(all, Math.Min(needed, all.Count));
    }

    /// <summary>What a primary may do that uses now one list and now the other, because its processes read a new list
    /// one after the other (rule 2).</summary>
    public SyncList Or(SyncList other) =>
        IsNobody || other.IsNobody ? Nobody : new(Copies.Union(other.Copies), Math.Min(Needed, other.Needed));

    public bool Equals(SyncList? other) =>
        other is not null && Needed == other.Needed && Copies.SetEquals(other.Copies);

    public override int GetHashCode() => (Copies.Count, Needed).GetHashCode();

    /// <summary>For sentences: <c>n2.1</c>, <c>1 of n2.1 and n3.1</c>.</summary>
    public override string ToString()
    {
        if (Equals(Closed))
            return "further replicas";
        var all = Words.List([.. Copies]);
        return IsNobody ? "no replica"
            : Needed == Copies.Count ? all
            : $"{Needed} of {all}";
    }
}
