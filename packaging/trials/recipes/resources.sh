# shellcheck shell=bash disable=SC2016,SC2034,SC2154,SC2317
# Resources and their relations: docs/checks.md, groups.md, crontabs.md, filesystems.md and howto.md.

# ssh_keys FILE: root on the hosts 1 and 2 reaches the other one with this key.
ssh_keys() {
    local k
    for k in 1 2; do
        on $k sh -ec "systemctl -q enable --now ssh >&2; ssh-keygen -qN '' -f $1; cat $1.pub" |
            on $((3 - k)) sh -ec 'mkdir -p /root/.ssh; cat >>/root/.ssh/authorized_keys'
    done
    for k in 1 2; do on $k sh -c "ssh-keyscan $net.11 $net.12 >/root/.ssh/known_hosts 2>/dev/null"; done
}

every_node() {
    local heading="A service on every node" k
    begin 1 2 3 <<<"$(echo '[CM_SERVER]'; shown docs/checks.md "$heading"
        nodes | sed "/^nodename = n[12]/a $(shown docs/checks.md "$heading" 2)")"
    until_served_by n1
    typed 3 'drcm status' '2 of 2 nodes'
    for k in 1 2; do on $k cp /run/nginx.pid /root; done
    typed 3 'drcm resource restart service:web --wait'
    for k in 1 2; do
        until_true "$patience" "nginx is new on n$k" prints differ on $k cmp /run/nginx.pid /root/nginx.pid
    done
    until_healthy
    on 1 sh -c 'echo broken >/etc/nginx/conf.d/broken.conf; systemctl kill -s KILL nginx'
    until_served_by n2
}

relations() {
    local name
    printf '%s\n' '[Service]' 'ExecStart=sleep infinity' 'ExecStopPost=sh -c "echo %i >>/root/stops"' |
        put /etc/systemd/system/idle@.service 1 2 3
    begin 1 2 3 <<<"[CM_SERVER]
[CM_SERVICES]
db, idle@db
$(for name in report site; do echo "$name, idle@$name, nodes=all"; done)
replica, idle@replica, nodes=n2 n1 n3
[CM_GROUPS]
pg, service:db, nodes=all
$(shown docs/groups.md "A single relation")
$(nodes | grep -v ^witness)"
    typed 3 'drcm node standby n2 --wait'
    until_on service:replica n3
    typed 3 'drcm resource move group:pg n3 --wait'
    until_on service:report n3
    until_on service:site n1
    typed 1 'xargs <stops' '^(report site|site report) db$'
}

arrival_script() {
    local name
    for name in arrived leaving; do
        printf '#!/bin/sh\necho %s $(ip -brief address show to %s) >>/root/calls\n' $name "$net.50" |
            put /usr/local/bin/$name 1 2
    done
    first_file
    shown docs/howto.md "Run a script when an address arrives" | put /root/rows 1
    change '/^web, .*ip:web/d' '$r /root/rows'
    until_on application:notify n1
    until_healthy
    typed 3 'drcm resource move ip:web n2 --wait'
    typed 1 'xargs <calls' "^arrived eth0.* leaving eth0.*$net.50"
    typed 2 'cat calls' "^arrived eth0.*$net.50"
}

add_and_remove() {
    first_file
    typed 1 'systemctl reload nginx'
    add <<<"[CM_IPADDRS]
mail, $net.51, nodes=all"
    until_served_by n1 "$net.51"
    typed 3 'drcm events tail --since 1h --type resource.failed' '^$|[Nn]o event'
    change '/^mail, /d'
    until_true "$patience" "the address is gone" prints '^$' on 1 ip -brief address show to "$net.51"
    until_healthy
}

cluster_group() {
    local k
    for k in 1 2 3; do on $k sh -ec 'groupadd operators; useradd -G operators ann; useradd bob'; done
    begin 1 2 3 <<<"$(printf '[CM_SERVER]\ncluster_group = operators\n'; first_rows; nodes)"
    typed 1 "set -e; $(shown docs/installing.md "Files and settings" | sed s/GROUP/operators/)"
    typed 1 'runuser -u ann -- drcm status' HEALTHY
    typed 1 'runuser -u bob -- drcm status' '' 1234
    typed 1 'drcm auth rotate'
    typed 1 'runuser -u ann -- test -r /etc/drcm/.auth/authkey'
    until_healthy
}

crontab() {
    local minute
    asked=2
    echo '* * * * * root echo old >>/root/runs' | put /etc/drcm/crontabs/apps 1 2 3
    begin 1 2 3 <<<"$(echo '[CM_SERVER]'; shown docs/crontabs.md Crontabs; shown docs/crontabs.md "Missed runs"; nodes)"
    edit 2 /etc/drcm/crontabs/apps s/old/new/
    typed 2 'drcm config apply /etc/drcm/cm.cfg --with-files' 'n1 has got'
    until_true 160 "cron runs the new text" on 1 grep new /root/runs
    typed 2 'ls runs /etc/cron.d/apps' 'runs.: No such.*apps.: No such' 2
    # With n2 on standby, no node has the crontab when the next minute begins.
    typed 2 'drcm node standby n2 --wait'
    "$hosts" crash 1
    until_true "$patience" "n1 is down" prints 'node.down' on 2 drcm events tail --json --type node.down
    minute=$(date +%M)
    until_true "$patience" "the next minute" eval '[[ $(date +%M) != "$minute" ]]'
    typed 2 'drcm node activate n2'
    until_true "$patience" "n2 catches up" prints 'cron.caught_up' on 2 drcm events tail --json --type cron.caught_up
    typed 2 'cat runs' '^new'
}

replicated_directory() {
    local k
    ssh_keys /root/.ssh/id_drcm
    for k in 1 2; do on $k mkdir /srv/www; done
    on 1 touch /srv/www/first
    first_file
    add <<<"$(shown docs/filesystems.md "Set up replication")"
    until_true "$patience" "n2 has the file" on 2 test -e /srv/www/first
    on 1 mv /srv/www/first /srv/www/second
    typed 1 'drcm sync run www --dry-run' 'would push 1 file.*1 deleted'
    typed 2 'ls /srv/www' '^first$'
    typed 1 'drcm sync run www'
    typed 2 'ls /srv/www' '^second$'
    outlive_power_cut /srv/www true
}

# outlive_power_cut DIRECTORY PUSH: both nodes have the file "second". n1 loses power with a file that it has not
# pushed, and n2 gets another one. No file may be lost. PUSH is what cron runs on n2.
outlive_power_cut() {
    on 1 touch "$1/unsent"
    "$hosts" crash 1
    until_served_by n2
    typed 2 "ls $1" '^second$'
    on 2 touch "$1/third"
    on 2 "$2" >&2 || true
    "$hosts" start 1 >&2
    until_served_by n1
    typed 1 "ls $1 | xargs" '^second third$'
    typed 1 "find $1.drcm-aside-* -type f" unsent
}

# "Two-way replication" of docs/migrating.md.
sync_scripts() {
    local k push=/etc/drcm/file_system_sync/sync_www.sh
    ssh_keys /root/.ssh/id_rsa
    for k in 1 2; do on $k mkdir /srv/www; done
    put /etc/drcm/my_cluster_conf/www_sync_list.sh 1 2 <<<'RsyncMirror /srv/www'
    printf 'export %s\n' BACKUP_USER=root "PRIMARY_FILESYSTEMS_IP=$net.11" "BACKUP_FILESYSTEMS_IP=$net.12" |
        put /etc/drcm/my_cluster_conf/my_cluster_info.sh 1 2
    on 1 touch /srv/www/second
    first_file
    for k in 1 2; do typed $k $push; done
    outlive_power_cut /srv/www $push
}

# The file system is ext4, which needs no further package.
ocf_group() {
    local disk=/dev/disk/by-id/scsi-360014 version k
    version=$(on 1 ls /usr/lib/postgresql)
    share_disk $disk || return 0
    own_fence_agent
    for k in 1 2; do typed $k 'systemctl disable --now postgresql "postgresql@'"$version"'-main"; mkdir /srv/db'; done
    on 1 sh -ec "mkfs.ext4 -q $disk; mount $disk /srv/db; install -d -o postgres /srv/db/data; cd /
        runuser -u postgres -- /usr/lib/postgresql/$version/bin/initdb -N /srv/db/data >/dev/null 2>&1; umount /srv/db"
    begin 1 2 3 <<<"$(echo '[CM_SERVER]'; shown docs/scripts.md "OCF agents" | sed "s|/17/|/$version/|; s/xfs/ext4/"
        nodes | with_fence_lines)"
    typed 1 'drcm agents list | grep pgsql'
    typed 1 'drcm agents show ocf:heartbeat:pgsql | grep pgdata'
    typed 1 'su - postgres -c "psql -c \"create table t as select 42 as i\""'
    "$hosts" cut 1
    until_on service:db n2
    is_off 1 2>/dev/null || fail "n1 is still on"
    typed 2 'su - postgres -c "psql -Atc \"table t\""' '^42$'
    typed 3 "ping -c 1 $net.50"

    job "A power cut"
    "$hosts" heal 1
    "$hosts" start 1 >&2
    until_on service:db n1
    typed 1 'su - postgres -c "psql -c \"update t set i = 43\""'
    "$hosts" crash 1
    until_on service:db n2
    typed 2 'su - postgres -c "psql -Atc \"table t\""' '^43$'
}
