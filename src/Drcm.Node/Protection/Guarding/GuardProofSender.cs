using Drcm.Node.Host.Native;

namespace Drcm.Node.Protection.Guarding;

/// <summary>Reports for a dead daemon that nothing exclusive is left on this host (O16, T4). The daemon has signed this
/// datagram and left it in the shared memory, together with the addresses that it goes to. Allocates nothing after its
/// construction.</summary>
internal sealed unsafe class GuardProofSender(GuardMemory memory, GuardLog log) : IDisposable
{
    private const int FamilyV4 = 2;
    private const int FamilyV6 = 10;
    private const int Datagram = 2;

    /// <summary>Number of repetitions. If half of the packets are lost, all of them are lost only once in a thousand
    /// times.</summary>
    private const int TimesLeast = 10;

    private readonly byte[] _word = new byte[GuardHeader.WordBytesMax];
    private readonly byte[] _targets = new byte[GuardHeader.WordTargetsMax * GuardHeader.TargetBytes];
    private readonly Descriptor _socketV4 = Open(FamilyV4);
    private readonly Descriptor _socketV6 = Open(FamilyV6);
    private long _said;
    private int _times;

    /// <summary>There is a message that has not been sent often enough to rely on its arrival.</summary>
    public bool HasMore => IsThere(out var number, out _, out _) && (number != _said || _times < TimesLeast);

    /// <summary>Sends the message once, if there is one. It may be lost.</summary>
    public void Speak()
    {
        if (!IsThere(out var number, out var length, out var targets))
            return;
        var header = memory.Header;
        new ReadOnlySpan<byte>(header->Word, length).CopyTo(_word);
        new ReadOnlySpan<byte>(header->Targets, targets * GuardHeader.TargetBytes).CopyTo(_targets);
        Interlocked.MemoryBarrier();
        if (Volatile.Read(ref header->WordNumber) != number)
            return;
        for (var i = 0; i < targets; i++)
            Send(_word.AsSpan(0, length), _targets.AsSpan(i * GuardHeader.TargetBytes, GuardHeader.TargetBytes));
        if (_said != number)
            log.Begin("the daemon is dead and nothing exclusive is left: reported to the other node"u8).End();
        _times = _said == number ? _times + 1 : 1;
        _said = number;
    }

    public void Dispose()
    {
        _socketV4.Dispose();
        _socketV6.Dispose();
    }

    private static Descriptor Open(int family) =>
        Posix.Socket(family, Datagram | Posix.CloseOnExec | Posix.NonBlocking, 0);

    private bool IsThere(out long number, out int length, out int targets)
    {
        var header = memory.Header;
        number = Volatile.Read(ref header->WordNumber);
        (length, targets) = ((int)header->WordLength, (int)header->WordTargets);
        return number != 0
            && (number & 1) == 0
            && length is > 0 and <= GuardHeader.WordBytesMax
            && targets is > 0 and <= GuardHeader.WordTargetsMax;
    }

    private void Send(ReadOnlySpan<byte> word, ReadOnlySpan<byte> target)
    {
        int length = target[0];
        var family = BitConverter.ToUInt16(target[1..]);
        if (length > GuardHeader.TargetBytes - 1)
            return;
        var socket = family == FamilyV6 ? _socketV6 : _socketV4;
        fixed (byte* bytes = word)
        fixed (byte* to = target)
            _ = Posix.SendTo(socket, bytes, (nuint)word.Length, 0, to + 1, length);
    }
}
