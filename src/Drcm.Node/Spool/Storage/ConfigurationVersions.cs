using Drcm.Node.Host.Files;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Events;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Spool.Storage;

/// <summary>Keeps the configurations that this node has read in the log, so that an administrator can compare them and
/// return to one (<c>drcm config history</c>).</summary>
internal sealed partial class ConfigurationVersions(
    string configFile,
    string spoolDir,
    ILogger<ConfigurationVersions> logger
)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _directory = Path.Combine(spoolDir, ConfigurationVersion.Folder);
    private bool _areOthersClosed;

    /// <summary>Stores a version once: a restarted daemon reads old entries again.</summary>
    /// <param name="at">Null: it has come with a snapshot.</param>
    public void Keep(LogIndex index, DateTimeOffset? at, string actor, ClusterConfigured configured) =>
        BestEffort.Do(
            () =>
            {
                var version = new ConfigurationVersion(index, at, NameOf(actor, configured.On), TextOf(configured));
                var path = Path.Combine(_directory, version.FileName);
                var kept = Directory.Exists(_directory)
                    ? Directory.GetFiles(_directory, "*.cfg").Order(StringComparer.Ordinal).ToArray()
                    : [];
                if (
                    kept.Contains(path)
                    || (kept.Length >= ConfigurationVersion.CountMax && string.CompareOrdinal(path, kept[0]) < 0)
                )
                    return;
                Directory.CreateDirectory(_directory);
                var mode = IsPrivate(version.Text) ? OwnerOnly : OwnerOnly | UnixFileMode.GroupRead;
                DurableFile.Replace(path, Encoding.UTF8.GetBytes(version.Render()), written =>
                    File.SetUnixFileMode(written, mode)
                );
                if (!_areOthersClosed)
                    Close(kept);
                foreach (var old in kept.SkipLast(ConfigurationVersion.CountMax - 1))
                    File.Delete(old);
            },
            why => LogNotKept(index.Value, _directory, why)
        );

    /// <summary>An earlier release may have taken a password in them for none.</summary>
    private void Close(string[] versions)
    {
        _areOthersClosed = true;
        foreach (var path in versions.Where(p => File.GetUnixFileMode(p) != OwnerOnly))
        {
            if (IsPrivate(File.ReadAllText(path)))
                File.SetUnixFileMode(path, OwnerOnly);
        }
    }

    /// <summary>A private cm.cfg may have passwords that drcm does not recognise.</summary>
    private bool IsPrivate(string text) =>
        Secrets.AreIn(text)
        || (File.Exists(configFile) && !File.GetUnixFileMode(configFile).HasFlag(UnixFileMode.GroupRead));

    private static string NameOf(string actor, string node)
    {
        var name = actor[(actor.IndexOf(':', StringComparison.Ordinal) + 1)..];
        return node.Length > 0 ? $"{name} on {node}" : name;
    }

    /// <summary>The first configuration comes from the nodes' own files.</summary>
    private string TextOf(ClusterConfigured configured)
    {
        if (configured.File.Length > 0)
            return configured.File;
        var own = OwnFile.Text(configFile);
        return
            OwnFile.Of(own).Definition is { } definition
            && CanonicalText.AreOfSameFile(configured.Definition, CanonicalText.Render(definition))
            ? own
            : StoredRanking.Without(configured.Definition);
    }

    [LoggerMessage(
        2063,
        LogLevel.Warning,
        "cannot keep the configuration of index {Index} in {Directory}: {Reason}; 'drcm config history' does not "
            + "show it on this node"
    )]
    private partial void LogNotKept(long index, string directory, string reason);
}
