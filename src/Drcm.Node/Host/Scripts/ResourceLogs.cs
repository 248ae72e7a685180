using Drcm.Node.Host.Logging;
using Drcm.StateMachine;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Host.Scripts;

/// <summary>One log for each kind of resource in <c>log_dir</c>. It contains the action, the result and the output of
/// each script (docs/scripts.md, How scripts are run). Thread-safe.</summary>
internal sealed class ResourceLogs : IDisposable
{
    private readonly TimeProvider _time;
    private readonly Dictionary<ResourceKind, RotatingFile> _files;

    /// <summary>The logs have the same size limits as the daemon's own log.</summary>
    public ResourceLogs(LocalSettings settings, TimeProvider time)
    {
        _time = time;
        _files = Enum.GetValues<ResourceKind>()
            .ToDictionary(
                kind => kind,
                kind => new RotatingFile(
                    Path.Combine(settings.LogDir, kind.LogFile()),
                    settings.MaxLogSize,
                    settings.NumLogsToKeep
                )
            );
    }

    /// <summary>Null: <see cref="Append"/> waits for the disk.</summary>
    public LogWriter? Writer { get; init; }

    /// <summary>Also called after every run; must not wait.</summary>
    public Action<ScriptCall, ScriptResult>? Ended { get; set; }

    public void Append(ScriptCall call, ScriptResult result)
    {
        Ended?.Invoke(call, result);
        var stamp = _time.GetUtcNow().ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
        var entry = new StringBuilder()
            .Append(stamp)
            .Append(' ')
            .Append(call.Resource)
            .Append(' ')
            .Append(call.Action.Word())
            .Append(" token ")
            .Append(call.Context.Token)
            .Append(": ")
            .Append((result with { Output = "" }).Summary)
            .Append('\n');
        foreach (var line in result.ShownOutput.ToString().AsSpan().TrimEnd().EnumerateLines())
            entry.Append("    ").Append(line).Append('\n');
        var file = _files[call.Resource.Kind];
        if (Writer is null)
            file.Append(entry.ToString());
        else
            Writer.Write(file.Append, entry.ToString());
    }

    /// <inheritdoc cref="RotatingFile.Reopen"/>
    public void Reopen()
    {
        foreach (var file in _files.Values)
            file.Reopen();
    }

    public void Dispose()
    {
        foreach (var file in _files.Values)
            file.Dispose();
    }
}
