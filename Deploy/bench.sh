#!/usr/bin/env bash
# Installs what is missing, builds Carillon and its benchmarks and runs them. Arguments go to
# `carillon-bench`, for example `goals`, `goals memory --scale 10` or `delivery -o json`. Without arguments all
# benchmarks run, which takes more than half an hour, and the table of goals comes last.
# `match-day`, `busy-day`, `growth`, `scale-out`, `transfer`, `android`, `timelines`, `polling`, `incident`, `apps`,
# `single-requests`, `corners`, `audiences`, `wake-ups` and `count` run only when named; see their --help. They use
# CARILLON_BINARY if it is set.
source "$(dirname "${BASH_SOURCE[0]}")/install.sh"

scripts='match-day|busy-day|growth|scale-out|transfer|android|timelines|polling|incident|apps|single-requests|count'
scripts+='|corners|audiences|wake-ups'
if [[ ${1:-} =~ ^($scripts)$ ]]; then
    need_packages "${build_packages[@]}" gcc nghttp2-client openssl python3 time
    if [[ $1 == match-day ]]; then need_nginx; fi
    if [[ $1 == audiences ]]; then need_packages "${goal_packages[@]}"; fi
    if [[ $1 =~ growth|scale-out|wake-ups ]]; then
        need_packages iproute2 nftables python3-venv
        need_python
        pip install --quiet --disable-pip-version-check httpx sniffio
        export PYTHONPATH+=":$PWD/Sources/Clients/Python"
    fi
    script=MatchDay/${1/-/_}.py
    if [[ $1 == count ]]; then
        need_packages valgrind binutils libc6-dev iproute2 util-linux
        script=Count/count.py
    fi
    if [[ -z ${CARILLON_BINARY:-} && " $* " != *" --help "* && " $* " != *" -h "* ]]; then
        need_swift
        build_release
        export CARILLON_BINARY="$carillon"
    fi
    exec python3 -B "Tests/Benchmarks/$script" "${@:2}"
fi

stage "packages"
need_swift
need_packages "${build_packages[@]}" "${bench_packages[@]}"
if [ "${1:-goals}" = goals ]; then
    need_packages "${goal_packages[@]}" || echo "Redis is not installed; skipping the Redis comparisons"
fi

stage "release build"
export CARILLON_BENCHMARKS=1
build_release
build_optimised carillon-bench
bench="$(dirname "$carillon")/carillon-bench"

if [ $# -gt 0 ]; then
    stage "$1"
    CARILLON_BINARY="$carillon" exec "$bench" "$@"
fi
failed=()
measure() {
    stage "$*"
    CARILLON_BINARY="$carillon" "$bench" "$@" || failed+=("$1")
}
for name in acks http delivery start payload transport batch mesh latency placement replicated; do measure "$name"; done
measure failover --kills 40 --ends 10
measure leases --election 600 --kills 20 --minutes 6
stage "storage"
directory="$(mktemp -d)"
"$bench" storage "$directory" || failed+=(storage)
rmdir "$directory"
measure goals
stage "done"
if [ ${#failed[@]} -gt 0 ]; then
    echo "goals missed or not run: ${failed[*]}" >&2
    exit 1
fi
