# For a tag such as v2.1.0: runs make release, and attaches its files to the draft of a release.
name: release

on:
  push:
    tags: ['v[0-9]*']

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    # The packages need the C library of the host that links them. The images need mounts, and an emulator for arm64.
    container:
      image: debian:12
      options: --privileged
    steps:
      - name: Install the tools
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates curl git libicu72 make gcc libc6-dev dpkg-dev \
            xz-utils rpm lintian mmdebstrap gcc-aarch64-linux-gnu libc6-dev-arm64-cross qemu-user qemu-user-static \
            binfmt-support arch-test
          update-binfmts --enable qemu-aarch64
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v4
        with:
          global-json-file: global.json
      - name: Build
        run: make release VERSION="${GITHUB_REF_NAME#v}"
      - name: Check the Debian packages
        run: lintian --fail-on error artifacts/release/*.deb
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: artifacts/release
          if-no-files-found: error

  # A job of its own, so that no compiler or library runs with the right to write.
  attach:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      - name: Create the draft
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum --check SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "drcm ${GITHUB_REF_NAME#v}" \
            --notes 'CHANGELOG.md has the changes, and the steps for the upgrade.' ./*
