namespace Drcm.StateMachine.Configuration.Model;

/// <summary>A unit as systemd has it on this host.</summary>
internal sealed class HostUnit
{
    private const string ServiceSuffix = ".service";

    private readonly ILookup<string, string> _values;
    private readonly string _name;

    private HostUnit(string name, string properties)
    {
        _name = name;
        _values = properties
            .Split('\n')
            .Select(l => l.Split('=', 2))
            .Where(l => l.Length == 2)
            .ToLookup(l => l[0], l => l[1], StringComparer.Ordinal);
    }

    /// <summary>Null: this host does not run systemd.</summary>
    public static HostUnit? Of(IHostFacts host, string name) =>
        host.ShowUnit(name) is { } properties ? new HostUnit(name, properties) : null;

    /// <summary>The unit's own name, which may differ from the one that was asked for.</summary>
    public string FullName => Value("Id") is { Length: > 0 } id ? id : _name;

    /// <summary>The same, and a service without its suffix, as people write it.</summary>
    public string Name => Bare(FullName);

    public bool IsMissing => LoadState == "not-found";

    /// <summary>Whether systemd could read the unit: <c>loaded</c>, <c>masked</c>, <c>error</c> and others.</summary>
    public string LoadState => Value("LoadState");

    /// <summary>What <c>systemctl is-enabled</c> prints.</summary>
    public string FileState => Value("UnitFileState");

    public bool IsActive => Value("ActiveState") == "active";

    /// <summary>Units that start this one together with themselves, whatever its own file says.</summary>
    public IEnumerable<string> StartedWith => Names("WantedBy").Concat(Names("RequiredBy")).Concat(Names("UpheldBy"));

    /// <summary>Sockets, timers and paths that start it.</summary>
    public IEnumerable<string> Triggers => Names("TriggeredBy");

    /// <summary>A timer that makes up for the runs that it has missed.</summary>
    public bool IsPersistent => Value("Persistent") == "yes";

    /// <summary>The name without <c>.service</c>.</summary>
    public static string Bare(string unit) =>
        unit.EndsWith(ServiceSuffix, StringComparison.Ordinal) ? unit[..^ServiceSuffix.Length] : unit;

    private string Value(string property) => _values[property].FirstOrDefault("");

    private string[] Names(string property) => Value(property).Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
