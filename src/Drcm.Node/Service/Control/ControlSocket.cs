using System.Net.Sockets;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Service.Control;

/// <summary>Opens the listening socket. Fails if another daemon listens there, and sets mode 0660 before it accepts
/// connections.</summary>
internal static class ControlSocket
{
    private const UnixFileMode Mode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;

    /// <param name="group">The socket is given to this group; null: it keeps the daemon's own group.</param>
    public static Socket Open(string path, uint? group)
    {
        if (Encoding.UTF8.GetByteCount(path) > ControlOptions.PathBytesMax)
        {
            throw new StartupException(
                $"the control socket {path} has a path longer than {ControlOptions.PathBytesMax} bytes",
                "choose a shorter run_dir"
            );
        }
        RemoveStale(path);
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Bind(new UnixDomainSocketEndPoint(path));
            File.SetUnixFileMode(path, Mode);
            if (group is { } gid)
                PeerCredentials.GiveTo(path, gid);
            socket.Listen(backlog: 64);
            return socket;
        }
        catch (Exception e) when (e is SocketException or IOException or UnauthorizedAccessException)
        {
            socket.Dispose();
            throw new StartupException(
                $"the control socket {path} cannot be opened: {e.Message}",
                "make sure that run_dir exists and that drcmd may write to it",
                e
            );
        }
    }

    /// <summary>Removes the socket file of a daemon that was killed. Fails if a daemon still answers there.</summary>
    private static void RemoveStale(string path)
    {
        if (!File.Exists(path))
            return;
        using var probe = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            probe.Connect(new UnixDomainSocketEndPoint(path));
        }
        catch (SocketException)
        {
            try
            {
                File.Delete(path);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new StartupException(
                    $"the stale control socket {path} cannot be removed: {e.Message}",
                    "remove it by hand",
                    e
                );
            }
            return;
        }
        throw new StartupException(
            $"another drcmd answers at {path}",
            "stop it first, or start this one with its own --run-dir"
        );
    }
}
