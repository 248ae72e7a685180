using Drcm.StateMachine.Configuration.Reading;

namespace Drcm.StateMachine.Configuration.HostChecks;

/// <summary>Finds files with secrets that every user of a host can read.</summary>
public static class SecretFiles
{
    /// <summary>Whether a cm.cfg has a password or token itself, and not only the name of a file with one.</summary>
    public static bool HasPassword(ClusterDefinition definition) => WhosePassword(definition) is not null;

    /// <summary>cm.cfg, and the copies that drcm keeps beside it.</summary>
    internal static IEnumerable<Diagnostic> Check(ClusterDefinition definition, string configPath, IHostFacts host)
    {
        foreach (var path in new[] { configPath, $"{configPath}.previous", $"{configPath}.edited" })
        {
            if (host.Stat(path) is not { IsDirectory: false } file || !file.Mode.HasFlag(UnixFileMode.OtherRead))
                continue;
            var content = path == configPath ? definition : CmConfigReader.Read(host.Read(path) ?? "").Definition;
            if (content is null || WhosePassword(content) is not { } whose) continue;
            var finding = Diagnostic.Warning(
                default, $"every user of this host can read {path}, which has a password of {whose}",
                $"chmod o-r {ShellWords.Quoted(path)}");
            yield return Exposing(finding, path, host);
        }
    }

    /// <summary>Marks a finding about the mode of a file for the status, if every user can really read the file: a
    /// closed directory protects it as well.</summary>
    internal static Diagnostic Exposing(Diagnostic finding, string path, IHostFacts host)
    {
        var directories = path.Index().Where(c => c is { Item: '/', Index: > 0 })
            .Select(c => host.Stat(path[..c.Index]));
        return host.Stat(path)?.Mode.HasFlag(UnixFileMode.OtherRead) == true
            && directories.All(d => d?.Mode.HasFlag(UnixFileMode.OtherExecute) != false)
                ? finding with { Fault = new HostFault(HostFaultKind.Secret, path) }
                : finding;
    }

    private static string? WhosePassword(ClusterDefinition definition) =>
        definition.Nodes.Any(n => n.Fence?.Options.Any(IsPassword) == true) ? "a fence agent"
        : definition.Resources.FirstOrDefault(r => r.Columns.Any(IsPassword))?.Id.ToString()
            ?? definition.Checks.FirstOrDefault(c => IsPassword(c.Target))?.Name
            ?? definition.ServerLines.FirstOrDefault(l => IsPassword(l.Text))?.Section
            ?? definition.Alerts.FirstOrDefault(a => IsPassword(a.Url))?.Label;

    /// <summary>A value such as that of <c>key=/root/.ssh/id</c> only names a file.</summary>
    private static bool IsPassword(string text) => Secrets.AreIn(text.Replace("key=/", "/", StringComparison.OrdinalIgnoreCase));
}
