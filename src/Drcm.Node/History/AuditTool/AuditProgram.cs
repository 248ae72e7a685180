using System.Text.Json;
using Drcm.Node.History.Audit;
using Drcm.Node.History.LogTool;
using Drcm.StateMachine.Views.Protocol;
using Microsoft.Data.Sqlite;

namespace Drcm.Node.History.AuditTool;

/// <summary><c>drcmd audit …</c>, which <c>drcm audit …</c> runs: reads this node's audit.db, beside a running daemon
/// or without one.</summary>
internal static class AuditProgram
{
    private const int Done = 0;
    private const int Failed = 1;
    private const int Usage = 2;
    private const int BufferBytes = 64 * 1024;

    public static async Task<int> RunAsync(string[] words)
    {
        try
        {
            var arguments = AuditArguments.Parse(words, TimeProvider.System.GetUtcNow());
            if (arguments.WantsHelp)
            {
                await Console.Out.WriteLineAsync(AuditHelp.Text);
                return Done;
            }
            if (arguments.Db is { } named)
            {
                await using var output = Output(arguments);
                NamedHistory.Print(named, words, arguments, output);
                return Done;
            }
            arguments = GroupMembers.AddTo(arguments, arguments.Config);
            var place = AuditPlace.Find(arguments);
            var (isKept, whyNot) = TryOpen(place);
            return arguments.Verb.Length == 0 && (isKept || whyNot is null)
                    ? await ReportAsync(arguments, place, isKept)
                : whyNot is not null ? await FailAsync(whyNot, Failed)
                : await MaintainAsync(arguments, place);
        }
        catch (UsageException e)
        {
            return await FailAsync(e.Message, Usage);
        }
        catch (ControlException e)
        {
            return await FailAsync(e.Text, Failed);
        }
        catch (Exception e)
            when (e is SqliteException or IOException or UnauthorizedAccessException or AuditDamagedException)
        {
            return await FailAsync(e.Message, Failed);
        }
    }

    private static async Task<int> FailAsync(string why, int code)
    {
        await Console.Error.WriteLineAsync($"drcm audit: {why}");
        return code;
    }

    /// <param name="isKept">This account may not read the spool, so the daemon makes the report. Its control socket is
    /// also open to the cluster group.</param>
    private static async Task<int> ReportAsync(AuditArguments arguments, AuditPlace place, bool isKept)
    {
        await using var output = Output(arguments);
        if (isKept)
            await DaemonAsk.ReportAsync(place.RunDir, arguments.Question, output);
        else
            AuditReports.Print(place.Path, arguments, output);
        return Done;
    }

    private static TextWriter Output(AuditArguments arguments)
    {
        var output = new StreamWriter(
            Console.OpenStandardOutput(),
            new UTF8Encoding(encoderShouldEmitUTF8Identifier: false),
            BufferBytes
        );
        return arguments is { Width: > 0, Format: AuditFormat.Table }
            ? new WrappedLines(output, arguments.Width)
            : output;
    }

    private static async Task<int> MaintainAsync(AuditArguments arguments, AuditPlace place)
    {
        var answer = await Maintenance.RunAsync(arguments.Verb, place);
        var verdict = answer.IsSound
            ? "The history agrees with the log."
            : "THE HISTORY DIFFERS FROM THE LOG; drcm audit rebuild corrects it.";
        await Console.Out.WriteLineAsync(
            arguments.Format == AuditFormat.Json
                ? JsonSerializer.Serialize(answer, ControlJson.Default.AuditAnswer)
                : string.Join('\n', arguments.Verb == "verify" ? answer.Lines.Add(verdict) : answer.Lines)
        );
        return answer.IsSound ? Done : Failed;
    }

    /// <returns>IsKept: this account may not read the file, and cannot see whether it exists. WhyNot: why the file
    /// cannot be read; null: it can.</returns>
    private static (bool IsKept, string? WhyNot) TryOpen(AuditPlace place)
    {
        try
        {
            using var probe = new FileStream(
                place.Path,
                FileMode.Open,
                FileAccess.Read,
                FileShare.ReadWrite | FileShare.Delete
            );
            return (false, null);
        }
        catch (UnauthorizedAccessException)
        {
            return (true, $"you may not read {place.Path}; become root or the account that runs drcmd");
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return (
                false,
                $"there is no {place.Path}; the daemon creates it shortly after its start. "
                    + "Give another spool with --spool or -c"
            );
        }
    }
}
