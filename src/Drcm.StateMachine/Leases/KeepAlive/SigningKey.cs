using System.Security.Cryptography;

namespace Drcm.StateMachine.Leases.KeepAlive;

/// <summary>HMAC-SHA256 with one key. The key is prepared once: for a short message, preparing takes longer than
/// signing. Thread-safe.</summary>
internal sealed class SigningKey(byte[] key)
{
    private readonly IncrementalHash _hash = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, key);

    public byte[] Bytes => key;

    public void Sign(ReadOnlySpan<byte> message, Span<byte> signature)
    {
        lock (_hash)
        {
            _hash.AppendData(message);
            _hash.GetHashAndReset(signature);
        }
    }
}
