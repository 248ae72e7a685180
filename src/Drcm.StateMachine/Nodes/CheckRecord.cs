using Drcm.StateMachine.Leases.KeepAlive.Reports;

namespace Drcm.StateMachine.Nodes;

/// <summary>Result of one look at what a check is about.</summary>
/// <param name="Why">Why it is bad, as a clause; null: it is good.</param>
/// <param name="IsEnd">True if a unit or process has ended: that needs no confirmation by further looks.</param>
public readonly record struct CheckResult(ShownText? Why, bool IsEnd = false)
{
    public static CheckResult Good => default;

    /// <summary>A server has answered with an error, other than that it is not available yet.</summary>
    public bool IsError { get; init; }
}

/// <summary>Whether one check is good on this node: a single bad look does not make it bad, nor a single good one good
/// again.</summary>
public sealed class CheckRecord(CheckDefinition check)
{
    /// <summary>Each new reason is an event in the log. So the time before the next one doubles. A role fails
    /// for ever on most nodes, and keeps its first reason.</summary>
    private static readonly TimeSpan ReasonPause = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan ReasonPauseMax = TimeSpan.FromMinutes(10);

    /// <summary>A failure within this time after the check was trusted again belongs to the one before.</summary>
    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(1);

    /// <summary>Looks in a row that speak against <see cref="Report"/>.</summary>
    private int _against;

    private (TimeSpan At, TimeSpan Pause) _reason;
    private TimeSpan? _trustedAt;
    private bool _hasBeenGood;

    /// <summary>How long resources stay away when the check is good again.</summary>
    private TimeSpan _wait;

    public CheckDefinition Check { get; } = check;

    /// <summary>Why the check is not good; null: it is. The reason is empty until looks have decided.</summary>
    public UnfitReport? Report { get; private set; } = new UnfitReport(check.Name, "");

    /// <summary>The check has failed again and again, so nothing fails back to this node yet; null: it has
    /// not.</summary>
    public UnfitReport? Unsteady { get; private set; }

    /// <summary>One of the two newest looks has contradicted <see cref="Report"/>. The second one counts because
    /// another node may have decided otherwise, and looks again only up to one interval later.</summary>
    public bool IsWavering { get; private set; }

    /// <summary>The same look again would change nothing, however late it came.</summary>
    public bool IsSettled { get; private set; }

    /// <returns>True if <see cref="Report"/> or <see cref="Unsteady"/> has changed.</returns>
    public bool Take(CheckResult result, TimeSpan now)
    {
        var before = (Report, Unsteady);
        var why = result.Why is { } said
            ? Words.Clip(said.Length > 0 ? said.ToString() : "no reason is known", UnfitReport.WhyCharsMax)
            : null;
        var isUnknown = Report is { Why: "" };
        var wasContradicted = _against > 0;
        _against = !isUnknown && why is null == Report is null ? 0 : _against + 1;
        var needed =
            result.IsEnd ? 1
            : why is not null ? Check.Fall
            : isUnknown ? 1
            : Check.Rise;
        IsWavering = !isUnknown && _against < needed && (_against > 0 || wasContradicted);
        if (_against >= needed)
            Turn(why, now);
        else if (
            why is not null
            && !Check.IsRole
            && Report is { Why: not "" } known
            && known.Why != why
            && now - _reason.At >= _reason.Pause
        )
            Tell(why, now, Doubled(_reason.Pause, ReasonPauseMax));
        if (Report is null && now >= _trustedAt)
            Unsteady = null;
        // What has ended may run again already.
        IsSettled = why == Report?.Why && !result.IsEnd && !IsWavering && (Report is not null || Unsteady is null);
        return before != (Report, Unsteady);
    }

    /// <summary>The record of the same check after a change of its row: what is known stays, if the row still means the
    /// same thing.</summary>
    public CheckRecord For(CheckDefinition row) =>
        row.Target != Check.Target ? new CheckRecord(row) : new CheckRecord(row) { Report = Report };

    private static TimeSpan Doubled(TimeSpan time, TimeSpan max) => time * 2 < max ? time * 2 : max;

    private void Turn(string? why, TimeSpan now)
    {
        _against = 0;
        if (why is null)
        {
            // A service that starts after the daemon has not failed.
            (Report, _trustedAt) = (null, _hasBeenGood ? now + _wait : null);
            _hasBeenGood = true;
            return;
        }
        Tell(why, now, ReasonPause);
        _wait =
            Check.IsRole || !(now - _trustedAt < Soon + _wait) ? TimeSpan.Zero
            : _wait == TimeSpan.Zero ? OwnLinks.GoodAfter
            : Doubled(_wait, OwnLinks.GoodAfterMax);
        if (_wait > TimeSpan.Zero)
            Unsteady = new UnfitReport(
                HostFault.OfUnsteady(Check.Name),
                $"nothing fails back before it has been good for {Words.Seconds(_wait)}"
            );
    }

    private void Tell(string why, TimeSpan now, TimeSpan pause) =>
        (Report, _reason) = (new UnfitReport(Check.Name, why), (now, pause));
}
