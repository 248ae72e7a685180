using System.Collections.Concurrent;
using System.Security.Cryptography;
using Drcm.Node.Host.Files;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Probes;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Syntax.Crontabs;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Drcm.Node.Resources.Crontabs;

/// <summary>Installs crontabs on this node and removes them, with the guard before each command (O21). If a row names
/// an operator's script, that script installs the text that it is given.</summary>
/// <param name="isGuarded">False: <c>cron_guard = 0</c>, lines are installed as they are.</param>
/// <param name="rules">Rules of the cron on this host; null: those of Debian's cron.</param>
internal sealed partial class CrontabPlace(
    string runDir,
    bool isGuarded,
    TimeProvider wallClock,
    CronRules? rules = null
)
{
    private readonly CronRules _rules = rules ?? CronRules.Debian;

    /// <summary>The text of each crontab that was last installed, or found installed and right, until the crontab
    /// stops. It distinguishes an edited template from a damaged installed file.</summary>
    private readonly ConcurrentDictionary<ResourceId, byte[]> _installed = new();

    public CrontabRemovals Removals { get; } = new();

    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>Records the foreign crontabs that are set aside; null: they are kept, but not reported.</summary>
    public DataSafety? Safety { get; init; }

    /// <param name="token">Token of the assignment under which the crontab is installed.</param>
    public WorkStep Start(CrontabDefinition crontab, LogIndex token)
    {
        try
        {
            if (!TryContent(crontab, out var content, out var problem))
                return new WorkStep(problem);
            if (WouldReplaceTemplate(crontab))
            {
                return new WorkStep(
                    $"the template {crontab.TemplateFile} is the installed file; "
                        + "move it to another directory, and correct its row in cm.cfg"
                );
            }
            KeepForeign(crontab);
            _installed[crontab.Id] = content;
            if (isGuarded)
            {
                RunReserve.Use(runDir, 0, () =>
                {
                    FirstMinute.MakeDirectory(runDir);
                    JobMark.Prepare(runDir, crontab.Id);
                });
                FirstMinute.Write(runDir, crontab.Id, token, wallClock.GetUtcNow());
            }
            if (!BuiltInScript.Is(crontab))
            {
                var kept = Keep(crontab, content);
                return WorkStep.ByScript(isGuarded ? kept : crontab);
            }
            if (!Directory.Exists(crontab.InstallLocation))
                return new WorkStep(
                    $"{crontab.InstallLocation} is not a directory; create it or correct the row in cm.cfg"
                );
            Replace(crontab.HiddenFile, crontab.InstalledFile, content, CrontabModes.Of(crontab));
            return WorkStep.Done;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new WorkStep(
                $"{crontab.InstalledFile} could not be installed: {e.Message}; "
                    + "check for a full or read-only file system"
            );
        }
    }

    /// <summary>Stops the crontab. If drcm has installed it with lease checks, the stop needs no disk.</summary>
    public async Task<WorkStep> WithdrawAsync(CrontabDefinition crontab)
    {
        if (Removals.IsPending(crontab.Id))
            return WorkStep.Done;
        if (!isGuarded || !BuiltInScript.Is(crontab) || !_installed.ContainsKey(crontab.Id))
            return Stop(crontab);
        if (!await Removals.RemoveAsync(crontab.Id, () => Stop(crontab).Problem is null))
            LogStays(Logger, crontab.InstalledFile);
        return WorkStep.Done;
    }

    public WorkStep Stop(CrontabDefinition crontab)
    {
        try
        {
            if (WouldReplaceTemplate(crontab))
                return WorkStep.Done;
            KeepForeign(crontab);
            _installed.TryRemove(crontab.Id, out _);
            if (!BuiltInScript.Is(crontab))
            {
                var kept = crontab with { TemplateFile = KeptPath(crontab) };
                return WorkStep.ByScript(File.Exists(kept.TemplateFile) && !IsTemplate(kept, crontab) ? kept : crontab);
            }
            File.Delete(crontab.InstalledFile);
            File.Delete(crontab.HiddenFile);
            CronNotice.Give(crontab.InstalledFile);
            return WorkStep.Done;
        }
        catch (DirectoryNotFoundException)
        {
            return WorkStep.Done;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new WorkStep(
                $"{crontab.InstalledFile} could not be removed: {e.Message}; check for a read-only file system"
            );
        }
    }

    /// <summary>Checks whether the crontab is installed with the expected content, and corrects its mode.</summary>
    public ProbeResult Probe(CrontabDefinition crontab)
    {
        if (Removals.IsPending(crontab.Id))
            return new ProbeResult(ProbeState.Absent, $"{crontab.InstalledFile} is about to be removed");
        byte[] content = [];
        var seen = CrontabProbe.Of(
            crontab,
            () => TryContent(crontab, out content, out _) ? content : null,
            _installed.GetValueOrDefault(crontab.Id)
        );
        if (seen.State == ProbeState.Active)
        {
            _installed[crontab.Id] = content;
            CrontabModes.Follow(crontab);
        }
        return seen;
    }

    /// <summary>Makes the texts private that earlier daemons have kept for scripts. A start writes its text again.
    /// </summary>
    public void CloseKept() =>
        BestEffort.Do(() =>
            Array.ForEach(Directory.GetFiles(KeptFolder, "*", SearchOption.AllDirectories), CrontabModes.Close)
        );

    /// <summary>Whether the installed file may be one that drcm has written. Without lease checks, nothing shows that.
    /// </summary>
    public bool MayBeOwn(CrontabDefinition crontab)
    {
        try
        {
            return !isGuarded
                || (TextOf(crontab.InstalledFile) is { } text && (Jobs(text).Any(IsGuarded) || IsOwn(crontab, text)));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return true;
        }
    }

    /// <summary>Whether drcm has written exactly this text. Lease checks in the text do not prove that: somebody may
    /// have changed a job.</summary>
    private bool IsOwn(CrontabDefinition crontab, byte[] text) =>
        (_installed.TryGetValue(crontab.Id, out var known) && text.AsSpan().SequenceEqual(known))
        || (TryContent(crontab, out var content, out _) && text.AsSpan().SequenceEqual(content));

    /// <summary>Whether the template is the installed file itself. A start would then overwrite the template, and a
    /// stop would delete it.</summary>
    private static bool WouldReplaceTemplate(CrontabDefinition crontab) =>
        BuiltInScript.Is(crontab)
        && FileFacts.RealPath(crontab.TemplateFile)
            == Path.Combine(FileFacts.RealPath(crontab.InstallLocation), NameOf(crontab));

    /// <summary>The lines that begin with a time.</summary>
    private static string[] Jobs(byte[] text) =>
        [
            .. Encoding
                .Latin1.GetString(text)
                .Split('\n', StringSplitOptions.TrimEntries)
                .Where(line => line is ['*' or '@' or '-' or '~' or (>= '0' and <= '9'), ..]),
        ];

    private static bool IsGuarded(string job) => job.Contains($" {GuardProgram.Verb} ", StringComparison.Ordinal);

    /// <returns>Null: there is no such file, or it is too large for a crontab.</returns>
    private static byte[]? TextOf(string path)
    {
        if (FileFacts.Of(path) is not { IsRegular: true })
            return null;
        using var file = File.OpenHandle(path);
        return RandomAccess.GetLength(file) <= CrontabProbe.BytesMax ? File.ReadAllBytes(path) : null;
    }

    /// <summary>Before the installed file is replaced or removed: keeps a text that somebody else has written, and that
    /// is nowhere else. Cron ignores the copy, because its name begins with a dot.</summary>
    private void KeepForeign(CrontabDefinition crontab)
    {
        var prefix = $"{crontab.HiddenFile}-old-";
        foreach (var file in (string[])[crontab.InstalledFile, crontab.ReleasedFile])
        {
            if (!IsForeign(crontab, file))
                continue;
            // The name follows from the text, so a program that keeps putting its file back leaves one copy.
            var copy = prefix + DigestOf(file);
            // A new name needs no room on the disk. An operator's script may need the file.
            if (BuiltInScript.Is(crontab))
                File.Move(file, copy, overwrite: true);
            else if (!File.Exists(copy))
                File.Copy(file, copy);
            CrontabModes.Follow(crontab);
            LogKept(Logger, crontab.InstalledFile, copy);
        }
        if (File.Exists(crontab.ReleasedFile))
            File.Delete(crontab.ReleasedFile);
        if (Safety is not { } safety)
            return;
        // The copies are safe without a record, so a full spool does not keep the crontab from running.
        BestEffort.Do(() =>
        {
            foreach (var copy in Directory.GetFiles(crontab.InstallLocation, $"{Path.GetFileName(prefix)}????????"))
                safety.SetAside($"{crontab.Id}", copy, $"{crontab.InstalledFile} differed from its template");
        });
    }

    private bool IsForeign(CrontabDefinition crontab, string file) =>
        FileFacts.Of(file) is { IsRegular: true }
        && (
            TextOf(file) is not { } text
            || !(IsOwn(crontab, text) || text.AsSpan().SequenceEqual(TextOf(crontab.TemplateFile)))
        );

    private static string DigestOf(string path)
    {
        using var file = File.OpenRead(path);
        return Convert.ToHexStringLower(SHA256.HashData(file), 0, 4);
    }

    private bool TryContent(CrontabDefinition crontab, out byte[] content, out string problem)
    {
        problem = "";
        content = [];
        if (!File.Exists(crontab.TemplateFile))
        {
            problem = $"template {crontab.TemplateFile} cannot be read; create it or correct its row in cm.cfg";
            return false;
        }
        if (new FileInfo(crontab.TemplateFile).Length > CrontabProbe.BytesMax)
        {
            problem = $"template {crontab.TemplateFile} is larger than {CrontabProbe.BytesMax} bytes; split it";
            return false;
        }
        var template = Encoding.Latin1.GetString(File.ReadAllBytes(crontab.TemplateFile));
        content = Encoding.Latin1.GetBytes(CrontabText.Normal(template));
        if (!isGuarded)
            return true;
        var guard = GuardProgram
            .Words(runDir, crontab.Id.ToString())
            .Select(w => Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(w)));
        var (text, faults) = crontab.Guarded(template, guard, _rules);
        problem = string.Join('\n', faults.Select(f => f.Render(crontab.TemplateFile)));
        content = Encoding.Latin1.GetBytes(text);
        return faults.IsEmpty;
    }

    /// <summary>Keeps a copy of the installed text, under the name of the template. A start script installs this copy.
    /// A stop script needs it to know what to remove, because the template may have changed or disappeared
    /// since.</summary>
    private CrontabDefinition Keep(CrontabDefinition crontab, byte[] content)
    {
        var path = KeptPath(crontab);
        var mode = CrontabModes.Of(crontab);
        RunReserve.Use(runDir, content.Length, () =>
        {
            foreach (var former in Directory.CreateDirectory(Path.GetDirectoryName(path)!).GetFiles())
                former.Delete();
            Replace(path + ".new", path, content, mode);
        });
        return crontab with { TemplateFile = path };
    }

    /// <summary>Whether the script was given the template itself, and the template has not changed.</summary>
    private static bool IsTemplate(CrontabDefinition kept, CrontabDefinition crontab) =>
        File.Exists(crontab.TemplateFile)
        && File.ReadAllBytes(kept.TemplateFile).AsSpan().SequenceEqual(File.ReadAllBytes(crontab.TemplateFile));

    private string KeptFolder => Path.Combine(runDir, "cron", "templates");

    private string KeptPath(CrontabDefinition crontab) =>
        Path.Combine(KeptFolder, crontab.Id.Nickname, NameOf(crontab));

    private static string NameOf(CrontabDefinition crontab) => Path.GetFileName(crontab.TemplateFile);

    /// <summary>Replaces a file in one step, so that cron never reads half of it. Cron ignores the temporary file,
    /// because its name begins with a dot.</summary>
    private static void Replace(string temporary, string path, byte[] content, UnixFileMode mode)
    {
        File.Delete(temporary);
        using (
            var file = new FileStream(
                temporary,
                new FileStreamOptions
                {
                    Mode = FileMode.CreateNew,
                    Access = FileAccess.Write,
                    UnixCreateMode = CrontabModes.Private,
                }
            )
        )
        {
            file.Write(content);
            File.SetUnixFileMode(file.SafeFileHandle, mode);
        }
        File.Move(temporary, path, overwrite: true);
        CronNotice.Give(path);
    }

    [LoggerMessage(2019, LogLevel.Warning, "{File} is removed when its disk allows that; its jobs do not run")]
    private static partial void LogStays(ILogger logger, string file);

    [LoggerMessage(2014, LogLevel.Warning, "drcm has not written {File}, which cm.cfg names; it is kept as {Copy}")]
    private static partial void LogKept(ILogger logger, string file, string copy);
}
