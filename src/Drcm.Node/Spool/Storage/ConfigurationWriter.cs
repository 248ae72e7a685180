using Drcm.Node.Host.Files;
using Drcm.Node.Host.Native;
using Drcm.Node.Spool.Identity;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Stored;
using Microsoft.Extensions.Logging;

namespace Drcm.Node.Spool.Storage;

/// <summary>Writes each applied configuration to this node's own cm.cfg, once: later edits by a person stay. The former
/// file is kept as <c>cm.cfg.previous</c>. If the disk refuses the write, it is tried again later; the cluster uses the
/// configuration in the log. Thread-safe.</summary>
/// <param name="applied">The configuration that the daemon found in its spool at its start.</param>
/// <param name="edited">The node's cm.cfg, if it was edited before the start.</param>
internal sealed partial class ConfigurationWriter(
    string configFile,
    string spoolDir,
    AppliedConfiguration? applied,
    EditedFile? edited,
    ILogger<ConfigurationWriter> logger
)
{
    private LogIndex _appliedAt = applied?.Index ?? LogIndex.None;

    private readonly string _mark = Path.Combine(spoolDir, "configured");

    private readonly Lock _lock = new();
    private volatile Refused? _refused;

    /// <summary>Why cm.cfg is still the former one; null: it is not.</summary>
    public string? Problem => _refused?.Why;

    /// <summary>Whether that configuration has yet to be written, so that the former cm.cfg is no edit.</summary>
    public bool IsPending(LogIndex configuredAt)
    {
        lock (_lock)
            return _appliedAt < configuredAt && _refused is null;
    }

    /// <summary>Called when there is a new <see cref="Problem"/>.</summary>
    public Action? Failed { get; set; }

    /// <summary>Why the daemon would not start with that text; null: it would. Such a text is not written.</summary>
    public Func<string, string?> WhyUnusable { get; set; } = _ => null;

    /// <param name="definition">The configuration as canonical text.</param>
    /// <param name="file">Text of the applied file; empty: there is nothing to write.</param>
    /// <returns>Digest of this node's cm.cfg after the call; empty if the file cannot be read or used.</returns>
    public string Keep(LogIndex index, string definition, string file)
    {
        lock (_lock)
        {
            var (former, problem) = (_refused, default(string));
            if (file.Length > 0)
                BestEffort.Do(() => KeepFile(index, definition, file), why => problem = why);
            _refused = problem is not null ? new Refused(index, definition, file, problem) : null;
            if (problem is not null && former?.Index != index)
            {
                LogNotKept(configFile, index.Value, problem);
                Failed?.Invoke();
            }
            var text = OwnFile.Text(configFile);
            if (index > _appliedAt || (former is not null && _refused is null))
                Remember(new AppliedConfiguration(index, ConfigDigest.OfText(text), definition));
            return OwnFile.DigestOf(text);
        }
    }

    /// <summary>Repeats a write that the disk has refused.</summary>
    public void TryAgain()
    {
        lock (_lock)
        {
            if (_refused is { } refused)
                _ = Keep(refused.Index, refused.Definition, refused.File);
        }
    }

    /// <summary>Stores each configuration once. From then on, a cm.cfg with another text counts as edited.</summary>
    private void Remember(AppliedConfiguration next)
    {
        if (BestEffort.Do(() => next.Write(spoolDir), why => LogNotRemembered(spoolDir, why)))
            _appliedAt = next.Index;
    }

    private void KeepFile(LogIndex index, string definition, string file)
    {
        if (index <= Marked())
            return;
        // An edited file that means the same for the cluster stays, because it may have settings for this node alone.
        if (
            edited is null
            || !CanonicalText.AreOfSameFile(definition, edited.Definition)
            || OwnFile.Text(configFile) != edited.File
        )
            Replace(index, file);
        DurableFile.Replace(_mark, Encoding.ASCII.GetBytes($"{index}\n"));
    }

    private void Replace(LogIndex index, string file)
    {
        var former = File.Exists(configFile) ? LimitedFile.Config(configFile) : "";
        if (former == file)
            return;
        if (WhyUnusable(file) is { } why)
            throw new IOException(why);
        // If cm.cfg is a link, the file that it names is replaced and the link stays.
        var target = File.ResolveLinkTarget(configFile, returnFinalTarget: true)?.FullName ?? configFile;
        var mode = File.Exists(target)
            ? File.GetUnixFileMode(target)
            : UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
        uint? group = File.Exists(target) ? Ownership.Of(target).Group : null;
        if (former.Length > 0)
            Write(configFile + ".previous", former, mode, group);
        Write(target, file, mode, group);
        BestEffort.Do(() => Close(configFile + ".edited"));
        LogKept(configFile, index.Value, configFile + ".previous");
    }

    /// <summary>A password must not become readable for everybody on the other nodes.</summary>
    /// <param name="group">Null: that of the daemon.</param>
    private static void Write(string path, string text, UnixFileMode mode, uint? group) =>
        DurableFile.Replace(path, Encoding.UTF8.GetBytes(text), written =>
        {
            if (group is { } kept)
                PeerCredentials.GiveTo(written, kept);
            File.SetUnixFileMode(written, SecretFiles.ModeFor(text, mode));
        });

    private static void Close(string path)
    {
        if (new FileInfo(path) is { Exists: true, LinkTarget: null } file)
            file.UnixFileMode = SecretFiles.ModeFor(LimitedFile.Config(path), file.UnixFileMode);
    }

    private LogIndex Marked() =>
        File.Exists(_mark)
        && long.TryParse(File.ReadAllText(_mark).Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var index)
            ? new LogIndex(index)
            : LogIndex.None;

    [LoggerMessage(
        2060,
        LogLevel.Information,
        "{File} is now the configuration of index {Index}; the former one is {Previous}"
    )]
    private partial void LogKept(string file, long index, string previous);

    [LoggerMessage(
        2061,
        LogLevel.Warning,
        "cannot keep the configuration of index {Index} as {File}: {Reason}; the cluster uses it anyway, "
            + "and drcm tries again"
    )]
    private partial void LogNotKept(string file, long index, string reason);

    [LoggerMessage(
        2062,
        LogLevel.Warning,
        "cannot write to {Directory}: {Reason}; the next edit of cm.cfg takes effect only by drcm config apply"
    )]
    private partial void LogNotRemembered(string directory, string reason);

    private sealed record Refused(LogIndex Index, string Definition, string File, string Why);
}
