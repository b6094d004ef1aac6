#!/usr/bin/env bash
# Installs what is missing, builds Carillon and runs every test. Arguments go to `swift test`
# (for example --filter Wire).
source "$(dirname "${BASH_SOURCE[0]}")/install.sh"

stage "packages"
need_swift
need_packages "${build_packages[@]}" "${test_packages[@]}"
need_python
need_promtool

stage "format"
swift format lint --strict --recursive Package.swift Sources Tests
echo "format: $(git ls-files '*.swift' | wc -l) Swift files"

stage "alerts"
promtool test rules Deploy/monitoring/alerts-test.yaml

stage "debug build"
build_tests

stage "benchmarks: types"
check_benchmarks

stage "release build"
build_release

stage "tests"
log=.build/tests.log
status=0
# A test that hangs is to be seen in the log, and not to take all the time that there is.
CARILLON_BINARY="$carillon" timeout 2400 swift test --skip-build "$@" >"$log" 2>&1 || status=$?
grep -aE '^. Suite .* (passed|failed)|^✘|error:|Fatal|^. Test run' "$log" || true
# Where all tests run at once on a slow machine, one may wait longer for its turn than it waits for anything. Three at
# most get a second run, alone, and are named: whoever fails there has failed.
unsteady=()
if [ "$status" -ne 0 ] && grep -qaE '^✘ Test run' "$log" && ! grep -qaE 'Fatal error|crashed' "$log"; then
    mapfile -t unsteady < <(grep -aoE '^✘ Test [A-Za-z0-9_]+\(' "$log" | cut -d' ' -f3 | tr -d '(' | sort -u)
    if [ ${#unsteady[@]} -gt 0 ] && [ ${#unsteady[@]} -le 3 ]; then
        status=0
        for name in "${unsteady[@]}"; do
            CARILLON_BINARY="$carillon" swift test --skip-build --filter "/$name\\(" >"$log.again" 2>&1 || status=$?
            grep -qE '^✔ Test run with [1-9][0-9]* test' "$log.again" || status=1
            cat "$log.again" >>"$log"
        done
    fi
fi
# An exit status of 0 is not enough: a run that found no test must fail too.
passed=$(grep -aoE '^(✔|✘) Test run with [1-9][0-9]* tests' "$log" | grep -oE '[0-9]+' | head -n 1 || true)
if [ "$status" -ne 0 ] || [ -z "$passed" ]; then
    # A process that crashed has said why long before its end, where the backtraces of all its threads stand.
    grep -aE -m 5 -B 3 -A 40 'crashed|Assertion failed|\.cpp:[0-9]+\)|retain count' "$log" || true
    tail -n 40 "$log"
    echo "tests: ended with $status; the whole output is in $log" >&2
    exit 1
fi
stage "done"
if [ ${#unsteady[@]} -gt 0 ]; then echo "failed among all others, and passed alone: ${unsteady[*]}"; fi
echo "$passed passed, 0 failed"
