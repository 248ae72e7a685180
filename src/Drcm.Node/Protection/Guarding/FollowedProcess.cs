using Drcm.Node.Host.Native;

namespace Drcm.Node.Protection.Guarding;

/// <summary>A process that is followed by a descriptor. The kernel reports its end there, and does not reuse its number
/// before that. Allocates only for a new one.</summary>
internal sealed class FollowedProcess : IDisposable
{
    private (int Id, long Start) _of;

    /// <summary>Readable once the process has ended. Null: there is none; invalid before Linux 5.3.</summary>
    public Descriptor? Descriptor { get; private set; }

    /// <summary>Looks up the number of a process only once. After that, the process counts as running until its
    /// descriptor reports the end.</summary>
    public bool IsThere(int id, long start)
    {
        if (Descriptor is null || _of != (id, start))
        {
            Forget();
            if (!GroupKiller.IsSame(id, start))
                return false;
            (Descriptor, _of) = (Posix.PidFdOpen(id), (id, start));
        }
        else if (!Descriptor.IsInvalid)
        {
            return true;
        }
        if (GroupKiller.IsSame(id, start))
            return true;
        Forget();
        return false;
    }

    public void Forget()
    {
        Descriptor?.Dispose();
        Descriptor = null;
    }

    public void Dispose() => Forget();
}
