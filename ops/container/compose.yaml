# A node of drcm with PostgreSQL. This file is the same on all hosts (docs/deploying.md).
# Beside it: .env with DRCM_IMAGE=localhost/drcm:VERSION, and the folder seed with cm.cfg and authkey.
services:
  drcm:
    image: ${DRCM_IMAGE:?write DRCM_IMAGE=localhost/drcm:VERSION into .env}
    container_name: drcm
    restart: always
    # The daemon takes the node whose keep_alive_ip this host has.
    network_mode: host
    # The primary moves, and PostgreSQL writes a checkpoint.
    stop_grace_period: 100s
    read_only: true
    tmpfs: ["/run:mode=755", "/tmp:mode=1777"]
    # Parallel queries need more than the default of 64 MB.
    shm_size: 1gb
    volumes:
      - drcm:/data
      - ./seed:/seed:ro,z
    cap_drop: [ALL]
    cap_add:
      # Floating addresses.
      - NET_ADMIN
      - NET_RAW
      # drcm keeps running while a disk hangs or the host is busy.
      - IPC_LOCK
      - SYS_NICE
      # PostgreSQL's files and processes belong to another account.
      - CHOWN
      - DAC_OVERRIDE
      - FOWNER
      - KILL
      - SETGID
      - SETUID
      - SYS_PTRACE

volumes:
  # Compose never deletes an external volume, and never replaces a missing one with an empty one.
  drcm:
    external: true
