using Drcm.Consensus.Inspection;
using Drcm.Node.Host.Files;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;

namespace Drcm.Node.History.LogTool;

/// <summary>Where the log is, and the names of the members that it can vote for.</summary>
/// <param name="Names">Name of each voter by the engine's identity, in hex.</param>
internal sealed record LogPlace(string SpoolDir, IReadOnlyDictionary<string, string> Names)
{
    private const string DefaultConfig = "/etc/drcm/cm.cfg";

    /// <exception cref="UsageException">The named cm.cfg cannot be read.</exception>
    public static LogPlace Find(LogArguments arguments)
    {
        var config = Read(arguments.Config);
        return new(
            arguments.Spool ?? config?.Local.SpoolDir ?? ConfigDefaults.SpoolDir,
            config?.Definition is { } definition ? NamesOf(definition) : new Dictionary<string, string>()
        );
    }

    /// <summary>The member that received this node's vote: its name or, if that is unknown, its identity.</summary>
    public string Vote(LogReport report)
    {
        if (report.VotedFor.IsEmpty)
            return "nobody";
        var id = Convert.ToHexStringLower(report.VotedFor.AsSpan());
        return Names.GetValueOrDefault(id, $"member {id}");
    }

    /// <returns>Null: no file was named, and there is none at the default path.</returns>
    /// <exception cref="UsageException">The named cm.cfg cannot be read.</exception>
    public static CmConfigFile? Read(string? named)
    {
        try
        {
            return CmConfigReader.Read(LimitedFile.Config(named ?? DefaultConfig));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return named is null ? null : throw new UsageException($"{named} cannot be read: {e.Message}");
        }
    }

    private static Dictionary<string, string> NamesOf(ClusterDefinition definition)
    {
        var names = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var node in definition.Nodes)
        {
            var endPoint = new IPEndPoint(IPAddress.Parse(node.KeepAliveAddresses[0]), definition.TcpPort);
            names[Convert.ToHexStringLower(StoredLog.MemberIdOf(endPoint))] = node.Id.Value;
        }
        return names;
    }
}
