using System.Security.Cryptography;
using Drcm.Node.Host.Files;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.StateMachine.Views.Protocol.Joining;

namespace Drcm.Node.Replicas.Postgres.Data;

/// <summary>An operator's consent to replace an unrelated database in this node's data directory.</summary>
/// <param name="Data">See <see cref="ReplaceConsent.Fingerprint"/>.</param>
/// <param name="IsForReinit">The consent counts only together with the request of <c>drcm postgres reinit</c>.</param>
internal sealed record Consent(string Data, string Who, bool IsForReinit = false);

/// <summary>Stores in drcm's state directory (the spool) an operator's consent to replace an unrelated database with a
/// base backup of the primary. Without it, the node leaves that database alone and gets no replica. The consent covers
/// only the data that the operator was asked about.</summary>
/// <param name="stateFilePath">Path of the <see cref="ReplicaStateFile"/>.</param>
internal sealed class ReplaceConsent(string stateFilePath, TimeProvider time)
{
    private const string Reinit = "reinit";
    private const int FingerprintChars = 16;

    /// <summary>How long a consent is valid. One that a failed command has left must not surprise anybody.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromDays(1);

    private readonly string _path = $"{stateFilePath}@agreed";
    private readonly string _joinPath = stateFilePath + JoinAgreement.Ending;

    /// <summary>Returns a fingerprint of the data in a directory. Clones have the same system identifier, and a cluster
    /// can get further databases, so the fingerprint also depends on the folder and on its databases.</summary>
    /// <returns>Null: the directory has no data of users.</returns>
    public static string? Fingerprint(DatabaseFiles files)
    {
        if (!Directory.Exists(Path.Combine(files.Data, "base")) || !StoredData.HasUserData(files))
            return null;
        var folder = FileFacts.Of(files.Data);
        var used = BestEffort.Read(() => StoredData.UsedDatabases(files).Order(StringComparer.Ordinal).ToArray(), []);
        var facts = $"{ControlFile.Of(files).System} {folder?.Inode} {folder?.Birth} {string.Join(' ', used)}";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(facts)))[..FingerprintChars];
    }

    /// <returns>Null: nobody has agreed to the replacement of these data.</returns>
    public Consent? For(string fingerprint) =>
        ReadIfNotExpired(_path).Split('\n') is [var agreed, var who, var use, ..] && agreed == fingerprint
            ? new(fingerprint, who, use == Reinit)
            : null;

    /// <exception cref="IOException">Not stored.</exception>
    public void Store(Consent consent) =>
        DurableFile.Replace(
            _path,
            Encoding.UTF8.GetBytes($"{consent.Data}\n{consent.Who}\n{(consent.IsForReinit ? Reinit : "")}\n")
        );

    /// <exception cref="IOException">The consent still counts.</exception>
    public void Forget() => DurableFile.Delete(_path);

    /// <summary>Whether <c>drcm node join</c> has got the consent for that PostgreSQL cluster. True at most once, so
    /// that it covers only the data that the node finds first.</summary>
    /// <exception cref="IOException">The spool cannot be written.</exception>
    public bool TakeJoin(string cluster)
    {
        var isAgreed = ReadIfNotExpired(_joinPath).TrimEnd('\n') == cluster;
        DurableFile.Delete(_joinPath);
        return isAgreed;
    }

    private string ReadIfNotExpired(string path) =>
        time.GetUtcNow().UtcDateTime - File.GetLastWriteTimeUtc(path) < AgeMax
            ? BestEffort.Read(() => File.ReadAllText(path), "")
            : "";
}
