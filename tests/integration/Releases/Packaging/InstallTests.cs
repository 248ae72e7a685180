using Drcm.Integration.Tests.Cli;
using Drcm.Integration.Tests.Node.Host.Scripts;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.Node.Startup;
using Xunit;

namespace Drcm.Integration.Tests.Releases.Packaging;

/// <summary>The files that make install_root and the packages install. Stand-ins replace the programs, so nothing is
/// compiled.</summary>
public sealed class InstallTests : IDisposable
{
    /// <summary>The installed files, except documents, examples and the content of etc/.</summary>
    private static readonly string[] Paths =
    [
        "/etc/default/drcm",
        "/etc/init.d/drcm",
        "/etc/init.d/drcm_server",
        "/etc/logrotate.d/drcm",
        "/etc/needrestart/restart.d/drcm-guard.service",
        "/etc/needrestart/restart.d/drcm.service",
        "/usr/bin/drcm",
        "/usr/lib/drcm/drcm",
        "/usr/lib/drcm/drcmd",
        "/usr/lib/drcm/guard/drcmd",
        "/usr/lib/drcm/libe_sqlite3.so",
        "/usr/lib/drcm/renew",
        "/usr/lib/drcm/service.sh",
        "/usr/lib/drcm/confinement.sh",
        "/usr/lib/drcm/stop-postgres",
        "/usr/lib/drcm/stop-before-drbd",
        "/usr/lib/systemd/system/drcm-drbd.service",
        "/usr/lib/systemd/system/drbd@.service.d/drcm.conf",
        "/usr/share/drcm/apparmor/drcm",
        "/usr/share/drcm/components.cdx.json",
        "/usr/share/drcm/selinux/drcm.cil",
        "/usr/lib/nagios/plugins/check_drcm",
        .. Monitoring("icinga"),
        .. Monitoring("zabbix"),
        .. Monitoring("openapi"),
        "/usr/lib/systemd/system/drcm-guard.service",
        "/usr/lib/systemd/system/drcm-lvs.service",
        "/usr/lib/systemd/system/drcm-witness@.service",
        "/usr/lib/systemd/system/drcm.service",
        "/usr/lib/systemd/system/drcm-postgres.service",
        "/usr/lib/systemd/system/drcm-postgres-disk@.service",
        "/usr/lib/systemd/system/drcm_server.service",
        "/usr/lib/systemd/system/drcmd-guard.service",
        "/usr/lib/systemd/system/drcmd-witness@.service",
        "/usr/lib/systemd/system/drcmd.service",
        "/usr/lib/tmpfiles.d/drcm.conf",
        "/usr/sbin/drcm_server",
        "/usr/sbin/drcmd",
        "/usr/share/bash-completion/completions/drcm",
        "/usr/share/man/man1/drcm.1.gz",
        "/usr/share/man/man5/cm.cfg.5.gz",
        "/usr/share/man/man8/drcm_server.8.gz",
        "/usr/share/man/man8/drcmd.8.gz",
        "/usr/share/zsh/site-functions/_drcm",
    ];

    private readonly TemporaryDirectory _programs = new();
    private readonly TemporaryDirectory _host = new();

    private static CancellationToken Test => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _programs.Dispose();
        _host.Dispose();
    }

    [Fact]
    public async Task Install_Twice_EverythingIsThereAndChangedConfigurationStays()
    {
        var first = await InstallAsync();
        var etc = Path.Combine(RepositoryScripts.Root, "etc");
        var shipped = Directory
            .EnumerateFiles(etc, "*", SearchOption.AllDirectories)
            .Select(f => Path.GetRelativePath(etc, f))
            .ToLookup(f => f.StartsWith("examples/", StringComparison.Ordinal));
        Assert.Subset(first.ToHashSet(), shipped[true].Select(f => $"/usr/share/doc/drcm/{f}").ToHashSet());
        Assert.Equal(
            Paths.Concat(shipped[false].Select(f => $"/etc/drcm/{f}")).Order(StringComparer.Ordinal),
            first.Where(p => !p.StartsWith("/usr/share/doc/", StringComparison.Ordinal)).Order(StringComparer.Ordinal)
        );
        Assert.All(first, path => Assert.True(File.Exists(On(path)), path));
        Assert.Contains("/usr/share/doc/drcm/docs/images/status.png", first);
        Assert.Matches(
            "(?s)Apache License.*Notices of the libraries",
            await File.ReadAllTextAsync(On("/usr/share/doc/drcm/copyright"), Test)
        );
        var page = await File.ReadAllTextAsync(On("/usr/share/doc/drcm/docs/configuration.md"), Test);
        Assert.Contains("](../examples/", page, StringComparison.Ordinal);
        Assert.True(File.GetUnixFileMode(On("/usr/lib/drcm")).HasFlag(UnixFileMode.OtherExecute));
        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute,
            File.GetUnixFileMode(On("/etc/drcm/.auth"))
        );
        Assert.All(["/etc/drcm/my_cluster_conf", "/etc/drcm/crontabs"], folder =>
            Assert.True(Directory.Exists(On(folder)), folder)
        );

        await File.WriteAllTextAsync(On("/etc/drcm/resources/service.sh"), "changed", Test);
        Assert.Contains(
            "/etc/drcm/resources/service.sh.drcm-new",
            await InstallAsync(told: $"1 files in {_host.Root}/etc differ")
        );
        Assert.Equal("changed", await File.ReadAllTextAsync(On("/etc/drcm/resources/service.sh"), Test));
        Assert.True(File.Exists(On("/etc/drcm/resources/service.sh.drcm-new")));
        Assert.False(File.Exists(On("/etc/drcm/resources/crontab.sh.drcm-new")));
    }

    [Fact]
    public async Task Uninstall_ConfigurationStays()
    {
        var list = await InstallAsync();
        await File.WriteAllTextAsync(On("/etc/drcm/cm.cfg"), "", Test);
        var result = await RunProgram.ToEndAsync(
            "/bin/sh",
            [
                "-c",
                "exec \"$0\" \"$1\" <\"$2\"",
                Script("uninstall.sh"),
                _host.Root,
                _host.Write("list", string.Join('\n', list) + "\n"),
            ],
            Test
        );

        Assert.Equal((0, ""), (result.Exit, result.Errors));
        var left = Directory
            .EnumerateFiles(_host.Root, "*", SearchOption.AllDirectories)
            .Select(f => f[_host.Root.Length..])
            .Where(f => f != "/list");
        Assert.Contains("/etc/drcm/cm.cfg", left);
        Assert.All(left, path => Assert.StartsWith("/etc/", path, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Install_ProgramMissing_SaysWhatToDoAndPutsNothing()
    {
        var result = await RunProgram.ToEndAsync(Script("install.sh"), [_programs.Root, _host.Root], Test);

        Assert.Equal(1, result.Exit);
        Assert.Contains("drcmd is missing; run make first", result.Errors, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFileSystemEntries(_host.Root));
    }

    /// <summary>On SIGTERM, the daemon hands its resources over. An upgrade must leave them running, so it never stops
    /// or restarts a unit.</summary>
    [Fact]
    public async Task Upgrade_RunningUnits_AreKilledNeverStopped()
    {
        var said = await UpgradeAsync("drcm_installed upgrade");

        Assert.Equal(
            [
                "kill --kill-who=main --signal=KILL drcm-guard.service",
                "kill --kill-who=main --signal=KILL drcm.service",
            ],
            said.Where(l => l.Split(' ')[0] is "kill" or "stop" or "restart" or "try-restart")
        );
        // A removal stops the service; an upgrade must not.
        Assert.Contains(await UpgradeAsync("drcm_removing"), l =>
            l.StartsWith("--quiet stop drcm.service", StringComparison.Ordinal)
        );
    }

    /// <summary>needrestart calls a file with the name of the unit in place of <c>systemctl restart</c>.</summary>
    [Fact]
    public async Task Renew_OneUnit_IsExchangedAndNoOther()
    {
        var said = await UpgradeAsync("drcm_renew drcm.service");
        var kills = said.Where(l => l.StartsWith("kill", StringComparison.Ordinal));
        Assert.Equal(["kill --kill-who=main --signal=KILL drcm.service"], kills);
    }

    [Fact]
    public async Task Renew_DaemonIsStillStarting_IsExchangedWhenItIsUp()
    {
        var said = await UpgradeAsync("starting=yes; sleep() { starting=; }; drcm_renew drcm.service");
        Assert.Contains("kill --kill-who=main --signal=KILL drcm.service", said, StringComparer.Ordinal);
    }

    /// <summary>The old package removes what it owns: unchanged files vanish, changed ones get another name.</summary>
    [Fact]
    public async Task Succeed_AfterTheOldPackage_AdministratorsFilesAreBackAsTheyWere()
    {
        var before = _host.Make("before");
        await ShellAsync(
            $$"""
            cd {{_host.Root}}; mkdir -p before/drcm/crontabs before/drcm/my_cluster_conf etc/drcm/crontabs etc/sysconfig
            echo jobs >before/drcm/crontabs/user_crons; echo mine >before/drcm/my_cluster_conf/my_cluster_info.sh
            chmod 770 before/drcm/my_cluster_conf; echo ARGS=--debug >before/sysconfig
            echo old >before/drcm/crontabs/shipped; echo new >etc/drcm/crontabs/shipped
            echo other >etc/drcm/crontabs/shipped.rpmsave
            mkdir etc/drcm/my_cluster_conf; echo mine >etc/drcm/my_cluster_conf/my_cluster_info.sh.rpmsave
            echo ARGS=--debug >etc/sysconfig/drcm_server.rpmsave
            . {{Script("service.sh")}}; drcm_systemd() { false; }; drcm_succeed {{before}} {{_host.Root}}
            """
        );

        Assert.Equal("jobs\n", await File.ReadAllTextAsync(On("/etc/drcm/crontabs/user_crons"), Test));
        Assert.Equal("mine\n", await File.ReadAllTextAsync(On("/etc/drcm/my_cluster_conf/my_cluster_info.sh"), Test));
        Assert.Equal("ARGS=--debug\n", await File.ReadAllTextAsync(On("/etc/sysconfig/drcm_server"), Test));
        Assert.Equal("new\n", await File.ReadAllTextAsync(On("/etc/drcm/crontabs/shipped"), Test));
        Assert.True(File.GetUnixFileMode(On("/etc/drcm/my_cluster_conf")).HasFlag(UnixFileMode.GroupWrite));
        Assert.Equal(
            [On("/etc/drcm/crontabs/shipped.rpmsave")],
            Directory.EnumerateFiles(_host.Root, "*.rpmsave", SearchOption.AllDirectories)
        );
        Assert.False(Directory.Exists(before));
    }

    /// <summary>dpkg would ask what to do with changed files, and fail without a terminal.</summary>
    [Fact]
    public async Task Configure_FilesOfTheSite_StayAndOursAreBeside()
    {
        var configure = $". {Script("deb/configuration.sh")}; drcm_configure {_host.Root} >/dev/null";
        await ShellAsync(
            $"cd {_host.Root}; mkdir -p usr/share/drcm/etc/drcm etc/drcm; for f in a b c; "
                + $"do echo 1 >usr/share/drcm/etc/drcm/$f; done; echo site >etc/drcm/a; {configure}"
        );
        Assert.Equal(["a=site", "a.drcm-new=1", "b=1", "c=1"], Files());

        await ShellAsync($"cd {_host.Root}; rm etc/drcm/c etc/drcm/a.drcm-new; {configure}");
        Assert.Equal(["a=site", "b=1"], Files());

        await ShellAsync($"cd {_host.Root}; for f in a b c; do echo 2 >usr/share/drcm/etc/drcm/$f; done; {configure}");
        Assert.Equal(["a=site", "a.drcm-new=2", "b=2"], Files());

        string[] Files() =>
            [
                .. Directory
                    .EnumerateFiles(On("/etc/drcm"))
                    .Order(StringComparer.Ordinal)
                    .Select(f => $"{Path.GetFileName(f)}={File.ReadAllText(f).TrimEnd()}"),
            ];
    }

    [Theory]
    [InlineData(null, null)]
    [InlineData("", null)]
    [InlineData("30000000", 10)]
    [InlineData("-1", null)]
    public void Watchdog_WhatTheServiceManagerSays_IsAThirdOfIt(string? said, int? seconds) =>
        Assert.Equal(seconds is { } s ? TimeSpan.FromSeconds(s) : (TimeSpan?)null, ServiceWatchdog.Pace(said));

    private static IEnumerable<string> Monitoring(string folder) =>
        Directory
            .EnumerateFiles(Path.Combine(RepositoryScripts.Root, "ops", folder))
            .Select(file => $"/usr/share/drcm/{folder}/{Path.GetFileName(file)}");

    private static string Script(string name) => Path.Combine(RepositoryScripts.Root, "packaging", name);

    private static async Task ShellAsync(string script)
    {
        var result = await RunProgram.ToEndAsync("/bin/sh", ["-euc", script], Test);
        Assert.Equal((0, "", ""), (result.Exit, result.Errors, result.Output));
    }

    private string On(string path) => _host.Root + path;

    /// <param name="told">What the installation asks the administrator to do; empty: nothing.</param>
    private async Task<string[]> InstallAsync(string told = "")
    {
        _programs.Make("guard");
        foreach (var program in new[] { "drcm", "drcmd", "guard/drcmd", "libe_sqlite3.so" })
            _programs.Write(program, "#!/bin/sh\necho \"$*\"\n", isProgram: true);
        _programs.Write("notices", "Notices of the libraries\n");
        _programs.Write("components.cdx.json", "{}\n");
        // Many administrators have such a umask.
        var result = await RunProgram.ToEndAsync(
            "/bin/sh",
            ["-c", "umask 077; exec \"$@\"", "sh", Script("install.sh"), _programs.Root, _host.Root],
            Test
        );
        Assert.Equal((0, told.Length == 0), (result.Exit, result.Errors.Length == 0));
        Assert.Contains(told, result.Errors, StringComparison.Ordinal);
        return result.Output.TrimEnd('\n').Split('\n');
    }

    /// <summary>Runs a function of service.sh with a stand-in for systemctl. The stand-in records its arguments, and
    /// reports a new process after each kill.</summary>
    private async Task<string[]> UpgradeAsync(string call)
    {
        var said = _host["said"];
        File.Delete(said);
        var script = _host.Write(
            "upgrade.sh",
            $$"""
            . "{{Script("service.sh")}}"
            drcm_systemd() { :; }
            systemctl() {
                echo "$*" >>"{{said}}"
                case $1 in
                    show) grep -c '^kill' "{{said}}" ;;
                    is-active) [ -z "$starting" ] || { echo activating; return 3; } ;;
                    list-units) ;;
                esac
            }
            {{call}}
            """
        );
        var result = await RunProgram.ToEndAsync("/bin/sh", [script], Test);
        Assert.Equal((0, ""), (result.Exit, result.Errors));
        return await File.ReadAllLinesAsync(said, Test);
    }
}
