namespace Drcm.StateMachine.Events.Databases;

/// <summary>What the backup tool lists for the present version and history of a database.</summary>
/// <param name="Newest">End of the last good backup; null if none is known.</param>
/// <param name="Oldest">End of the first good backup, before which no restore can go; null if none is known.</param>
/// <param name="Error">Why a repository could not be read, so that the times may be outdated; null if all were
/// read.</param>
public sealed record BackupState(DateTimeOffset? Newest, DateTimeOffset? Oldest, string? Error)
{
    /// <summary>The longest error. It travels in each keep-alive.</summary>
    public const int ErrorCharsMax = 160;
}
