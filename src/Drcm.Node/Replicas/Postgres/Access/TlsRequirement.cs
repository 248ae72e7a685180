using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Drcm.StateMachine.Configuration.Model;

namespace Drcm.Node.Replicas.Postgres.Access;

/// <summary>The TLS requirements (<c>replication_tls</c>) for connections to another node's server. They apply to
/// PostgreSQL's programs and to drcm's own sessions.</summary>
/// <param name="Mode">Stricter than <see cref="ReplicationTls.Prefer"/>.</param>
/// <param name="Authorities">See <see cref="DatabaseDefinition.TlsAuthorities"/>.</param>
/// <param name="Name">Host name of the other node.</param>
internal sealed record TlsRequirement(ReplicationTls Mode, string Authorities, string Name)
{
    /// <summary><c>sslmode</c> of libpq.</summary>
    public string Word =>
        Mode switch
        {
            ReplicationTls.Prefer => "prefer",
            ReplicationTls.Require => "require",
            ReplicationTls.VerifyCa => "verify-ca",
            ReplicationTls.VerifyFull => "verify-full",
        };

    public bool Verifies => Mode >= ReplicationTls.VerifyCa;

    /// <returns>Null: the database's configuration does not require TLS.</returns>
    public static TlsRequirement? Of(DatabaseDefinition row, string name) =>
        row.Tls == ReplicationTls.Prefer ? null : new(row.Tls, row.TlsAuthorities, name);

    /// <summary>Makes a handshake check the certificate as libpq does. Reads the authorities at once.</summary>
    /// <param name="refused">Receives why a certificate is refused, with the remedy.</param>
    /// <exception cref="DatabaseException">The authorities cannot be read.</exception>
    public Action<SslClientAuthenticationOptions> Handshake(Action<string> refused)
    {
        if (!Verifies)
            return _ => { };
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        Read(policy.CustomTrustStore);
        return options =>
        {
            (options.TargetHost, options.CertificateChainPolicy) = (Name, policy);
            options.RemoteCertificateValidationCallback = (_, _, chain, errors) =>
            {
                if (WhyRefused(errors, chain) is not { } why)
                    return true;
                refused($"the certificate of PostgreSQL on {Name} {why}; replace it");
                return false;
            };
        };
    }

    private void Read(X509Certificate2Collection authorities)
    {
        try
        {
            authorities.ImportFromPemFile(Authorities);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new DatabaseException($"PostgreSQL's account cannot read replication_ca: {e.Message}", e);
        }
        if (authorities.Count == 0)
            throw new DatabaseException($"{Authorities} (replication_ca) has no certificate");
    }

    private string? WhyRefused(SslPolicyErrors errors, X509Chain? chain) =>
        errors switch
        {
            SslPolicyErrors.None => null,
            SslPolicyErrors.RemoteCertificateNameMismatch => Mode == ReplicationTls.VerifyFull
                ? "is for another name"
                : null,
            _ when chain?.ChainStatus.Any(s => s.Status == X509ChainStatusFlags.NotTimeValid) == true =>
                "or its authority has expired, or is not valid yet",
            _ => $"is not signed for a server by an authority in {Authorities}",
        };
}
