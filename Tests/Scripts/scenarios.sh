#!/usr/bin/env bash
# The long tests, which `soak.sh --scenarios` runs. They take hours, so a failure does not stop the others, and the run
# ends with each part's result. Arguments name parts, such as `faults chores`; all without any.
# CARILLON_BINARY names the program, otherwise a release is built.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"

all_parts=(seeds names dependents search faults sickness sabotage busy-demo load setup credentials libraries guides api
    generated habits phone-check kubernetes containers chores package)

run_part() { # NAME
    case $1 in
    seeds)
        CARILLON_SEEDS=300 CARILLON_KILLS=27 Deploy/test.sh \
            --filter 'ConsensusWorldTests|HandoffWorldTests|SubscriberTests|KillTests|SimulationTests'
        "$CARILLON_BINARY" simulate --seeds 9..16 --nodes 3
        "$CARILLON_BINARY" simulate --seeds 3..4 --nodes 5
        ;;
    names) # One run for each seed, because three years outlast the time limit of a run.
        for seed in 1 2 3; do CARILLON_DAYS=365 CARILLON_COMMUTES=$seed Deploy/test.sh --filter theLastRunOfAName; done
        ;;
    dependents) python3 Tests/Mobile/Kit/dependent.py ;;
    search)
        Deploy/site.sh
        need_packages nodejs
        node Tests/System/Site/search.mjs
        ;;
    faults) Deploy/faults.sh ;;
    sickness) Deploy/faults.sh sickness ;;
    sabotage) Tests/Scripts/sabotage.sh drop-last reorder double-ring ;;
    busy-demo) Tests/Scripts/busy-demo.sh ;;
    load) python3 -m unittest discover -s Tests/System/Load ;;
    setup) python3 -m unittest discover -s Tests/System/Setup ;;
    credentials) Tests/Scripts/credentials.sh ;;
    libraries)
        Tests/Scripts/libraries.sh -p 'bench_*.py'
        CARILLON_ROUNDS=120 Tests/Scripts/libraries.sh -p test_pytest_plugin.py
        ;;
    guides) Tests/Scripts/released-guides.sh ;;
    api) Tests/Scripts/api.sh ;;
    generated) Tests/Scripts/generated.sh java ruby php ;;
    habits) CARILLON_SCRIPT_COMMANDS=200 python3 Tests/System/Apps/test_producer_habits.py ;;
    phone-check) Tests/Scripts/sample.sh check_in_real_time ;;
    kubernetes) Deploy/kubernetes.sh all ;;
    containers) Deploy/containers.sh --all ;;
    chores) Tests/Scripts/chores.sh ;;
    package) Tests/Scripts/package.sh ;;
    esac
}

# These exit with 77, and say why, on a machine that cannot run them.
needs_namespaces() { [[ $1 =~ ^(kubernetes|containers|chores|package)$ ]]; }

if [ $# -eq 0 ]; then set -- "${all_parts[@]}"; fi
for part in "$@"; do
    if ! printf '%s\n' "${all_parts[@]}" | grep -xF -- "$part" >/dev/null; then
        echo "There is no part named '$part'. The parts are: ${all_parts[*]}" >&2
        exit 64
    fi
done

need_swift
need_packages "${build_packages[@]}" "${test_packages[@]}"
need_python
if [ -z "${CARILLON_BINARY:-}" ]; then build_release; fi
CARILLON_BINARY=$(realpath "${CARILLON_BINARY:-$carillon}")
export CARILLON_BINARY

results=()
failures=0
for part in "$@"; do
    stage "scenarios: $part"
    begun=$SECONDS
    # In a condition, such as `run_part || …`, the shell would go on after the part's first failed command.
    set +e
    (
        set -e
        run_part "$part"
    )
    status=$?
    set -e
    if [ "$status" -eq 0 ]; then
        result=passed
    elif [ "$status" -eq 77 ] && needs_namespaces "$part"; then
        result=skipped
    else
        result=FAILED failures=$((failures + 1))
    fi
    results+=("$(printf '%-8s %6d s  %s' "$result" $((SECONDS - begun)) "$part")")
done

stage "scenarios: $failures of $# failed"
printf '%s\n' "${results[@]}"
[ "$failures" -eq 0 ]
