using Drcm.Cli.Shell.Acting;
using Drcm.StateMachine.Nodes;
using Drcm.StateMachine.Views.Protocol.Postgres;

namespace Drcm.Cli.Replicas.Postgres;

/// <summary>Gets the operator's consent to replace an unrelated database in a replica's data directory. A node never
/// replaces such data without that consent.</summary>
internal static class OtherDatabases
{
    /// <summary>Before <c>drcm postgres reinit</c>: if the node has an unrelated database, asks for consent and sends
    /// it to the node.</summary>
    /// <param name="isSure"><c>--yes</c> was given: prints a warning instead of asking.</param>
    /// <exception cref="ControlException">The user did not confirm, or the node has not received the
    /// consent.</exception>
    public static async Task AskAsync(
        Terminal terminal,
        ControlClient client,
        string name,
        string node,
        bool isDryRun,
        bool isSure,
        CancellationToken cancellationToken
    )
    {
        var request = new PostgresOtherDataRequest(name, node);
        if (await FindAsync(client, request, cancellationToken) is not { Others: [var host] })
            return;
        var danger =
            $"{node} has OTHER DATABASES ({Words.Size(host.Bytes)}) in {host.Directory}. Their server is "
            + "stopped, and they are set aside until you remove them.";
        if (isDryRun || isSure)
            await terminal.Error.WriteLineAsync($"drcm: warning: {danger}", CancellationToken.None);
        else
            Confirmation.Ask(terminal, "postgres reinit", danger, "yes", "that", $"{danger} To agree, add --yes");
        if (!isDryRun)
            await AgreeAsync(client, name, host, DatabaseJobs.Reinit, cancellationToken);
    }

    /// <summary>Sends a node the consent to replace the data that the node has reported.</summary>
    /// <param name="job">The job that has to follow; null: none.</param>
    /// <exception cref="ControlException">The node has not received the consent.</exception>
    public static async Task AgreeAsync(
        ControlClient client,
        string name,
        PostgresHost host,
        string? job,
        CancellationToken cancellationToken
    )
    {
        var request = new PostgresAgreeRequest(name, host.Node, host.DataName, job);
        if (await client.CommandAsync(request, cancellationToken) is { Outcome: not CommandOutcome.Committed } answer)
            throw new ControlException($"refused: {string.Join("; ", answer.Lines)}", "", ExitCodes.Failed);
    }

    /// <returns>Null: the daemon's release does not know the request.</returns>
    private static async Task<PostgresPlan?> FindAsync(
        ControlClient client,
        PostgresOtherDataRequest request,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await client.OneAsync(request, a => a.Postgres, cancellationToken);
        }
        catch (ControlException e) when (e.Code == ExitCodes.Usage)
        {
            return null;
        }
    }
}
