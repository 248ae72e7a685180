namespace Drcm.Node.Service.Alerts;

/// <summary>Allows a few messages at once, then one after each pause, so that recipients are not flooded.</summary>
internal sealed class MessagePace
{
    public const int BurstMax = 6;

    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(10);

    private readonly Queue<TimeSpan> _sentAt = new();

    public bool Allows(TimeSpan now)
    {
        while (_sentAt.TryPeek(out var first) && now - first >= Pause * BurstMax)
            _sentAt.Dequeue();
        return _sentAt.Count < BurstMax || now - _sentAt.Last() >= Pause;
    }

    public void Sent(TimeSpan now) => _sentAt.Enqueue(now);
}
