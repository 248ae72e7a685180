using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Drcm.Node.History.Audit;
using Drcm.Node.History.LogTool;
using Microsoft.Data.Sqlite;

namespace Drcm.Node.History.AuditTool;

/// <summary>Reports for users who may use the control socket but not read the spool. Each report has its own thread, is
/// produced as fast as the client reads it, and ends when the client leaves.</summary>
/// <param name="path">Path of audit.db.</param>
/// <param name="configFile">The cm.cfg of this node, for the members of groups.</param>
internal sealed class ReportGenerator(string path, string configFile, TimeProvider wallClock)
{
    /// <summary>Most reports at the same time. Each reads the file, and may hold a thread for as long as its reader is
    /// slow.</summary>
    public const int ReportsMax = 2;

    /// <summary>Most pieces that wait for a reader; one has 16 KiB.</summary>
    private const int PiecesMax = 4;

    private int _open;

    /// <param name="words">The arguments of <c>drcm audit</c>, without verbs and without the location of the
    /// history.</param>
    /// <exception cref="UsageException">The arguments are wrong, or name something that is not in the
    /// history.</exception>
    /// <exception cref="IOException">The history cannot be read now.</exception>
    public async IAsyncEnumerable<string> ReadAsync(
        string[] words,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var arguments = AuditArguments.Parse(words, wallClock.GetUtcNow());
        if (arguments.Verb.Length > 0 || arguments.HasPlace)
            throw new UsageException("a report of a daemon is of its own history; leave out places and verbs");
        arguments = GroupMembers.AddTo(arguments, configFile);
        if (Interlocked.Increment(ref _open) > ReportsMax)
        {
            Interlocked.Decrement(ref _open);
            throw new IOException($"{ReportsMax} reports are being made already; ask again in a moment");
        }
        using var left = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var pieces = Channel.CreateBounded<string>(PiecesMax);
        var made = Task.Run(() => Make(arguments, pieces.Writer, left.Token), CancellationToken.None);
        try
        {
            await foreach (var piece in pieces.Reader.ReadAllAsync(cancellationToken))
                yield return piece;
        }
        finally
        {
            await left.CancelAsync();
            await made;
            Interlocked.Decrement(ref _open);
        }
    }

    private void Make(AuditArguments arguments, ChannelWriter<string> pieces, CancellationToken left)
    {
        try
        {
            using (var output = new PieceWriter(pieces, left))
                AuditReports.Print(path, arguments, output);
            pieces.Complete();
        }
        catch (Exception e) when (e is SqliteException or AuditDamagedException)
        {
            pieces.Complete(new IOException($"{path} cannot be read: {e.Message}", e));
        }
        catch (Exception e) when (e is UsageException or IOException or OperationCanceledException)
        {
            pieces.Complete(e);
        }
    }
}
