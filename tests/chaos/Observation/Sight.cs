namespace Drcm.Chaos.Observation;

/// <summary>How the observer detects a resource.</summary>
internal enum SightKind
{
    /// <summary>On an interface, and let through by the gate.</summary>
    Address,

    /// <summary>On an interface, whatever the gate does.</summary>
    AddressPlaced,

    /// <summary>The file is installed, and its lines would run: the host's lease is valid.</summary>
    Crontab,

    /// <summary>The file is installed, whether or not the lease is valid.</summary>
    CrontabFile,

    /// <summary>Some process holds the lock.</summary>
    Program,

    /// <summary>In the kernel's table of mounts.</summary>
    Mount,
}

/// <summary>Something that may run on a host. It is identified by its own properties, because the rows of cm.cfg that
/// name it change.</summary>
/// <param name="Value">The address; the name of an installed file; the name of a lock in the host's shared directory; a
/// part of a line of the table of mounts.</param>
/// <param name="IsExclusive">May run on one host at a time.</param>
internal sealed record Sight(SightKind Kind, string Value, string Words, bool IsExclusive)
{
    /// <summary>Whether it is detected without regard to gate and lease.</summary>
    public bool IsPlain => Kind is not (SightKind.Address or SightKind.Crontab);

    public static Sight[] Address(IPAddress address, string words) =>
        [
            new(SightKind.Address, address.ToString(), words, IsExclusive: true),
            new(SightKind.AddressPlaced, address.ToString(), words + ", gate aside", IsExclusive: false),
        ];

    public static Sight[] Crontab(string file, string words) =>
        [
            new(SightKind.Crontab, file, words, IsExclusive: true),
            new(SightKind.CrontabFile, file, words + ", lease aside", IsExclusive: false),
        ];

    /// <param name="lockFile">See <see cref="LockTable"/>.</param>
    public static Sight Program(string lockFile, string words, bool isExclusive = true) =>
        new(SightKind.Program, lockFile, words, isExclusive);

    public static Sight MountOn(string target, string words) =>
        new(SightKind.Mount, $" {target} ", words, IsExclusive: true);

    /// <param name="type">As the kernel calls it.</param>
    public static Sight MountOf(string type, string source, string words) =>
        new(SightKind.Mount, $" - {type} {source} ", words, IsExclusive: true);
}

/// <summary>A program that needs a file system on the same host.</summary>
/// <param name="User">Runs only where one of <paramref name="Mounts"/> is.</param>
internal sealed record MountNeed(Sight User, params Sight[] Mounts);
