#!/usr/bin/env bash
# Attacks a node with everything that a producer's key and another node's key can do, one after the other, while another
# producer publishes. Prints for each: what the attacker got, the most memory that the node took, how long the other
# producer waited for its answers and a phone of it for an event at most, and for how much of the time threads of the
# node were ready and had no processor: above some 20 % the waits are those of the machine. Ends with 1 when a node
# ended, or took more memory than it may.
# Arguments are names of attacks; without arguments all run. CARILLON_ATTACK_SECONDS says how long each takes (10).
# CARILLON_BINARY names the program, otherwise a release build is made.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"

stage "packages"
need_swift
need_packages "${build_packages[@]}"
stage "build"
build_tests
if [ -z "${CARILLON_BINARY:-}" ]; then
    build_release
    export CARILLON_BINARY="$carillon"
fi

stage "attacks"
log=.build/attacks.log
status=0
export CARILLON_ATTACK_SECONDS="${CARILLON_ATTACK_SECONDS:-10}" CARILLON_ATTACKS="$*"
swift test --build-system native --skip-build --filter 'EndToEnd/AttackTests' >"$log" 2>&1 || status=$?
printf '%-18s %9s %9s %9s %9s %9s  %s\n' attack p50 p99 phone memory "no CPU" "what the attacker got"
grep -a '^attack: ' "$log" | cut -d' ' -f2- || true
grep -aE '^✘|error:' "$log" | cut -c1-300 | head -n 40 || true
if [ "$status" -ne 0 ] || ! grep -qaE '^✔ Test run with [1-9][0-9]* test' "$log"; then
    echo "attacks: exited with status $status; full output in $log" >&2
    exit 1
fi
stage "done"
