using System.Net.Sockets;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Cli.Shell.Connection;

/// <summary>Why no daemon could be asked, and what to do.</summary>
internal static class Unreachable
{
    public static ControlException At(string socketPath, Exception cause) =>
        cause switch
        {
            SocketException { SocketErrorCode: SocketError.AccessDenied } => new ControlException(
                $"you may not use the control socket {socketPath}",
                "become root or a member of the cluster_group of cm.cfg",
                ExitCodes.Unavailable
            ),
            SocketException when File.Exists(socketPath) => new ControlException(
                $"no daemon answers at {socketPath}: drcmd was killed or is not ready",
                "start it again with: systemctl start drcm",
                ExitCodes.Unavailable
            ),
            SocketException when IsNewHost(socketPath) => new ControlException(
                $"no daemon is running: this host has no {CommonOptions.DefaultConfig}",
                ConfigDefaults.FirstSteps,
                ExitCodes.Unavailable
            ),
            SocketException => new ControlException(
                $"no daemon is running: there is no socket {socketPath}",
                "start it with: systemctl start drcm; or give another socket with --socket or --run-dir",
                ExitCodes.Unavailable
            ),
            _ => new ControlException(
                $"{socketPath} is not a usable socket path: {cause.Message}",
                "name a shorter one with --socket",
                ExitCodes.Usage
            ),
        };

    /// <summary>An account that may not look into the folder cannot tell.</summary>
    private static bool IsNewHost(string socketPath)
    {
        if (Path.GetDirectoryName(socketPath) != ConfigDefaults.RunDir)
            return false;
        try
        {
            _ = File.GetAttributes(CommonOptions.DefaultConfig);
            return false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e is FileNotFoundException;
        }
    }
}
