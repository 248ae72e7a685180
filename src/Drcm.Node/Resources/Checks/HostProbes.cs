using Drcm.Node.Resources.Probes;
using Drcm.StateMachine.Nodes;

namespace Drcm.Node.Resources.Checks;

/// <summary>A check that only a later release can make.</summary>
internal sealed class UnknownProbe(string target) : Probe
{
    public override ValueTask<CheckResult> CheckAsync(CancellationToken cancellationToken) =>
        new(new CheckResult($"this release cannot check {target}"));
}

internal sealed class FileProbe(string path) : Probe
{
    private Task<bool> _exists = Task.FromResult(false);

    /// <summary>A mount that hangs takes one thread, and none of the pool. Later looks wait for the same.</summary>
    public override async ValueTask<CheckResult> CheckAsync(CancellationToken cancellationToken)
    {
        if (_exists.IsCompleted)
        {
            _exists = Task.Factory.StartNew(
                Exists,
                CancellationToken.None,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            );
        }

        return await _exists.WaitAsync(cancellationToken) ? CheckResult.Good : new CheckResult($"there is no {path}");
    }

    /// <summary>As <c>test -e</c>: a link counts only with its target.</summary>
    private bool Exists()
    {
        try
        {
            // Unlike Path.Exists, this follows links as the kernel does.
            _ = File.GetUnixFileMode(path);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}

/// <summary>A network interface is up and has a carrier.</summary>
/// <param name="names">Several names are separated by |, because hosts differ; one that works is enough.</param>
internal sealed class InterfaceProbe(string names) : Probe
{
    private readonly string[] _names = names.Trim('\'').Split('|');

    public override async ValueTask<CheckResult> CheckAsync(CancellationToken cancellationToken)
    {
        var present = Array.FindAll(_names, n => Path.Exists($"/sys/class/net/{n}"));
        foreach (var name in present)
        {
            if (await HasCarrierAsync(name, cancellationToken))
                return CheckResult.Good;
        }
        return new CheckResult(
            present.Length == 0
                ? $"there is no interface {string.Join(" or ", _names)}"
                : $"{string.Join(" and ", present)} has no carrier, or is switched off"
        );
    }

    private static async Task<bool> HasCarrierAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            return (await File.ReadAllTextAsync($"/sys/class/net/{name}/carrier", cancellationToken)).Trim() == "1";
        }
        catch (IOException)
        {
            // The carrier of an interface that is switched off cannot be read.
            return false;
        }
    }
}
