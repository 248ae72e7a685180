namespace Drcm.StateMachine.Configuration.Model;

/// <summary>Defaults that are also needed outside of the table of their keys (<see cref="Keys.ConfigKey"/>). A new
/// release may change them, because the canonical text of a running cluster has every value written out.</summary>
public static class ConfigDefaults
{
    public const int Port = 53897;

    public const int DeadNodeCount = 15;

    public const string RunDir = "/var/run/drcm";

    public const string SpoolDir = "/var/spool/drcm";

    /// <summary>The environment variable that images of drcm set to 1.</summary>
    public const string ContainerVariable = "DRCM_CONTAINER";

    /// <summary>The remedy for a container that has no address of a node.</summary>
    public const string FixedAddress =
        "each node needs a fixed address: use the network of the host, and its address as keep_alive_ip";

    /// <summary>The remedy on a host without cm.cfg.</summary>
    public const string FirstSteps =
        "begin a cluster with drcm cluster init, or join one with the drcm node join that drcm node invite prints";

    public static TimeSpan KeepAliveInterval { get; } = TimeSpan.FromMilliseconds(100);

    /// <summary>For two nodes without a witness: the host that boots more slowly must not be declared dead before it
    /// has started (T6).</summary>
    public static TimeSpan PairInitDead { get; } = TimeSpan.FromSeconds(30);
}
