# Builds everything that a release ships from a tag such as v0.4.0, and attaches it to a draft release.
# This workflow is checked with actionlint, but it has never run.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  deb:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    container: swift:6.3.1-bookworm
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - run: Deploy/package.sh deb
      - name: Check that the version is the tag's
        run: test "v$(dpkg-deb --field .build/packages/*.deb Version)" = "$GITHUB_REF_NAME"
      - run: mkdir release && cp .build/packages/*.deb release
      - uses: actions/upload-artifact@v5
        with:
          name: deb-${{ matrix.runner }}
          path: release

  image:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - name: Build the image, and save it for `docker load`
        run: |
          version=${GITHUB_REF_NAME#v}
          docker build --file Deploy/Dockerfile --tag "carillon:$version" .
          test "$(docker run --rm "carillon:$version" --version)" = "carillon $version"
          mkdir release
          docker save "carillon:$version" |
            gzip >"release/carillon-image_${version}_$(dpkg --print-architecture).tar.gz"
      - uses: actions/upload-artifact@v5
        with:
          name: image-${{ matrix.runner }}
          path: release

  chart-and-clients:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-python@v6
        with:
          python-version: "3.11"
      - run: Deploy/package.sh chart && mkdir release && cp .build/packages/*.tgz release
      - run: cp LICENSE Sources/Clients/Python && cp LICENSE Sources/Clients/TypeScript
      - run: pip wheel --no-deps --wheel-dir release ./Sources/Clients/Python
      - working-directory: Sources/Clients/TypeScript
        run: npm install && npm pack --pack-destination "$GITHUB_WORKSPACE/release"
      - name: Check that the versions are the tag's
        run: |
          version=${GITHUB_REF_NAME#v}
          ls release/carillon{,-client}-"$version.tgz" "release/carillon_client-$version-py3-none-any.whl"
          grep --fixed-strings --line-regexp "appVersion: \"$version\"" Deploy/helm/carillon/Chart.yaml
      - uses: actions/upload-artifact@v5
        with:
          name: chart-and-clients
          path: release

  kit:
    runs-on: macos-26
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - run: xcodebuild build -scheme CarillonKit -destination generic/platform=iOS CODE_SIGNING_ALLOWED=NO

  release:
    needs: [deb, image, chart-and-clients, kit]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v6
        with:
          merge-multiple: true
      - run: sha256sum carillon* >SHA256SUMS
      - env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: >-
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Carillon ${GITHUB_REF_NAME#v}"
          --notes "CHANGELOG.md lists the changes." carillon* SHA256SUMS
