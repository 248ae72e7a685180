# What packages do about AppArmor and SELinux; sourced by the scripts of .deb and .rpm. See docs/deploying.md.
# shellcheck shell=sh

# The administrator makes this link to switch the profiles on.
DRCM_APPARMOR=/etc/apparmor.d/drcm

# Before the new daemon starts: it needs the rules of its own release.
drcm_confine() {
    if [ -e "$DRCM_APPARMOR" ] && aa-enabled --quiet 2>/dev/null; then
        apparmor_parser --replace "$DRCM_APPARMOR" || echo "drcm: cannot load $DRCM_APPARMOR; correct it" >&2
    fi
    # Also while SELinux is off, because somebody may switch it on later.
    if [ -e /etc/selinux/config ] && command -v semodule >/dev/null; then
        semodule --priority=200 --install=/usr/share/drcm/selinux/drcm.cil ||
            echo "drcm: cannot install /usr/share/drcm/selinux/drcm.cil; SELinux may keep drcmd from working" >&2
        ! selinuxenabled || restorecon -R /usr/lib/drcm || :
    fi
}

# After the daemon has stopped.
drcm_unconfine() {
    if [ -L "$DRCM_APPARMOR" ]; then
        apparmor_parser --remove "$DRCM_APPARMOR" 2>/dev/null || :
        rm -f "$DRCM_APPARMOR"
    fi
    ! command -v semodule >/dev/null || semodule --priority=200 --remove=drcm 2>/dev/null || :
}
