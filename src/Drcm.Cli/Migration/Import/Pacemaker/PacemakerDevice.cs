using Drcm.Cli.Migration.Import.Common;
using Drcm.StateMachine.Configuration.Model.Fencing;

namespace Drcm.Cli.Migration.Import.Pacemaker;

/// <summary>A fence device of Pacemaker, as the <c>fence</c> line of a node needs it.</summary>
internal sealed class PacemakerDevice
{
    private const string Parameters = "instance_attributes";

    /// <summary>Agents that reach one machine, which their other options name. <c>port</c> would mean nothing to
    /// them.</summary>
    private static readonly string[] OfOneMachine =
    [
        "fence_amt",
        "fence_amt_ws",
        "fence_drac",
        "fence_drac5",
        "fence_idrac",
        "fence_ilo",
        "fence_ilo2",
        "fence_ilo3",
        "fence_ilo3_ssh",
        "fence_ilo4",
        "fence_ilo4_ssh",
        "fence_ilo5",
        "fence_ilo5_ssh",
        "fence_ilo_mp",
        "fence_ilo_ssh",
        "fence_imm",
        "fence_ipmilan",
        "fence_ipmilanplus",
        "fence_redfish",
        "fence_rsa",
        "fence_rsb",
    ];

    /// <summary>Names of the option that selects a machine.</summary>
    private static readonly string[] Selectors = ["port", "plug"];

    private readonly CibElement _element;

    /// <summary>What the device calls each host. Null: the same as the cluster.</summary>
    private readonly Dictionary<string, string?> _hosts;

    public PacemakerDevice(CibElement element)
    {
        _element = element;
        _hosts = ByHost(Peek("pcmk_host_map")).ToDictionary(p => p.Host, p => (string?)p.Value);
        var listed = (Peek("pcmk_host_list") ?? "").Split([';', ',', ' '], StringSplitOptions.RemoveEmptyEntries);
        foreach (var host in listed)
            _hosts.TryAdd(host, null);
        var named = Selectors.Select(Peek).FirstOrDefault(v => v is not null);
        if (_hosts.Count == 0 && named is not null)
            _hosts[named] = null;
    }

    public string Id => _element.Id;

    public string Agent => _element["type"];

    /// <summary>False if its success proves nothing, or if Pacemaker does not use it either.</summary>
    public bool IsUsable =>
        Agent.StartsWith("fence_", StringComparison.Ordinal)
        && Agent != "fence_kdump"
        && Reach != FenceReach.Nothing
        && _element.Peek(PacemakerDefaults.Meta, "target-role") is null or "Started";

    /// <summary>True if it switches a host off. fence_sbd needs the daemon sbd, which needs Pacemaker.</summary>
    public bool EndsHost => Reach == FenceReach.Power && Agent != "fence_sbd";

    private FenceReach Reach => AgentFacts.ReachOf(Agent, FenceReach.Power);

    public bool Reaches(ImportedNode node) => HostOf(node) is not null;

    /// <param name="reboots">True if the cluster resets nodes rather than switching them off.</param>
    /// <param name="breaksTie">True if the device decides between two nodes. Only <c>off</c> may do that.</param>
    public ImmutableArray<string> LineFor(ImportedNode node, bool reboots, bool breaksTie)
    {
        var host = HostOf(node)!;
        var line = new List<string> { Agent };
        // Agents that cut a host off its storage have no reboot.
        if (Reach == FenceReach.Power && Reboots(reboots))
            line.Add(breaksTie ? "action=off" : "action=reboot");
        if (Delay(host) is { } delay)
            line.Add($"delay={delay}");
        var own = _element.Pairs(Parameters).Where(p => IsForAgent(p["name"])).ToArray();
        line.AddRange(own.Select(p => $"{p["name"]}={p["value"]}"));
        var selector = Selector(host);
        if (selector is not null && !own.Any(p => p["name"] == selector || Selectors.Contains(p["name"])))
            line.Add($"{selector}={_hosts[host] ?? host}");
        foreach (var pair in own)
            pair.Done();
        Settle();
        return [.. line];
    }

    /// <summary>Marks what the line has, and what it needs no words for.</summary>
    private void Settle()
    {
        _element.Settle("class", "type");
        foreach (var name in (string[])["pcmk_host_map", "pcmk_host_list", "pcmk_host_check", "pcmk_host_argument"])
            Use(name);
        foreach (var operation in _element.All("op"))
            operation.Settle("name", "interval", "timeout");
    }

    /// <summary>The action and the delay have places of their own.</summary>
    private static bool IsForAgent(string option) =>
        !option.StartsWith("pcmk_", StringComparison.Ordinal) && option is not ("action" or "delay");

    /// <summary>Among the options, Pacemaker ignores <c>action=reboot</c>, and reads <c>action=off</c> as the default
    /// of <c>pcmk_reboot_action</c>.</summary>
    /// <param name="usually">What the cluster does.</param>
    private bool Reboots(bool usually)
    {
        var action = Peek("action") is "off" or "reboot" ? Use("action") : null;
        if (Peek("pcmk_reboot_action") is not ("off" or "reboot"))
            return usually && action != "off";
        return Use("pcmk_reboot_action") == "reboot";
    }

    /// <summary>The option by which the agent learns which machine to switch off; null: it needs none.</summary>
    private string? Selector(string host) =>
        Peek("pcmk_host_argument") switch
        {
            "none" => null,
            { } named => named,
            null => _hosts[host] is null && OfOneMachine.Contains(Agent) ? null : Selectors[0],
        };

    /// <summary>In seconds. It may be given for each host: <c>n1:5;n2:10</c>.</summary>
    private int? Delay(string host)
    {
        var common = Peek("pcmk_delay_base");
        var option = common is null ? "delay" : "pcmk_delay_base";
        var text = ByHost(common).FirstOrDefault(p => p.Host == host).Value ?? Peek(option) ?? "";
        if (Duration.Seconds(text) is not { } seconds)
            return null;
        Use(option);
        return seconds;
    }

    /// <summary><c>n1:1;n2:2</c>. A value may have commas: two outlets of one host.</summary>
    private static IEnumerable<(string Host, string Value)> ByHost(string? text) =>
        (text ?? "")
            .Split([';', ' '], StringSplitOptions.RemoveEmptyEntries)
            .Select(w => w.Split([':', '='], 2))
            .Where(p => p.Length == 2)
            .DistinctBy(p => p[0])
            .Select(p => (p[0], p[1]));

    private string? HostOf(ImportedNode node) =>
        _hosts.Keys.FirstOrDefault(h => h == node.Hostname || h.Split('.')[0] == node.Name);

    private string? Peek(string option) => _element.Peek(Parameters, option);

    private string? Use(string option) => _element.Take(Parameters, option);
}
