#!/usr/bin/env bash
# recipes-image.sh FOLDER: installs the packages that recipes.sh needs into the root file system of Debian 12 or 13 in
# that folder, and leaves their services disabled. It needs root, and the mirror of that system's sources.list.
set -euo pipefail
image=$(readlink -f "${1:?recipes-image.sh FOLDER}")
[[ $image != / ]] || { echo "recipes-image.sh: name the folder of an image, not this machine's root" >&2; exit 2; }

packages=(nginx mariadb-server rsync resource-agents e2fsprogs sqlite3 openipmi ipmitool awscli bird2 socat jq kmod
    iptables firewalld haproxy prometheus monitoring-plugins-basic keepalived sudo postgresql openssh-server fence-virt
    fence-virtd patroni python3-etcd etcd-server pacemaker pacemaker-cli-utils heartbeat repmgr netplan.io
    network-manager icinga2 nagios-nrpe-server nagios-nrpe-plugin zabbix-server-pgsql zabbix-frontend-php php-pgsql
    php-cli python3-aiosmtpd)
case $(sed -n 's/^VERSION_ID=//p' "$image/usr/lib/os-release") in
'"12"') packages+=(postgresql-15-auto-failover fence-agents python3-azure python3-novaclient) ;;
'"13"') packages+=(postgresql-17-auto-failover
    fence-agents-{ipmilan,redfish,vmware-rest,vmware-soap,virsh,pve,aws,gce,azure-arm,openstack}) ;;
*) echo "recipes-image.sh: $image has neither Debian 12 nor 13" >&2; exit 2 ;;
esac

# The links by which systemd starts something at boot.
enabled() { find "$image"/etc/systemd/system/*.wants "$image"/etc/rc?.d -type l | sort; }

# The list outlives an installation that is interrupted.
[[ -e $image/var/lib/enabled-before-recipes ]] || enabled >"$image/var/lib/enabled-before-recipes"
install -m 755 /dev/stdin "$image/usr/sbin/policy-rc.d" <<<$'#!/bin/sh\nexit 101'
# shellcheck disable=SC2016 # The inner shell expands them.
unshare --mount --pid --fork --mount-proc="$image/proc" sh -ec '
    for file in /etc/resolv.conf /etc/hosts; do touch "$0$file"; mount --bind "$file" "$0$file"; done
    mount --rbind /dev "$0/dev"
    export DEBIAN_FRONTEND=noninteractive LC_ALL=C.UTF-8
    chroot "$0" apt-get -qq update
    chroot "$0" apt-get -qy -o DPkg::Options::=--force-unsafe-io install --no-install-recommends "$@"
    chroot "$0" apt-get clean' "$image" "${packages[@]}"
rm "$image/usr/sbin/policy-rc.d"
# Otherwise each host of each recipe reads these lists before it installs drcm.
find "$image/var/lib/apt/lists" -type f -delete
enabled | comm -13 "$image/var/lib/enabled-before-recipes" - | xargs -r rm
