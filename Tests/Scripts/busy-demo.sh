#!/usr/bin/env bash
# Runs the demo 20 times, or as often as the argument says, beside two busy loops. Each run must pass, with its kill.
# Keeps the output and the nodes' logs of failed runs, and prints where.
# CARILLON_BINARY names the program, otherwise the unoptimized one that newcomers run is built.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"

runs=${1:-20}
if [[ $# -gt 1 || ! $runs =~ ^[1-9][0-9]*$ ]]; then
    echo "usage: Tests/Scripts/busy-demo.sh [RUNS]" >&2
    exit 64
fi
if [ -z "${CARILLON_BINARY:-}" ]; then
    need_swift
    need_packages "${build_packages[@]}"
    build_unoptimized
    CARILLON_BINARY=$carillon
fi

# The loops end with this script, even if it is killed.
for _ in 1 2; do
    while kill -0 $$; do :; done >/dev/null 2>&1 &
done

mkdir -p .build
logs=$(mktemp -d "$PWD/.build/busy-demo.XXXXXX")
passed=0
for ((run = 1; run <= runs; run++)); do
    mkdir "$logs/$run"
    output=$logs/$run/demo.log status=0 begun=$SECONDS
    timeout --foreground 600 "$CARILLON_BINARY" demo --plain --seconds 30 --keep >"$output" 2>&1 || status=$?
    files=$(sed -n "s/^Kept the demo's files in //p" "$output")
    if [ -d "$files" ]; then mv "$files" "$logs/$run/cluster"; fi
    if [ "$status" -eq 0 ] && grep -q 'PASS  the match failed over' "$output"; then
        passed=$((passed + 1))
        echo "run $run passed in $((SECONDS - begun)) s"
        rm -r "${logs:?}/$run"
    else
        echo "run $run failed or had no kill (status $status); see $logs/$run"
        grep -E 'FAIL|CRL-' "$output" || true
    fi
done
echo "$passed of $runs runs passed"
[ "$passed" -eq "$runs" ] && rmdir "$logs"
