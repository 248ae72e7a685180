using Drcm.StateMachine.Nodes;

namespace Drcm.Node.Resources.Probes;

/// <summary>Looks at what one check is about, on this host.</summary>
internal abstract class Probe : IDisposable
{
    /// <summary>True if <see cref="Changed"/> is called after each change, so that looks may be rare.</summary>
    public virtual bool TellsChanges => false;

    /// <summary>Called on any thread.</summary>
    public Action? Changed { get; set; }

    /// <summary>Does not throw, except when cancelled.</summary>
    /// <param name="cancellationToken">Cancelled when the look has taken too long, or when nobody wants it any
    /// more.</param>
    public abstract ValueTask<CheckResult> CheckAsync(CancellationToken cancellationToken);

    public virtual void Dispose() { }
}
