using System.Net.Sockets;
using Drcm.Node.History.LogTool;
using Drcm.Node.Host.Network;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Node.History.AuditTool;

/// <summary>Asks the running daemon about its own history. Only the daemon may read its log while it writes to it, and
/// this user may not be allowed to read the spool.</summary>
internal static class DaemonAsk
{
    /// <exception cref="ControlException">The daemon does not answer, or refuses.</exception>
    public static Task<AuditAnswer> AskAsync(string runDir, ControlRequest request) =>
        SocketIn(runDir, "a drcmd runs on this spool and does not answer")
            .OneAsync(request, a => a.Audit, CancellationToken.None);

    /// <summary>Prints a report that the daemon makes. It looks as if it had been made here.</summary>
    /// <exception cref="UsageException">The history knows no such resource or node.</exception>
    /// <exception cref="ControlException">The daemon does not answer, or refuses.</exception>
    public static async Task ReportAsync(string runDir, string[] words, TextWriter output)
    {
        var socket = SocketIn(runDir, "you may not read the history, and its daemon cannot be asked");
        var request = new AuditReportRequest([.. words]);
        try
        {
            await foreach (var answer in socket.AskAsync(request, CancellationToken.None))
                await output.WriteAsync(answer.Text);
        }
        catch (ControlException e) when (e.Code == ExitCodes.Usage)
        {
            throw new UsageException(e.Message);
        }
    }

    private static DaemonSocket SocketIn(string runDir, string otherwise)
    {
        var path = Path.Combine(runDir, ControlProtocol.SocketName);
        return new DaemonSocket(path, cause => new ControlException(
            $"{otherwise} at {path}: {cause.Message}",
            cause is SocketException { SocketErrorCode: SocketError.AccessDenied }
                ? "become root or a member of the cluster_group of cm.cfg"
                : "name its --run-dir, or stop it",
            ExitCodes.Failed
        ));
    }
}
