using Drcm.Integration.Tests.Stories.Membership;
using Xunit;

namespace Drcm.Integration.Tests.Node.Host.Scripts;

/// <summary>The script for file systems, on an ext4 that shows in no table what an error has done.</summary>
public sealed class DamagedDiskTests(ScriptHost scripts) : IClassFixture<ScriptHost>
{
    /// <summary>This kernel goes on writing. A stand-in for mktemp gives the answers of those that do not.</summary>
    [Fact]
    public async Task Watch_ErrorIsOnRecord_FailsOnlyIfNoFileCanBeMade()
    {
        Assert.SkipUnless(FailingDisk.IsPossible, "needs loop devices and mkfs.ext4");

        var said = await scripts.ScenarioAsync(
            """
            work=$(mktemp -d)
            trap 'umount -l "$work/disk"; rm -rf "$work"' EXIT
            mkdir "$work/disk" "$work/bin"
            mkfs.ext4 -q "$work/image" 16M >/dev/null
            mount -o loop,errors=continue "$work/image" "$work/disk"
            device=$(findmnt -no SOURCE "$work/disk")
            watch() {
                DRCM_EXCLUSIVE=1 PATH=$work/bin:$PATH nfs.sh --type ext4 "$device" "$work/disk" watch 2>/dev/null &&
                    echo good || echo bad
            }
            refuse() { printf '#!/bin/sh\necho "mktemp: %s" >&2; exit 1\n' "$1" >"$work/bin/mktemp"; }
            refuse 'Read-only file system'
            chmod +x "$work/bin/mktemp"
            watch
            echo 'for a test' >"/sys/fs/ext4/${device##*/}/trigger_fs_error"
            mount -o remount "$work/disk"
            watch
            refuse 'No space left on device'
            watch
            rm "$work/bin/mktemp"
            watch
            ls -A "$work/disk"
            """
        );

        Assert.Equal("good\nbad\ngood\ngood\nlost+found", said.Trim());
    }
}
