#!/usr/bin/env bash
# Runs clusters in virtual time on seeds that nobody has run: CI takes the same seeds every time, so that a change is
# judged by itself, and never finds what these do. Four seeds of five draw their plan and features, on three and five
# nodes in turn. The others take the plans that test cards, on five nodes.
# Prints a line for every broken seed that repeats it. Ends with 1 when there was one, or when a pair of features never
# met in 1,000 seeds or more.
#   --minutes N   how long (10 unless --seeds is given)
#   --seeds N     how many seeds
#   --first N     the first seed, to repeat a run; else it is new each time
#   --nodes N     every seed draws its plan and features on so many nodes. One node cannot fail over, but tests the
#                 cards and alerts in a fifth of the time
#   --stories N   instead, so many generated stories of phones and their cards; in a quarter, the backend polls
#   --incidents N instead, so many histories of mistakes, after which a correct backend must get its cards
#   --scenarios   instead, the long tests: more seeds, kills, a year of reused names, faults, sabotage, load,
#                 retention, earlier releases' guides, generated requests and clients, Kubernetes, chores, packaging,
#                 apps that depend on the package, the demo on a busy machine. Further arguments name parts.
# CARILLON_BINARY names the program, otherwise one with assertions is built.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"

if [ "${1:-}" = --scenarios ]; then exec Tests/Scripts/scenarios.sh "${@:2}"; fi

need_swift
need_packages "${build_packages[@]}" python3

minutes= seeds= nodes= first=$(($(date +%s) * 100000 + $$ % 100000))
if [[ $* =~ ^--stories\ [1-9][0-9]*$ ]]; then
    build_asserting carillonPackageTests
    polling=$(($2 / 4)) first_polling=$((first + 10 ** 15))
    stories="$first..$((first + $2 - polling - 1))"
    if ((polling)); then stories+=",$first_polling..$((first_polling + polling - 1))"; fi
    CARILLON_STORIES=$stories LD_PRELOAD=libjemalloc.so.2 \
        exec .build/stories/release/carillonPackageTests.xctest --testing-library swift-testing
fi
if [[ $* =~ ^--incidents\ [1-9][0-9]*$ ]]; then
    build_asserting carillonPackageTests
    CARILLON_INCIDENTS="$first..$((first + $2 - 1))" LD_PRELOAD=libjemalloc.so.2 \
        exec .build/stories/release/carillonPackageTests.xctest --testing-library swift-testing --filter IncidentTests
fi
while [ $# -gt 0 ]; do
    # Bash would read a leading zero as octal, and a range as an error that skips the loop below.
    if [[ ! "$1 ${2:-}" =~ ^(--(minutes|seeds|first)\ [1-9][0-9]{0,17}|--first\ 0|--nodes\ [1-9])$ ]]; then
        echo "usage: Tests/Scripts/soak.sh [--minutes N] [--seeds N] [--first N] [--nodes N]" \
            "| --stories N | --incidents N | --scenarios [PART...]" >&2
        exit 64
    fi
    case $1 in
    --minutes) minutes=$2 ;;
    --seeds) seeds=$2 ;;
    --first) first=$2 ;;
    --nodes) nodes=$2 ;;
    esac
    shift 2
done
[ -n "$minutes$seeds" ] || minutes=10

if [ -z "${CARILLON_BINARY:-}" ]; then
    build_asserting carillon
    CARILLON_BINARY=.build/stories/release/carillon
elif ! command -v "$CARILLON_BINARY" >/dev/null; then
    echo "CARILLON_BINARY is not a program: $CARILLON_BINARY. A relative path counts from the repository's root." >&2
    exit 66
fi

reports=$(mktemp -d)
trap 'rm -r "$reports"' EXIT
broken=0
run() { # FIRST LAST OPTION...: prints what is broken among these seeds
    local output status=0 seed
    output=$("$CARILLON_BINARY" simulate --seeds "$1..$2" "${@:3}" -o json 2>&1 >"$reports/latest") || status=$?
    if [ "$status" -le 1 ] && [ -s "$reports/latest" ]; then
        python3 Tests/Scripts/seed_reports.py violations "$reports/latest"
        mv "$reports/latest" "$reports/$1.json"
    elif [ "$1" -eq "$2" ]; then
        # The program itself has ended, and cannot say on which seed.
        echo "carillon simulate --seeds $1..$1 ${*:3}  exited with status $status: $(tail -n 1 <<<"$output")"
    else
        for ((seed = $1; seed <= $2; seed++)); do run "$seed" "$seed" "${@:3}" || true; done
    fi
    return "$status"
}

stage "soak: from seed $first"
begun=$SECONDS next=$first round=0
named_plans=(renewal lifecycle erasure transfer audiences futures polling channels volumes)
while [ -z "$minutes" ] || [ $((SECONDS - begun)) -lt $((minutes * 60)) ]; do
    count=10
    if [ -n "$seeds" ]; then
        left=$((first + seeds - next))
        [ "$left" -gt 0 ] || break
        [ "$left" -ge "$count" ] || count=$left
    fi
    options=(--nodes $((3 + round % 2 * 2)))
    if ((round % 5 == 4)); then options=(--nodes 5 --plan "${named_plans[round / 5 % ${#named_plans[@]}]}"); fi
    if [ -n "$nodes" ]; then options=(--nodes "$nodes"); fi
    run "$next" $((next + count - 1)) "${options[@]}" || broken=$((broken + 1))
    next=$((next + count)) round=$((round + 1))
done
stage "soak: $((next - first)) seeds, $([ "$broken" -eq 0 ] && echo "none" || echo "some") failed"
python3 Tests/Scripts/seed_reports.py pairs "$reports"
[ "$broken" -eq 0 ]
