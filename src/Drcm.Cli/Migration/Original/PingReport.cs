namespace Drcm.Cli.Migration.Original;

/// <summary><c>ping</c> in the original's words. One difference is intended: it fails if any active node does not
/// answer.</summary>
internal static class PingReport
{
    /// <param name="name">The node as the user named it; null: the whole cluster.</param>
    /// <param name="rounds">The nodes of each round, in order.</param>
    public static (string Text, bool IsGood) Render(string? name, IReadOnlyList<IReadOnlyList<ViewedNode>> rounds)
    {
        var what = name ?? "DRCM cluster";
        var text = new StringBuilder($"ping {what}\n");
        foreach (var node in rounds.SelectMany(r => r))
            text.Append($"ping {node.Name}@{node.Address} {(node.IsUp ? "successful" : "failed with recv error")}\n");
        var isGood = rounds.All(r => r.All(n => n.IsUp || (name is null && !n.IsActive)));
        text.Append($"ping {what} {(isGood ? "successful" : "failed")}\n");
        return (text.ToString(), isGood);
    }
}
