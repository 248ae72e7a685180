using System.Collections;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Host.Scripts.Native;

namespace Drcm.Node.Protection.Guarding;

/// <summary>Starts a guard that outlives the daemon: in its own session, without the daemon's descriptors. Its lines go
/// to <c>guard.log</c> in the run directory.</summary>
internal static class GuardStarter
{
    /// <summary>Size above which a new log is begun. A long-running guard writes little.</summary>
    private const long LogBytesMax = 1024 * 1024;

    private const uint OwnerAndGroup = 0x1a0;

    /// <summary>Settings of the .NET runtime for the guard, which allocates nothing and therefore needs little
    /// memory.</summary>
    private static readonly string[] Settings = ["DOTNET_GCHeapHardLimit=0x2000000", "DOTNET_EnableDiagnostics=0"];

    /// <summary>The program whose command <c>guard</c> is the guard.</summary>
    public static string Program { get; } = Path.Combine(AppContext.BaseDirectory, "drcmd");

    /// <returns>Null: the guard was started. Otherwise the reason why not.</returns>
    public static string? Start(string program, string runDir)
    {
        var path = Path.Combine(runDir, "guard.log");
        if (new FileInfo(path) is { Exists: true, Length: > LogBytesMax } full)
            full.Delete();
        using var log = Posix.Open(
            path,
            Posix.WriteOnly | Posix.Create | Posix.Append | Posix.CloseOnExec,
            OwnerAndGroup
        );
        if (log.IsInvalid)
            return $"{path} cannot be opened";
        var error = Spawn.Start(program, ["drcmd", "guard", "--run-dir", runDir], Environment(), "/", log, out var id);
        if (error != 0)
            return $"{program}: {Posix.Describe(error)}";
        // The end of the guard is noticed through /proc. Its process id is released at the next script.
        UnreapedChildren.Add(id);
        return null;
    }

    /// <summary>The daemon's environment without the socket on which a service reports that it is ready.</summary>
    private static List<string> Environment()
    {
        var variables = new List<string>(Settings);
        foreach (DictionaryEntry variable in System.Environment.GetEnvironmentVariables())
        {
            var name = (string)variable.Key;
            if (name != "NOTIFY_SOCKET" && !Settings.Any(s => s.StartsWith(name + "=", StringComparison.Ordinal)))
                variables.Add($"{name}={variable.Value}");
        }
        return variables;
    }
}
