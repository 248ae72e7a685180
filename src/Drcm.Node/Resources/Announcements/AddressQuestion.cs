using Drcm.Node.Host.Network;

namespace Drcm.Node.Resources.Announcements;

/// <summary>The question of a <see cref="NeighbourProbe"/> for one address. It goes to all neighbours, and after an
/// answer directly to the hardware address in that answer. Some networks answer broadcasts from a table, which still
/// has the former owner. So the address is in use only if the host itself answers.</summary>
/// <param name="interval">Pause after each round.</param>
internal sealed class AddressQuestion(IPAddress address, TimeSpan interval, CancellationToken cancellationToken)
{
    private const int BroadcastRounds = 3;

    /// <summary>More than the broadcasts, so that a host can give more answers than a table even if frames are
    /// lost.</summary>
    private const int DirectRounds = 2 * BroadcastRounds;

    /// <summary>Old entries of tables do not explain more hardware addresses than this.</summary>
    private const int HostsMax = 4;

    /// <summary>Pause before the first direct question, because two switches may answer the same broadcast.</summary>
    private static readonly TimeSpan DuplicatesWait = TimeSpan.FromMilliseconds(4);

    private readonly List<NamedHost> _hosts = [];
    private int _broadcasts;

    public IPAddress Address => address;

    /// <summary>Time of the next round, or of the end.</summary>
    public TimeSpan Due { get; private set; }

    /// <summary>Hardware address of the host that has the address; null: none has.</summary>
    public TaskCompletionSource<byte[]?> Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private bool IsAllSent => _hosts.Count == 0 ? _broadcasts >= BroadcastRounds : _hosts[^1].Questions >= DirectRounds;

    /// <summary>A host has answered, none has answered in time, or the caller has cancelled the question.</summary>
    public bool IsOver(TimeSpan now)
    {
        if (cancellationToken.IsCancellationRequested)
            Answer.TrySetCanceled(cancellationToken);
        else if (IsAllSent && now >= Due)
            Answer.TrySetResult(null);
        return Answer.Task.IsCompleted;
    }

    /// <summary>Begins the round that is due, and returns its frames.</summary>
    public List<byte[]> NextRound(byte[] ownMac, TimeSpan now)
    {
        Due = now + interval;
        var broadcast = AnnouncementFrames.Question(address, ownMac);
        if (_hosts.Count == 0)
        {
            _broadcasts++;
            return [broadcast];
        }
        var frames = new List<byte[]>();
        foreach (var host in _hosts)
        {
            host.Questions++;
            frames.Add([.. host.Mac, .. broadcast.AsSpan(AnnouncementFrames.MacBytes)]);
        }
        return frames;
    }

    /// <summary>Takes an answer. It does not show to which question it belongs, and a slow table may still be answering
    /// the broadcasts. So only answers beyond their number come from the host.</summary>
    public void Hear(ReadOnlySpan<byte> mac, TimeSpan now)
    {
        if (Answer.Task.IsCompleted)
            return;
        var named = mac.ToArray();
        var host = _hosts.Find(known => known.Mac.AsSpan().SequenceEqual(named));
        if (host is null)
        {
            host = new NamedHost(named);
            _hosts.Add(host);
            Due = now + DuplicatesWait;
        }
        host.Answers++;
        if ((host.Questions > 0 && host.Answers > _broadcasts) || _hosts.Count > HostsMax)
            Answer.TrySetResult(named);
    }

    /// <summary>A host that an answer has named.</summary>
    private sealed class NamedHost(byte[] mac)
    {
        public byte[] Mac => mac;

        public int Questions { get; set; }

        public int Answers { get; set; }
    }
}
