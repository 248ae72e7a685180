using Drcm.StateMachine.Configuration.HostChecks.Drbd;
using Drcm.StateMachine.Nodes;
using RefusalCode = Drcm.StateMachine.Commands.RefusalCode;
using RefusalCodes = Drcm.StateMachine.Commands.RefusalCodes;

namespace Drcm.Cli.Replicas.Drbd;

/// <summary><c>drcm drbd fence-peer</c>: the handler that DRBD calls when a primary has lost its peer, and before a
/// host without its peer becomes primary. DRBD names resource and peer in the environment. It continues only after exit
/// code 4.</summary>
internal static class FencePeerCommand
{
    /// <summary>DRBD: the peer's copy is outdated. After 5, DRBD would write on as well, so that code never
    /// occurs.</summary>
    private const int Outdated = 4;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    public static Command Create() =>
        new Command("fence-peer", $"handler for DRBD: fence-peer \"/usr/bin/{DrbdFile.Handler}\"")
        {
            Hidden = true,
        }.Asking(
            async (_, client, cancellationToken) =>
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
                for (var told = ""; ; await Task.Delay(Pause, cancellationToken))
                {
                    var answer = await AskAsync(client, request, cancellationToken);
                    if (answer.Outcome == CommandOutcome.Committed)
                        return Outdated;
                    var why = string.Join("; ", answer.Lines);
                    if (why != told)
                        Tell($"drcm: {disk}: {why}");
                    if (answer.Refusal == RefusalCodes.Word(RefusalCode.CannotRun))
                        return ExitCodes.Failed;
                    told = why;
                }
            }
        );

    /// <summary>Without a daemon, the writes wait until it is back.</summary>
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

    /// <summary>An output that fails must not end the handler.</summary>
    private static void Tell(string why)
    {
        try
        {
            Console.Error.WriteLine(why);
        }
        catch (IOException)
        {
            // Nobody reads it.
        }
    }
}
