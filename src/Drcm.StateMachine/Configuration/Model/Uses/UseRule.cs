namespace Drcm.StateMachine.Configuration.Model.Uses;

/// <summary>Decides which resources use a file system although no row says so: <see cref="AssumedUses"/>. The log
/// stores the rule with each configuration, because release budgets depend on it. So a rule never changes, and a
/// configuration keeps the one that it was applied with.</summary>
public enum UseRule
{
    /// <summary>Members of groups as well, and resources that <c>needs</c> places after the file system
    /// anyway.</summary>
    First = 1,

    /// <summary>Only where rows leave it open: neither the resource nor the file system is in a group, and <c>needs</c>
    /// does not relate them.</summary>
    Second = 2,
}
