using Drcm.StateMachine.Configuration.Model.Keys;

namespace Drcm.StateMachine.Configuration.Model;

/// <summary>One row of <c>[CM_REPLICATION]</c>: a directory that the owner of a resource pushes to the other nodes that
/// may own it.</summary>
public sealed record ReplicationDefinition
{
    public const string Section = "CM_REPLICATION";

    /// <summary>The columns of a row. <c>key=value</c> follows them.</summary>
    public static ImmutableArray<string> Fields { get; } = ["name", "kind:nickname", "directory", "mirror or copy"];

    /// <summary>Longest name: it is a file name and a metric label.</summary>
    public const int NameCharsMax = 64;

    /// <summary>Name of the row, the same everywhere in the cluster. Letters, digits, <c>.</c>, <c>_</c> and
    /// <c>-</c>.</summary>
    public required string Name { get; init; }

    /// <summary>The resource whose owner pushes the directory. It is exclusive and has one home node.</summary>
    public required ResourceId Follows { get; init; }

    /// <summary>The row names the group of <see cref="Follows"/>, with this nickname; empty: it names the resource.
    /// </summary>
    public string Group { get; init; } = "";

    /// <summary>Absolute path, the same on every node.</summary>
    public required string Directory { get; init; }

    public required ReplicationMode Mode { get; init; }

    /// <summary>Time from the beginning of one push to the beginning of the next (<c>every</c>).</summary>
    public TimeSpan Every { get; init; }

    /// <summary>Time from a change to its push (<c>delay</c>); zero: changes wait for <see cref="Every"/>.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>Longest time for a push. A push that takes longer is ended (<c>timeout</c>).</summary>
    public TimeSpan Timeout { get; init; }

    /// <summary>How long an orderly handover may wait for a last push (<c>handover</c>); zero if there is no last
    /// push.</summary>
    public TimeSpan Handover { get; init; }

    /// <summary>How long a node that was off waits for the last owner (<c>wait</c>).</summary>
    public TimeSpan Wait { get; init; }

    /// <summary>KiB/s (<c>bandwidth</c>); 0: no limit.</summary>
    public int BandwidthKib { get; init; }

    /// <summary>Account on the other node (<c>user</c>).</summary>
    public string User { get; init; } = "";

    /// <summary>Private key for ssh (<c>key</c>); empty for the key that root's ssh uses by default.</summary>
    public string KeyFile { get; init; } = "";

    /// <summary>Port of sshd on the other node (<c>port</c>).</summary>
    public int SshPort { get; init; }

    /// <summary>The directory is pushed and received only while something is mounted there (<c>mounted</c>).</summary>
    public bool MustBeMounted { get; init; }

    /// <summary>Users and groups are matched by name instead of by number (<c>owners</c>).</summary>
    public bool HasOwnersByName { get; init; }

    /// <summary>The files that are neither copied nor deleted (<c>exclude</c>), as typed.
    /// <see cref="ExcludePatterns"/> reads it.</summary>
    public string Exclude { get; init; } = "";

    /// <summary><c>NODE:ADDRESS</c>, separated by blanks: where those nodes receive pushes (<c>via</c>).</summary>
    public string Via { get; init; } = "";

    /// <summary>The words of <see cref="Via"/>, split at their first colon.</summary>
    internal IEnumerable<string[]> Routes =>
        Via.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(word => word.Split(':', 2));

    /// <summary>The address at which a node receives pushes.</summary>
    public string AddressOf(NodeDefinition node)
    {
        ArgumentNullException.ThrowIfNull(node);
        return ViaOf(node) ?? node.KeepAliveAddresses[0];
    }

    /// <summary>Why the address in <see cref="Via"/> may lead to another host than this node; null: it does not.
    /// </summary>
    public string? WhyMisrouted(NodeDefinition node, ClusterDefinition cluster)
    {
        ArgumentNullException.ThrowIfNull(node);
        ArgumentNullException.ThrowIfNull(cluster);
        if (!Addresses.TryNormalize(ViaOf(node) ?? "", out var address))
            return null;
        var (others, given) = (cluster.Nodes.Where(n => n.Id != node.Id), $"via gives {node.Id} the address {address}");
        if (others.FirstOrDefault(n => IsSame(ViaOf(n) ?? "")) is { } twin)
            return $"{given}, and {twin.Id} too";
        if (others.FirstOrDefault(n => n.KeepAliveAddresses.Any(IsSame)) is { } holder)
            return $"{given}, which is a keep_alive_ip of {holder.Id}";
        var floating = cluster.Resources.OfType<IpAddressDefinition>();
        return floating.FirstOrDefault(ip => ip.NormalAddresses.Contains(address)) is { } moving
            ? $"{given}, which moves with {moving.Id}"
            : null;

        bool IsSame(string other) => Addresses.TryNormalize(other, out var normal) && normal == address;
    }

    private string? ViaOf(NodeDefinition node) =>
        Routes.FirstOrDefault(r => r[0] == node.Id.Value) is [_, var address] ? address : null;

    /// <summary>True for an absolute path below <c>/</c>, without <c>..</c> and characters that a shell interprets.
    /// </summary>
    public static bool IsDirectory(string path) =>
        path is ['/', _, ..] && !path.Split('/').Contains("..") && path.IndexOfAny(['\'', '"', '\\', '$', '`']) < 0;

    /// <summary>The values of the row as in cm.cfg.</summary>
    internal IEnumerable<string> Values =>
        [
            Name,
            Group.Length > 0 ? GroupDefinition.Prefix + Group : Follows.ToString(),
            Directory,
            Mode == ReplicationMode.Mirror ? "mirror" : "copy",
            .. ReplicationKeys.All.Pieces(this),
        ];

    /// <summary>The row with the member that stands for its group: the first exclusive address, or else the first
    /// exclusive member. It stays unchanged if there is none.</summary>
    internal ReplicationDefinition In(ClusterDefinition cluster) =>
        cluster
            .Groups.Where(group => group.Nickname == Group)
            .SelectMany(group => group.Members)
            .Where(member => cluster.Resources.Any(r => r.Id == member && r.IsExclusive))
            .OrderBy(member => member.Kind != ResourceKind.Ip)
            .Select(member => this with { Follows = member })
            .FirstOrDefault(this);

    /// <summary>True if the text is a valid name for a row, or for a list of the scripts.</summary>
    public static bool IsName(string text) =>
        text.Length is > 0 and <= NameCharsMax
        && char.IsAsciiLetterOrDigit(text[0])
        && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-');
}

public enum ReplicationMode
{
    /// <summary>Files that are deleted on the owner are kept on the other nodes.</summary>
    Copy,

    /// <summary>Files that are deleted on the owner are also deleted on the other nodes.</summary>
    Mirror,
}
