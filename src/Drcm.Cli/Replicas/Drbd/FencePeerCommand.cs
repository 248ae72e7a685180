using Drcm.StateMachine.Configuration.HostChecks.Drbd;
using Drcm.StateMachine.Nodes;
using RefusalCode = Drcm.StateMachine.Commands.RefusalCode;
using RefusalCodes = Drcm.StateMachine.Commands.RefusalCodes;

namespace Drcm.Cli.Replicas.Drbd;

/// <summary><c>drcm drbd fence-peer</c>: the handler that DRBD calls when a primary has lost its peer, and before a
/// host without its peer becomes primary. DRBD names resource and peer in the environment, and continues only after
/// exit code 4. The handler retries until the cluster commits its request or refuses it for good.</summary>
internal static class FencePeerCommand
{
    /// <summary>The exit code for "the peer's copy is outdated". The handler never returns 5 (peer unreachable),
    /// because DRBD would resume writing after that code too.</summary>
    private const int Outdated = 4;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    public static Command Create() =>
        new Command("fence-peer", $"handler for DRBD: fence-peer \"/usr/bin/{DrbdFile.Handler}\"")
        {
            Hidden = true,
        }.Asking(
            async (parsed, client, cancellationToken) =>
            {
                var (disk, peer) = (
                    Environment.GetEnvironmentVariable("DRBD_RESOURCE"),
                    Environment.GetEnvironmentVariable("DRBD_PEER") ?? Environment.GetEnvironmentVariable("DRBD_PEERS")
                );
                if (string.IsNullOrEmpty(disk))
                    throw new ControlException(
                        "DRBD_RESOURCE is not set",
                        $"let DRBD call this: handlers {{ fence-peer \"/usr/bin/{DrbdFile.Handler}\"; }}",
                        ExitCodes.Usage
                    );
                var request = new DiskFenceRequest(disk, peer ?? "");
                for (var printed = ""; ; await Task.Delay(RetryInterval, cancellationToken))
                {
                    var answer = await AskAsync(client, request, cancellationToken);
                    if (answer.Outcome == CommandOutcome.Committed)
                        return Outdated;
                    var why = string.Join("; ", answer.Lines);
                    if (why != printed)
                        PrintError(parsed.Terminal, $"drcm: {disk}: {why}");
                    if (answer.Refusal == RefusalCodes.Word(RefusalCode.CannotRun))
                        return ExitCodes.Failed;
                    printed = why;
                }
            }
        );

    /// <summary>Sends the request to the daemon. An unreachable daemon counts as "not yet", so DRBD's writes wait until
    /// the daemon is back.</summary>
    private static async Task<CommandAnswer> AskAsync(
        ControlClient client,
        ControlRequest request,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await client.CommandAsync(request, cancellationToken);
        }
        catch (Exception e) when (e is ControlException or IOException)
        {
            return CommandAnswer.Refused(RefusalCode.NotYet, e.Message);
        }
    }

    /// <summary>Prints to standard error. A failed write must not end the handler.</summary>
    private static void PrintError(Terminal terminal, string why)
    {
        try
        {
            terminal.Error.WriteLine(why);
        }
        catch (IOException)
        {
            // Nobody reads the output.
        }
    }
}
