using Drcm.StateMachine.Configuration.HostChecks.Drbd;

namespace Drcm.StateMachine.Views.Protocol;

/// <summary>The part of one node in <c>drcm drbd init</c>. A long step is asked for again until
/// <see cref="DiskHost.IsDone"/>.</summary>
/// <param name="Run">Names one run of the command.</param>
/// <param name="Setup">For <see cref="DiskStep.Look"/>, only its name, its type and the disks are known yet.</param>
public sealed record DiskOrder(string Run, DiskStep Step, DrbdSetup Setup)
{
    /// <summary>The operator who has confirmed the command, set by the daemon that was asked; null from an earlier
    /// release.</summary>
    public string? By { get; init; }
}

public enum DiskStep
{
    /// <summary>Checks the host, and changes nothing.</summary>
    Look,

    /// <summary>Writes the resource file and the metadata, and brings the resource up.</summary>
    Create,

    /// <summary>Undoes <see cref="Create"/> of the same run.</summary>
    Undo,

    /// <summary>Makes this copy the first one, with a file system; DRBD copies it to the other host.</summary>
    Begin,

    /// <summary>Reports how far DRBD has copied the disk to this host.</summary>
    Progress,
}

/// <summary>What a node answers to a <see cref="DiskOrder"/>.</summary>
/// <param name="Problem">Why the step is impossible or has failed, with the remedy; empty if it is not.</param>
public sealed record DiskHost(string Node, string Problem)
{
    /// <summary>False while the step continues.</summary>
    public bool IsDone { get; init; } = true;

    /// <summary>True if the node gave no answer. The step may continue there, and may be asked for again.</summary>
    public bool IsSilent { get; init; }

    /// <summary>What <c>uname -n</c> prints.</summary>
    public string Hostname { get; init; } = "";

    /// <summary>The node's last <c>keep_alive_ip</c>.</summary>
    public string Address { get; init; } = "";

    /// <summary>Size of the disk.</summary>
    public long Bytes { get; init; }

    /// <summary>Major version of the DRBD module.</summary>
    public int Version { get; init; }

    /// <summary>Numbers of devices that other resources have.</summary>
    public ImmutableArray<int> Minors
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>TCP ports that other resources have.</summary>
    public ImmutableArray<int> Ports
    {
        get => field.IsDefault ? [] : field;
        init;
    } = [];

    /// <summary>Per cent of the disk that the host has.</summary>
    public int Synchronised { get; init; }
}
