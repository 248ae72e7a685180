using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Fencing;
using Drcm.StateMachine.Configuration.Model.Ocf;

namespace Drcm.Property.Tests.Configuration;

/// <summary>A host with the paths that a test gives it.</summary>
internal sealed class FakeHost : IHostFacts
{
    public const string ConfigPath = "/etc/drcm/cm.cfg";

    private readonly Dictionary<string, HostPath> _paths = [];
    private readonly Dictionary<string, string> _texts = [];

    public string Hostname { get; set; } = "a.example.com";

    public bool IsRoot { get; set; } = true;

    public bool IsContainer { get; set; }

    public bool HasNftables { get; set; } = true;

    public ImmutableArray<HostAddress> Addresses { get; set; } = [];

    public ImmutableArray<string> Interfaces { get; set; } = ["eth0", "eth1"];

    public bool HasInterface(string name) => Interfaces.Contains(name);

    public HostPath? Stat(string path) => _paths.GetValueOrDefault(path);

    public string? Read(string path) => _texts.GetValueOrDefault(path);

    public byte[]? ReadBytes(string path) => Read(path) is { } text ? Encoding.Latin1.GetBytes(text) : null;

    /// <summary>Output of systemd for each unit.</summary>
    public Dictionary<string, string> Units { get; } = [];

    public string? ShowUnit(string unit) => Units.GetValueOrDefault(unit);

    /// <summary>DRBD resources by name, as <c>drbdadm dump-xml</c> prints them.</summary>
    public Dictionary<string, string> Disks { get; } = [];

    public string DiskInKernel { get; set; } = "";

    public string Show(string program, params string[] arguments) =>
        program == "drbdadm" ? Disks.GetValueOrDefault(arguments[^1], "") : DiskInKernel;

    /// <summary>Metadata that each fence agent prints. An agent that is not listed prints none.</summary>
    public Dictionary<string, AgentMetadata> Agents { get; } = [];

    public AgentMetadata AskAgent(string path) =>
        Agents.GetValueOrDefault(path) ?? AgentMetadata.Read(path, exitCode: 0, "");

    /// <summary>Metadata that each OCF agent prints, by its path.</summary>
    public Dictionary<string, string> OcfAgents { get; } = [];

    /// <summary>Output of <c>validate-all</c> of every OCF agent.</summary>
    public string? Invalid { get; set; }

    public ImmutableArray<string> Names(string directory) =>
        [
            .. _paths
                .Keys.Where(p => p.StartsWith($"{directory}/", StringComparison.Ordinal))
                .Select(p => p[(directory.Length + 1)..])
                .Order(StringComparer.Ordinal),
        ];

    public OcfMetadata AskOcf(string path) => OcfMetadata.Read(exitCode: 0, OcfAgents.GetValueOrDefault(path, ""));

    public string? Validate(string path, ImmutableArray<string> environment) => Invalid;

    /// <summary>Free bytes and size of the disks, by directory.</summary>
    public Dictionary<string, (long Free, long Size)?> Room { get; } = [];

    public (long Free, long Size)? RoomAt(string directory) => Room.GetValueOrDefault(directory);

    public string ReadOnlyDirectory { get; set; } = "";

    public bool IsReadOnly(string directory) => directory == ReadOnlyDirectory;

    public FakeHost WithText(string path, string text)
    {
        _texts[path] = text;
        return With(path, 0b110_100_100, text.Length);
    }

    public FakeHost With(string path, int mode, long length = 100, bool isReadable = true)
    {
        _paths[path] = new HostPath(IsDirectory: false, isReadable, (UnixFileMode)mode, length);
        return this;
    }

    public FakeHost WithDirectory(string path, int mode = 0b111_101_101)
    {
        _paths[path] = new HostPath(IsDirectory: true, IsReadable: true, (UnixFileMode)mode, 0);
        return this;
    }

    public FakeHost Without(string path)
    {
        _paths.Remove(path);
        return this;
    }

    /// <summary>A host with everything that <see cref="Sample"/> needs on node a.</summary>
    public static FakeHost Complete()
    {
        var host = new FakeHost();
        foreach (
            var directory in (string[])["/etc/drcm", "/var/run/drcm", "/var/log/drcm", "/var/spool/drcm", "/etc/cron.d"]
        )
            host.WithDirectory(directory);
        foreach (var script in (string[])["crontab", "ip", "service", "fs"])
            host.With($"/etc/drcm/{script}.sh", 0b111_101_101);
        return host.With("/etc/drcm/crontabs/apps", 0b110_100_100)
            .With("/usr/sbin/cron", 0b111_101_101)
            .WithDirectory("/etc/drcm/.auth", 0b111_000_000)
            .With("/etc/drcm/.auth/authkey", 0b110_000_000, AuthKeyRules.KeyLength)
            .With("/etc/drcm/.auth/authkey.sha1", 0b110_000_000, 40);
    }
}
