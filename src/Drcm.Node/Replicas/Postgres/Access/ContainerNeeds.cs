using Drcm.Node.Host;
using Drcm.Node.Host.Files;
using Drcm.Node.Resources.Mounts;

namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>What a container must have before drcm creates or runs a database in it.</summary>
internal static class ContainerNeeds
{
    private const string Effective = "CapEff:";

    /// <summary>The capabilities with their bits (capabilities(7)). Without <c>SYS_PTRACE</c>, which is no default,
    /// drcm would take a running server for a stopped one.</summary>
    private static readonly ImmutableArray<(string Name, int Bit)> Capabilities =
    [
        ("CAP_CHOWN", 0),
        ("CAP_DAC_OVERRIDE", 1),
        ("CAP_FOWNER", 3),
        ("CAP_KILL", 5),
        ("CAP_SETGID", 6),
        ("CAP_SETUID", 7),
        ("CAP_SYS_PTRACE", 19),
    ];

    /// <param name="data">The data directory, which may be missing.</param>
    /// <exception cref="DatabaseException">This is a container, and it lacks something.</exception>
    public static void Require(string data)
    {
        if (
            Container.IsInside
            && WhyNot(FileFacts.RealPath(data), MountEntry.All(), File.ReadLines("/proc/self/status")) is { } why
        )
            throw new DatabaseException(why);
    }

    /// <param name="status">The lines of proc_pid_status(5).</param>
    /// <returns>Null: nothing is lacking.</returns>
    public static string? WhyNot(string data, IEnumerable<MountEntry> mounts, IEnumerable<string> status)
    {
        var mount = mounts
            .Where(m => m.Point != "/" && $"{data}/".StartsWith($"{m.Point}/", StringComparison.Ordinal))
            .OrderBy(m => m.Point.Length)
            .LastOrDefault();
        if (mount is null or { Type: "tmpfs" or "ramfs" })
            return $"{data} is on no volume, and would be lost with the container; use a folder such as /data/postgres";
        var line = status.First(l => l.StartsWith(Effective, StringComparison.Ordinal));
        var held = Convert.ToUInt64(line[Effective.Length..].Trim(), 16);
        var lacking = string.Join(", ", Capabilities.Where(c => (held & (1UL << c.Bit)) == 0).Select(c => c.Name));
        return lacking.Length == 0 ? null : $"the container lacks capabilities for PostgreSQL; add {lacking}";
    }
}
