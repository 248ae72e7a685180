using Drcm.Node.Host.Native;
using Drcm.Node.Resources.Actions;
using Drcm.Node.Resources.Probes;
using Drcm.StateMachine.Nodes;

namespace Drcm.Node.Resources.Checks;

/// <summary>A process with this name runs. The kernel tells its end. If another one runs at that moment, as after an
/// update of nginx, the check stays good.</summary>
internal sealed class ProcessProbe : Probe
{
    /// <summary>The kernel keeps only so much of a name in <c>/proc/PID/comm</c>.</summary>
    private const int NameBytesMax = 15;

    private readonly string _name;
    private readonly byte[] _kernelName;
    private readonly ExitMonitor<string> _exits = new();
    private bool _wasFound;

    public ProcessProbe(string name)
    {
        _name = name;
        _kernelName = [.. Encoding.UTF8.GetBytes(name).Take(NameBytesMax)];
        _exits.Ended = _ => Changed?.Invoke();
    }

    /// <summary>Nobody tells when a process starts.</summary>
    public override bool TellsChanges => _exits.IsFollowing(_name);

    public override ValueTask<CheckResult> CheckAsync(CancellationToken cancellationToken)
    {
        var hadEnded = _wasFound;
        var found = ProcessStat.All().Where(p => p.IsAlive && IsNamed(p.Id)).ToDictionary(p => p.Id);
        _wasFound = found.Count > 0;
        if (!_wasFound)
        {
            _exits.Forget(_name);
            return new(new CheckResult($"no process {_name} runs", hadEnded));
        }
        // The end of a child says nothing: servers replace their workers.
        _exits.Follow(_name, [.. found.Values.Where(p => !found.ContainsKey(p.Parent)).Select(p => p.Id)]);
        return new(CheckResult.Good);
    }

    public override void Dispose()
    {
        _exits.Dispose();
        base.Dispose();
    }

    private bool IsNamed(int process)
    {
        try
        {
            return File.ReadAllBytes($"/proc/{process}/comm").AsSpan().TrimEnd((byte)'\n').SequenceEqual(_kernelName);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It has ended meanwhile.
            return false;
        }
    }
}
