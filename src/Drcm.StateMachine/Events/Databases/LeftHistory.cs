namespace Drcm.StateMachine.Events.Databases;

/// <summary>A history of a database that a restore has ended. A later restore may go back into it.</summary>
/// <param name="Until">Wall clock of that restore.</param>
/// <param name="Timeline">The newest timeline of that history.</param>
public sealed record LeftHistory(DateTimeOffset Until, int Timeline);
