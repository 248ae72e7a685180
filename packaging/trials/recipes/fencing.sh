# shellcheck shell=bash disable=SC2016,SC2034,SC2154,SC2317
# docs/fencing.md: the real agents, with the stand-ins of stand-ins.sh.

# The rows of README, with an nginx that must never run twice.
exclusive_rows() { first_rows; printf '[CM_OPTIONS]\nservice:web, exclusive=yes\n'; }

# Gives n1 and n2 a line for own_fence_agent.
with_fence_lines() { sed -E 's/^keep_alive_ip = .*\.(1[12])$/&\nfence = fence_ipmilan, ip=192.168.20.\1/'; }

is_off() { ! on "$1" true; }

# OpenIPMI's simulator is the management board of host 1.
board() {
    put /usr/local/bin/chassis 4 <<'SCRIPT'
#!/bin/sh
case $* in
'get power') [ "$(curl -fsS http://localhost/power)" = running ] && echo power:1 || echo power:0 ;;
'set power 0') curl -fsS -d '' http://localhost/power/off >/dev/null ;;
*) exit 1 ;;
esac
SCRIPT
    put /root/lan.conf 4 <<'CONF'
name "board"
set_working_mc 0x20
startlan 1
addr 192.168.99.11 623
priv_limit admin
allowed_auths_operator md5
guid a123456789abcdefa123456789abcdef
endlan
chassis_control "/usr/local/bin/chassis"
user 2 true "drcm" "secret" operator 10 md5
CONF
    printf '%s\n' 'mc_setbmc 0x20' 'mc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02' 'mc_enable 0x20' |
        put /root/board.emu 4
    on 4 systemd-run --quiet --unit=board ipmi_sim -n -c /root/lan.conf -f /root/board.emu -s /root
}

# Host 4 is the hypervisor of host 1, with a real sshd and sudo.
hypervisor() {
    local k
    put /usr/local/bin/virsh 4 <<'SCRIPT'
#!/bin/sh
case $* in
'domstate db1') curl -fsS -w '\n' http://localhost/power ;;
'destroy db1') curl -fsS -d '' http://localhost/power/off >/dev/null ;;
*) echo "error: $*"; exit 1 ;;
esac
SCRIPT
    on 4 sh -ec 'useradd -mp "*" drcm; mkdir ~drcm/.ssh; systemctl start ssh
        echo "drcm ALL = NOPASSWD: /usr/local/bin/virsh" >/etc/sudoers.d/drcm'
    for k in 1 2 3; do
        on $k sh -ec 'cd /root; ssh-keygen -qN "" -t ed25519 -f .ssh/id_drcm; cat .ssh/id_drcm.pub' |
            on 4 sh -c 'cat >>~drcm/.ssh/authorized_keys'
    done
}

# Host 4 runs fence_virtd with libvirt's test driver. Host 1 loses power when the daemon destroys its machine.
multicast_hypervisor() {
    head -c 512 /dev/urandom | put /etc/cluster/fence_xvm.key 1 2 3 4
    put /root/machines.xml 4 <<'XML'
<node><domain type="test"><name>db1</name><memory>1024</memory><os><type>hvm</type></os></domain></node>
XML
    put /etc/fence_virt.conf 4 <<'CONF'
fence_virtd { listener = "multicast"; backend = "libvirt"; }
listeners { multicast { interface = "eth0"; key_file = "/etc/cluster/fence_xvm.key"; } }
backends { libvirt { uri = "test:///root/machines.xml"; } }
CONF
    on 4 systemd-run --quiet --unit=hypervisor sh -c 'stdbuf -oL fence_virtd -F -d 2 | while read -r line; do
        case $$line in *virDomainDestroy*db1*) curl -fsS -d "" http://localhost/power/off ;; esac; done'
}

account() {
    put /etc/openstack/clouds.yaml 1 2 3 <<'YAML'
clouds:
  shop:
    auth: { auth_url: "https://openstack.example.com/v3", username: drcm, password: secret, project_name: shop,
      user_domain_name: Default, project_domain_name: Default }
YAML
}

# Debian 13's agent asks for a version of the API that its library has dropped.
newer_azure_api() {
    local k
    for k in 1 2 3; do edit $k /usr/share/fence/azure_fence.py s/2021-11-01/2024-11-01/; done
}

# fence AGENT: n1 has the line that the manual shows for this agent. It is cut off, and must be off before n2 serves.
fence() {
    local line
    line=$(grep -o "| \`fence_$1, [^\`]*" "$root/docs/fencing.md" | cut -c 4-)
    provider
    case $1 in
    ipmilan) board ;;
    virsh) hypervisor ;;
    xvm) multicast_hypervisor ;;
    openstack) account ;;
    azure_arm) ! on 1 grep -q trixie /etc/os-release || newer_azure_api ;;
    esac
    typed 2 "printf '%s\n' $(cut -d , -f 2- <<<"$line" | tr -d ,) action=status | fence_$1" 'Status: ON'
    begin 1 2 3 <<<"$(echo '[CM_SERVER]'; exclusive_rows; nodes | sed "/^nodename = n1/a fence = $line")"
    until_served_by n1
    "$hosts" cut 1
    until_on service:web n2
    is_off 1 2>/dev/null || fail "n2 has taken over, and n1 is still on"
    until_served_by n2
    typed 3 'drcm events tail --type node.fenced' 'n1'
}

two_nodes_fence() {
    asked=1
    own_fence_agent
    begin 1 2 <<<"$(printf '[CM_SERVER]\narbitration_ip = none\n'; exclusive_rows
        nodes | head -n -5 | with_fence_lines)"
    typed 1 'drcm resource move group:web n2 --wait'
    until_served_by n2
    "$hosts" cut 2
    until_on service:web n1
    is_off 2 2>/dev/null || fail "n1 has taken over, and n2 is still on"
    until_served_by n1
    "$hosts" heal 2
    "$hosts" start 2 >&2
    until_healthy
}

confirm_down() {
    local confirm
    confirm=$(shown docs/fencing.md "Confirm that a host is off" | sed s/n3/n1/)
    begin 1 2 3 <<<"$(echo '[CM_SERVER]'; exclusive_rows; nodes)"
    typed 3 'drcm node confirm-down n1 --yes' '' 1234
    "$hosts" crash 1
    until_status 3 'advises("confirm-down n1")'
    typed 2 'systemctl is-active nginx' inactive 3
    typed 3 "$confirm --yes"
    until_served_by n2
    typed 3 'drcm events tail --type node.fenced' 'power supply burnt'
}
