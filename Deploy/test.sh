#!/usr/bin/env bash
# Installs what is missing, compiles Carillon once, and tests every module and a real cluster.
#   --all              also builds the release, and runs the tests that need it and the long runs of seeds.
#                      It skips the first part if that has passed on exactly these files.
#   --release, --long  the two halves of that addition, which CI runs apart. Both come after a run without arguments.
#   --quick [COMMIT]   checks only what is near the changed files
# Other arguments select Swift tests, as in --filter Wire. Their nodes run CARILLON_BINARY, or the debug build.
source "$(dirname "${BASH_SOURCE[0]}")/install.sh"
source Deploy/internal/test-runs.sh

if [ "${1:-}" = --quick ]; then exec Tests/Scripts/quick.sh "${@:2}"; fi

# The tests of one process share a thread for each CPU, so a test with a real deadline can time out while it waits
# behind simulations. Such tests run one at a time in processes of their own. The rest get a lower priority.
bundle=("$PWD/.build/debug/carillonPackageTests.xctest" --testing-library swift-testing)
serial=("${bundle[@]}" --no-parallel)
computing=(nice env LD_PRELOAD=libjemalloc.so.2 "${bundle[@]}")
end_to_end='^EndToEndTests\.'
light_end_to_end="$end_to_end.*/(Access|Audit|Curl|Doctor|LintCommand|PythonClient|SchemaRefusal|TokenKind)Tests/"
node='^NodeTests\.'
kit='^CarillonKitTests\.'
long_seeds='^SimulatedClusterTests\.(SimulationTests/(?!promisesHoldThroughFaults)|'
long_seeds+='(Story|MutantHunt|Polling|Backends|PinnedSeed)Tests/)'
long_stories='^CardStoryTests\.CardStoryTests/'
passed_file=.build/tests-passed

fingerprint() { # of the files in the working tree
    git rev-parse HEAD
    git diff --binary HEAD | sha256sum
    git ls-files -z --others --exclude-standard | xargs -0 -r sha256sum
}

lint() {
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
}

test_debug_build() {
    local files
    files=$(fingerprint)
    rm -f "$passed_file"
    lint

    stage "debug build"
    build_tests

    stage "benchmarks and iOS kit: types"
    check_benchmarks
    python3 Tests/Mobile/Kit/check.py

    stage "tests"
    export CARILLON_BINARY="$PWD/.build/debug/carillon"
    start_tests programs "${serial[@]}" --filter "$light_end_to_end|$kit"
    start_tests node "${serial[@]}" --filter "$node"
    start_tests integration "${serial[@]}" --skip "$end_to_end|$node|$kit|$pure_suites"
    start_tests failover python3 -m unittest discover --verbose --start-directory Tests/System/Failover
    start_tests scripts python3 -m unittest discover --verbose --start-directory Tests/Scripts
    start_tests pure "${computing[@]}" --filter "$pure_suites" --skip "$long_seeds|$long_stories"
    finish_tests
    echo "$files" >"$passed_file"
}

start_release_tests() {
    need_haproxy

    stage "release build"
    build_release
    # A quick run may have left a bundle with only some suites.
    build_tests

    stage "tests of the release build"
    export CARILLON_BINARY="$PWD/.build/release/carillon"
    start_tests end-to-end "${serial[@]}" --filter "$end_to_end" --skip "$light_end_to_end"
    start_tests releases python3 Tests/System/Compatibility/test_releases.py --verbose
    start_tests network python3 -m unittest discover --verbose --start-directory Tests/System/Network
    start_tests apps python3 -m unittest discover --verbose --start-directory Tests/System/Apps
}

start_long_runs() {
    start_tests seeds "${computing[@]}" --filter "$long_seeds"
    # The stories use one thread. Among the seeds they would come last, and leave a CPU idle.
    start_tests stories "${computing[@]}" --filter "$long_stories"
}

stage "packages"
need_swift
need_packages "${build_packages[@]}" "${test_packages[@]}"
need_python
need_promtool

case "$*" in
'') test_debug_build ;;
--all)
    if [ "$(fingerprint)" = "$(cat "$passed_file" 2>/dev/null)" ]; then
        echo "The tests of the debug build have passed on these files."
    else
        test_debug_build
    fi
    start_release_tests
    start_long_runs
    finish_tests
    ;;
--release)
    start_release_tests
    finish_tests
    ;;
--long)
    stage "long runs of seeds and stories"
    start_long_runs
    finish_tests
    ;;
*)
    stage "debug build"
    build_tests
    stage "tests"
    export CARILLON_BINARY="${CARILLON_BINARY:-$PWD/.build/debug/carillon}"
    start_tests selected swift test --build-system native --skip-build --no-parallel "$@"
    finish_tests
    ;;
esac
print_stage_times
print_test_count
