#!/bin/sh
# postgres.sh ROOT: prepares an image for PostgreSQL, before its packages are installed.
set -eu

# The data in the volume outlast the image, so their account has the same number in every image.
echo 'postgres:x:999:999:PostgreSQL administrator:/var/lib/postgresql:/bin/bash' >>"$1/etc/passwd"
echo 'postgres:x:999:' >>"$1/etc/group"

# An image has no database: only drcm postgres init --create makes one.
mkdir -p "$1/etc/postgresql-common/createcluster.d"
echo 'create_main_cluster = false' >"$1/etc/postgresql-common/createcluster.d/drcm.conf"
