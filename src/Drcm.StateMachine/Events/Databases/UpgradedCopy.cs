namespace Drcm.StateMachine.Events.Databases;

/// <summary>The data of a stopped primary after an upgrade to a new major version. They begin a new history.</summary>
/// <param name="After">The promotion under which that primary has served.</param>
/// <param name="End">End of the upgraded WAL. Its timeline is unrelated to those of the former version.</param>
public sealed record UpgradedCopy(string Database, LogIndex After, NodeId Node, string Copy, WalEnd End);
