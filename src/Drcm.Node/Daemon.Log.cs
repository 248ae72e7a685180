using Microsoft.Extensions.Logging;

namespace Drcm.Node;

/// <content>Log messages 2100 to 2149.</content>
internal sealed partial class Daemon
{
    [LoggerMessage(2100, LogLevel.Information, "drcmd runs as node {Node} by {ConfigFile}")]
    private partial void LogStarted(string node, string configFile);

    [LoggerMessage(2101, LogLevel.Information, "drcmd has stopped")]
    private partial void LogStopped();

    [LoggerMessage(2102, LogLevel.Information, "term {Term}: leader is {Leader}")]
    private partial void LogLeadership(long term, string leader);

    [LoggerMessage(2103, LogLevel.Critical, "{Part} has ended: this node stops")]
    private partial void LogFailed(string part, Exception cause);

    [LoggerMessage(2107, LogLevel.Critical, "{Part} has ended: this node stops: {Reason}")]
    private partial void LogEnded(string part, string reason);

    [LoggerMessage(2104, LogLevel.Warning, "the handover took more than {Seconds} s and was cut off")]
    private partial void LogHandoverCut(double seconds);

    [LoggerMessage(
        2108,
        LogLevel.Warning,
        "ports or addresses of the nodes have changed: drcmd restarts with the new ones; resources keep running"
    )]
    private partial void LogMoves();

    [LoggerMessage(2106, LogLevel.Error, "{Why}: start drcmd again")]
    private partial void LogNotAnew(string why);

    [LoggerMessage(2105, LogLevel.Debug, "could not hand the leadership over in time; the others elect a new leader")]
    private partial void LogNotResigned();

    [LoggerMessage(2109, LogLevel.Information, "this node was removed from the cluster, so drcmd ends")]
    private partial void LogDismissed();

    [LoggerMessage(
        2190,
        LogLevel.Information,
        "a former spool of this node had the greater incarnation {Former}, so drcmd restarts with a later one"
    )]
    private partial void LogFormerSpool(long former);

    [LoggerMessage(2191, LogLevel.Error, "this node cannot use its log any more, so drcmd restarts without it")]
    private partial void LogRestartsWithoutLog();

    [LoggerMessage(2194, LogLevel.Error, "{Part} has ended, and this node has no vote: {Reason}")]
    private partial void LogAwaitsDisk(string part, string reason);

    [LoggerMessage(
        2192,
        LogLevel.Critical,
        "this node cannot use its log, so it has no vote and starts nothing: {Damage}"
    )]
    private partial void LogStaysOut(string damage);
}
