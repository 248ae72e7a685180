using Drcm.TestHosts;

namespace Drcm.Integration.Tests.Stories.Clusters;

/// <summary>The resource scripts that the original's examples name, written as for a site without systemd and
/// NFS.</summary>
internal static class SiteScripts
{
    private const string Nfs = """
        #!/bin/bash
        # usage: nfs.sh SOURCE TARGET mount|unmount|watch
        case $3 in
            mount | watch) mountpoint -q "$2" || { mkdir -p "$2" && mount -t tmpfs "$1" "$2"; } ;;
            unmount) ! mountpoint -q "$2" || umount "$2" ;;
        esac
        """;

    public static void Write(TestHost host)
    {
        HostFiles.WriteScript(host, "service.sh", HostFiles.InitScript);
        HostFiles.WriteScript(host, "nfs.sh", Nfs);
    }
}
