using Drcm.Node.Resources.Probes;
using Drcm.StateMachine.Nodes;
using Tmds.DBus.Protocol;

namespace Drcm.Node.Resources.Checks;

/// <summary>A systemd unit is active.</summary>
/// <param name="otherwise">Asks systemctl, on hosts without a system bus.</param>
internal sealed class UnitProbe(SystemdUnits units, string name, Probe otherwise) : Probe
{
    /// <summary>Leaves systemctl the other half of the shortest time for a look.</summary>
    private static readonly TimeSpan BusTimeout = TimeSpan.FromSeconds(0.5);

    private readonly Lock _lock = new();
    private readonly string _unit = FullName(name);
    private bool _isFollowed;
    private string _state = "";
    private bool _hasExited;
    private UnitParts _parts = new([], []);
    private ulong _activeSince;
    private bool _hasEnded;
    private volatile bool _hasNews;

    public override bool TellsChanges => _isFollowed && !HasOnlyParts;

    private bool HasOnlyParts =>
        IsActive && !_parts.All.IsEmpty && (_hasExited || _unit.EndsWith(".target", StringComparison.Ordinal));

    private bool IsActive => _state is "active" or "reloading" or "refreshing";

    public override async ValueTask<CheckResult> CheckAsync(CancellationToken cancellationToken)
    {
        if (!_isFollowed)
        {
            if (await units.FollowAsync(_unit, Take, cancellationToken) is not { } present)
                return await otherwise.CheckAsync(cancellationToken);
            lock (_lock)
                Read(present);
            _isFollowed = true;
        }
        else if (
            !_hasNews
            && !await AskBusAsync(cancellationToken)
            && await AskOtherwiseAsync(cancellationToken) is { } answer
        )
        {
            return answer;
        }
        var dead = HasOnlyParts
            ? await _parts.WhyDeadAsync(part => units.ReadPartAsync(part, cancellationToken))
            : null;
        lock (_lock)
        {
            var hasEnded = _hasEnded;
            _hasEnded = _hasNews = false;
            if (dead is not null)
                return new CheckResult(dead, hasEnded);
            return !IsActive ? new CheckResult($"{_unit} is {_state}", hasEnded)
                : hasEnded ? new CheckResult($"{_unit} has ended, and was started again", IsEnd: true)
                : CheckResult.Good;
        }
    }

    public override void Dispose()
    {
        otherwise.Dispose();
        base.Dispose();
    }

    /// <returns>False: the bus gives no answer.</returns>
    private async Task<bool> AskBusAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(BusTimeout);
        if (await units.ReadAsync(_unit, limit.Token) is not { } asked)
            return false;
        // News that came meanwhile may be newer than this answer.
        lock (_lock)
        {
            if (!_hasNews)
                Read(asked);
        }
        return true;
    }

    /// <summary>systemctl needs no bus. Null: systemd itself is busy, as in a reload; the last state stays.</summary>
    private async Task<CheckResult?> AskOtherwiseAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await otherwise.CheckAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    /// <summary>A name without the suffix of a kind of units means a service, as for systemctl.</summary>
    private static string FullName(string name) =>
        Path.GetExtension(name)
            is ".service"
                or ".socket"
                or ".timer"
                or ".target"
                or ".mount"
                or ".automount"
                or ".path"
                or ".slice"
                or ".scope"
                or ".swap"
                or ".device"
            ? name
            : $"{name}.service";

    private void Take(IReadOnlyDictionary<string, VariantValue>? news)
    {
        lock (_lock)
        {
            var before = (_state, _activeSince, _hasExited);
            if (news is null)
                _isFollowed = false;
            else
                Read(news);
            // To ask about a part may load it, which systemd tells as a change of this unit.
            if (news is not null && before == (_state, _activeSince, _hasExited))
                return;
            _hasNews = true;
        }
        Changed?.Invoke();
    }

    /// <summary>A restart may be over before its first half is told. The new time of the start shows it.</summary>
    private void Read(IReadOnlyDictionary<string, VariantValue> properties)
    {
        var wasActive = IsActive;
        if (properties.TryGetValue("ActiveState", out var state))
            _state = state.GetString();
        if (properties.TryGetValue("SubState", out var detail))
            _hasExited = detail.GetString() == "exited";
        if (properties.TryGetValue("Wants", out var wanted) && properties.TryGetValue("ConsistsOf", out var all))
            _parts = new UnitParts([.. wanted.GetArray<string>()], [.. all.GetArray<string>()]);
        if (
            properties.TryGetValue("ActiveEnterTimestampMonotonic", out var since)
            && since.GetUInt64() is var time
            && time != _activeSince
        )
        {
            _hasEnded |= wasActive && IsActive;
            _activeSince = time;
        }
        _hasEnded |= wasActive && !IsActive;
    }
}
