# Tests every push and pull request, and builds what needs Docker, arm64, Xcode or the Android SDK.
# This workflow is checked with actionlint, but it has never run.
name: Test

on:
  push:
    branches: ["**"]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: test-${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

defaults:
  run:
    shell: bash

jobs:
  server:
    runs-on: ubuntu-24.04
    container:
      image: swift:6.3.1-bookworm
      # Tests create network namespaces, and need a first process that reaps orphans.
      options: --privileged --init
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
          generate-run-shell: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/cache@668228422ae6a00e4ad889ee87cd7109ec5666a7 # v5.0.4
        with:
          path: |
            .build/build.db
            .build/*-linux-gnu
            .build/optimised
          key: swift-6.3.1-${{ hashFiles('Package.swift', 'Deploy/compile.sh') }}-${{ github.sha }}
          restore-keys: swift-6.3.1-${{ hashFiles('Package.swift', 'Deploy/compile.sh') }}-
      # Swift recompiles a file whose modification time differs, and a checkout gives every file a new one.
      - name: Derive each Swift file's modification time from its content
        run: |
          git ls-files --stage '*.swift' | while read -r _ hash _ file; do
            touch --date "@$((1000000000 + 16#${hash:0:7}))" "$file"
          done
      - run: Deploy/test.sh --all
      - name: Install the languages of the example clients
        run: bash -c 'source Deploy/install.sh && need_packages "${example_packages[@]}"'
      - name: Test the guides, the libraries, the API and the console
        run: |
          export CARILLON_BINARY="$PWD/.build/release/carillon"
          for script in first-curl clients libraries sample guides released-guides console android; do
            "Tests/Scripts/$script.sh"
          done
          Tests/Scripts/api.sh --short
          Tests/Scripts/generated.sh go
      - if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: test-logs
          path: .build/*.log
          include-hidden-files: true

  container:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - run: PYTHONPATH=Tests python3 Tests/System/Deploy/container.py docker
      - name: Run start.sh --nodes 3 and Compose on the image that was just built
        run: ENGINE=docker PYTHONPATH=Tests python3 Tests/System/Deploy/clusters.py OneMachine

  xcode:
    runs-on: macos-26
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - name: Build the kit as a part of the repository
        run: xcodebuild build -scheme CarillonKit -destination generic/platform=iOS CODE_SIGNING_ALLOWED=NO
      - name: Build the kit as its own package
        working-directory: Sources/Clients/CarillonKit
        run: xcodebuild build -scheme CarillonKit -destination generic/platform=iOS CODE_SIGNING_ALLOWED=NO
      - name: Build the sample and its widget
        working-directory: Docs/Examples/iOS
        run: |
          brew install xcodegen
          xcodegen generate
          xcodebuild build -project CarillonSample.xcodeproj -scheme CarillonSample -configuration Release \
            -destination 'generic/platform=iOS Simulator' CODE_SIGNING_ALLOWED=NO
      - name: Build the kit as a pod
        working-directory: Sources/Clients/CarillonKit
        run: pod lib lint --allow-warnings CarillonKit.podspec

  android:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {gradle: "9.1.0", plugin: "9.0.0"}
          - {gradle: "8.13", plugin: "8.13.0"}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: "21"
      - uses: gradle/actions/setup-gradle@0723195856401067f7a2779048b490ace7a47d7c # v5.0.2
        with:
          gradle-version: ${{ matrix.gradle }}
      - name: Build the module and the sample
        run: >-
          gradle -p Docs/Examples/Android --no-daemon -Pagp=${{ matrix.plugin }}
          :carillon:assembleRelease :app:assembleDebug
