using System.Security.Cryptography;
using System.Text;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>The PostgreSQL settings and access lines that cm.cfg has for all servers of one database, now or at an
/// earlier time. Each node writes them into its server's files, so that a failover does not change the configuration.
/// The digest shows which version a server has loaded.</summary>
/// <param name="Settings">Each is <c>name = value</c>, as in cm.cfg.</param>
/// <param name="Access">Lines of <c>pg_hba.conf</c>.</param>
internal sealed record SharedSettings(ImmutableArray<string> Settings, ImmutableArray<string> Access)
{
    /// <summary>A setting of drcm's own, by which a session shows the <see cref="Digest"/> of its server.</summary>
    public const string DigestName = "drcm.settings";

    /// <summary>A setting of drcm's own, with the number of lines in <see cref="Access"/>.</summary>
    public const string AccessCountName = "drcm.access_lines";

    private const int DigestBytes = 6;

    public static SharedSettings None { get; } = new([], []);

    /// <summary>A short hash of all lines. Empty for <see cref="None"/>, as PostgreSQL shows a setting that has left
    /// its files.</summary>
    public string Digest =>
        Settings.IsEmpty && Access.IsEmpty
            ? ""
            : Convert.ToHexStringLower(
                SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', [.. Settings, "", .. Access])))[..DigestBytes]
            );

    /// <summary>The file that drcm's settings include after the administrator's.</summary>
    public string FileText =>
        string.Join(
            '\n',
            (string[])
                [
                    $"# Written by drcm. Changes here are lost: make yours in [{PostgresSections.Settings.Name}] of "
                        + "cm.cfg",
                    .. Settings.Select(PostgresSections.ForServer),
                    $"{DigestName} = '{Digest}'",
                    $"{AccessCountName} = {Access.Length}",
                    "",
                ]
        );

    /// <param name="implied">Settings that options of the database need. A row with the same name overrides
    /// them.</param>
    public static SharedSettings Of(ClusterDefinition definition, string database, ImmutableArray<string> implied) =>
        new(
            [
                .. PostgresSections
                    .Settings.LinesOf(definition, database)
                    .UnionBy(implied, PostgresSections.NameOf, StringComparer.Ordinal)
                    .Order(StringComparer.Ordinal),
            ],
            PostgresSections.Access.LinesOf(definition, database)
        );

    /// <summary>Returns these lines, with the named settings taken from <paramref name="other"/>.</summary>
    public SharedSettings With(SharedSettings other, IReadOnlyCollection<string> names) =>
        this with
        {
            Settings =
            [
                .. Settings
                    .Where(line => !names.Contains(PostgresSections.NameOf(line)))
                    .Concat(other.Settings.Where(line => names.Contains(PostgresSections.NameOf(line))))
                    .Order(StringComparer.Ordinal),
            ],
        };

    public bool Equals(SharedSettings? other) => Digest == other?.Digest;

    public override int GetHashCode() => Digest.GetHashCode(StringComparison.Ordinal);
}
