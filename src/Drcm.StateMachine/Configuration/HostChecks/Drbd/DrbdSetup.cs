using System.Text.Json.Serialization;

namespace Drcm.StateMachine.Configuration.HostChecks.Drbd;

/// <summary>A new DRBD resource on two hosts, for <c>drcm drbd init</c>.</summary>
/// <param name="Name">Name of the resource.</param>
/// <param name="Type">Type of the file system that it gets.</param>
/// <param name="Version">Major version of the kernel module.</param>
/// <param name="Minor">Number of its device, <c>/dev/drbd0</c>.</param>
/// <param name="Port">TCP port between the hosts.</param>
/// <param name="Hosts">The first one makes the file system.</param>
public sealed record DrbdSetup(
    string Name,
    string Type,
    int Version,
    int Minor,
    int Port,
    ImmutableArray<DrbdSetupHost> Hosts
)
{
    /// <summary>DRBD's own limit is 127.</summary>
    private const int NameCharsMax = 64;

    private const int FirstPort = 7789;

    /// <summary>How long <c>drbd.service</c> waits for the peer at boot. Without a limit, a host that boots alone never
    /// ends its boot.</summary>
    private const int BootSeconds = 10;

    /// <summary>The first version with <c>fencing</c> in <c>net</c>, and with a number for each host.</summary>
    private const int Nine = 9;

    /// <summary>The resource file, which is the same on both hosts.</summary>
    [JsonIgnore]
    public string File => $"/etc/drbd.d/{Name}.res";

    [JsonIgnore]
    public string Device => string.Create(CultureInfo.InvariantCulture, $"/dev/drbd{Minor}");

    [JsonIgnore]
    public string Text =>
        string.Create(
            CultureInfo.InvariantCulture,
            $$"""
            resource {{Name}} {
                device {{Device}};
                meta-disk internal;
                net { protocol C;{{(Version < Nine ? " }\n    disk {" : "")}} fencing resource-and-stonith; }
                handlers { fence-peer "/usr/bin/{{DrbdFile.Handler}}"; }
                startup { wfc-timeout {{BootSeconds}}; }
            {{string.Join('\n', Hosts.Select(Section))}}
            }

            """
        );

    /// <summary>Why a name cannot be that of a resource, and of its file; null: it can.</summary>
    public static string? WhyNot(string name) =>
        name is { Length: > 0 and <= NameCharsMax }
        && char.IsAsciiLetter(name[0])
        && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-')
            ? null
            : $"'{name}' cannot be the name of a resource: use letters, digits, - and _, with a letter first";

    public static bool IsType(string type) => type is { Length: > 0 } && type.All(char.IsAsciiLetterOrDigit);

    /// <summary>The first numbers that are free on both hosts.</summary>
    public static (int Minor, int Port) Free(IEnumerable<int> minors, IEnumerable<int> ports) =>
        (
            Enumerable.Range(0, int.MaxValue).Except(minors).First(),
            Enumerable.Range(FirstPort, ushort.MaxValue - FirstPort).Except(ports).First()
        );

    private string Section(DrbdSetupHost host, int number)
    {
        var address = host.Address.Contains(':', StringComparison.Ordinal) ? $"ipv6 [{host.Address}]" : host.Address;
        return string.Create(
            CultureInfo.InvariantCulture,
            $"    on {host.Hostname} {{ disk {host.Disk}; "
                + $"address {address}:{Port};{(Version < Nine ? "" : $" node-id {number};")} }}"
        );
    }
}

/// <param name="Hostname">What <c>uname -n</c> prints there.</param>
/// <param name="Disk">Path of the disk below DRBD.</param>
/// <param name="Address">The address for DRBD.</param>
public sealed record DrbdSetupHost(string Node, string Hostname, string Disk, string Address);
