using Drcm.Property.Tests.Configuration;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Replicas.Directories;
using Xunit;

namespace Drcm.Property.Tests.Replicas.Directories;

/// <summary>The options <c>exclude</c> and <c>via</c>, as people type them.</summary>
public sealed class PushOptionTests
{
    private const string Filter = "--filter=- ";

    [Theory]
    [InlineData("exclude='local.php' '/cache/'", "local.php|/cache/")]
    [InlineData("exclude=\"local.php /cache/\"", "local.php|/cache/|local.php /cache/")]
    [InlineData("exclude='old files' *.tmp", "old files|old|files|*.tmp")]
    [InlineData("exclude=\"'a' 'b'\"", "a|b")]
    [InlineData("exclude='Copy of *.html'", "Copy of *.html")]
    [InlineData("exclude=\u2018Copy of *.html\u2019", "Copy of *.html")]
    [InlineData(@"exclude=old\ files \*", @"old files|\*")]
    [InlineData("exclude=/'cache'/ \"John's\"", "/cache/|John's")]
    [InlineData("exclude=John's Mary's", "John's|Mary's")]
    [InlineData("exclude='a b", "a|b")]
    [InlineData("exclude=\u2018a\u2019\tb ''", "a|b")]
    [InlineData("exclude='Copy of *' '/* (old)'", "Copy of *|/* (old)")]
    [InlineData("exclude='Copy of *.*'", "Copy of *.*")]
    [InlineData("\"exclude=a,b\"", "a|b|a,b")]
    public void Of_StoredExclude_HasThePatternsMeantAndKeepsItsText(string option, string meant)
    {
        var stored = CanonicalText.Render(CmConfigReader.Read(Text(option)).Definition!);

        var definition = StoredText.Read(stored);
        var words = RsyncJob.Of(definition.Replications[0], definition.Nodes[1]).Options;

        Assert.Contains($", {option}\n", stored, StringComparison.Ordinal);
        Assert.All(meant.Split('|'), pattern => Assert.Contains(Filter + pattern, words));
        Assert.Empty(words.Intersect([Filter, $"{Filter}*", $"{Filter}/*", $"{Filter}*.*", $"{Filter}*.html"]));
    }

    [Theory]
    [InlineData("/srv/www/cache/", "\"/srv/www/cache/\" in exclude does not match that path", "write \"/cache/\"")]
    [InlineData("'/srv/www/a' b", "\"/srv/www/a\" in exclude does not match that path", "write \"/a\"")]
    [InlineData("./cache", "\"./cache\" in exclude matches nothing", "leave out")]
    [InlineData("/a/../b", "\"/a/../b\" in exclude matches nothing", "leave out")]
    [InlineData("/a//b", "\"/a//b\" in exclude matches nothing", "leave out")]
    [InlineData("Copy of *.*", "\"*.*\" in exclude matches nearly every file", "separate patterns")]
    [InlineData("a.php:cache", "\"a.php:cache\" in exclude matches only names with : in them", "separate patterns")]
    [InlineData("[a.php", "\"[a.php\" in exclude matches only names with [ in them", "separate patterns")]
    [InlineData("^cache", "\"^cache\" in exclude matches only names with ^ in them", "separate patterns")]
    public void Read_DoubtfulPattern_Warns(string exclude, string what, string remedy)
    {
        var finding = Sample.Single(Text($"exclude={exclude}"));

        Assert.Equal(Severity.Warning, finding.Severity);
        Assert.StartsWith(what, finding.What, StringComparison.Ordinal);
        Assert.StartsWith(remedy, finding.Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("exclude='a' \"/b/\" .* ..x /srv/www2/ old?files")]
    [InlineData("exclude=*~ #*# @eaDir date=* [ab].log -x Entw\u00fcrfe \u2018a\u2019")]
    [InlineData("via=a:10.9.0.1 b:10.0.0.2")]
    public void Read_ClearOption_HasNoFinding(string option) =>
        Assert.Empty(CmConfigReader.Read(Text(option)).Diagnostics);

    [Theory]
    [InlineData("exclude=a.php exclude=cache")]
    [InlineData("exclude=a.php, exclude=cache")]
    [InlineData("exclude=--exclude=a.php --exclude cache")]
    [InlineData("exclude=a.php;cache")]
    [InlineData("exclude=\"a.php cache\"")]
    [InlineData("exclude='Copy of *.html'")]
    [InlineData("exclude=\u2018Copy of *.html\u2019")]
    [InlineData("exclude=$CACHE")]
    [InlineData("exclude='a.php|cache'")]
    [InlineData("exclude=~/a.php")]
    [InlineData("exclude=\"$DIR/cache\"")]
    [InlineData("exclude=${DIR}/cache")]
    [InlineData("\"exclude={'a.php','cache'}\"")]
    [InlineData("\"exclude=['a.php', 'cache']\"")]
    public void Read_ExcludeInAnotherSyntax_IsAnErrorThatKeepsTheRow(string option)
    {
        var read = CmConfigReader.Read(Text(option));

        Assert.Contains(read.Diagnostics, d => d.Severity == Severity.Error);
        Assert.All(read.Diagnostics.Where(d => d.Severity == Severity.Error), d => Assert.True(d.MayBeInForce));
        _ = Assert.Single(StoredText.Read(CanonicalText.Render(read.Definition!)).Replications);
    }

    [Theory]
    [InlineData("a:10.9.0.2 b:10.9.0.2", 2, "10.9.0.2, and a too")]
    [InlineData("a:FD00:0::2 b:fd00::2", 2, "fd00::2, and a too")]
    [InlineData("b:10.0.0.1", 1, "10.0.0.1, which is a keep_alive_ip of a")]
    [InlineData("b:10.0.0.100", 1, "10.0.0.100, which moves with ip:web")]
    public void Read_AddressOfAnotherHostInVia_IsAnErrorThatKeepsTheRow(string via, int nodes, string why)
    {
        var read = CmConfigReader.Read(Text($"via={via}"));

        Assert.Equal(Enumerable.Repeat(Severity.Error, nodes), read.Diagnostics.Select(d => d.Severity));
        Assert.Equal($"via gives b the address {why}", read.Diagnostics[^1].What);
        Assert.Equal(via, Assert.Single(StoredText.Read(CanonicalText.Render(read.Definition!)).Replications).Via);
    }

    [Fact]
    public void Read_AddressOfARemovedNodeInVia_IsNoError() =>
        Assert.Equal(Severity.Warning, Sample.Single(Text("via=gone:10.9.0.2 b:10.9.0.2")).Severity);

    private static string Text(string option) =>
        Sample.Text(
            node2: "node_backup_floating_ip_addrs = a:web",
            rest: $"[CM_REPLICATION]\nwww, ip:web, /srv/www, mirror, {option}"
        );
}
