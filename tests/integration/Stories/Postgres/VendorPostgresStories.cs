using Drcm.Chaos.Databases;
using Drcm.Integration.Tests.Stories.Clusters;
using Xunit;

namespace Drcm.Integration.Tests.Stories.Postgres;

/// <summary>The option <c>programs</c>. Each build is a folder of scripts that note their calls.</summary>
[Calm]
public sealed class VendorPostgresStories
{
    private static string Builds =>
        $"""
            for build in first second wrong; do
                mkdir -p /run/$build
                install -m 666 /dev/null /run/$build/calls
                for program in {PostgresProgram.Directory}/*; do
                    printf '#!/bin/sh\necho %s >>%s\nexec %s "$@"\n' $(basename $program) /run/$build/calls $program \
                        >/run/$build/$(basename $program)
                done
                chmod -R a+rx /run/$build
            done
            printf '#!/bin/sh\necho "postgres (Vendor) 60.1"\n' >/run/wrong/postgres
            """;

    [Full]
    [Fact]
    public async Task Programs_AreNamedAndChanged_EachStartUsesThoseOfTheRightVersion()
    {
        await using var shop = await ShopCluster.StartAsync(ClusterTiming.Calm, "programs=/run/first", Builds);
        await shop.BeginAsync();
        await ShopCluster.RunAsync(shop[2], "grep -q pg_basebackup /run/first/calls; grep -q pg_ctl /run/first/calls");

        await ApplyAsync(shop, "/run/wrong");
        await shop.UntilAsync("the status names the version", s =>
            s.Unfit.Any(u => u.Why.Contains("/run/wrong has PostgreSQL 60", StringComparison.Ordinal))
        );
        await ShopCluster.RunAsync(shop[2], "! drcm postgres restart shop; test ! -s /run/wrong/calls");

        await ApplyAsync(shop, "/run/second");
        await shop.UntilAsync("the finding has ended", s => s.Unfit.IsEmpty);
        await ShopCluster.RunAsync(shop[2], "drcm postgres restart shop; grep -q pg_ctl /run/second/calls");
        await shop.UntilWholeAsync();
    }

    private static Task<string> ApplyAsync(ShopCluster shop, string programs)
    {
        var file = ShopCluster.Configuration(ClusterTiming.Calm, $"programs={programs}");
        return ShopCluster.RunAsync(
            shop[1],
            $"cat >$PGDATA.cfg <<'END'\n{file}\nEND\ndrcm config apply $PGDATA.cfg --yes 2>&1"
        );
    }
}
