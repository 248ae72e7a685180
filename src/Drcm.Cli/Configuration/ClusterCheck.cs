using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using Drcm.Cli.Shell.Programs;
using Drcm.StateMachine.State;

namespace Drcm.Cli.Configuration;

/// <summary>Has every node check its host now. <c>drcmd ready</c> asks them, which needs the auth key.</summary>
internal static class ClusterCheck
{
    /// <summary>Longer than <c>drcmd ready</c> waits for a node.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(4);

    /// <summary>What all nodes find with their own cm.cfg, and between each other.</summary>
    /// <param name="config">The cm.cfg that names the nodes.</param>
    /// <param name="here">The caller has the findings about this host already.</param>
    public static IEnumerable<Diagnostic> Findings(string config, NodeId? here, ImmutableArray<Diagnostic> known)
    {
        var answers = Ask(config, "", out var whyNot);
        if (whyNot.Length > 0)
            yield return Diagnostic.Warning(
                default,
                $"the nodes were not checked: {whyNot}",
                "run this as root on a node"
            );
        foreach (var answer in answers)
        {
            if (answer.WhyNot is { } why)
                yield return Diagnostic.Warning(default, $"{answer.Node} was not checked: {why}", "see drcm status");
            foreach (var (what, reason) in answer.Findings)
            {
                if (answer.Node == here?.Value && known.Any(d => d.What == reason))
                    continue;
                yield return Diagnostic.Warning(
                    default,
                    $"{UnfitNode.TitleOf(answer.Node, what)}: {reason}",
                    UnfitNode.RemedyOf(answer.Node, what)
                );
            }
        }
    }

    /// <summary>What the nodes could not start with a file that is about to be applied, one line each.</summary>
    /// <param name="config">The cm.cfg that names the nodes.</param>
    /// <param name="files">Files that the nodes are about to get.</param>
    /// <param name="errors">Receives a line for each node that is up and was not checked.</param>
    /// <exception cref="ControlException">A daemon would not start again with the file.</exception>
    public static ImmutableArray<string> Lacks(
        string config,
        string file,
        ClusterStatus status,
        FileCopies files,
        TextWriter errors
    )
    {
        // Older releases do not answer the question.
        if (status.Cluster.FeatureLevel < FeatureLevel.Third)
            return [];
        var answers = Ask(config, file, out var whyNot)
            .RemoveAll(a => !status.Nodes.Any(n => n.Name == a.Node && n.Status == NodeStatus.Up));
        if (whyNot.Length > 0)
            errors.WriteLine($"The nodes were not checked for this file: {whyNot}");
        foreach (var answer in answers.Where(a => a.WhyNot is not null))
            errors.WriteLine($"{answer.Node} was not checked for this file: {answer.WhyNot}");
        foreach (var answer in answers)
        {
            // No rollback reaches a daemon that does not start.
            if (
                answer.Findings.FirstOrDefault(f =>
                    HostFault.Of(f.What) is { Kind: HostFaultKind.Hostname or HostFaultKind.Directory }
                ) is
                { What: { } what, Why: var why }
            )
                throw ControlException.Invalid(
                    $"with this file, {UnfitNode.TitleOf(answer.Node, what)}: {why}; nothing was changed",
                    UnfitNode.RemedyOf(answer.Node, what)
                );
        }
        return
        [
            .. from answer in answers
            from finding in answer.Findings
            where !files.Mends(answer.Node, finding.Why)
            select $"{UnfitNode.TitleOf(answer.Node, finding.What)}: {finding.Why}",
        ];
    }

    /// <summary>A voter that cannot store new voters loses its lease, and so may the others of a small cluster.
    /// </summary>
    /// <param name="leaving">Its disks do not count.</param>
    /// <exception cref="ControlException">A disk of a voter is nearly full.</exception>
    public static void RequireRoom(string config, ClusterStatus status, string leaving)
    {
        if (status.Cluster.FeatureLevel < FeatureLevel.Third)
            return;
        var voters = status.Nodes.Where(n => n.IsVoter && n.Name != leaving).Select(n => n.Name).ToHashSet();
        foreach (var answer in Ask(config, "", out _).Where(a => voters.Contains(a.Node)))
        {
            foreach (var (what, why) in answer.Findings.Where(f => HostFault.Of(f.What)?.Kind == HostFaultKind.Room))
            {
                throw ControlException.Invalid(
                    $"{UnfitNode.TitleOf(answer.Node, what)}, so nothing was changed: {why}",
                    UnfitNode.RemedyOf(answer.Node, what)
                );
            }
        }
    }

    /// <summary>New hostnames of nodes that cannot be asked, one line each.</summary>
    public static IEnumerable<string> Unproven(ClusterDefinition next, ImmutableArray<NodeLine> nodes) =>
        from line in nodes
        join node in next.Nodes on line.Name equals node.Id.Value
        where
            line.Status != NodeStatus.Up
            && !string.Equals(line.Hostname, node.Hostname, StringComparison.OrdinalIgnoreCase)
        select $"{line.Name} is down, and its hostname changes to {node.Hostname}: drcm will not start there unless "
            + "uname -n prints that";

    private static ImmutableArray<ReadinessAnswer> Ask(string config, string file, out string whyNot)
    {
        try
        {
            var start = new ProcessStartInfo(DaemonProgram.Find(), ["ready", "--config", Path.GetFullPath(config)]);
            var run = ProgramRun.ToEnd(start, Timeout, file);
            whyNot =
                run.Exit == 0 ? ""
                : run.Errors.Split('\n')[0] is { Length: > 0 } said ? said
                : "drcmd ready has failed";
            return
            [
                .. run
                    .Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                    .Select(line => JsonSerializer.Deserialize(line, ReadinessJson.Default.ReadinessAnswer))
                    .OfType<ReadinessAnswer>(),
            ];
        }
        catch (Exception e) when (e is FileNotFoundException or Win32Exception or JsonException)
        {
            whyNot = e.Message;
            return [];
        }
    }
}
