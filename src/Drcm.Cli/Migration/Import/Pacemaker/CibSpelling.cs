namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>Pacemaker reads switches, scores and roles in any case, and a switch in several words. The import compares
/// with one spelling of each.</summary>
internal static class CibSpelling
{
    private static readonly string[] Switches =
    [
        "symmetric-cluster",
        "stonith-enabled",
        "allow-migrate",
        "promotable",
        "globally-unique",
        "notify",
        "symmetrical",
        "sequential",
        "require-all",
    ];

    private static readonly string[] Scores =
    [
        "score",
        "resource-stickiness",
        "default-resource-stickiness",
        "migration-threshold",
    ];

    private static readonly string[] Roles = ["Started", "Stopped", "Promoted", "Unpromoted", "Master", "Slave"];

    /// <summary>The element in the usual spelling. The parameters of agents stay as they are.</summary>
    public static CibElement Plain(CibElement element) =>
        element.Name == "instance_attributes"
            ? element
            : new(
                element.Name,
                [
                    .. element.Attributes.Select(a =>
                        (a.Name, Usual(a.Name == "value" ? element["name"] : a.Name, a.Value))
                    ),
                ],
                [.. element.Children.Select(Plain)]
            );

    private static string Usual(string name, string value) =>
        value.ToUpperInvariant() switch
        {
            "TRUE" or "ON" or "YES" or "Y" or "1" when Switches.Contains(name) => "true",
            "FALSE" or "OFF" or "NO" or "N" or "0" when Switches.Contains(name) => "false",
            var score and ("INFINITY" or "+INFINITY" or "-INFINITY") when Scores.Contains(name) => score,
            _ when name.EndsWith("role", StringComparison.Ordinal) => Array.Find(Roles, r =>
                r.Equals(value, StringComparison.OrdinalIgnoreCase)
            ) ?? value,
            _ => value,
        };
}
