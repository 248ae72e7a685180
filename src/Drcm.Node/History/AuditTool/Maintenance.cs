using Drcm.Node.History.Audit;
using Drcm.Node.Spool.Storage;
using Drcm.StateMachine;
using Drcm.StateMachine.Views.Protocol;
using Drcm.StateMachine.Views.Protocol.Requests;

namespace Drcm.Node.History.AuditTool;

/// <summary><c>drcm audit verify</c> and <c>rebuild</c>: by the running daemon, or offline on a stopped node's
/// files.</summary>
internal static class Maintenance
{
    public static async Task<AuditAnswer> RunAsync(string verb, AuditPlace place)
    {
        using var held = DaemonLocks.TryTakeSpoolToRead(place.SpoolDir);
        ControlRequest request = verb == "verify" ? new AuditVerifyRequest() : new AuditRebuildRequest();
        if (held is null)
            return await DaemonAsk.AskAsync(place.RunDir, request);
        return verb == "verify" ? await VerifyAsync(place) : Rebuild(place);
    }

    private static async Task<AuditAnswer> VerifyAsync(AuditPlace place)
    {
        long applied;
        using (var history = AuditQueries.Open(place.Path))
            applied = history.Applied;
        var entries = StoredEntries.Read(place.SpoolDir, applied);
        return await new AuditCheck(place.Path).RunAsync(
            StoredEntries.OneByOneAsync(entries, CancellationToken.None),
            live: null,
            CancellationToken.None
        );
    }

    private static AuditAnswer Rebuild(AuditPlace place)
    {
        using var database = AuditDatabase.Open(place.Path);
        var entries = StoredEntries.Read(place.SpoolDir, database.Number(AuditProjector.AppliedKey));
        var begin = new LogIndex(entries is [{ IsSnapshot: true } snapshot, ..] ? snapshot.Index : 0);
        AuditRewind.Run(database, begin);
        using var projector = new AuditProjector(database, TimeProvider.System);
        foreach (var entry in entries)
            projector.Take(entry);
        projector.Commit();
        return new AuditAnswer(
            true,
            [$"rebuilt from entry {begin.Value + 1} to {projector.Applied}; older rows are unchanged"]
        );
    }
}
