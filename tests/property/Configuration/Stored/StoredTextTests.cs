using Drcm.Property.Tests.State.Replay;
using Drcm.StateMachine.Configuration.Model;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.Configuration.Syntax;
using Drcm.StateMachine.Events;
using Drcm.Tests.Stored;
using FsCheck.Fluent;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Stored;

/// <summary>A stored configuration is read back completely, and means the same as in release 370a1c6, which read it as
/// a cm.cfg.</summary>
public sealed class StoredTextTests
{
    private const string MailLogin = "tls=starttls, user=drcm, password_file=/etc/drcm/.auth/mail";

    private const string ChatFilter = "severity=critical, events=node-down, only=a ip:web";

    private const string Everything = $"""
        [CM_ALERTS]
        mail, to=root ops@example.com, from=drcm@example.com, relay=mail.example.com:587, {MailLogin}
        webhook, name=chat, url=https://chat.example.com/a\#b, secret_file=/etc/drcm/.auth/chat, {ChatFilter}
        exec, program=/usr/local/bin/page
        text, to=123@gateway.example.com, relay=mail, tls=none
        [CM_REPLICATION]
        site, ip:web, /srv/site, mirror, every=60, handover=0, key=/root/.ssh/push, mounted=yes
        logs, ip:web, /srv/logs, copy, bandwidth=1000, user=drcm, port=2222
        """;

    public static TheoryData<string> Samples => [.. StoredSample.All];

    [Theory]
    [MemberData(nameof(Samples))]
    public void Read_WhatAReleaseHasStored_IsRenderedAsTheSameText(string sample)
    {
        var texts = SampleLog
            .OfStored(sample)
            .States()
            .Select(s => s.DefinitionText)
            .Where(t => t.Length > 0)
            .ToHashSet(StringComparer.Ordinal);

        Assert.NotEmpty(texts);
        foreach (var text in texts)
        {
            var definition = StoredText.Read(text);
            var rendered = CanonicalText.Under(definition.UseRule, CanonicalText.Render(definition));
            Assert.Equal(text, StoredRanking.IsIn(text) ? StoredRanking.With(rendered) : rendered);
        }
    }

    [FsCheck.Xunit.Property(MaxTest = 100)]
    public FsCheck.Property Read_AnyRenderedDefinition_IsThatDefinition() =>
        Prop.ForAll(Definitions.Any(), definition =>
        {
            var stored = StoredText.Read(CanonicalText.Render(definition));

            Assert.Equal(Structure.Of(definition), Structure.Of(stored));
            AssertAsRead(definition);
        });

    [Theory]
    [InlineData("arbitration_ip = 192.0.2.1, 2001:DB8::1\nself_fence = sysrq\nfailback = delay=0\ninitdead = 0")]
    [InlineData("arbitration_ip = none\nself_fence = watchdog\nfailback = manual")]
    public void Read_EverythingThatAFileCanHave_IsThatDefinition(string server)
    {
        var definition = Sample.Good(
            Sample.Text(
                server: server,
                options: "cron:apps, catch_up=once, probe=script",
                node1: "fence = fence_ipmilan, ip=192.0.2.9, passwd=a\\#b, action=reboot, delay=5",
                node2: "node_backup_floating_ip_addrs = a:web\nwitness = 0",
                rest: Everything
            )
        );

        Assert.Equal(4, definition.Alerts.Length);
        Assert.Equal(2, definition.Replications.Length);
        Assert.Equal(Structure.Of(definition), Structure.Of(StoredText.Read(CanonicalText.Render(definition))));
        AssertAsRead(definition);
    }

    /// <summary>However odd the operator's file was, the configuration that the cluster committed keeps its
    /// meaning.</summary>
    [FsCheck.Xunit.Property(MaxTest = 100)]
    public void Read_CommittedFromAMutatedFile_IsWhatTheFormerReaderMadeOfIt(int seed)
    {
        if (CmConfigReader.Read(MutatedFiles.Text(new SplitMix64((ulong)(uint)seed))).Definition is { } definition)
            AssertAsRead(definition);
    }

    [Fact]
    public void Read_ADefinitionThatAnOperatorsCheckRefuses_GivesItAllTheSame()
    {
        var text = CanonicalText
            .Render(Sample.Good(Sample.Text()))
            .Replace("web, 10.0.0.100,", "web, 10.0.0.1,", StringComparison.Ordinal);

        Assert.Null(CmConfigReader.Read(text).Definition);
        Assert.Equal("10.0.0.1", StoredText.Read(text).Resources.OfType<IpAddressDefinition>().Single().Address);
    }

    [Theory]
    [InlineData("[CM_NODE]", "[CM_PLACES]\neast, a\n\n[CM_NODE]", "unknown section CM_PLACES")]
    [InlineData("udpport =", "colour = red\nudpport =", "unknown key colour")]
    [InlineData("witness = 0", "witness = 0\ncolour = red", "unknown key colour")]
    [InlineData("probe=built-in", "probe=built-in, colour=red", "unknown key colour")]
    [InlineData("probe=built-in", "probe=dns", "probe is \"dns\"")]
    [InlineData("self_fence = off", "self_fence = acpi", "self_fence is \"acpi\"")]
    [InlineData("24, eth0, /etc/drcm/ip.sh", "24, eth0, /etc/drcm/ip.sh, more", "a row of 6 values for ip:web")]
    public void Read_SomethingOfALaterRelease_IsRefusedWithTheRemedy(string known, string later, string what)
    {
        var text = CanonicalText.Render(Sample.Good(Sample.Text()));
        text = text.Insert(text.IndexOf(known, StringComparison.Ordinal), later)
            .Remove(text.IndexOf(known, StringComparison.Ordinal) + later.Length, known.Length);
        var batch = new EventBatch(
            DateTimeOffset.UnixEpoch,
            "operator",
            [new ReasonedEvent(new ClusterConfigured(text), "")]
        );

        var refusal = Assert.Throws<StoredTextException>(() => StoredText.Read(text));
        var ofTheLog = Assert.Throws<CorruptEventException>(() => EventCodec.Decode(EventCodec.Encode(batch)));

        Assert.Contains($": {what}; install the release that wrote it", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(refusal.Message, ofTheLog.Message, StringComparison.Ordinal);
    }

    private static void AssertAsRead(ClusterDefinition definition)
    {
        var text = CanonicalText.Render(definition);
        Assert.Equal(Structure.Of(CmConfigReader.Read(text).Definition), Structure.Of(StoredText.Read(text)));
    }
}
