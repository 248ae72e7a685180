using System.Security.Cryptography;
using Drcm.Node.Host.Files;
using Drcm.StateMachine.Configuration.HostChecks;
using Drcm.StateMachine.Configuration.Syntax;

namespace Drcm.Node.Spool.Keys;

/// <summary>The auth key on disk while it rotates (O22). These files alone decide which keys a node sends and accepts,
/// so a daemon that is killed at any moment restarts with the keys that it had confirmed. It sends <c>authkey</c>, and
/// also accepts <c>authkey.next</c> and <c>authkey.previous</c>. Each file is replaced as a whole and flushed. Its mode
/// is 0600, or 0640 if a group may read the key in use.</summary>
internal sealed class AuthKeyStore
{
    private readonly string _configFile;

    /// <exception cref="IOException">A file cannot be read.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not read a file.</exception>
    public AuthKeyStore(string configFile, byte[] current)
    {
        _configFile = configFile;
        Current = current;
        Next = Read(NextPath);
        Previous = Read(PreviousPath);
        Lost = new LostKeys(configFile);
        OldHash = ReadHash(AuthKeyRules.HashPathOf(configFile)) ?? AuthKeyRules.OldHashOf(current);
        if (Next is not null && Next.AsSpan().SequenceEqual(Current))
            Next = null;
    }

    public byte[] Current { get; private set; }

    public byte[]? Next { get; private set; }

    public byte[]? Previous { get; private set; }

    public LostKeys Lost { get; }

    /// <summary>The hash of the key that the DataReel Cluster Manager sends: the content of <c>authkey.sha1</c>, even
    /// if it does not match the key.</summary>
    public string OldHash { get; private set; }

    /// <summary>The first key is sent, all are accepted.</summary>
    public IEnumerable<byte[]> InUse => new[] { Current, Next, Previous }.OfType<byte[]>();

    private string KeyPath => AuthKeyRules.KeyPathOf(_configFile);

    private string NextPath => AuthKeyRules.NextPathOf(_configFile);

    private string PreviousPath => AuthKeyRules.PreviousPathOf(_configFile);

    /// <summary>SHA-256 in hex: identifies a key without revealing it.</summary>
    public static string FingerprintOf(byte[] key) => Convert.ToHexStringLower(SHA256.HashData(key));

    /// <summary>Accepts the next key as well.</summary>
    public void Take(byte[] next)
    {
        Write(NextPath, next);
        Next = next;
    }

    /// <summary>Sends the next key from now on, and still accepts the previous one. After a crash halfway, the next key
    /// is still on disk and the switch is repeated.</summary>
    public void Switch()
    {
        if (Next is not { } next)
            return;
        Write(PreviousPath, Current);
        Write(AuthKeyRules.HashPathOf(_configFile), Encoding.ASCII.GetBytes(AuthKeyRules.OldHashOf(next)));
        File.Move(NextPath, KeyPath, overwrite: true);
        DurableFile.FlushDirectory(AuthKeyRules.DirectoryOf(_configFile));
        (Previous, Current, Next, OldHash) = (Current, next, null, AuthKeyRules.OldHashOf(next));
    }

    /// <summary>Accepts only the current key from now on.</summary>
    public void Retire()
    {
        if (Previous is null)
            return;
        File.Delete(PreviousPath);
        DurableFile.FlushDirectory(AuthKeyRules.DirectoryOf(_configFile));
        Previous = null;
    }

    /// <returns>Null: there is no hash, or this user may not read it.</returns>
    private static string? ReadHash(string path) =>
        BestEffort.Read(() => File.ReadAllText(path, Encoding.Latin1), "")
            is { Length: >= AuthKeyRules.OldHashChars } text
            ? text[..AuthKeyRules.OldHashChars]
            : null;

    private static byte[]? Read(string path)
    {
        if (!File.Exists(path))
            return null;
        var key = File.ReadAllBytes(path);
        return AuthKeyRules.Check(path, File.GetUnixFileMode(path), key.Length).Any(d => d.Severity == Severity.Error)
            ? null
            : key;
    }

    private void Write(string path, byte[] content) =>
        DurableFile.Replace(path, content, file => KeyReaders.Carry(KeyPath, file));
}
