using Drcm.Node.Host.Files;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.Node.Host.Scripts;

/// <summary>Recognises the scripts that come with drcm by a mark near the beginning of the file. The answers are
/// <see cref="RecentAnswer"/>s, because built-in work must not wait for a disk.</summary>
internal static class BuiltInScript
{
    private const string Mark = "# drcm-builtin: ";

    /// <summary>Marks scripts that drcm runs, and whose result the daemon can check.</summary>
    private const string CheckedMark = "# drcm-checked: ";

    /// <summary>Marks scripts that can stop a service while the host shuts down and systemd waits with its own
    /// stop.</summary>
    private const string ShutdownMark = "# drcm-shutdown: ";

    /// <summary>The mark must be within this part of the file.</summary>
    private const int BytesMax = 1024;

    /// <summary>Whether the daemon does the work of this script itself. The word after the mark is the kind of the
    /// resource: <c>cron</c>, <c>ip</c>.</summary>
    internal static bool Is(ScriptedDefinition resource) =>
        IsAutoAddress(resource) || HasLine(resource, line => line == Mark + resource.Id.Kind.Word());

    /// <summary>Whether systemd may leave the service to its script when the host shuts down. The stop of any other
    /// script would wait for systemd, and systemd for it.</summary>
    internal static bool StopsAtShutdown(ServiceDefinition service) =>
        HasLine(service, line => line.StartsWith(ShutdownMark, StringComparison.Ordinal));

    /// <summary>Whether the script is one of the site's own, written for the DataReel Cluster Manager. Its exit code
    /// shows whether the resource has started, even if the daemon sees no sign of it.</summary>
    internal static bool IsCustom(ResourceDefinition resource) =>
        resource is ScriptedDefinition { Agent: null, Probe: ProbeKind.BuiltIn } scripted
        && !IsAutoAddress(scripted)
        && !HasLine(scripted, line =>
            line.StartsWith(Mark, StringComparison.Ordinal) || line.StartsWith(CheckedMark, StringComparison.Ordinal)
        );

    /// <summary>A script could not be called: it needs netmask and interface.</summary>
    private static bool IsAutoAddress(ScriptedDefinition resource) => resource is IpAddressDefinition { IsAuto: true };

    private static bool HasLine(ScriptedDefinition resource, Func<string, bool> isWanted)
    {
        if (!ShellWords.TrySplit(resource.Script, out var words, out _) || words.IsEmpty)
            return false;
        return RecentAnswer
            .Of($"beginning {words[0]}", () => BestEffort.Read(() => Beginning(words[0]), "").Split('\n'))
            .Any(line => isWanted(line.TrimEnd()));
    }

    private static string Beginning(string path)
    {
        using var file = File.OpenRead(path);
        var bytes = new byte[BytesMax];
        var length = file.ReadAtLeast(bytes, BytesMax, throwOnEndOfStream: false);
        return Encoding.Latin1.GetString(bytes, 0, length);
    }
}
