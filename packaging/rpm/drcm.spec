# Built by packaging/rpm/build.sh from programs that are there: stage, list, processor_check and drcm_version are its to define.
%global debug_package %{nil}
%global __os_install_post %{nil}
%global _build_id_links none
# xz at level 9 finds what the programs have in common.
%global _binary_payload w9.xzdio
# The same programs give the same package.
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1
%global _buildhost localhost
# What the package of the DataReel Cluster Manager takes along when it goes.
%global before /var/lib/rpm-state/drcm

Name:           drcm
Version:        %{drcm_version}
Release:        1
Summary:        High-availability cluster manager
License:        Apache-2.0
%{?homepage:URL: %{homepage}}
# OpenSSL is found when it is needed.
Requires:       openssl-libs, iproute
Recommends:     libnftables.so.1()(64bit), cronie, psmisc
# If both are installed together, the policy of SELinux has to be there first.
OrderWithRequires: selinux-policy-targeted, policycoreutils
# The DataReel Cluster Manager, whose place this takes.
Obsoletes:      drcm_server < 2
Provides:       drcm_server = %{version}

%description
drcm keeps a group of Linux servers available when some of them fail: crontabs, floating IP addresses, services, applications and file systems, each with a home
node and backup nodes. A daemon on every node keeps the nodes agreed on who runs what, by a log that a majority has stored. It carries on from the DataReel
Cluster Manager: the same cm.cfg, the same arguments of resource scripts.
%{?security:Report vulnerabilities to %{security}}

%install
mkdir -p %{buildroot}
cp -a %{stage}/. %{buildroot}/

%files -f %{list}

%pre
%include %{processor_check}
# The old package goes after this one has come: it stops and disables its service, and takes what it owns below /etc and this one has not: templates of crontabs, my_cluster_info.sh,
# settings of the service. All that is set aside here, and comes back in posttrans.
if [ "$1" = 1 ] && [ -f /usr/sbin/drcm_server ] && [ ! -L /usr/sbin/drcm_server ]; then
    rm -rf %{before}
    mkdir -p %{before} && chmod 700 %{before} && cp -a /etc/drcm %{before}/drcm || exit 1
    [ ! -f /etc/sysconfig/drcm_server ] || cp -a /etc/sysconfig/drcm_server %{before}/sysconfig || exit 1
    if [ -d /run/systemd/system ]; then
        ! systemctl --quiet is-enabled drcm_server.service 2>/dev/null || touch %{before}/enabled
        ! systemctl --quiet is-active drcm_server.service || touch %{before}/active
    fi
fi

%post
. /usr/lib/drcm/confinement.sh
drcm_confine
. /usr/lib/drcm/service.sh
# 1: it is new here; more: an upgrade, which stops no resource.
if [ "$1" -gt 1 ]; then drcm_installed upgrade; elif [ ! -d %{before} ]; then drcm_installed; fi

%posttrans
[ -d /etc/drcm/.auth ] || mkdir -m 700 /etc/drcm/.auth
mkdir -p /etc/drcm/my_cluster_conf /etc/drcm/crontabs
[ ! -d %{before} ] || { . /usr/lib/drcm/service.sh; drcm_succeed %{before}; }

%preun
# 0: it is removed; an upgrade stops nothing.
[ "$1" -gt 0 ] || { . /usr/lib/drcm/service.sh; drcm_removing; . /usr/lib/drcm/confinement.sh; drcm_unconfine; }

%postun
[ ! -d /run/systemd/system ] || systemctl daemon-reload || :
