using System.Text.Json;

namespace Drcm.StateMachine.Configuration.Model;

/// <summary>Kinds of incidents that alerts report.</summary>
public enum IncidentKind
{
    /// <summary>A majority of the voters has declared a node dead.</summary>
    NodeDown,

    /// <summary>A node cannot write its disk.</summary>
    NodeTrouble,

    /// <summary>No node runs a slot.</summary>
    NotRunning,

    /// <summary>A stop failed, or it is unknown whether the resource was stopped.</summary>
    Unknown,

    /// <summary>Starts or monitors of a slot fail. It still runs, or its start is tried again.</summary>
    Failing,

    FencingFailed,

    /// <summary>A node goes down often, or a slot changes its owner often.</summary>
    Flapping,

    /// <summary>Warning in advance: if one more node fails, no node is left that can run a slot.</summary>
    NoBackup,

    /// <summary>Warning in advance: if one more voter fails, there is no majority.</summary>
    NoSpareVoter,

    /// <summary>One node of a pair continues alone.</summary>
    Solo,

    /// <summary>Both nodes of a pair continued alone.</summary>
    Conflict,

    /// <summary>A host still runs the DataReel Cluster Manager. The resources for which it is listed are left to
    /// it.</summary>
    NotUpgraded,

    /// <summary>Somebody has started a service without drcm on a node that it is not assigned to.</summary>
    Foreign,

    /// <summary>An interface for floating addresses does not work on a node.</summary>
    LinkLost,

    /// <summary>Clients cannot reach an address, and no other node has a working link.</summary>
    Unreachable,

    /// <summary>A machine outside of the cluster answers for a floating address.</summary>
    Claimed,

    /// <summary>A program removes a floating address again and again.</summary>
    Disturbed,

    /// <summary>The alerts of a row of [CM_ALERTS] do not arrive.</summary>
    Undelivered,

    /// <summary>The node that sends the alert cannot reach a majority. This is never in the log, because nothing can be
    /// committed then.</summary>
    NoQuorum,

    /// <summary>A test of the rows, without a problem. Never in the log.</summary>
    Test,

    /// <summary>A check is bad on a node.</summary>
    CheckBad,

    /// <summary>A resource runs where its checks are bad, because no other node is better.</summary>
    ChecksBad,

    /// <summary>Warning in advance: if the primary of a database fails, no replica takes over.</summary>
    NoStandby,

    /// <summary>Both copies of a DRBD resource were written while they were apart.</summary>
    SplitBrain,

    /// <summary>The copy of a database at another site lacks newer rows than <c>remote_delay</c> allows.</summary>
    RemoteBehind,

    /// <summary>A node has set data aside that may exist nowhere else.</summary>
    SetAside,

    /// <summary>A node, or the link between two nodes, keeps losing packets.</summary>
    PacketLoss,

    /// <summary>A resource that several nodes run does not run on one of them.</summary>
    InstanceDown,

    /// <summary>A database has lost its primary within the last hour, and nobody had planned that.</summary>
    Failover,
}

/// <summary>The kinds as words. <c>IncidentRow</c> has everything else.</summary>
public static class IncidentKinds
{
    /// <summary>The words, as in <c>events=</c> and in the keys of incidents: the names of the kinds in lower case,
    /// with dashes. So a kind is never renamed.</summary>
    public static ImmutableArray<string> All { get; } =
    [.. Enum.GetNames<IncidentKind>().Select(JsonNamingPolicy.KebabCaseLower.ConvertName)];

    public static bool IsOne(string word) => All.Contains(word, StringComparer.Ordinal);

    /// <summary>Splits the key of an incident, for example <c>node-down:n1</c>.</summary>
    public static (IncidentKind Kind, string Subject) Split(string key)
    {
        var colon = key.IndexOf(':', StringComparison.Ordinal);
        var word = colon < 0 ? key : key[..colon];
        var kind = All.IndexOf(word);
        return (kind < 0 ? IncidentKind.NotRunning : (IncidentKind)kind, key[(colon + 1)..]);
    }

    public static string Word(this IncidentKind kind) => All[(int)kind];
}
