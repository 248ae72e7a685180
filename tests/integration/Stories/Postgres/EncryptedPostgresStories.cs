using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.StateMachine.Views.Protocol.Requests;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary><c>replication_tls</c>. The certificate of node3 is for another name.</summary>
[Calm]
public sealed class EncryptedPostgresStories
{
    private const string Known = "replication_ca=/var/copied/known.crt";

    private const string Encrypted = "select count(*) from pg_stat_replication join pg_stat_ssl using (pid) where ssl";

    [Fact]
    public async Task Replication_IsVerified_NamesBadCertificatesAndContinuesAfterACorrection()
    {
        var options = $"replication_tls=verify-full, {Known}";
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Calm, options, Site());
        await shop.BeginAsync();
        await shop.UntilRowAsync();
        Assert.Equal("2", await ShopCluster.RunAsync(shop[1], $"sql '{Encrypted}'"));
        var plain = await ShopCluster.RunAsync(
            shop[2],
            "! psql -w 'host=10.88.0.11 user=drcm dbname=postgres " + "sslmode=disable' -c '' 2>&1"
        );
        Assert.Contains("pg_hba.conf rejects connection", plain, StringComparison.Ordinal);
        await shop.UntilNoteAsync(shop[3], "the certificate of PostgreSQL on node3 is for another name");

        await ApplyAsync(shop, "replication_tls=verify-full, replication_ca=/var/copied/other.crt");
        await shop.UntilNoteAsync(shop[2], "on node1 is not signed for a server by an authority in");
        await shop.UntilAsync("no replica counts", s => s.Databases[0].Successors.IsEmpty);
        var removal = await ShopCluster.RunAsync(shop[2], "! drcm node remove node1 --yes 2>&1");
        Assert.Contains("node1 may have data that no other node has", removal, StringComparison.Ordinal);
        await ApplyAsync(shop, $"replication_tls=verify-ca, {Known}");

        await shop.UntilWholeAsync();
        await ShopCluster.RunAsync(shop[1], "drcm postgres switchover shop node3");
        Assert.Equal(shop[3], await shop.UntilWholeAsync());
        await shop.NoRowIsLostAsync();
    }

    private static Task ApplyAsync(ShopCluster shop, string options) =>
        ShopCluster.CommandAsync(
            shop[1],
            new ConfigApplyRequest(ShopCluster.Configuration(ClusterTiming.Calm, options))
        );

    private static string Site()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var known = Authority("known");
        using var other = Authority("other");
        string Issue(string name)
        {
            var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
            var names = new SubjectAlternativeNameBuilder();
            names.AddDnsName(name);
            request.CertificateExtensions.Add(names.Build());
            var now = DateTimeOffset.UtcNow;
            using var issued = request.Create(known, now.AddHours(-1), now.AddHours(1), Encoding.ASCII.GetBytes(name));
            return issued.ExportCertificatePem();
        }
        return $"""
            cd /var/copied
            echo '{known.ExportCertificatePem()}' >known.crt
            echo '{other.ExportCertificatePem()}' >other.crt
            echo '{Issue("node1")}' >1.crt
            echo '{Issue("node2")}' >2.crt
            echo '{Issue("stranger")}' >3.crt
            echo '{key.ExportPkcs8PrivateKeyPem()}' >key
            install -o postgres -m 600 key "$PGDATA/server.key"
            install -o postgres -m 600 "$1.crt" "$PGDATA/server.crt"
            echo 'ssl = on' >>"$PGDATA/postgresql.conf"
            owner pg_ctl restart -w -l /var/copied/data.log
            """;
    }

    private static X509Certificate2 Authority(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
    }
}
