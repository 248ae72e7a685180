namespace Drcm.Cli.Migration.Original;

/// <summary>Explains <c>dead_node_count</c> in seconds: drcm uses it as a count of keep-alives, but it had another
/// meaning in the original.</summary>
internal static class DeadCount
{
    public static string Explain(TimingDefinition timing)
    {
        var count = (int)(timing.DeadAfter / timing.KeepAliveInterval);
        var shorter = timing.KeepAliveInterval * ConfigDefaults.DeadNodeCount;
        return string.Create(
            CultureInfo.InvariantCulture,
            $"dead_node_count = {count}: a node is given up after {timing.DeadAfter.TotalSeconds} s of silence "
                + $"({count} keep-alives, one every {timing.KeepAliveInterval.TotalMilliseconds} ms), "
                + $"where the original took minutes; dead_node_count = {ConfigDefaults.DeadNodeCount} takes over after "
                + $"{shorter.TotalSeconds} s"
        );
    }
}
