using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Views.Status.Findings;

namespace Drcm.Cli.Configuration;

/// <summary>What this host's daemon knows about far nodes, for <c>drcm config check --cluster</c>.</summary>
/// <param name="status">Null: it was not asked, or does not answer.</param>
internal sealed class Distances(ClusterStatus? status)
{
    /// <inheritdoc cref="PairLine.IgnoresGateways"/>
    public bool IgnoresGateways => status?.Cluster.Pair?.IgnoresGateways == true;

    public IEnumerable<Diagnostic> Warnings =>
        Findings
            .Where(f => f.Severity > HealthLevel.Good)
            .Select(f => Diagnostic.Warning(default, f.Sentence, f.Remedy));

    private IEnumerable<Finding> Findings => status is null ? [] : DistanceFindings.Of(status);

    public static async Task<Distances> AskAsync(
        Connect connect,
        CmConfigFile file,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var daemon = connect(Path.Combine(file.Local.RunDir, ControlProtocol.SocketName));
            return new(await daemon.StatusAsync(cancellationToken));
        }
        catch (ControlException)
        {
            // The check of the nodes names a daemon that does not answer.
            return new(status: null);
        }
    }

    /// <summary>Lines of the summary: the round trip to each other site, and the notes of the status.</summary>
    public IEnumerable<(string Label, string Text)> Lines()
    {
        if (status?.Nodes.FirstOrDefault(node => node.Name == status.Cluster.Node) is not { } here)
            yield break;
        var others = status.Nodes.Where(node => node.IsActive && node.Site != here.Site);
        foreach (var site in others.GroupBy(node => node.Site ?? node.Name, StringComparer.Ordinal))
        {
            var time = site.Max(node => node.RoundTripMs) is { } measured
                ? string.Create(CultureInfo.InvariantCulture, $"{measured:0.#} ms")
                : "not measured on this node";
            yield return ("round trip", $"{here.Site ?? here.Name} to {site.Key}: {time}");
        }
        foreach (var note in Findings.Where(f => f.Severity == HealthLevel.Good))
            yield return ("note", note.Text);
    }
}
