using Drcm.Node.Host.Files;
using Drcm.Node.Host.Native;
using Drcm.Node.Host.Scripts;
using Drcm.Node.Resources.Mounts;
using Drcm.Node.Spool.Safety;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Service.SetAside;

/// <summary>Measures and deletes the files of what is set aside. It uses <c>du</c> and <c>find</c>, which follow no
/// links and accept names in any encoding.</summary>
internal sealed class KeptFiles(DataSafety safety)
{
    /// <summary>Enough for millions of files.</summary>
    private static readonly TimeSpan TreeTimeout = TimeSpan.FromHours(1);

    private readonly ScriptRunner _runner = new();

    /// <returns>The room that the item takes; null: it is a folder without files.</returns>
    public async Task<long?> MeasureAsync(KeptItem item, CancellationToken cancellationToken)
    {
        var first = await RunAsync(
            ["find", item.Path, "-xdev", "!", "-type", "d", "-print", "-quit"],
            cancellationToken
        );
        if (first is { Succeeded: true, Output.Length: 0 })
            return null;
        var sizes = await RunAsync(
            ["du", "-sxc", "-B1", "--", .. Present(item).Select(p => p.Path)],
            cancellationToken
        );
        var total = sizes.Output.TrimEnd().Split('\n')[^1].Split('\t')[0];
        return long.TryParse(total, NumberStyles.None, CultureInfo.InvariantCulture, out var bytes) ? bytes : 0;
    }

    /// <returns>Null: it is deleted. Otherwise why it stays, whole or in part.</returns>
    public async Task<string?> DeleteAsync(KeptItem item, CancellationToken cancellationToken)
    {
        var paths = Present(item);
        if (paths.Select(p => WhyInUse(p.Path)).OfType<string>().FirstOrDefault() is { } used)
            return used;
        foreach (var path in paths)
        {
            if (await DeleteAsync(path, cancellationToken) is { } whyNot)
                return whyNot;
            safety.Deleted?.Invoke(item.Subject, path.Path);
        }
        return null;
    }

    /// <summary>The parts come first, because their record ends with the data.</summary>
    private static KeptPath[] Present(KeptItem item) => [.. item.Parts.Append(item.Place).Where(p => p.IsThere)];

    private string? WhyInUse(string path)
    {
        var real = FileFacts.RealPath(path);
        return MountEntry.Within(real).FirstOrDefault() is { } point
            ? $"{point} is a mount point; unmount it"
            : safety.InUse.Select(check => check(path)).OfType<string>().FirstOrDefault()
                ?? (
                    OpenFiles.Below(real) is { } process
                        ? $"{process} has files open in {path}; end that process"
                        : null
                );
    }

    /// <summary>The owner of a folder above can put a link in its place at any time. So the content is deleted through
    /// the open folder, and by name only what is empty or a single file.</summary>
    private async Task<string?> DeleteAsync(KeptPath kept, CancellationToken cancellationToken)
    {
        if (Directory.Exists(kept.Path) && new FileInfo(kept.Path).LinkTarget is null)
        {
            using var open = Posix.Open(kept.Path, Posix.CloseOnExec | Posix.NonBlocking, 0);
            var place = $"/proc/{Environment.ProcessId}/fd/{open.DangerousGetHandle()}/";
            if (open.IsInvalid || !kept.Is(FileFacts.Of(place)))
                return $"{kept.Path} is no longer what drcm set aside";
            var emptied = await RunAsync(["find", place, "-xdev", "-mindepth", "1", "-delete"], cancellationToken);
            if (!emptied.Succeeded)
                return emptied.Summary.Replace(place, $"{kept.Path}/", StringComparison.Ordinal);
        }
        if (!kept.IsThere)
            return $"{kept.Path} is no longer what drcm set aside";
        var removed = await RunAsync(["rm", "-d", "-f", "--", kept.Path], cancellationToken);
        return removed.Succeeded ? null : removed.Summary;
    }

    private async Task<ScriptResult> RunAsync(ImmutableArray<string> words, CancellationToken cancellationToken)
    {
        var call = new ScriptCall
        {
            Resource = default,
            Action = ScriptAction.Start,
            Context = new ScriptContext(default, LogIndex.None, ""),
            Words = words,
            Timeout = TreeTimeout,
        };
        var result = await _runner.RunAsync(call, cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        return result;
    }
}
