using Xunit;

namespace Drcm.Integration.Tests.Node.Host.Scripts;

/// <summary>The scripts for NetworkManager and network-scripts. Stand-ins for <c>nmcli</c> and <c>ifup</c> apply their
/// profile to the interface.</summary>
[Calm]
public sealed class NetworkManagerScriptTests(ScriptHost host) : IClassFixture<ScriptHost>
{
    private const string Nmcli = "ipv4addr_nmcli.sh";
    private const string Copy = "ipv4addr_copy_config_nmcli.sh";
    private const string CopyFile = "ipv4addr_copy_config.sh";
    private const string Address = "10.88.0.100";
    private const string Profile = "/etc/NetworkManager/system-connections/office.nmconnection";

    /// <summary>One connection, "office" on eth0. If <c>/run/deaf</c> exists, nmcli reports success and does nothing.
    /// If <c>/run/stuck</c> exists, it cannot remove an address from the profile. If <c>/run/probes</c> exists,
    /// addresses are added after nmcli has returned.</summary>
    private const string StandIn = """
        profile=/run/profile
        touch $profile
        case "$*" in
            "-t -f UUID,DEVICE,NAME connection show --active") [ -e /run/inactive ] || echo "7-7:eth0:office" ;;
            "-g ipv4.addresses connection show 7-7") paste -sd, $profile | sed 's/,/, /g' ;;
            "connection modify --temporary 7-7 +ipv4.addresses "*) echo "${!#}" >>$profile ;;
            "connection modify --temporary 7-7 -ipv4.addresses "*)
                [ ! -e /run/stuck ] || { echo "stuck" >&2; exit 4; }
                grep -vxF "${!#}" $profile >$profile.new
                mv $profile.new $profile
                ;;
            "connection reload")
                sed -n 's/^address[0-9]*=//p' /etc/NetworkManager/system-connections/office.nmconnection >$profile
                ;;
            "device reapply eth0")
                [ ! -e /run/deaf ] || exit 0
                ip -o -4 addr show dev eth0 | awk '{ print $4 }' | grep '^10.88.0.1[0-9][0-9]/2[0-9]$' |
                while read -r a; do
                    grep -qxF "$a" $profile || ip addr del "$a" dev eth0
                done
                # Read now: what is added later must not be the profile of the next test.
                wanted=$(cat $profile)
                add() { for a in $wanted; do ip addr replace "$a" dev eth0; done; }
                if [ -e /run/probes ]; then (sleep 0.3; add) >/dev/null 2>&1 & else add; fi
                ;;
            *) echo "nmcli: not foreseen: $*" >&2; exit 2 ;;
        esac
        """;

    [Fact]
    public async Task Nmcli_ByDeviceOrName_InTheProfileForThisBootOnlyAndGoneAfterwards()
    {
        await CleanAsync();
        const string scenario = """
            look() { echo "$(ip -o addr show to 10.88.0.100 | awk '{ print $2, $4 }'), $(cat /run/profile)"; }
            for list in "'nosuch0|eth0'" office eth0:1; do
                ipv4addr_nmcli.sh 10.88.0.100 255.255.255.0 "$list" start; echo $?; look
                ipv4addr_nmcli.sh 10.88.0.100 24 "$list" stop; echo $?; look
            done
            for action in status start start status stop stop; do
                ipv4addr_nmcli.sh 10.88.0.100 24 eth0 $action; echo $action $?
            done
            """;
        const string up = "0\neth0 10.88.0.100/24, 10.88.0.100/24\n";
        const string down = "0\n, \n";
        Assert.Equal(
            up + down + up + down + up + down + "status 3\nstart 0\nstart 0\nstatus 0\nstop 0\nstop 0\n",
            await host.ScenarioAsync(scenario)
        );
        Assert.Equal("", await host.ShellAsync("grep modify /run/calls | grep -v -- --temporary || :"));
        await host.MustFailAsync(
            "no active connection of NetworkManager for nosuch0",
            Nmcli,
            Address,
            "24",
            "nosuch0",
            "start"
        );
        await host.MustFailAsync("has a hole", Nmcli, Address, "255.0.255.0", "eth0", "start");
    }

    /// <summary>For example another floating address, or one that an administrator has added.</summary>
    [Fact]
    public async Task Nmcli_AddressInNoProfile_IsStillThereAfterEachChange()
    {
        await CleanAsync();
        await host.ShellAsync(
            "ip addr add 10.88.0.150/24 brd + dev eth0; ip addr add 10.88.0.151/24 dev eth0 valid_lft 9000 "
                + "preferred_lft 9000"
        );
        await host.MustAsync(Nmcli, Address, "24", "eth0", "start");
        await host.MustAsync(Nmcli, Address, "24", "eth0", "stop");
        Assert.Equal("eth0 10.88.0.150/24", await host.HoldersAsync("10.88.0.150"));
        Assert.Matches("valid_lft [89][0-9]{3}sec", await host.ShellAsync("ip addr show to 10.88.0.151"));
        Assert.Equal("", await host.HoldersAsync(Address));
        await host.ShellAsync("ip addr del 10.88.0.150/24 dev eth0; ip addr del 10.88.0.151/24 dev eth0");
    }

    /// <summary>As in Debian 13, where NetworkManager probes for a conflict by default.</summary>
    [Fact]
    public async Task Nmcli_ThatAddsTheAddressLater_StartWaitsForIt()
    {
        await CleanAsync();
        await host.ShellAsync("touch /run/probes");
        await host.MustAsync(Nmcli, Address, "24", "eth0", "start");
        Assert.Equal("eth0 10.88.0.100/24", await host.HoldersAsync(Address));
        Assert.Equal("10.88.0.100/24", (await host.ShellAsync("cat /run/profile")).Trim());
        await host.MustAsync(Nmcli, Address, "24", "eth0", "stop");
    }

    /// <summary>The exit code of nmcli does not count, only the addresses of the interface.</summary>
    [Fact]
    public async Task Nmcli_ThatSaysYesAndDoesNothing_StartFailsAndStopTakesTheAddressAllTheSame()
    {
        await CleanAsync();
        await host.ShellAsync("touch /run/deaf");
        await host.MustFailAsync(
            "NetworkManager did not put 10.88.0.100/24 on eth0",
            Nmcli,
            Address,
            "24",
            "eth0",
            "start"
        );
        Assert.Equal("", await host.ShellAsync("cat /run/profile"));
        await host.ShellAsync("rm /run/deaf");
        await host.MustAsync(Nmcli, Address, "24", "eth0", "start");
        await host.ShellAsync("touch /run/deaf");
        await host.MustAsync(Nmcli, Address, "24", "eth0", "stop");
        Assert.Equal("", await host.HoldersAsync(Address));
    }

    /// <summary>A profile that still has the address would bring it back. So the stop fails, although the address is no
    /// longer on the interface.</summary>
    [Fact]
    public async Task Nmcli_ProfileThatCannotBeChanged_StopFails()
    {
        await CleanAsync();
        await host.MustAsync(Nmcli, Address, "24", "eth0", "start");
        await host.ShellAsync("touch /run/stuck");
        await host.MustFailAsync("which would bring it back", Nmcli, Address, "24", "eth0", "stop");
        Assert.Equal("", await host.HoldersAsync(Address));
        await host.ShellAsync("rm /run/stuck; touch /run/inactive; ip addr add 10.88.0.100/24 dev eth0");
        await host.MustAsync(Nmcli, Address, "24", "eth0", "stop");
        Assert.Equal("", await host.HoldersAsync(Address));
    }

    [Fact]
    public async Task CopyNmcli_TemplatesOfThisHost_CopiedBothWays()
    {
        await CleanAsync();
        await host.MustFailAsync(
            "Missing file: /etc/drcm/my_cluster_conf/node1_start_backup_ip_office",
            Copy,
            Address,
            "24",
            "office",
            "start"
        );
        await WriteTemplatesAsync("address2=10.88.0.10/24", "");
        await host.MustFailAsync(
            "does not have 10.88.0.100; it would not start it",
            Copy,
            Address,
            "24",
            "office",
            "start"
        );
        await WriteTemplatesAsync("address2=10.88.0.100/24", "address2=10.88.0.100/24");
        await host.MustFailAsync("it would not stop it", Copy, Address, "24", "office", "start");
        Assert.Equal("address1=10.88.0.11/24\n", await host.ShellAsync($"cat {Profile}"));

        await WriteTemplatesAsync("address2=10.88.0.100/24", "");
        await host.MustAsync(Copy, Address, "24", "'nosuch0|office'", "start");
        Assert.Equal("eth0 10.88.0.100/24", await host.HoldersAsync(Address));
        Assert.Equal(
            "600 address1=10.88.0.11/24 address2=10.88.0.100/24\n",
            await host.ShellAsync($"echo $(stat -c %a {Profile}) $(cat {Profile})")
        );
        await host.MustAsync(Copy, Address, "24", "office", "stop");
        Assert.Equal("", await host.HoldersAsync(Address));
        Assert.Equal("address1=10.88.0.11/24", (await host.ShellAsync($"cat {Profile}")).TrimEnd());
        // Only the first profile was neither of the templates.
        var folder = Path.GetDirectoryName(Profile);
        Assert.Matches(
            "^\\.office.nmconnection.drcm-old-[0-9a-f]{8}\noffice.nmconnection\n$",
            await host.ShellAsync($"LC_ALL=C ls -A {folder}")
        );
        Assert.Equal("address1=10.88.0.11/24\n", await host.ShellAsync($"cat {folder}/.office*"));
    }

    [Fact]
    public async Task CopyNmcli_StartThatDoesNotWork_ProfileIsPutBack()
    {
        await CleanAsync();
        await WriteTemplatesAsync("address2=10.88.0.100/24", "");
        await host.ShellAsync("touch /run/deaf");
        await host.MustFailAsync("did not come up on eth0", Copy, Address, "24", "office", "start");
        Assert.DoesNotContain(Address, await host.ShellAsync($"cat {Profile}"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task CopyNmcli_StopWithoutItsTemplate_FailsButTheInterfaceIsRidOfIt()
    {
        await CleanAsync();
        await WriteTemplatesAsync("address2=10.88.0.100/24", "");
        await host.MustAsync(Copy, Address, "24", "office", "start");
        await host.ShellAsync("rm /etc/drcm/my_cluster_conf/*stop*; touch /run/inactive");
        await host.MustFailAsync("would bring it back", Copy, Address, "24", "office", "stop");
        Assert.Equal("", await host.HoldersAsync(Address));
    }

    [Fact]
    public async Task CopyConfig_FilesOfNetworkScripts_CopiedBothWaysAndReadForThisInterfaceAlone()
    {
        await CleanAsync();
        host.StandIn(
            "ifup",
            "sed -n 's/^IPADDR[0-9]*=//p' /etc/sysconfig/network-scripts/ifcfg-$1 | while read -r a; "
                + "do ip addr replace $a/24 dev $1; done"
        );
        await host.MustFailAsync(
            "no file /etc/sysconfig/network-scripts/ifcfg-",
            CopyFile,
            Address,
            "24",
            "eth0",
            "start"
        );
        await host.ShellAsync(
            """
            mkdir -p /etc/sysconfig/network-scripts /etc/drcm/my_cluster_conf
            cd /etc/drcm/my_cluster_conf
            echo 'IPADDR=10.88.0.11' | tee /etc/sysconfig/network-scripts/ifcfg-eth0 >node1_stop_backup_ip_eth0
            printf 'IPADDR=10.88.0.11\nIPADDR1=10.88.0.100\n' >node1_start_backup_ip_eth0
            """
        );
        await host.MustAsync(CopyFile, Address, "24", "'nosuch0|eth0'", "start");
        Assert.Equal("eth0 10.88.0.100/24", await host.HoldersAsync(Address));
        await host.MustAsync(CopyFile, Address, "24", "eth0", "stop");
        Assert.Equal("", await host.HoldersAsync(Address));
        Assert.Equal("IPADDR=10.88.0.11\n", await host.ShellAsync("cat /etc/sysconfig/network-scripts/ifcfg-eth0"));
        Assert.Equal("ifup eth0\n", await host.ShellAsync("sort -u /run/calls"));
        Assert.Equal("eth0 10.88.0.11/24", await host.HoldersAsync("10.88.0.11"));
    }

    private Task WriteTemplatesAsync(string start, string stop) =>
        host.ShellAsync(
            $"""
            cd /etc/drcm/my_cluster_conf
            printf 'address1=10.88.0.11/24\n{start}\n' >node1_start_backup_ip_office
            printf 'address1=10.88.0.11/24\n{stop}\n' >node1_stop_backup_ip_office
            """
        );

    private async Task CleanAsync()
    {
        await host.ShellAsync(
            "rm -rf /run/deaf /run/probes /run/stuck /run/inactive /run/profile /run/calls /etc/drcm/my_cluster_conf; "
                + "ip addr del 10.88.0.100/24 dev eth0 2>/dev/null || :"
        );
        host.StandIn("nmcli", StandIn);
        await host.ShellAsync(
            $"mkdir -p /etc/drcm/my_cluster_conf {Path.GetDirectoryName(Profile)}; echo 'address1=10.88.0.11/24' "
                + $">{Profile}; chmod 600 {Profile}"
        );
    }
}
