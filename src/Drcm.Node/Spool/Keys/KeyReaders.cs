using System.Buffers.Binary;
using Drcm.Node.Host.Native;

namespace Drcm.Node.Spool.Keys;

/// <summary>Who may read a key besides the daemon. Users that run utilities have access through the group of the file,
/// and keep it when the key rotates.</summary>
internal static unsafe class KeyReaders
{
    private const int WorkingDirectory = -100;
    private const uint GroupWanted = 0x10;
    private const int AnswerBytes = 256;
    private const int GroupOffset = 24;

    /// <summary>Lets the group that may read <paramref name="before"/> read <paramref name="after"/>. Read access for
    /// everybody is not carried over.</summary>
    public static void Carry(string before, string after)
    {
        if (!File.Exists(before) || !File.GetUnixFileMode(before).HasFlag(UnixFileMode.GroupRead))
            return;
        Span<byte> answer = stackalloc byte[AnswerBytes];
        fixed (
            byte* path = Encoding.UTF8.GetBytes(before + '\0'),
                place = answer
        )
        {
            if (RawPosix.Status(WorkingDirectory, path, 0, GroupWanted, place) != 0)
                return;
        }
        PeerCredentials.GiveTo(after, BinaryPrimitives.ReadUInt32LittleEndian(answer[GroupOffset..]));
        File.SetUnixFileMode(after, File.GetUnixFileMode(after) | UnixFileMode.GroupRead);
    }
}
