using System.Text.RegularExpressions;
using Drcm.StateMachine.Configuration.Model.Keys;
using Drcm.StateMachine.Configuration.Reading;

namespace Drcm.StateMachine.Configuration.HostChecks;

/// <summary>Finds files with secrets that every user of a host can read.</summary>
public static class SecretFiles
{
    /// <summary>The mode for a cm.cfg with that text: if it has a password, other users may not read it.</summary>
    public static UnixFileMode ModeFor(string text, UnixFileMode mode) =>
        mode.HasFlag(UnixFileMode.OtherRead) && CmConfigReader.Read(text).Definition is { } read && HasPassword(read)
            ? mode & ~UnixFileMode.OtherRead
            : mode;

    /// <summary>cm.cfg, and the copies that drcm keeps beside it.</summary>
    internal static IEnumerable<Diagnostic> Check(ClusterDefinition definition, string configPath, IHostFacts host)
    {
        foreach (var path in new[] { configPath, $"{configPath}.previous", $"{configPath}.edited" })
        {
            if (host.Stat(path) is not { IsDirectory: false } file || !file.Mode.HasFlag(UnixFileMode.OtherRead))
                continue;
            var content = path == configPath ? definition : CmConfigReader.Read(host.Read(path) ?? "").Definition;
            if (content is null)
                continue;
            var secret = Texts(content).Concat(Options(content)).Where(t => IsPassword(t.Text));
            if (secret.Select(t => t.Whose).FirstOrDefault() is not { } whose)
                continue;
            var finding = Diagnostic.Warning(
                default,
                $"every user of this host can read {path}, which has a password of {whose}",
                $"chmod o-r {ShellWords.Quoted(path)}"
            );
            // Earlier releases left files with the other passwords open, and an upgrade must not change the health.
            yield return Texts(content).Any(t => HasSecretWord(t.Text)) ? Exposing(finding, path, host) : finding;
        }
    }

    /// <summary>Marks a finding about the mode of a file for the status, if every user can really read the file: a
    /// closed directory protects it as well.</summary>
    internal static Diagnostic Exposing(Diagnostic finding, string path, IHostFacts host)
    {
        var directories = path.Index()
            .Where(c => c is { Item: '/', Index: > 0 })
            .Select(c => host.Stat(path[..c.Index]));
        return
            host.Stat(path)?.Mode.HasFlag(UnixFileMode.OtherRead) == true
            && directories.All(d => d?.Mode.HasFlag(UnixFileMode.OtherExecute) != false)
            ? finding with
            {
                Fault = new HostFault(HostFaultKind.Secret, path),
            }
            : finding;
    }

    /// <summary>Whether a cm.cfg has a password or token itself, and not only the name of a file with one.</summary>
    private static bool HasPassword(ClusterDefinition definition) =>
        Texts(definition).Concat(Options(definition)).Any(t => IsPassword(t.Text));

    private static IEnumerable<(string Whose, string Text)> Texts(ClusterDefinition definition) =>
        [
            .. definition.Nodes.SelectMany(n => n.Fence?.Options ?? [], (_, option) => ("a fence agent", option)),
            .. definition.Resources.SelectMany(r => r.Columns, (r, column) => (r.Id.ToString(), column)),
            .. definition.Checks.Select(c => (c.Name, c.Target)),
            .. definition.ServerLines.Select(l => (l.Section, l.Text)),
            .. definition.Alerts.Select(a => (a.Label, a.Url)),
        ];

    private static IEnumerable<(string Whose, string Text)> Options(ClusterDefinition definition) =>
        definition
            .Resources.SelectMany(r => OptionKeys.All.Pieces(r), (r, option) => (r.Id.ToString(), option))
            .Concat(definition.Replications.SelectMany(r => r.Values, (r, value) => ($"replication {r.Name}", value)))
            .Concat(definition.Alerts.SelectMany(a => a.Values, (a, value) => (a.Label, value)));

    private static bool IsPassword(string text) => Secrets.AreIn(WithoutKeyFile(text));

    private static bool HasSecretWord(string text)
    {
        try
        {
            return IsPassword(text) && SecretPlaces.InWords(WithoutKeyFile(text)).Any();
        }
        catch (RegexMatchTimeoutException)
        {
            return true;
        }
    }

    /// <summary>A value such as that of <c>key=/root/.ssh/id</c> only names a file.</summary>
    private static string WithoutKeyFile(string text) => text.Replace("key=/", "/", StringComparison.OrdinalIgnoreCase);
}
