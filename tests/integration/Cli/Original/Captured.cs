using System.Runtime.CompilerServices;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Model.Fencing;
using Drcm.StateMachine.Configuration.Model.Ocf;

namespace Drcm.Integration.Tests.Cli.Original;

/// <summary>What the DataReel Cluster Manager 1.41 printed on two virtual machines, and its configuration
/// files.</summary>
internal static class Captured
{
    /// <summary>Length of the time at the beginning of each line, with the blank after it.</summary>
    private const int StampLength = 16;

    public static string Path(string name, [CallerFilePath] string here = "") =>
        System.IO.Path.GetFullPath($"{System.IO.Path.GetDirectoryName(here)}/../../testdata/original/{name}");

    public static string Read(string name) => File.ReadAllText(Path(name));

    /// <summary>A configuration that came with the original.</summary>
    public static string Example(string name) => File.ReadAllText(Path($"../../../property/testdata/config/{name}"));

    /// <summary>The lines of a text without the time at their beginning.</summary>
    public static List<string> Unstamped(string text) =>
        [.. text.TrimEnd('\n').Split('\n').Select(l => l[StampLength..])];

    /// <summary>A time from the captured texts, in this host's time zone.</summary>
    public static DateTimeOffset At(string time) =>
        new(DateTime.ParseExact($"2026 Nov 22 {time}", "yyyy MMM dd HH:mm:ss", CultureInfo.InvariantCulture));

    /// <summary>The first of the two machines, with everything that its cm.cfg names, except the paths in
    /// <c>missing</c>.</summary>
    internal sealed class Host(params string[] missing) : IHostFacts
    {
        private static readonly string[] Directories =
        [
            "/etc/drcm",
            "/etc/drcm/.auth",
            "/etc/cron.d",
            "/var/run/drcm",
            "/var/log/drcm",
            "/var/spool/drcm",
            "/mnt",
        ];

        public string Hostname => "vm1.example.com";

        public bool IsRoot => true;

        public bool HasNftables => true;

        public ImmutableArray<HostAddress> Addresses => [];

        public bool HasInterface(string name) => true;

        /// <summary>Every path exists, except those in <c>missing</c>.</summary>
        public HostPath? Stat(string path)
        {
            if (missing.Contains(path))
                return null;
            var mode = path.Contains("/.auth/", StringComparison.Ordinal) ? 0b110_000_000 : 0b111_000_000;
            return new HostPath(
                Directories.Contains(path),
                IsReadable: true,
                (UnixFileMode)mode,
                AuthKeyRules.KeyLength
            );
        }

        public string? Read(string path) =>
            path switch
            {
                "/etc/passwd" => "root:x:0:0:root:/root:/bin/bash\n",
                _ when path.Contains("/.auth/", StringComparison.Ordinal) => null,
                _ => "",
            };

        public byte[]? ReadBytes(string path) => null;

        public string? ShowUnit(string unit) => null;

        public AgentMetadata AskAgent(string path) => AgentMetadata.Missing;

        public ImmutableArray<string> Names(string directory) => [];

        public OcfMetadata AskOcf(string path) => OcfMetadata.None("is none");

        public string? Validate(string path, ImmutableArray<string> environment) => null;
    }
}
