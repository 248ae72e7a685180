using Drcm.Integration.Tests.Node.Resources.Actions;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Reconciliation;
using Drcm.TestHosts;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host.Scripts;

/// <summary>Applications of a user with a profile. All tests use the same home directory, so nothing else runs at the
/// same time.</summary>
[Collection(Alone.Name)]
public sealed class LoginShellTests : IDisposable
{
    private readonly ActionBench _bench = new();
    private readonly string _profile = Path.Combine(TestRun.Home, ".bash_profile");

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    private int Runs => File.ReadAllLines(_bench.Directory["runs"]).Length;

    public void Dispose()
    {
        File.Delete(_profile);
        _bench.Dispose();
    }

    /// <summary>Each shell has the environment, functions, variables that are not exported, umask and limits of the
    /// profile. The profile itself runs only at the start.</summary>
    [Fact]
    public async Task Profile_RunsAtEachStart_AndEveryLaterShellHasWhatItLeft()
    {
        var seen = _bench.Directory["seen"];
        var text = $"say \"$(umask) $(ulimit -n) $list\" >>{seen}";
        var application = ActionBench.Application($"{text}; sleep 600 &", text, text);
        WriteProfile("one");
        await RunAsync(application, ActionKind.Start, ActionKind.Monitor);
        WriteProfile("two");
        await RunAsync(application, ActionKind.Monitor, ActionKind.Stop);
        Assert.Equal(1, Runs);
        Assert.Equal(
            string.Concat(Enumerable.Repeat("one ä 0027 200 a  b\n", 4)),
            await File.ReadAllTextAsync(seen, Test)
        );

        await RunAsync(application, ActionKind.Start, ActionKind.Stop);
        Assert.Equal(2, Runs);
        Assert.EndsWith(
            "b\ntwo ä 0027 200 a  b\ntwo ä 0027 200 a  b\n",
            await File.ReadAllTextAsync(seen, Test),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Profile_WasReadForThisStart_IsNotReadAgain()
    {
        WriteProfile("one");
        var application = ActionBench.Application("say", "true");
        _bench.Actions.Prepare(application);
        await RunAsync(application, ActionKind.Start);
        Assert.Equal(1, Runs);

        await RunAsync(application, ActionKind.Start);
        Assert.Equal(2, Runs);
    }

    /// <summary>The first application reads the profile at once. Those that start meanwhile wait for one more reading,
    /// because the profile may have changed since.</summary>
    [Fact]
    public async Task Profile_ManyApplicationsStartTogether_IsNotReadForEach()
    {
        WriteProfile("one", "sleep 0.2");
        var applications = Enumerable
            .Range(0, 20)
            .Select(i =>
                ActionBench.Application("say", "true") with
                {
                    Id = new ResourceId(ResourceKind.Application, $"app{i}"),
                }
            );
        Assert.All(await Task.WhenAll(applications.Select(a => _bench.RunAsync(a, ActionKind.Start))), r =>
            Assert.Equal(ActionOutcome.Succeeded, r.Outcome)
        );
        Assert.InRange(Runs, 1, 10);
    }

    /// <summary>The state after such a profile cannot be read, so every shell runs the profile itself.</summary>
    [Fact]
    public async Task Profile_ReplacesTheShell_ThatCounts()
    {
        WriteProfile("one", $"exec touch {_bench.Directory["replaced"]}");
        await RunAsync(ActionBench.Application("exit 1", "true"), ActionKind.Start);
        Assert.True(File.Exists(_bench.Directory["replaced"]));
    }

    private void WriteProfile(string word, string last = "") =>
        File.WriteAllText(
            _profile,
            $"echo run >>{_bench.Directory["runs"]}\necho welcome\nexport WORD='{word} ä'\nlist='a  b'\n"
                + $"say() {{ echo \"$WORD $*\"; }}\numask 027\nulimit -n 200\n{last}\n"
        );

    private async Task RunAsync(ApplicationDefinition application, params ActionKind[] kinds)
    {
        foreach (var kind in kinds)
            Assert.Equal(
                (kind, ActionOutcome.Succeeded, ""),
                (await _bench.RunAsync(application, kind) is var r ? (kind, r.Outcome, r.Detail) : default)
            );
    }
}
