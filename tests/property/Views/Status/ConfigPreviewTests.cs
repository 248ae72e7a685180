using Drcm.Property.Tests.Decisions;
using Drcm.Property.Tests.Decisions.Scenarios;
using Drcm.StateMachine;
using Drcm.StateMachine.Commands;
using Drcm.StateMachine.Configuration.Reading;
using Drcm.StateMachine.Configuration.Stored;
using Drcm.StateMachine.State;
using Drcm.StateMachine.Views.Protocol;
using Xunit;

namespace Drcm.Property.Tests.Views.Status;

/// <summary>What <c>drcm config apply</c> tells an operator before it applies a file.</summary>
public sealed class ConfigPreviewTests
{
    private static readonly NodeId[] Nodes = [new("n1"), new("n2"), new("n3")];

    [Theory]
    [InlineData("node_groups = a, b", "node_groups = b", "group:a on n1: no node has it at home")]
    [InlineData("node_services = web\n", "", "service:web on n1: no node has it at home")]
    [InlineData("web, nginx, /etc/drcm/resources/service.sh\n", "", "service:web on n1: the file has no row for it")]
    [InlineData("web, nginx, ", "www, nginx, ", "")]
    [InlineData("keep_alive_ip = 192.0.2.1\n", "keep_alive_ip = 192.0.2.1\nnode_is_active = 0\n", "")]
    public void Dropped_WhatNoNodeRunsAnyMore_IsNamedWithTheReason(string before, string after, string dropped)
    {
        var file = File.ReadAllText(Path.Combine(Story.Folder(), "configs", "three-two-groups.cfg"))
            .Replace(before, after, StringComparison.Ordinal);
        if (after.StartsWith("www", StringComparison.Ordinal))
            file = file.Replace("services = web", "services = www", StringComparison.Ordinal)
                .Replace("n1:web", "n1:www", StringComparison.Ordinal);

        var preview = ConfigPreview.Of(Running(FeatureLevel.Newest), CmConfigReader.Read(file).Definition!);

        Assert.Equal(
            dropped,
            string.Join("; ", preview.Dropped.Select(d => $"{d.Name} on {string.Join(' ', d.RunsOn)}: {d.Why}"))
        );
        Assert.Empty(preview.Uses);
    }

    /// <summary>After an upgrade, the same file would end what an earlier release has assumed.</summary>
    [Fact]
    public void Uses_OfAClusterThatWasConfiguredByAnEarlierRelease_WouldEnd()
    {
        var next = StoredText.Read(StoryRun.Definition("three-two-groups"));

        var preview = ConfigPreview.Of(Running(FeatureLevel.Second), next);

        Assert.Equal(
            ["service:web filesystem:a filesystem:b", "cron:jobs filesystem:a filesystem:b"],
            preview.Uses.Select(u => $"{u.Resource} {string.Join(' ', u.Filesystems)}")
        );
    }

    private static ClusterState Running(int level)
    {
        var cluster = new ModelCluster();
        foreach (var node in Nodes)
            cluster.Host(node).Install(level);
        cluster.Ask(new Configure(StoryRun.Definition("three-two-groups")) { Reports = cluster.View().Reports });
        foreach (var node in Nodes)
            cluster.Host(node).BootAnew();
        cluster.Settle();
        return cluster.State;
    }
}
