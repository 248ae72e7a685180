namespace Drcm.Consensus.Storage;

/// <summary>One open file of the store. Tests replace it to observe the order of writes and flushes, or to make them
/// fail.</summary>
internal interface IStoreFile : IDisposable
{
    string Path { get; }

    long Length { get; }

    /// <returns>Number of bytes read; fewer than requested only at the end of the file.</returns>
    int Read(Span<byte> buffer, long offset);

    /// <exception cref="IOException">The disk is full, read-only or faulty.</exception>
    void Write(ReadOnlySpan<byte> buffer, long offset);

    /// <summary>fdatasync(2): afterwards, all earlier writes are on stable storage.</summary>
    void Flush();

    void SetLength(long length);
}
