namespace Drcm.Node.Service.Alerts;

/// <summary>Result of one attempt to send an alert.</summary>
/// <param name="IsSent">At least one recipient has it.</param>
/// <param name="Detail">The recipients, the reason of the failure, or the recipients that were refused, in one
/// line.</param>
/// <param name="IsWhole">All recipients have it.</param>
internal sealed record AlertResult(bool IsSent, string Detail, bool IsWhole = true)
{
    /// <summary>For a mail that only some recipients have; null: the next attempt is for all of them.</summary>
    public MailProgress? Progress { get; init; }

    /// <summary>The pause that the receiver has asked for.</summary>
    public TimeSpan Pause { get; init; }

    /// <summary>A permanent refusal: a repetition fails until somebody corrects the cause.</summary>
    public bool IsForGood { get; init; }

    /// <summary>The receiver refuses all further messages.</summary>
    public bool IsUnwanted { get; init; }

    /// <summary>No attempt follows.</summary>
    public bool IsDone => IsSent && Progress is not { Left.IsEmpty: false };

    public static AlertResult Failed(string why) => new(false, why, false);
}
