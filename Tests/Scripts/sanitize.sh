#!/usr/bin/env bash
# Runs all tests, and the nodes that they start, under a sanitizer: `sanitize.sh thread` or `address`. Further
# arguments go to `swift test`. Takes an hour or two. Ends with 1 when the sanitizer has reported anything; tests that
# wait for a slowed node may also fail without a report.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"

kind=${1:-thread}
case $kind in thread | address) ;; *)
    echo "usage: Tests/Scripts/sanitize.sh thread|address [swift test arguments]" >&2
    exit 64
    ;;
esac
shift || true

need_swift
need_packages "${build_packages[@]}" "${test_packages[@]}"
need_python
need_promtool
CARILLON_SANITIZER=$kind build_tests

# Reports go to files, because tests do not show what their nodes print. Leaks of the test runner are not ours.
reports=$PWD/.build/sanitizer
rm -rf "$reports" && mkdir "$reports"
export ASAN_OPTIONS=detect_leaks=0:quarantine_size_mb=4:log_path=$reports/address SWIFT_BACKTRACE=enable=no
export TSAN_OPTIONS=exitcode=0:suppressions=$PWD/Tests/Tools/thread-sanitizer.supp:log_path=$reports/thread
status=0
CARILLON_BINARY=$PWD/.build/debug/carillon swift test --build-system native --skip-build "$@" || status=$?
if grep -r SUMMARY "$reports"; then exit 1; fi
exit "$status"
