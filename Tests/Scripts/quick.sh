#!/usr/bin/env bash
# `Deploy/test.sh --quick [COMMIT]`: lints the files that differ from COMMIT (HEAD by default), builds what their
# nearest tests need, and runs those. affected.py chooses the tests.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"

base=${1:-HEAD}
if [ $# -gt 1 ] || ! git rev-parse --quiet --verify "$base^{commit}" >/dev/null; then
    echo "usage: Deploy/test.sh --quick [COMMIT]" >&2
    exit 64
fi
changed=$(git -c core.quotePath=false diff --name-only --no-renames "$base" && git ls-files --others --exclude-standard)
if [ -z "$changed" ]; then
    echo "No file differs from $base. To check the last commit, run: Deploy/test.sh --quick HEAD~"
    exit
fi
trap print_stage_times EXIT

stage "packages"
need_swift
need_packages "${build_packages[@]}" "${test_packages[@]}"
need_python

stage "lint"
files=()
swift=()
while IFS= read -r file; do
    if [ ! -f "$file" ]; then continue; fi
    files+=("$file")
    if [[ $file == *.swift ]]; then swift+=("$file"); fi
done <<<"$changed"
if [ ${#swift[@]} -gt 0 ]; then swift format lint --strict --parallel "${swift[@]}"; fi
if [ ${#files[@]} -gt 0 ]; then Tests/Scripts/lint.sh "${files[@]}"; fi

plan=$(CARILLON_FAST_TESTS=1 python3 Tests/Scripts/affected.py <<<"$changed")
suites=$(sed -n 's/^suite //p' <<<"$plan" | paste -sd ,)
echo "${plan:-No test is near these files.}"

# A change to a client leaves the server as it is, so a release build that is newer than all sources will do.
if grep -qE '^(python|script Tests/Scripts/|suite (CarillonKit|Command|EndToEnd)$)' <<<"$plan"; then
    if has_current_release; then
        export CARILLON_BINARY="$PWD/.build/release/carillon"
    else
        stage "build carillon"
        build_debug --product carillon
        export CARILLON_BINARY="$PWD/.build/debug/carillon"
    fi
fi

if [ -n "$suites" ]; then
    stage "build $suites"
    CARILLON_TESTS=$suites build_debug --product carillonPackageTests
    stage "test $suites"
    # Tests with real deadlines run one at a time (see test.sh).
    parallel=()
    for suite in ${suites//,/ }; do
        if ! [[ ${suite}Tests. =~ $pure_suites ]]; then parallel=(--no-parallel); fi
    done
    log=.build/tests-quick.log
    if ! .build/debug/carillonPackageTests.xctest --testing-library swift-testing "${parallel[@]}" >$log 2>&1; then
        grep -aE '^✘|^↳|Fatal|crashed' $log || tail -n 20 $log
        echo "tests: failed; the full output is in $log" >&2
        exit 1
    fi
    tail -n 1 $log
fi

while read -r kind command; do
    case $kind in
    python)
        stage "$command"
        python3 -m unittest discover --start-directory "${command%/*}" --pattern "${command##*/}" </dev/null
        ;;
    script)
        stage "$command"
        $command </dev/null
        ;;
    esac
done <<<"$plan"
