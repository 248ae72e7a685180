# /etc/patroni/15-main.yml
scope: "15-main"
namespace: "/postgresql-common/"
name: alpha

etcd:
  hosts: 192.0.2.11:2379,192.0.2.12:2379

restapi:
  listen: 192.0.2.11:8008
  connect_address: 192.0.2.11:8008

bootstrap:
  dcs:
    ttl: 30
    loop_wait: 10
    synchronous_mode: true # no row may be lost
    postgresql:
      use_pg_rewind: true

postgresql:
  listen: "*:5432"
  connect_address: 192.0.2.11:5432
  data_dir: /var/lib/postgresql/15/main
  config_dir: /etc/postgresql/15/main
  bin_dir: /usr/lib/postgresql/15/bin
  pg_hba:
  - local all all peer
  - host replication replicator 192.0.2.0/24 scram-sha-256
  authentication:
    replication:
      username: "replicator"
      password: "rep-pass"
