using Microsoft.Win32.SafeHandles;

namespace Drcm.TestHosts;

/// <summary>The namespaces of a host, kept open. A process number would not do: if something kills the host, another
/// process of the machine soon has the number of its first process, and commands for the host would change the
/// machine.</summary>
internal sealed class HostEntrance(int firstProcess) : IDisposable
{
    private readonly (string Option, SafeFileHandle Handle)[] _namespaces =
    [
        Open(firstProcess, "net", "net"),
        Open(firstProcess, "pid", "pid"),
        Open(firstProcess, "mount", "mnt"),
        Open(firstProcess, "uts", "uts"),
        Open(firstProcess, "ipc", "ipc"),
    ];

    /// <summary>A command that runs the one after it in the host. If the host is dead, it fails.</summary>
    public string[] CommandLine =>
        [
            "nsenter",
            .. _namespaces.Select(n =>
                $"--{n.Option}=/proc/{Environment.ProcessId}/fd/{n.Handle.DangerousGetHandle()}"
            ),
            "--",
        ];

    public void Dispose()
    {
        foreach (var (_, handle) in _namespaces)
            handle.Dispose();
    }

    private static (string Option, SafeFileHandle Handle) Open(int process, string option, string name) =>
        (option, File.OpenHandle($"/proc/{process}/ns/{name}", share: FileShare.ReadWrite | FileShare.Delete));
}
