# Runs new seeds and the long tests every week. This workflow is checked with actionlint, but it has never run.
name: Soak

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  soak:
    strategy:
      fail-fast: false
      matrix:
        arguments: [--seeds 1000, --stories 2000, --incidents 2000, --scenarios]
    runs-on: ubuntu-24.04
    container:
      image: swift:6.3.1-bookworm
      # Tests create network namespaces, and need a first process that reaps orphans.
      options: --privileged --init
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
          generate-run-shell: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: Tests/Scripts/soak.sh ${{ matrix.arguments }}
