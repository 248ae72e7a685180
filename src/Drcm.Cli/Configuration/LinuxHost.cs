using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Net.NetworkInformation;
using System.Runtime.InteropServices;
using Drcm.Cli.Shell.Programs;
using Drcm.Node.Host.Files;
using Drcm.StateMachine.Configuration.Model.Fencing;
using Drcm.StateMachine.Configuration.Model.Ocf;

namespace Drcm.Cli.Configuration;

/// <summary>Facts about the host that this process runs on, for the checks of cm.cfg.</summary>
internal sealed partial class LinuxHost : IHostFacts
{
    private const int ReadAccess = 4;
    private const int WriteAccess = 2;
    private const int ReadOnlyFileSystem = 30;

    /// <summary>Size of the largest file that is read; the same limit as in the daemon.</summary>
    private const int TextBytesMax = 1024 * 1024;

    private const string SearchPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private readonly ConcurrentDictionary<string, OcfMetadata> _ocf = new(StringComparer.Ordinal);

    private readonly Dictionary<string, AgentMetadata> _agents = new(StringComparer.Ordinal);

    private readonly ConcurrentDictionary<string, HostPath?> _paths = new(StringComparer.Ordinal);

    private ImmutableArray<HostAddress>? _addresses;

    private readonly SystemdUnits _units = new();

    /// <summary>Hostname of this UTS namespace with its domain, which <see cref="Environment.MachineName"/> cuts
    /// off.</summary>
    public string Hostname { get; } = ReadHostname();

    public bool IsRoot => Environment.IsPrivilegedProcess;

    public bool IsContainer => Environment.GetEnvironmentVariable(ConfigDefaults.ContainerVariable) == "1";

    public bool HasNftables { get; } = NativeLibrary.TryLoad("libnftables.so.1", out _);

    /// <summary>The host's addresses. Read once, because a check of cm.cfg needs them for every floating
    /// address.</summary>
    public ImmutableArray<HostAddress> Addresses => _addresses ??= ReadAddresses();

    public bool HasInterface(string name) => InterfaceIndex(name) != 0;

    /// <summary>The file or directory at a path. Cached, because many rows may name the same script.</summary>
    public HostPath? Stat(string path) => _paths.GetOrAdd(path, Find);

    private static HostPath? Find(string path)
    {
        try
        {
            FileSystemInfo info = Directory.Exists(path) ? new DirectoryInfo(path) : new FileInfo(path);
            if (!info.Exists)
                return null;
            info = info.ResolveLinkTarget(returnFinalTarget: true) ?? info;
            var length = info is FileInfo file ? file.Length : 0;
            return new HostPath(info is DirectoryInfo, Access(path, ReadAccess) == 0, info.UnixFileMode, length);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }

    public string? Read(string path) =>
        Read(path, file => System.Text.Encoding.Latin1.GetString(LimitedFile.Bytes(file, TextBytesMax)));

    public byte[]? ReadBytes(string path) => Read(path, file => LimitedFile.Bytes(file, TextBytesMax));

    private static T? Read<T>(string path, Func<string, T> read)
        where T : class
    {
        try
        {
            return read(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }

    public string? ShowUnit(string unit) => _units.Show(unit);

    /// <summary>Loads the properties of many units at once, because each run of systemctl takes some
    /// milliseconds.</summary>
    public void ShowUnits(IEnumerable<string> units) => _units.Load(units);

    /// <summary>The metadata of a fence agent. Cached, because several nodes may have the same agent.</summary>
    public AgentMetadata AskAgent(string path)
    {
        if (!_agents.TryGetValue(path, out var known))
            _agents[path] = known = MetadataOf(path);
        return known;
    }

    public ImmutableArray<string> Names(string directory)
    {
        try
        {
            return
            [
                .. Directory
                    .EnumerateFileSystemEntries(directory)
                    .Select(f => Path.GetFileName(f))
                    .Order(StringComparer.Ordinal),
            ];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    public (long Free, long Size)? RoomAt(string directory)
    {
        try
        {
            var disk = new DriveInfo(directory);
            return (disk.AvailableFreeSpace, disk.TotalSize);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }

    public bool IsReadOnly(string directory) =>
        Access(directory, WriteAccess) != 0 && Marshal.GetLastPInvokeError() == ReadOnlyFileSystem;

    public OcfMetadata AskOcf(string path) =>
        _ocf.GetOrAdd(path, p =>
            Run(p, OcfCall.MetaData, OcfCall.Common, out var problem) is { } run
                ? OcfMetadata.Read(run.Exit, run.Output)
                : OcfMetadata.None($"cannot be started: {problem}")
        );

    public string? Validate(string path, ImmutableArray<string> environment) =>
        Run(path, OcfCall.ValidateAll, environment, out var problem) switch
        {
            { Exit: { } code } run => OcfExit.WhyNotValid(code, run.Output + run.Errors),
            null => problem,
            _ => $"its {OcfCall.ValidateAll} did not end within {OcfMetadata.Timeout.TotalSeconds:0} s",
        };

    public string Show(string program, params string[] arguments)
    {
        try
        {
            var run = ProgramRun.ToEnd(AgentStart(program, [.. arguments]), OcfMetadata.Timeout);
            return run.Output + run.Errors;
        }
        catch (Win32Exception)
        {
            return "";
        }
    }

    private static ProgramRun? Run(string path, string action, ImmutableArray<string> environment, out string problem)
    {
        problem = "";
        var start = AgentStart(path, [action]);
        foreach (var pair in environment.Select(e => e.Split('=', 2)))
            start.Environment[pair[0]] = pair[1];
        try
        {
            return ProgramRun.ToEnd(start, OcfMetadata.Timeout);
        }
        catch (Win32Exception e)
        {
            problem = e.Message;
            return null;
        }
    }

    private static AgentMetadata MetadataOf(string path)
    {
        try
        {
            var run = ProgramRun.ToEnd(
                AgentStart(path, AgentMetadata.Arguments),
                AgentMetadata.Timeout,
                AgentMetadata.Input
            );
            return AgentMetadata.Read(path, run.Exit, run.Output + run.Errors);
        }
        catch (Win32Exception e)
        {
            return AgentMetadata.NotStarted(path, e.Message);
        }
    }

    /// <summary>How to start an agent: with the same minimal environment that the daemon gives it.</summary>
    private static ProcessStartInfo AgentStart(string path, ImmutableArray<string> arguments)
    {
        var start = new ProcessStartInfo(path, arguments);
        start.Environment.Clear();
        start.Environment["PATH"] = SearchPath;
        start.Environment["LANG"] = "C.UTF-8";
        return start;
    }

    private static ImmutableArray<HostAddress> ReadAddresses()
    {
        try
        {
            return
            [
                .. from own in NetworkInterface.GetAllNetworkInterfaces()
                from address in own.GetIPProperties().UnicastAddresses
                select new HostAddress(
                    own.Name.Split(':')[0],
                    new IPAddress(address.Address.GetAddressBytes()).ToString(),
                    address.PrefixLength
                ),
            ];
        }
        catch (NetworkInformationException)
        {
            return [];
        }
    }

    internal static string ReadHostname()
    {
        try
        {
            return File.ReadAllText("/proc/sys/kernel/hostname").Trim();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return Environment.MachineName;
        }
    }

    [LibraryImport("libc", EntryPoint = "if_nametoindex", StringMarshalling = StringMarshalling.Utf8)]
    private static partial uint InterfaceIndex(string name);

    [LibraryImport("libc", EntryPoint = "access", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Access(string path, int mode);
}
