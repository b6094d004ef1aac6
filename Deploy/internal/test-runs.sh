# shellcheck shell=bash
# Sourced by test.sh: runs groups of tests side by side, and reports their progress and results.

declare -A test_runs=()     # the process of each group that still runs
declare -A test_statuses=() # the exit status of each group that has ended
tests_passed=0

start_tests() { # NAME COMMAND...: runs in the background, with a time limit in case a test hangs
    timeout 2400 "${@:2}" >".build/tests-$1.log" 2>&1 &
    test_runs[$1]=$!
    trap 'kill "${test_runs[@]}" 2>/dev/null || true' EXIT
}

# A status must be taken soon: the tests use up all process ids within minutes, and bash forgets a job's status when
# another of its children gets the same id.
collect_ended_tests() {
    local name
    for name in "${!test_runs[@]}"; do
        if kill -0 "${test_runs[$name]}" 2>/dev/null; then continue; fi
        test_statuses[$name]=0
        wait "${test_runs[$name]}" || test_statuses[$name]=$?
        unset "test_runs[$name]"
    done
}

show_test_progress() { # until all groups have ended
    local name count tick=0
    while sleep 1; do
        collect_ended_tests
        if [ ${#test_runs[@]} -eq 0 ]; then return; fi
        if ((++tick % 20)); then continue; fi
        count=$(for name in "${!test_runs[@]}" "${!test_statuses[@]}"; do cat ".build/tests-$name.log"; done |
            grep -acP '^✔ Test (?!run with)| \.\.\. ok$') || true
        echo "$count tests have passed; still running: ${!test_runs[*]}"
    done
}

finish_tests() { # waits for all groups, and exits if one has failed
    local name log count status failed=()
    show_test_progress
    for name in "${!test_statuses[@]}"; do
        log=".build/tests-$name.log" status=${test_statuses[$name]}
        count=$(sed -nE 's/^(✔ Test run with|Ran) ([0-9]+) test.*/\2/p' "$log" | tail -n 1)
        # A run that found no test fails too.
        if [ "$status" -ne 0 ] || [ "${count:-0}" -eq 0 ]; then failed+=("$log"); fi
        tests_passed=$((tests_passed + ${count:-0}))
        grep -aE '^✘|error: |Fatal|Test run with|^(FAIL|ERROR): |^Ran ' "$log" | sed "s/^/$name: /" || true
    done
    trap - EXIT
    test_statuses=()
    if [ ${#failed[@]} -eq 0 ]; then return; fi
    # A process that crashed has said why long before its end, where the backtraces of all its threads stand.
    grep -ahE -m 5 -B 3 -A 40 'crashed|Assertion failed|\.cpp:[0-9]+\)|retain count' "${failed[@]}" || true
    tail -n 40 "${failed[@]}"
    echo "tests: failed; the full output is in ${failed[*]}" >&2
    exit 1
}

print_test_count() { echo "$tests_passed passed, 0 failed"; }
