using Drcm.Node.Host.Files;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;

namespace Drcm.Cli.Demo;

/// <summary>The cluster of one demo. Nodes, resources and backups are those of the file; addresses are on loopback, and
/// scripts only record.</summary>
/// <param name="Remarks">Differences from the file, for the user.</param>
/// <param name="HttpPort">0: no HTTP, which makes the start cheaper.</param>
internal sealed record DemoPlan(
    ClusterDefinition Definition,
    string ConfigText,
    ImmutableArray<string> Remarks,
    int HttpPort
)
{
    private const string WitnessName = "witness";

    /// <summary>Nodes that run a daemon. Inactive nodes run none, because they own nothing and have no vote.</summary>
    public ImmutableArray<NodeDefinition> Running => [.. Definition.Nodes.Where(node => node.IsActive)];

    /// <exception cref="DemoFailure">The file does not describe a usable cluster.</exception>
    public static DemoPlan Of(DemoOptions options, DemoDirectory directory)
    {
        var remarks = ImmutableArray.CreateBuilder<string>();
        var text = options.ConfigFile is { } file ? ReadText(file) : DefaultCluster.Render(options.Nodes);
        var read = CmConfigReader.Read(text);
        if (read.Definition is not { } definition)
            throw Unusable(options.ConfigFile ?? "cm.cfg", read);
        if (options.ConfigFile is not null)
        {
            var errors = read.Diagnostics.Count(diagnostic => diagnostic.Severity == Severity.Error);
            if (errors > 0)
                remarks.Add(
                    $"{options.ConfigFile} has {errors} errors: what they concern is left out (drcm config "
                        + "check shows them)"
                );
        }
        if (definition.Nodes.Length > DemoOptions.NodesMax)
        {
            throw new DemoFailure(
                $"{options.ConfigFile} has {definition.Nodes.Length} nodes; "
                    + $"the demo runs at most {DemoOptions.NodesMax} on one machine"
            );
        }
        if (!text.Contains("keep_alive_interval_ms", StringComparison.Ordinal))
        {
            if (options.ConfigFile is not null)
                remarks.Add(
                    "timing of the demo: 15 keep-alives of 100 ms, because the file names no keep_alive_interval_ms"
                );
            definition = definition with { Timing = DemoTiming() };
        }
        if (definition.Nodes.Count(node => node.IsActive) == 2)
        {
            definition = definition with { Nodes = definition.Nodes.Add(Witness(definition.Nodes[0])) };
            remarks.Add("two nodes have no majority without each other: a witness that runs no resources is added");
        }
        if (options.ConfigFile is { } taken)
            remarks.Add(Replaced(taken, Rehearsal.LeftOut(text)));
        var network = LoopbackNetwork.Find(definition.Nodes.Length);
        definition = Rehearsal.Of(definition, network, directory);
        var httpPort = options.Stays ? network.HttpPort : 0;
        return new DemoPlan(
            definition,
            CanonicalText.Render(definition, Local(directory, httpPort)),
            remarks.ToImmutable(),
            httpPort
        );
    }

    private static TimingDefinition DemoTiming() =>
        CmConfigReader.Read(DefaultCluster.Render(DemoOptions.NodesMin)).Definition?.Timing
        ?? throw new DemoFailure("the built-in configuration cannot be read; this is a fault of drcm");

    private static NodeDefinition Witness(NodeDefinition like) =>
        like with
        {
            Id = new NodeId(WitnessName),
            Hostname = WitnessName,
            IsActive = true,
            IsWitness = true,
            IsVoter = true,
            HomeResources = [],
            Backups = [],
        };

    private static string Replaced(string file, ImmutableArray<string> leftOut) =>
        $"of {file} the demo takes nodes, resources and backups; scripts, programs, addresses, mounts, crontabs and "
        + "accounts are stand-ins"
        + (leftOut.IsEmpty ? "" : $"; left out: {string.Join(", ", leftOut)}");

    /// <summary>The defaults of an empty file, in the demo's own directory.</summary>
    private static LocalSettings Local(DemoDirectory directory, int httpPort) =>
        CmConfigReader.Read("").Local with
        {
            RunDir = directory.Path,
            LogDir = directory.Path,
            SpoolDir = directory.Path,
            ClusterUser = Account.User,
            ClusterGroup = Account.Group,
            LogFileName = DemoDirectory.LogName,
            HttpPort = httpPort,
            AnnounceInterval = TimeSpan.Zero,
        };

    private static string ReadText(string file)
    {
        try
        {
            return LimitedFile.Config(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new DemoFailure($"{file} cannot be read: {e.Message}; name a readable cm.cfg");
        }
    }

    private static DemoFailure Unusable(string file, CmConfigFile read) =>
        new(
            $"{file} cannot make a cluster:\n"
                + string.Join(
                    '\n',
                    read.Diagnostics.Where(d => d.Severity == Severity.Error).Select(d => "  " + d.Render(file))
                )
        );
}
