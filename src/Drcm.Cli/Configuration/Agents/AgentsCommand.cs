using System.Text.Json;
using Drcm.StateMachine.Configuration.Model.Ocf;

namespace Drcm.Cli.Configuration.Agents;

/// <summary><c>drcm agents</c>: the OCF resource agents of this host. A row can use one instead of a script.</summary>
internal static class AgentsCommand
{
    private const string Remedy = "install the package resource-agents";

    public static Command Create() =>
        CommandAction.Family(
            "agents",
            "OCF resource agents of this host, for the resource_script of a row",
            List(),
            Show()
        );

    private static Command List()
    {
        var provider = new Argument<string?>("PROVIDER")
        {
            Description = "only its agents, for example heartbeat",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var json = CommonOptions.Json();
        var command = new Command("list", "installed agents, each with what it manages") { provider, json };
        command.SetBody(parsed => PrintList(parsed.Terminal, parsed.GetValue(provider), parsed.GetValue(json)));
        return command;
    }

    private static Command Show()
    {
        var name = new Argument<string>("AGENT")
        {
            Description = "as drcm agents list shows it, for example ocf:heartbeat:IPaddr2",
        };
        var json = CommonOptions.Json();
        var command = new Command("show", "what an agent does, its parameters, and the timeouts that it advises")
        {
            name,
            json,
        };
        command.SetBody(parsed => PrintOne(parsed.Terminal, parsed.GetRequiredValue(name), parsed.GetValue(json)));
        return command;
    }

    private static int PrintList(Terminal terminal, string? provider, bool asJson)
    {
        var host = new LinuxHost();
        ImmutableArray<AgentLine> agents =
        [
            .. Installed(host, provider)
                .AsParallel()
                .AsOrdered()
                .WithDegreeOfParallelism(Math.Min(64, 2 * Environment.ProcessorCount))
                .Select(a => (Agent: a, Metadata: host.AskOcf(a.Path)))
                .Select(a => new AgentLine(
                    a.Agent.ToString(),
                    a.Metadata.Short,
                    !a.Metadata.NeedsPromotion(a.Agent.Type)
                )),
        ];
        if (agents.IsEmpty)
            throw new ControlException(
                provider is null
                    ? $"no OCF agents in {OcfAgent.Directory}"
                    : $"no OCF agents of the provider {provider}",
                Remedy,
                ExitCodes.Failed
            );
        if (asJson)
            terminal.Out.WriteLine(JsonSerializer.Serialize(new AgentList(agents), AgentsJson.Default.AgentList));
        else
            terminal.Out.Write(
                PlainTable.Render(
                    new TableModel(
                        ["AGENT", "MANAGES"],
                        [
                            .. agents.Select(a =>
                                (Cell[])
                                    [
                                        a.Agent,
                                        a.Supported
                                            ? a.Description
                                            : $"{a.Description} (needs promotion: not supported)",
                                    ]
                            ),
                        ]
                    )
                )
            );
        return ExitCodes.Success;
    }

    private static int PrintOne(Terminal terminal, string name, bool asJson)
    {
        var host = new LinuxHost();
        var agent = OcfAgent.Of(OcfAgent.IsMeantBy(name) ? name : $"ocf:heartbeat:{name}");
        if (agent is null || host.Stat(agent.Path) is not { IsDirectory: false })
        {
            var known = Installed(host, provider: null).Select(a => a.ToString()).ToArray();
            throw new ControlException(
                $"there is no OCF agent {agent?.ToString() ?? name}",
                known.Length == 0 ? Remedy : Nearest.Remedy(agent?.ToString() ?? name, known),
                ExitCodes.Failed
            );
        }
        var metadata = host.AskOcf(agent.Path);
        if (metadata.Problem is not null)
            throw new ControlException(
                $"{agent} {metadata.Problem}",
                $"run it by hand: OCF_ROOT={OcfAgent.Root} {agent.Path} {OcfCall.MetaData}",
                ExitCodes.Failed
            );
        if (asJson)
            terminal.Out.WriteLine(
                JsonSerializer.Serialize(AgentReport.Of(agent, metadata), AgentsJson.Default.AgentReport)
            );
        else
            terminal.Out.Write(AgentPage.Of(terminal, agent, metadata));
        return ExitCodes.Success;
    }

    internal static IEnumerable<OcfAgent> Installed(LinuxHost host, string? provider) =>
        from folder in host.Names(OcfAgent.Directory)
        where provider is null || folder == provider
        from type in host.Names($"{OcfAgent.Directory}/{folder}")
        let agent = OcfAgent.Of($"ocf:{folder}:{type}")
        where
            agent is not null
            && host.Stat(agent.Path) is { IsDirectory: false } file
            && (file.Mode & UnixFileMode.UserExecute) != UnixFileMode.None
        select agent;
}
