namespace Drcm.StateMachine.Events.Databases;

/// <summary>A list of synchronous replicas, and how many of them have to confirm a commit:
/// <c>synchronous_standby_names</c> with <c>ANY k (…)</c>.</summary>
/// <param name="Copies">Names of the replicas' copies, which they use as <c>application_name</c>.</param>
/// <param name="Needed">How many of them have to flush a commit (k); 0 if there are no copies.</param>
public sealed record SyncList(ImmutableSortedSet<string> Copies, int Needed)
{
    /// <summary>The list that blocks commits until another one is in force: it names a replica that does not
    /// exist.</summary>
    public static SyncList Closed { get; } = Of(["drcm_closed"], 1);

    /// <summary>The empty list: commits wait for no replica.</summary>
    public static SyncList Nobody { get; } = new([], 0);

    public bool IsNobody => Needed == 0;

    /// <summary>The names without the placeholder of <see cref="Closed"/>, which confirms no commit.
    /// <see cref="DatabaseState.Successors"/> may have that placeholder beside real names.</summary>
    public ImmutableSortedSet<string> Members => Copies.Except(Closed.Copies);

    /// <summary>Whether a commit can end before so many replicas have it.</summary>
    public bool IsShorterThan(int needed) => Needed < needed && !Equals(Closed);

    /// <param name="needed">Wanted number; a shorter list needs all of its copies.</param>
    public static SyncList Of(IEnumerable<string> copies, int needed)
    {
        var all = copies.ToImmutableSortedSet(StringComparer.Ordinal);
        return new SyncList(all, Math.Min(needed, all.Count));
    }

    /// <summary>What is guaranteed while a primary changes between two lists: their union, with the smaller k. Its
    /// processes read a new list one after the other, so a commit may use either (rule 2 of
    /// docs/internals/postgres.md).</summary>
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
