using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Ocf;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Nodes;

namespace Drcm.Node.Resources.Checks;

/// <summary>Runs a program: exit code 0 is good.</summary>
internal sealed class ProgramProbe(
    NodeId self,
    CheckDefinition check,
    ImmutableArray<string> words,
    ScriptRunner runner
) : Probe
{
    private ImmutableArray<string> Environment { get; init; } = [];

    private bool IsOcf { get; init; }

    public static Probe OfProgram(NodeId self, CheckDefinition check, ScriptRunner runner) =>
        ShellWords.TrySplit(check.Target, out var words, out var problem)
            ? new ProgramProbe(self, check, words, runner)
            : new UnknownProbe($"{check.Target}: {problem}");

    /// <summary>An agent's monitor, which finds its resource running.</summary>
    public static Probe OfAgent(NodeId self, CheckDefinition check, ScriptRunner runner)
    {
        var agent = OcfAgent.Of(check.Target)!;
        return new ProgramProbe(self, check, [agent.Path, OcfCall.Monitor], runner)
        {
            Environment = OcfCall.Environment(agent, check.Name),
            IsOcf = true,
        };
    }

    public override async ValueTask<CheckResult> CheckAsync(CancellationToken cancellationToken)
    {
        var result = await runner.RunAsync(
            new ScriptCall
            {
                Resource = default,
                Action = ScriptAction.Status,
                Words = words,
                Environment = Environment,
                IsOcf = IsOcf,
                // The caller ends a look that takes too long.
                Timeout = check.Interval + TimeSpan.FromMinutes(1),
                Grace = TimeSpan.Zero,
                Context = new ScriptContext(self, LogIndex.None, $"looks at {check.Name}"),
            },
            cancellationToken
        );
        cancellationToken.ThrowIfCancellationRequested();
        return result.Succeeded ? CheckResult.Good : new CheckResult(result.Summary);
    }
}
