using Drcm.StateMachine.Configuration.Model.Ocf;
using Drcm.StateMachine.Configuration.Model.Uses;
using Drcm.StateMachine.Configuration.Reading;

namespace Drcm.Cli.Configuration;

/// <summary>Options that are not in a cm.cfg and follow from this host or from the running cluster: uses of file
/// systems, and stop timeouts of OCF agents.</summary>
internal static class FoundOptions
{
    /// <param name="kept">Uses in the running cluster that would end without a row.</param>
    public static ImmutableArray<FoundOption> Of(
        ClusterDefinition definition,
        IHostFacts host,
        ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>> kept
    )
    {
        var onHost = HostUses.Of(definition, host, kept);
        return
        [
            .. onHost,
            .. KeptUses.Of(definition, kept.RemoveRange(onHost.Select(f => f.Resource))),
            .. AdvisedStops.Of(definition, host),
        ];
    }

    public static IEnumerable<Diagnostic> Findings(CmConfigFile file, IHostFacts host) =>
        file.Definition is not { } definition
            ? []
            : Of(definition, host, ImmutableSortedDictionary<ResourceId, ImmutableArray<ResourceId>>.Empty)
                .Select(found =>
                {
                    var at = file.Sources.Of(
                        found.Resource,
                        found.Resource.Kind == ResourceKind.Cron ? "template_file" : "resource_script"
                    );
                    return new Diagnostic(
                        Severity.Warning,
                        at.Line,
                        at.Column,
                        $"{found.Resource} {found.What} ({found.Why}), and cm.cfg does not say so",
                        $"add to [CM_OPTIONS]: {found.Row}"
                    );
                });

    /// <summary>The text of the file with these rows added at its end.</summary>
    public static string Add(string text, ImmutableArray<FoundOption> found) =>
        found.IsEmpty
            ? text
            : $"{LineEnds.Plain(text).TrimEnd('\n')}\n\n# Found by drcm config apply; with=none instead says that a "
                + "resource uses no file system.\n[CM_OPTIONS]\n"
                + $"{string.Concat(found.Select(f => $"# {f.Why}\n{f.Row}\n"))}";
}
