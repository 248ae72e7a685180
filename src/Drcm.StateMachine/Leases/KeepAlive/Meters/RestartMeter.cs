namespace Drcm.StateMachine.Leases.KeepAlive.Meters;

/// <summary>Notices a daemon that ends and starts again and again within one boot. Each of its runs sends
/// keep-alives, so it never counts as dead. No rule uses the result.</summary>
internal sealed class RestartMeter
{
    /// <summary>Nobody restarts a daemon by hand so often within a minute.</summary>
    public const int Starts = 5;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private ImmutableArray<TimeSpan> _starts = [];

    public void Start(TimeSpan now) => _starts = [.. _starts.TakeLast(Starts - 1), now];

    /// <summary>False again when the newest run has lasted too long for that rate.</summary>
    public bool IsLooping(TimeSpan now) =>
        _starts.Length == Starts && _starts[^1] - _starts[0] <= Window && now - _starts[^1] < Window / (Starts - 1);
}
