using System.Text;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Data;
using Drcm.Node.Replicas.Postgres.Server;
using Drcm.Node.Replicas.Postgres.Settings;

namespace Drcm.Node.Replicas.Postgres.Roles;

/// <summary>Writes lower <see cref="ServerLimits"/>, such as <c>max_connections</c>, into <c>pg_control</c> and the
/// WAL. Only a primary does that, but no server may start as one without a promotion in the cluster log. So PostgreSQL
/// runs in single-user mode, where no client can connect or commit. Without this step the limits could never fall: drcm
/// starts each server as a replica, which needs at least the recorded values.</summary>
internal static class LimitLowering
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    /// <summary>Lowers the limits. Call when the primary has just stopped. It cannot be cancelled: the next start would
    /// have to recover from a crash. If it fails, the limits stay as they are.</summary>
    /// <exception cref="IOException">A disk operation failed.</exception>
    public static async Task RunAsync(ReplicaContext context)
    {
        try
        {
            if (!ControlFile.Of(context.Files).IsStoppedPrimary)
                return;
            if (await new ServerLimits(context.Files).TooLowAsync(CancellationToken.None) is not [_, ..] former)
                return;
            await RunSingleUserAsync(context.Files, context.StateFile);
            context.Notice($"{context.Database}: PostgreSQL no longer needs {string.Join(", ", former)}");
        }
        catch (DatabaseException e)
        {
            context.Notice($"{context.Database}: the limits of PostgreSQL stay as they are: {e.Message}");
            context.Settings.Refused = new RefusedSettings(context.Settings.Accepted.Digest, e.Message);
        }
    }

    private static async Task RunSingleUserAsync(DatabaseFiles files, ReplicaStateFile stateFile)
    {
        string[] words =
        [
            "--single",
            "-D",
            Path.GetDirectoryName(files.Settings)!,
            "-c",
            $"config_file={files.OwnSettings}",
            "postgres",
        ];
        // After a power cut, the missing standby.signal must not look like a start by hand.
        stateFile.Change(memory => memory.Promoting(memory.UsedPromotion));
        var output = new StringBuilder();
        try
        {
            files.Owner.Do(() => File.Delete(files.StandbySignal));
            _ = await new DatabasePrograms(files).RunAsync("postgres", words, Timeout, CancellationToken.None, text =>
                output.Append(text)
            );
        }
        catch (DatabaseException e) when (ServerMessages.Reason(output.ToString().Split('\n')) is { } reason)
        {
            throw new DatabaseException(reason, e);
        }
        finally
        {
            files.Owner.Store(files.StandbySignal, "");
            stateFile.Change(memory => memory with { IsPromoting = false });
        }
    }
}
