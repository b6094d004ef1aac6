#!/usr/bin/env bash
# Installs what is missing, builds Carillon and runs the server's tests. Arguments go to `swift test`
# (for example --filter Wire). With --quick [COMMIT], it checks only what is near the changed files.
source "$(dirname "${BASH_SOURCE[0]}")/install.sh"

if [ "${1:-}" = --quick ]; then exec Tests/Scripts/quick.sh "${@:2}"; fi

stage "packages"
need_swift
need_packages "${build_packages[@]}" "${test_packages[@]}"
need_python
need_promtool

# The release build is mostly a chain of modules, which leaves a CPU to the stages before the tests.
release_log=.build/release.log
mkdir -p .build
set -m # a group of its own, which can be ended as a whole
build_release >"$release_log" 2>&1 </dev/null &
release=$!
set +m
trap 'kill -INT -- "-$release" 2>/dev/null || true' EXIT

stage "format"
swift format lint --strict --parallel --recursive Package.swift Sources Tests
echo "format: $(git ls-files '*.swift' | wc -l) Swift files"

stage "shell and Python lint"
Tests/Scripts/lint.sh

stage "links"
Deploy/site.sh --check
PYTHONPATH=Deploy/site .build/python-site/bin/python Tests/System/Site/test_links.py

stage "alerts"
promtool test rules Deploy/monitoring/alerts-test.yaml

stage "debug build"
build_tests

stage "benchmarks: types"
check_benchmarks

stage "iOS kit: types"
python3 Tests/Mobile/Kit/check.py

stage "release build"
status=0
wait "$release" || status=$?
trap - EXIT
cat "$release_log"
if [ "$status" -ne 0 ]; then exit "$status"; fi

stage "tests"
export CARILLON_BINARY="$PWD/.build/release/carillon"
log=.build/tests.log
logs=()
runs=()

start_tests() { # NAME COMMAND...: runs in the background, with a time limit in case a test hangs
    logs+=(".build/tests-$1.log")
    timeout 2400 "${@:2}" >"${logs[-1]}" 2>&1 &
    runs+=($!)
}

trap 'kill "${runs[@]}" 2>/dev/null || true' EXIT
if [ $# -gt 0 ]; then
    start_tests selected swift test --build-system native --skip-build --no-parallel "$@"
else
    # The tests of one process share a thread for each CPU, so a test with a real deadline can time out while it waits
    # behind simulations. Such tests run one at a time in processes of their own. The rest get a lower priority.
    bundle=("$PWD/.build/debug/carillonPackageTests.xctest" --testing-library swift-testing)
    end_to_end='^EndToEndTests\.'
    node='^NodeTests\.'
    kit='^CarillonKitTests\.'
    pure=$pure_suites
    stories='^CardStoryTests\.'
    start_tests end-to-end "${bundle[@]}" --no-parallel --filter "$end_to_end"
    start_tests node "${bundle[@]}" --no-parallel --filter "$node"
    start_tests kit "${bundle[@]}" --no-parallel --filter "$kit"
    start_tests integration "${bundle[@]}" --no-parallel --skip "$end_to_end|$node|$kit|$pure"
    start_tests releases python3 Tests/System/Compatibility/test_releases.py
    start_tests network python3 -m unittest discover --start-directory Tests/System/Network
    start_tests quick python3 -m unittest discover --start-directory Tests/Scripts
    start_tests apps python3 -m unittest discover --start-directory Tests/System/Apps
    computing=(nice env LD_PRELOAD=libjemalloc.so.2 "${bundle[@]}")
    start_tests pure "${computing[@]}" --filter "$pure" --skip "$stories"
    # The stories use one thread. Among the other pure tests they would come last, and leave a CPU idle.
    start_tests stories "${computing[@]}" --filter "$stories"
fi
status=0
passed=0
for index in "${!runs[@]}"; do
    wait "${runs[index]}" || status=$?
    # A run that found no test fails too.
    count=$(sed -nE 's/^(✔ Test run with|Ran) ([0-9]+) test.*/\2/p' "${logs[index]}" | tail -n 1)
    if [ "${count:-0}" -eq 0 ] && [ "$status" -eq 0 ]; then status=1; fi
    passed=$((passed + ${count:-0}))
done
trap - EXIT
cat "${logs[@]}" >"$log"
grep -aE '^. Suite .* (passed|failed)|^✘|error:|Fatal|^. Test run|^(FAIL|ERROR): |^Ran ' "$log" || true
if [ "$status" -ne 0 ]; then
    # A process that crashed has said why long before its end, where the backtraces of all its threads stand.
    grep -aE -m 5 -B 3 -A 40 'crashed|Assertion failed|\.cpp:[0-9]+\)|retain count' "$log" || true
    tail -n 20 "${logs[@]}"
    echo "tests: failed with exit status $status; the full output is in $log" >&2
    exit 1
fi
print_stage_times
echo "$passed passed, 0 failed"
