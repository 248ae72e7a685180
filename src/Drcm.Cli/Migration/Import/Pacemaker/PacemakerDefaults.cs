using Drcm.Cli.Migration.Import.Common;

namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>What applies to every resource or operation without a setting of its own (<c>rsc_defaults</c>,
/// <c>op_defaults</c>).</summary>
internal sealed class PacemakerDefaults
{
    public const string Meta = "meta_attributes";

    private readonly CibElement? _resources;

    public PacemakerDefaults(CibElement configuration)
    {
        _resources = configuration.Children.FirstOrDefault(c => c.Name == "rsc_defaults");
        var operations = configuration.Children.FirstOrDefault(c => c.Name == "op_defaults");
        if (Duration.Seconds(operations?.Peek(Meta, "timeout") ?? "") is { } timeout)
        {
            Timeout = timeout;
            operations!.Take(Meta, "timeout");
        }
        // Releases before 1.1 had the stickiness among the properties of the cluster.
        Stickiness = _resources?.Take(Meta, "resource-stickiness")
            ?? configuration
                .Children.Where(c => c.Name == "crm_config")
                .SelectMany(c => c.Children)
                .Select(set => Property(set, "default-resource-stickiness"))
                .FirstOrDefault(v => v is not null)
            ?? "0";
    }

    /// <summary>In seconds; null: none is set.</summary>
    public int? Timeout { get; }

    public string Stickiness { get; }

    /// <summary><c>failback</c> of <c>[CM_SERVER]</c>.</summary>
    public string Failback => CibScore.Of(Stickiness) > 0 ? "manual" : "auto";

    public string? Threshold => _resources?.Take(Meta, "migration-threshold");

    private static string? Property(CibElement set, string name)
    {
        var pair = set.Children.FirstOrDefault(p => p["name"] == name);
        pair?.Done();
        return pair?["value"];
    }
}
