using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Drcm.Node.Host.Native;

/// <summary>The process at the other end of a UNIX socket, as the kernel reports it (unix(7): SO_PEERCRED,
/// SO_PEERGROUPS).</summary>
internal readonly record struct PeerCredentials(uint UserId, uint GroupId, uint[] Groups)
{
    private const int SolSocket = 1;
    private const int SoPeerCredentials = 17;
    private const int SoPeerGroups = 59;
    private const int CredentialBytes = 12;
    private const uint Unchanged = uint.MaxValue;

    /// <summary>NGROUPS_MAX of Linux.</summary>
    private const int GroupsMax = 65_536;

    public static PeerCredentials Of(Socket socket)
    {
        Span<byte> raw = stackalloc byte[CredentialBytes];
        socket.GetRawSocketOption(SolSocket, SoPeerCredentials, raw);
        var groups = new byte[GroupsMax * sizeof(uint)];
        int length;
        try
        {
            length = socket.GetRawSocketOption(SolSocket, SoPeerGroups, groups);
        }
        catch (SocketException)
        {
            length = 0; // A kernel before 4.13: the primary group alone decides.
        }
        return new PeerCredentials(
            MemoryMarshal.Read<uint>(raw[4..]),
            MemoryMarshal.Read<uint>(raw[8..]),
            MemoryMarshal.Cast<byte, uint>(groups.AsSpan(0, length)).ToArray()
        );
    }

    /// <summary>Whether the process may control the daemon. Root, the daemon's own user and members of
    /// <paramref name="group"/> may.</summary>
    public bool MayControl(uint? group) =>
        UserId == 0
        || UserId == Posix.EffectiveUser()
        || (group is { } gid && (GroupId == gid || Groups.Contains(gid)));

    /// <summary>Gives a file to a group. If that is not allowed, the file keeps the daemon's own group, which is the
    /// stricter choice.</summary>
    public static void GiveTo(string path, uint group) => _ = Posix.ChangeOwner(path, Unchanged, group);
}
