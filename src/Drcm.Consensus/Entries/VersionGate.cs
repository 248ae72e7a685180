namespace Drcm.Consensus.Entries;

/// <summary>Decides for each entry, in log order, whether it takes effect. The decision depends only on the log, so it
/// is the same on every member. Not thread-safe: only one thread applies entries.</summary>
internal sealed class VersionGate
{
    /// <summary>Log index of the newest effective entry; 0 if there is none.</summary>
    public long Version { get; private set; }

    /// <summary>Continues after a snapshot, which replaces all entries up to the effective entry at this
    /// index.</summary>
    public void Restore(long index) => Version = index;

    /// <summary>True if the entry takes effect. Its index is then the version that the next entry must
    /// expect.</summary>
    public bool Admit(long index, long expectedVersion)
    {
        if (expectedVersion != Version && expectedVersion != LogVersion.Any)
        {
            return false;
        }

        Version = index;
        return true;
    }
}
