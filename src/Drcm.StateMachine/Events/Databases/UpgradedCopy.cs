namespace Drcm.StateMachine.Events.Databases;

/// <summary>The data of a stopped primary in a new major version. They begin a history of their own.</summary>
/// <param name="After">The promotion under which that primary has served.</param>
/// <param name="End">End of their WAL. Its timeline says nothing about those of the former version.</param>
public sealed record UpgradedCopy(string Database, LogIndex After, NodeId Node, string Copy, WalEnd End);
