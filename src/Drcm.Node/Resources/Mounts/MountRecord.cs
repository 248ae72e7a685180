using Drcm.Node.Host.Files;
using Drcm.StateMachine;

namespace Drcm.Node.Resources.Mounts;

/// <summary>The kernel's numbers of exclusive mounts that drcm has made here. A detached mount is in no table of the
/// kernel, but can be found by its number, also by the next daemon. Thread-safe.</summary>
/// <remarks>Kept in the run directory, one line <c>number resource</c> for each mount. A reboot ends all of
/// them.</remarks>
internal sealed class MountRecord
{
    private readonly Lock _lock = new();
    private readonly string _runDir;
    private readonly string _path;
    private readonly SortedDictionary<ResourceId, string> _numbers = [];

    /// <param name="isSameBoot">False: the host has booted since the file was written, so its content is void.</param>
    public MountRecord(string runDir, bool isSameBoot)
    {
        (_runDir, _path) = (runDir, Path.Combine(runDir, "mounts"));
        if (!isSameBoot || !File.Exists(_path))
            return;
        foreach (var line in File.ReadLines(_path))
        {
            // A nickname may have blanks.
            if (line.Split(' ', 2) is [var number, var name] && ResourceId.TryParse(name, out var filesystem))
                _numbers[filesystem] = number;
        }
    }

    public string? Of(ResourceId filesystem)
    {
        lock (_lock)
            return _numbers.GetValueOrDefault(filesystem);
    }

    /// <param name="number">Null: the mount is gone.</param>
    public void Set(ResourceId filesystem, string? number)
    {
        lock (_lock)
        {
            if (_numbers.GetValueOrDefault(filesystem) == number)
                return;
            if (number is null)
                _numbers.Remove(filesystem);
            else
                _numbers[filesystem] = number;
            Write();
        }
    }

    private void Write()
    {
        var text = new StringBuilder();
        foreach (var (filesystem, number) in _numbers)
            text.Append(number).Append(' ').Append(filesystem).Append('\n');
        // If this file cannot be written, the run table in the same directory cannot be written either. That stops
        // every start and is reported.
        BestEffort.Do(() => RunFile.Replace(_runDir, _path, text.ToString()));
    }
}
