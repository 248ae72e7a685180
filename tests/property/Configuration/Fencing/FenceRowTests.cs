using System.Text.RegularExpressions;
using Drcm.Property.Tests.Project.Interfaces;
using Drcm.StateMachine.Configuration.Describing;
using Xunit;

namespace Drcm.Property.Tests.Configuration.Fencing;

/// <summary>Administrators copy the <c>fence</c> lines of the docs, the examples and the template, and learn only after
/// a crash that an agent does not know a parameter.</summary>
public sealed partial class FenceRowTests
{
    /// <summary>Parameters that the metadata of ClusterLabs' agents (4.17) declares, without deprecated names and those
    /// for debugging. Those with an exclamation mark are required.</summary>
    private static readonly ImmutableSortedDictionary<string, string> Parameters = new Dictionary<string, string>
    {
        ["fence_aws"] = "plug! region access_key secret_key filter skip_race_check skip_os_shutdown",
        ["fence_azure_arm"] =
            "plug! username password password_script resourceGroup tenantId subscriptionId network_fencing msi cloud "
            + "metadata_endpoint",
        ["fence_gce"] =
            "plug! zone project method baremetalsolution apitimeout retries retrysleep serviceaccount plugzonemap "
            + "proxyhost proxyport earlyexit warntimeout errortimeout",
        ["fence_ipmilan"] =
            "ip username password password_script lanplus privlvl auth cipher hexadecimal_kg ipport method plug target",
        ["fence_openstack"] =
            "plug username password password_script auth_url project_name user_domain_name project_domain_name cloud "
            + "openrc uuid cacert ssl_insecure apitimeout auth_plugin",
        ["fence_pve"] =
            "ip! plug! username! vmtype password password_script pve_node pve_node_auto ipport ssl ssl_insecure "
            + "ssl_secure method",
        ["fence_redfish"] =
            "ip username! password password_script plug ipport redfish_uri systems_uri ssl ssl_insecure ssl_secure",
        ["fence_virsh"] =
            "ip! plug! username! password password_script identity_file use_sudo ipport ssh ssh_options missing_as_off",
        ["fence_vmware_rest"] =
            "ip! plug! username! password password_script ssl ssl_insecure ssl_secure ipport api_path filter",
        ["fence_vmware_soap"] = "ip! plug! username! password password_script ssl ssl_insecure ssl_secure ipport",
        ["fence_xvm"] = "plug! key_file multicast_address ip_family ipport auth hash retrans use_uuid timeout",
    }.ToImmutableSortedDictionary(StringComparer.Ordinal);

    /// <summary>Parameters that ClusterLabs' library gives each of its agents. <c>fence_xvm</c> is a program of its
    /// own.</summary>
    private static readonly string[] OfTheLibrary =
    [
        "login_timeout",
        "power_timeout",
        "power_wait",
        "shell_timeout",
        "stonith_status_sleep",
        "retry_on",
        "disable_timeout",
    ];

    private static readonly string[] Places =
    [
        .. Directory.GetFiles(Path.Combine(InterfaceList.Root, "docs"), "*.md", SearchOption.AllDirectories),
        .. Directory.GetFiles(Path.Combine(InterfaceList.Root, "etc/examples")),
    ];

    [Fact]
    public void Rows_ForCopying_HaveTheParametersOfTheirAgent()
    {
        var rows = Places
            .SelectMany(p => RowsIn(File.ReadAllText(p)).Select(r => (File: Path.GetFileName(p), Row: r)))
            .Concat(RowsIn(ConfigTemplate.Text).Select(r => (File: "drcm config template", Row: r)))
            .ToArray();

        Assert.Empty(rows.SelectMany(r => Faults(r.Row).Select(f => $"{r.File}: {f}: {r.Row}")));
        Assert.Equal(
            Parameters.Keys,
            rows.Where(r => r.File == "fencing.md")
                .Select(r => r.Row.Split(',')[0])
                .Distinct()
                .Order(StringComparer.Ordinal)
        );
    }

    [Theory]
    [InlineData("| `fence_virsh, ip=kvm1, username=root, vm=db1` |", "vm is no parameter", "plug is missing")]
    [InlineData("fence = fence_xvm, plug=db1, power_timeout=20", "power_timeout is no parameter")]
    [InlineData("fence = fence_nobody, ip=kvm1", "its parameters are not known here")]
    public void Rows_Wrong_AreFound(string text, params string[] faults) =>
        Assert.Equal(faults, Faults(Assert.Single(RowsIn(text))));

    private static IEnumerable<string> RowsIn(string text) => Row().Matches(text).Select(m => m.Groups["row"].Value);

    private static IEnumerable<string> Faults(string row)
    {
        var fence = Sample.Good(Sample.Text(node1: $"fence = {row}")).Nodes[0].Fence!;
        if (!Parameters.TryGetValue(fence.Agent, out var declared))
            return ["its parameters are not known here"];
        var known = declared.Split(' ');
        var given = fence.Options.Select(o => o.Split('=')[0]).ToArray();
        return given
            .Except(known.Select(k => k.TrimEnd('!')))
            .Where(p => fence.Agent == "fence_xvm" || !OfTheLibrary.Contains(p))
            .Select(p => $"{p} is no parameter")
            .Concat(
                known
                    .Where(k => k.EndsWith('!'))
                    .Select(k => k.TrimEnd('!'))
                    .Except(given)
                    .Select(p => $"{p} is missing")
            );
    }

    /// <summary>A line of cm.cfg, or its value in a table.</summary>
    [GeneratedRegex(
        @"(fence = |`)(?<row>fence_\w+, [^`\n]+)",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 30_000
    )]
    private static partial Regex Row();
}
