namespace Drcm.StateMachine.Configuration.Syntax;

/// <summary>What a node may find wrong with its host, or between it and other nodes. The name in lower case is stored
/// in the log, so it never changes.</summary>
public enum HostFaultKind
{
    /// <summary>The clock differs from most others.</summary>
    Clock,

    /// <summary>The TCP port of another node cannot be reached.</summary>
    Tcp,

    /// <summary>Datagrams do not reach another node.</summary>
    Udp,

    /// <summary>Only small datagrams reach another node.</summary>
    Mtu,

    /// <summary>Another machine has a <c>keep_alive_ip</c> of this node.</summary>
    Address,

    /// <summary>Every user can read a file with a secret.</summary>
    Secret,

    /// <summary>The disk of a directory is nearly full.</summary>
    Room,

    /// <summary>A resource script or crontab template differs from that of other nodes.</summary>
    File,

    /// <summary>cm.cfg has changes that nobody has applied.</summary>
    Edit,

    /// <summary>The node cannot write the configuration in force to its cm.cfg.</summary>
    Unwritten,

    /// <summary>The daemon would not find its node in cm.cfg at its next start.</summary>
    Hostname,

    /// <summary>A check has failed again soon after it was good.</summary>
    Unsteady,

    /// <summary>The daemon could not use a directory that a new cm.cfg names.</summary>
    Directory,

    /// <summary>The pushes of a replicated directory fail. From feature level 5 on.</summary>
    Push,

    /// <summary>The leader does not hear a node that is up. From feature level 5 on.</summary>
    Unheard,

    /// <summary>The <c>exclude</c> of a replicated directory has an error. From feature level 6 on.</summary>
    Exclude,

    /// <summary>Crontabs wait until the clock is synchronised. From feature level 6 on.</summary>
    Time,

    /// <summary>The seed of a container differs from the configuration in force. From feature level 6 on.</summary>
    Seed,
}

/// <summary>The name of a finding that is about a host, and not about one resource: <c>mtu:n2</c>. It is reported like
/// everything else that a node cannot serve. Title and remedy follow from the name, so keep-alives need not carry
/// them.</summary>
/// <param name="Subject">The other node, the address, the path or the check; empty if there is only one such
/// finding.</param>
public readonly record struct HostFault(HostFaultKind Kind, string Subject = "")
{
    /// <summary>The file that a container copies into an empty volume, as its first cm.cfg.</summary>
    public const string SeedFile = "/seed/cm.cfg";

    /// <summary>Longer paths are cut, so that a name fits into an event.</summary>
    private const int SubjectCharsMax = 200;

    /// <summary>It may be intended, or has a finding of its own: the status names it, but there is no alert.</summary>
    public bool IsRemark =>
        Kind
            is HostFaultKind.File
                or HostFaultKind.Edit
                or HostFaultKind.Unwritten
                or HostFaultKind.Unsteady
                or HostFaultKind.Time
                or HostFaultKind.Seed;

    /// <param name="check">As <c>check:haproxy</c>.</param>
    public static string OfUnsteady(string check) => new HostFault(HostFaultKind.Unsteady, check).ToString();

    /// <summary>Null: the name is that of a check, a disk or a resource.</summary>
    public static HostFault? Of(string what)
    {
        var parts = what.Split(':', 2);
        foreach (var kind in Enum.GetValues<HostFaultKind>())
        {
            if (parts[0] == WordOf(kind))
                return new HostFault(kind, parts is [_, var subject] ? subject : "");
        }
        return null;
    }

    public override string ToString() =>
        Subject.Length == 0 ? WordOf(Kind) : $"{WordOf(Kind)}:{Words.Clip(Subject, SubjectCharsMax)}";

    /// <summary>A clause. The reason follows it.</summary>
    public string Title(string node) =>
        Kind switch
        {
            HostFaultKind.Clock => $"the clock of {node} differs",
            HostFaultKind.Time => $"crontabs wait for the clock of {node}",
            HostFaultKind.Tcp => $"{node} cannot connect to {Subject}",
            HostFaultKind.Udp => $"datagrams of {node} do not reach {Subject}",
            HostFaultKind.Unheard => $"the leader {node} does not hear {Subject}",
            HostFaultKind.Mtu => $"large packets of {node} do not reach {Subject}",
            HostFaultKind.Address => $"another machine has {Subject}, the keep_alive_ip of {node}",
            HostFaultKind.Secret => $"{node} exposes a secret",
            HostFaultKind.Room => $"{node} runs out of room",
            HostFaultKind.File => $"{Subject} differs between the nodes",
            HostFaultKind.Edit => $"the cm.cfg of {node} has changes that are not in force",
            HostFaultKind.Seed => $"{SeedFile} of {node} is not the configuration in force",
            HostFaultKind.Unwritten => $"{node} cannot write its cm.cfg",
            HostFaultKind.Hostname or HostFaultKind.Directory => $"drcm would not start again on {node}",
            HostFaultKind.Unsteady => $"{Subject} fails again and again on {node}",
            HostFaultKind.Exclude => $"the pushes of {Subject} may overwrite or leave out the wrong files",
            HostFaultKind.Push => $"{node} cannot replicate {Subject}, so a failover would serve old files",
        };

    /// <summary>A clause.</summary>
    public string Remedy(string node) =>
        Kind switch
        {
            HostFaultKind.Clock => "let all nodes follow a time server, for example with timedatectl set-ntp true",
            HostFaultKind.Time => $"check that {node} reaches its time server",
            HostFaultKind.Tcp => $"open that port for {node} in the firewalls on the way to {Subject}",
            HostFaultKind.Udp => $"check that network, and open that port for {node} in its firewalls",
            HostFaultKind.Unheard => $"check the network between {node} and {Subject}",
            HostFaultKind.Mtu => "give both hosts the same MTU (ip link), and the switches between them at least that",
            HostFaultKind.Address => "give that machine another address; the switch knows the port of its MAC address",
            HostFaultKind.Secret => $"run chmod o-rw {ShellWords.Quoted(Subject)} there",
            HostFaultKind.Room => "free space on that disk",
            HostFaultKind.File => "if that is not intended, copy the right one to the other nodes",
            HostFaultKind.Edit => "drcm config diff there shows all of them",
            HostFaultKind.Seed => $"if it is newer, run drcm config apply {SeedFile} there; otherwise update that file",
            HostFaultKind.Unwritten => "make it writable, and drcm writes it. Do not apply that old file",
            HostFaultKind.Hostname => $"correct the hostname of {node} in cm.cfg",
            HostFaultKind.Directory => $"correct {Subject} in cm.cfg, or make that directory on {node}",
            HostFaultKind.Unsteady => "drcm events tail --type node.unfit has the reasons",
            HostFaultKind.Exclude => "drcm config check says how to correct it",
            HostFaultKind.Push => $"drcm sync status on {node} has the whole reason",
        };

    private static string WordOf(HostFaultKind kind) => kind.ToString().ToLowerInvariant();
}
