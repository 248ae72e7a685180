#!/usr/bin/env bash
# oci.sh LAYER.tar NAME:TAG USER ARCHIVE: an image of one layer as an OCI archive, for podman load and docker load.
set -euo pipefail

layer=$1 name=$2 user=$3 archive=$4
# shellcheck source-path=SCRIPTDIR source=../target.sh
. "$(dirname "$0")/../target.sh"
epoch=${SOURCE_DATE_EPOCH:-$(date +%s)}
layout=$(mktemp -d)
trap 'rm -rf "$layout"' EXIT
mkdir -p "$layout/blobs/sha256"

digest() { sha256sum | cut -d ' ' -f 1; }

# store: puts its input among the blobs, and prints its digest.
store() {
    local sum
    sum=$(tee "$layout/next" | digest)
    mv "$layout/next" "$layout/blobs/sha256/$sum"
    echo "$sum"
}

# describe TYPE DIGEST: the fields that refer to a blob.
describe() {
    printf '"mediaType": "application/vnd.oci.image.%s", "digest": "sha256:%s", "size": %s' \
        "$1" "$2" "$(stat -c %s "$layout/blobs/sha256/$2")"
}

files=$(gzip -n <"$layer" | store)
config=$(store <<END
{
  "created": "$(date -u -d "@$epoch" +%Y-%m-%dT%H:%M:%SZ)", "architecture": "$ARCH", "os": "linux",
  "config": {
    "User": "$user", "Entrypoint": ["/usr/lib/drcm/entrypoint"],
    "Env": ["PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "DRCM_CONTAINER=1"],
    "Labels": { "org.opencontainers.image.version": "${name##*:}", "org.opencontainers.image.licenses": "Apache-2.0" }
  },
  "rootfs": { "type": "layers", "diff_ids": ["sha256:$(digest <"$layer")"] },
  "history": [{ "created_by": "make image" }]
}
END
)
manifest=$(store <<END
{
  "schemaVersion": 2, "mediaType": "application/vnd.oci.image.manifest.v1+json",
  "config": { $(describe config.v1+json "$config") },
  "layers": [{ $(describe layer.v1.tar+gzip "$files") }]
}
END
)
cat >"$layout/index.json" <<END
{
  "schemaVersion": 2,
  "manifests": [{
    $(describe manifest.v1+json "$manifest"),
    "platform": { "architecture": "$ARCH", "os": "linux" },
    "annotations": { "org.opencontainers.image.ref.name": "$name", "io.containerd.image.name": "$name" }
  }]
}
END
echo '{ "imageLayoutVersion": "1.0.0" }' >"$layout/oci-layout"
# Docker without the image store of containerd reads this file instead of index.json.
cat >"$layout/manifest.json" <<END
[{ "Config": "blobs/sha256/$config", "RepoTags": ["$name"], "Layers": ["blobs/sha256/$files"] }]
END
tar -C "$layout" --sort=name --mtime="@$epoch" --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX \
    -cf "$archive" blobs index.json manifest.json oci-layout
echo "$archive"
