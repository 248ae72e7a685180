name: db1
bootstrap:
  dcs:
    postgresql:
      parameters:
        max_connections: 300
        hot_standby: "on"
        synchronous_commit: "off"
        wal_keep_segments: 8
        log_line_prefix: "%m #%p 'x' "
        shared_preload_libraries: pg_stat_statements, auto_explain
  pg_hba:
  - host  shop  app  192.0.2.0/24  scram-sha-256
  - host all all 0.0.0.0/0 reject
postgresql:
  connect_address: 192.0.2.11:5432
  data_dir: /srv/shop
  bin_dir: /opt/vendor/16/bin
  parameters:
    work_mem: 64MB
    shared_buffers: 1GB
    unix_socket_directories: /run/postgresql
