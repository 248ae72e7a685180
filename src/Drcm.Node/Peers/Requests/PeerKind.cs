namespace Drcm.Node.Peers.Requests;

/// <summary>All requests between nodes, apart from those of the log, which has the numbers up to 15. A number never
/// changes, and is never used again: nodes of two releases work in one cluster.</summary>
internal static class PeerKind
{
    /// <summary>An operator's command on its way to the leader.</summary>
    public const byte Command = 16;

    /// <summary>A step of <c>drcm auth rotate</c>.</summary>
    public const byte Key = 17;

    /// <summary>Whether the node accepts the copy of a directory.</summary>
    public const byte Push = 18;

    /// <summary>How far the node's log reaches, for <c>drcm cluster recover</c>.</summary>
    public const byte LogTip = 19;

    /// <summary>An operator's decision about a stop that has failed on the node.</summary>
    public const byte FailedStop = 20;

    /// <summary>The daemon of a removed node is to end. The answer is empty if it does.</summary>
    public const byte Dismissal = 23;

    /// <summary>The node's status, for clients that have the auth key.</summary>
    public const byte Status = 24;

    /// <summary>What a command would do; to the leader.</summary>
    public const byte Forecast = 26;

    /// <summary><c>drcm why</c>; to the leader.</summary>
    public const byte Why = 27;

    /// <summary>Whether the node can copy a database, for <c>drcm postgres init</c>.</summary>
    public const byte DatabaseInit = 28;

    /// <summary>A step of <c>drcm drbd init</c>.</summary>
    public const byte DiskInit = 29;

    /// <summary>The part of a node in a job on a database, such as a restart of all its servers.</summary>
    public const byte DatabaseJob = 30;

    /// <summary>Whether the node can copy the tablespaces of a database, for <c>drcm postgres init</c>.</summary>
    public const byte DatabaseTablespaces = 31;

    /// <summary>A piece of the node's files, for <c>drcm report</c>.</summary>
    public const byte ReportPiece = 32;

    /// <summary>A script or a template that travels with the configuration.</summary>
    public const byte TravellingFile = 36;

    /// <summary>The TCP connections of floating addresses, from their owner to a backup node.</summary>
    public const byte Connections = 38;

    /// <summary>The node's clock and files, and which probes have arrived there.</summary>
    public const byte Visit = 40;

    /// <summary>A check of the node's host, for <c>drcmd ready</c>.</summary>
    public const byte HostCheck = 41;

    /// <summary>The pauses that the node has measured, for <c>drcm timing</c>.</summary>
    public const byte Pauses = 43;

    /// <summary>Lifts DRBD's mark from the named resource. The answer is a line for the operator, or empty.</summary>
    public const byte DiskMark = 45;

    /// <summary>The node is to delete data that it has set aside.</summary>
    public const byte SetAsideRemoval = 46;

    /// <summary>Whether the node has another database in the place of a copy; with a yes, it may replace that.
    /// </summary>
    public const byte DatabaseOtherData = 50;

    /// <summary>What resources have logged on the node, for <c>drcm logs</c>.</summary>
    public const byte Logs = 53;

    /// <summary>The permanent addresses of the node's host, for the advice of a second network.</summary>
    public const byte Networks = 57;

    /// <summary>The node is to check its host before a planned move. Question and answer are empty.</summary>
    public const byte TargetCheck = 70;

    /// <summary>How long systemd lets the named unit stop, for a forecast.</summary>
    public const byte StopLimit = 71;
}
