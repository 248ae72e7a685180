using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Chaos.Files;

/// <summary>Applies another cm.cfg as an operator does: with <c>drcm config apply</c> on one node after the other,
/// until the file is in force.</summary>
internal sealed class FileApplier(ClusterOfHosts cluster, Action<string> tell)
{
    private static readonly TimeSpan AskAgain = TimeSpan.FromMilliseconds(100);

    /// <param name="through">Number of the node that is asked first.</param>
    /// <param name="away">Number of a node that is not asked, because it has left the cluster.</param>
    public async Task ApplyAsync(string text, int through, int away, CancellationToken cancellationToken)
    {
        var request = new ConfigApplyRequest(text);
        for (var node = through; ; node = (node % cluster.Daemons.Length) + 1)
        {
            if (node != away && await TryAsync(cluster.Daemons[node - 1], request, cancellationToken))
                return;
            await Task.Delay(AskAgain, cancellationToken);
        }
    }

    private async Task<bool> TryAsync(HostDaemon daemon, ControlRequest request, CancellationToken cancellationToken)
    {
        try
        {
            var answer = await daemon.Control.CommandAsync(request, cancellationToken);
            tell(
                $"-- cm.cfg by {daemon.Name}: {answer.Outcome}, "
                    + $"index {answer.Index}"
                    + $"{(answer.Outcome == CommandOutcome.Committed ? "" : $": {string.Join("; ", answer.Lines)}")}"
            );
            // An earlier try may have been committed, although its node could not report that.
            return answer.Outcome == CommandOutcome.Committed
                || answer.Lines.Any(l =>
                    l.Contains("this configuration is in force already", StringComparison.Ordinal)
                );
        }
        catch (ControlException)
        {
            // The daemon does not listen now, or has no leader. The next node is asked.
            return false;
        }
    }
}
