using Drcm.Chaos.Observation;
using Drcm.Integration.Tests.Stories.Clusters;
using Drcm.TestHosts;

namespace Drcm.Chaos.Files;

/// <summary>Files that the rows of a run need on each host: crontabs, scripts, lock files.</summary>
internal static class HostScripts
{
    /// <summary>Contains the number of seconds by which each script is slowed down.</summary>
    public static string SlowFile(TestHost host) => Path.Combine(host.SharedDirectory, "slow");

    public static void Prepare(TestHost host)
    {
        foreach (var sight in RowGroups.SightsOf(RowGroups.All))
        {
            if (sight.Kind == SightKind.CrontabFile)
                File.WriteAllText(
                    Path.Combine(host.ConfigurationDirectory, "crontabs", sight.Value),
                    "# minutes do not matter here: no cron runs\n*/5 * * * * root true\n"
                );
            else if (sight.Kind == SightKind.Program)
                File.WriteAllText(Path.Combine(host.SharedDirectory, sight.Value), "");
        }
        var slow = $"[ ! -e {SlowFile(host)} ] || sleep \"$(<{SlowFile(host)})\"";
        var ours = File.ReadAllText(Path.Combine(RepositoryScripts.Directory, "ipv4addr.sh"));
        HostFiles.WriteScript(
            host,
            "custom-ip.sh",
            ours.Replace("# drcm-builtin: ip\n", "", StringComparison.Ordinal)
                .Replace("set -u\n", $"set -u\n{slow}\n", StringComparison.Ordinal)
        );
        HostFiles.WriteScript(
            host,
            "disk.sh",
            $$"""
            #!/bin/bash
            # usage: disk.sh SOURCE TARGET mount|unmount|watch|status
            set -u
            {{slow}}
            case $3 in
                mount | watch) mountpoint -q "$2" || { mkdir -p "$2" && mount -t tmpfs "$1" "$2"; } ;;
                unmount) ! mountpoint -q "$2" || umount "$2" ;;
                status) mountpoint -q "$2" || exit 3 ;;
            esac

            """
        );
        HostFiles.WriteScript(
            host,
            "stand-in.sh",
            $$"""
            #!/bin/bash
            # usage: stand-in.sh NAME start|stop|watch|status
            # A program that holds a lock on the file of its name for as long as it runs.
            set -u
            {{slow}}
            lock={{host.SharedDirectory}}/$1
            pidfile=/run/$1.pid
            alive() { [ -s "$pidfile" ] && kill -0 "$(<"$pidfile")" 2>/dev/null; }
            case $2 in
                start | watch)
                    alive || {
                        setsid flock --nonblock --no-fork "$lock" sleep infinity </dev/null >/dev/null 2>&1 &
                        echo $! >"$pidfile"
                    }
                    ;;
                stop)
                    ! alive || kill "$(<"$pidfile")"
                    # Stopped means gone.
                    while alive; do sleep 0.01; done
                    rm -f "$pidfile"
                    ;;
                status) alive || exit 3 ;;
            esac

            """
        );
    }
}
