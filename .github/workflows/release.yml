# Tests and builds a tag such as v0.10.0, publishes its image, and attaches its files to a draft release.
# Started by hand, it is a rehearsal: the image goes to a throwaway registry, and the files stay with the run.
# This workflow is checked with actionlint, but it has never run.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      version: ${{ steps.check.outputs.version }}
      image: ${{ steps.check.outputs.image }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - id: check
        env:
          TAG: ${{ github.event_name == 'push' && github.ref_name || '' }}
        run: Deploy/release/check-release.sh "$TAG" >>"$GITHUB_OUTPUT"

  test:
    needs: check
    uses: ./.github/workflows/test.yml

  deb:
    needs: test
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    container: swift:6.3.1-bookworm
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: CARILLON_PACKAGES=release Deploy/package.sh deb
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: files-deb-${{ matrix.runner }}
          path: release/*.deb

  image:
    needs: [check, test]
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    env:
      VERSION: ${{ needs.check.outputs.version }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - name: Build and test the image, and save it for `docker load`
        run: |
          docker build --file Deploy/Dockerfile --tag "carillon:$VERSION" --provenance=false \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
            --label "org.opencontainers.image.revision=$GITHUB_SHA" \
            --label "org.opencontainers.image.version=$VERSION" .
          PYTHONPATH=Tests python3 Tests/System/Deploy/container.py docker --image "carillon:$VERSION"
          mkdir release
          docker save "carillon:$VERSION" |
            gzip >"release/carillon-image_${VERSION}_$(dpkg --print-architecture).tar.gz"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: files-image-${{ matrix.runner }}
          path: release

  libraries:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    env:
      CARILLON_PACKAGES: release
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - run: Deploy/package.sh chart && Deploy/package.sh kit && rm release/SHA256SUMS
      - run: cp LICENSE Sources/Clients/Python && cp LICENSE Sources/Clients/TypeScript
      - run: python3 -m pip wheel --no-deps --wheel-dir release ./Sources/Clients/Python
      - working-directory: Sources/Clients/TypeScript
        run: npm install && npm pack --pack-destination "$GITHUB_WORKSPACE/release"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: files-libraries
          path: release

  publish:
    needs: [check, deb, image, libraries]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      attestations: write
      contents: write
      id-token: write
      packages: write
    services:
      registry:
        image: registry:3
        ports: ["5000:5000"]
    env:
      VERSION: ${{ needs.check.outputs.version }}
      IMAGE: ${{ github.event_name == 'push' && needs.check.outputs.image || 'localhost:5000/carillon' }}
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          pattern: files-*
          merge-multiple: true
      - name: Check that the chart runs the released image
        env:
          RELEASED_IMAGE: ${{ needs.check.outputs.image }}
        run: |
          helm template "carillon-$VERSION.tgz" | grep --fixed-strings "image: \"$RELEASED_IMAGE:$VERSION\""
      - run: sha256sum [Cc]arillon* | tee SHA256SUMS
      - if: github.event_name == 'push'
        env:
          TOKEN: ${{ github.token }}
        run: docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
      - name: Push one image for both architectures
        id: push
        run: |
          for architecture in amd64 arm64; do
            docker load --input "carillon-image_${VERSION}_$architecture.tar.gz"
            docker tag "carillon:$VERSION" "$IMAGE:$VERSION-$architecture"
            docker push "$IMAGE:$VERSION-$architecture"
          done
          docker buildx imagetools create --tag "$IMAGE:$VERSION" "$IMAGE:$VERSION"-{amd64,arm64}
          manifest=$(docker buildx imagetools inspect "$IMAGE:$VERSION" --format '{{json .Manifest}}')
          jq --exit-status '[.manifests[].platform.architecture] | sort == ["amd64", "arm64"]' <<<"$manifest"
          echo "digest=$(jq --raw-output .digest <<<"$manifest")" >>"$GITHUB_OUTPUT"
      - if: github.event_name == 'push'
        uses: actions/attest@59d89421af93a897026c735860bf21b6eb4f7b26 # v4.1.0
        with:
          subject-name: ${{ env.IMAGE }}
          subject-digest: ${{ steps.push.outputs.digest }}
          push-to-registry: true
          create-storage-record: false
      - if: github.event_name == 'push'
        uses: actions/attest@59d89421af93a897026c735860bf21b6eb4f7b26 # v4.1.0
        with:
          subject-checksums: SHA256SUMS
      - if: github.event_name == 'push'
        env:
          DIGEST: ${{ steps.push.outputs.digest }}
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: >-
          gh release create "v$VERSION" --draft --verify-tag --title "Carillon $VERSION"
          --notes "CHANGELOG.md lists the changes. The image is $IMAGE:$VERSION ($DIGEST)." [Cc]arillon* SHA256SUMS
