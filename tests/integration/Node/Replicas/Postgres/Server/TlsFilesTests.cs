using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Drcm.Node.Replicas.Postgres.Access;
using Drcm.Node.Replicas.Postgres.Settings;
using Xunit;

namespace Drcm.Integration.Tests.Node.Replicas.Postgres.Server;

[Calm]
public sealed class TlsFilesTests
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    [Fact]
    public async Task FindAsync_RenewalGoesWrong_NamesWhatTheNextStartWouldLack()
    {
        await using var database = await TestDatabase.MakeAsync();
        var (key, certificate) = Issue(database);
        await File.AppendAllTextAsync(database.Files.Settings, "ssl = on\n", Test);
        await database.StartPlainAsync();
        await using var session = await database.OpenAsync();
        Assert.Null(await TlsFiles.FindAsync(session, Test));

        File.SetUnixFileMode(key, UnixFileMode.None);
        Assert.Contains($"read {key} (ssl_key_file)", await TlsFiles.FindAsync(session, Test));

        File.SetUnixFileMode(key, Private | UnixFileMode.GroupRead);
        Assert.StartsWith($"run chmod 600 {key} ", await TlsFiles.FindAsync(session, Test));

        File.Delete(certificate);
        Assert.StartsWith($"restore {certificate} ", await TlsFiles.FindAsync(session, Test));
    }

    [Fact]
    public async Task FindAsync_SslIsOff_MissesNoFile()
    {
        await using var database = await TestDatabase.MakePrimaryAsync();
        await using var session = await database.OpenAsync();

        Assert.Null(await TlsFiles.FindAsync(session, Test));
    }

    private static (string Key, string Certificate) Issue(TestDatabase database)
    {
        var data = database.Files.Data;
        var paths = (Key: Path.Combine(data, "server.key"), Certificate: Path.Combine(data, "server.crt"));
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=shop", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UtcNow.AddDays(-1),
            DateTimeOffset.UtcNow.AddDays(1)
        );
        database.Files.Owner.StoreSecret(paths.Key, key.ExportPkcs8PrivateKeyPem());
        database.Files.Owner.StoreSecret(paths.Certificate, certificate.ExportCertificatePem());
        return paths;
    }
}
