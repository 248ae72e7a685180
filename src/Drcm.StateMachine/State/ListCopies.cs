namespace Drcm.StateMachine.State;

/// <summary>The lists of the <c>sync_*.sh</c> scripts in <see cref="SlotState.HomeCopies"/>. They are not in cm.cfg, so
/// the log learns of one when the owner reports that the home node misses it, and forgets it with that ownership.
/// </summary>
public static class ListCopies
{
    /// <summary>No name of a row has a blank.</summary>
    private const string Prefix = "list ";

    /// <summary>The name of a list in the log.</summary>
    public static string NameOf(string list) => Prefix + list;

    /// <summary>The lists of which the slot's home node has had no complete copy since it came up.</summary>
    public static IEnumerable<string> Missing(ClusterState state, SlotState slot) =>
        from copy in slot.HomeCopies
        where IsList(copy.Key) && copy.Value <= state.Nodes.GetValueOrDefault(slot.Id.Home)?.Epoch
        select copy.Key;

    internal static bool IsList(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);
}
