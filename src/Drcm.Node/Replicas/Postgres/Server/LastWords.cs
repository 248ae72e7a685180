using Drcm.Node.Replicas.Postgres.Access;
using Drcm.StateMachine;
using Drcm.StateMachine.Events.Databases;

namespace Drcm.Node.Replicas.Postgres.Server;

/// <summary>Finds in the log of a primary why it has stopped unasked. The report that begins the takeover has to
/// carry that, so it is read in the same poll.</summary>
internal sealed class LastWords(DatabaseFiles files)
{
    /// <summary>How long a takeover may wait for the log, whose end is in the kernel's cache as a rule.</summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromMilliseconds(100);

    /// <summary>The log since the server was first seen as a primary; null: it is none.</summary>
    private ServerLog? _log;
    private string _words = "";

    /// <summary>Call with each report. The words stay until the server serves or streams again.</summary>
    /// <param name="order">The order that the driver has at present.</param>
    public async Task<ReplicaReport> AddToAsync(ReplicaReport report, ReplicaOrder? order)
    {
        if (report.Role == ReplicaRole.Primary)
            (_log, _words) = (_log ?? new ServerLog(files), "");
        else if (_log is { } log)
            (_log, _words) = (null, order is Serve ? await ReadAsync(log) : "");
        else if (report.Receipt == StreamState.Streaming)
            _words = "";
        return report with { LastWords = _words };
    }

    private async Task<string> ReadAsync(ServerLog log)
    {
        var read = Task.Run(log.WhyStopped);
        await ((Task)read.WaitAsync(ReadTimeout, files.Time)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return read.IsCompleted ? Words.Clip(await read ?? "", ReplicaReport.LastWordsCharsMax) : "";
    }
}
