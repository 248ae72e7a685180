using System.Text.Json;
using Drcm.Integration.Tests.Cli;
using Drcm.Node.History.AuditTool;
using Drcm.Node.History.Observation;
using Drcm.StateMachine.State;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Stored;

/// <summary>The spool of one node of an earlier release, read with today's programs.</summary>
internal sealed class StoredNode(string spool)
{
    private static CancellationToken Test => TestContext.Current.CancellationToken;

    /// <summary>The state after the entry of that index, or after the newest one. Each entry must keep the
    /// invariants.</summary>
    public ClusterState State(long upTo = long.MaxValue)
    {
        var state = ClusterState.Empty;
        foreach (var entry in StoredEntries.Read(spool, 0).Where(e => e.Index <= upTo))
        {
            var (next, _) = AppliedEntry.Take(state, entry);
            Assert.Empty(Invariants.OfChange(state, next));
            state = next;
        }
        return state;
    }

    /// <summary>Checks that every byte can be read and every entry decoded, with the same result as in the old
    /// release.</summary>
    public async Task AssertLogAsync(JsonElement verified, JsonElement inspected, params string[] entries)
    {
        PrintedJson.AssertWithin(verified, await DrcmAsync("log", "verify", "--spool", spool, "--json"), "directory");
        PrintedJson.AssertWithin(
            inspected,
            await DrcmAsync(["log", "inspect", "--spool", spool, "--json", .. entries]),
            "directory"
        );
    }

    /// <summary>Checks that the history reports the same as before, and agrees with the log. The first release called
    /// the takeover by a home node from a lost one a failback, and counted the time in which an owner was still to stop
    /// a resource as an outage. Both earlier releases began the outage of a dead node when its death was
    /// declared.</summary>
    public async Task AssertAuditAsync(JsonElement printed)
    {
        var span = new[]
        {
            $"--since={printed.GetProperty("since").GetString()}",
            $"--until={printed.GetProperty("until").GetString()}",
        };
        string[] place = ["--spool", spool, "--run-dir", Path.Combine(spool, "no-daemon")];
        PrintedJson.AssertWithin(
            printed,
            await DrcmAsync(["audit", .. span, "--format", "json", .. place]),
            "kind",
            "availability",
            "down_seconds",
            "outages",
            "longest_seconds",
            "seconds",
            "from"
        );
        Assert.True(
            (await DrcmAsync(["audit", "verify", "--format", "json", .. place])).GetProperty("is_sound").GetBoolean()
        );
    }

    private static async Task<JsonElement> DrcmAsync(params string[] words)
    {
        var run = await RunCommand.ToEndAsync(words, Test);
        Assert.True(
            run.Exit == 0,
            $"drcm {string.Join(' ', words)}: {run.Errors}{run.Output[..Math.Min(run.Output.Length, 2000)]}"
        );
        using var json = JsonDocument.Parse(run.Output);
        return json.RootElement.Clone();
    }
}
