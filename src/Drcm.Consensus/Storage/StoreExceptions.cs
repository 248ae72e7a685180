namespace Drcm.Consensus.Storage;

/// <summary>The disk refuses writes for now (no space, read-only, or a fault of the device). Flushed data is not lost.
/// The store retries by itself.</summary>
internal sealed class StoreUnavailableException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>A flush failed. The kernel may have dropped the unwritten data, and reports this only once. So the process
/// has to end, and the next start reads what is on disk (LWN 752063, "PostgreSQL's fsync() surprise").</summary>
internal sealed class FlushFailedException(string message) : Exception(message);
