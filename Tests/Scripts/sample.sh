#!/usr/bin/env bash
# Tests the sample in Docs/Examples: its backend and the phone check against nodes with simulated phones, its Xcode
# spec, and its formatting. Tests/Mobile/Kit/check.py type-checks its Swift.
# Arguments name files of Tests/Mobile/Sample, such as check_in_real_time.
# CARILLON_BINARY names a program that is built already.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"
source Tests/System/Clients/tools.sh

carillon=${CARILLON_BINARY:-}
if [ -z "$carillon" ]; then build_release; fi
CARILLON_BINARY=$(realpath "$carillon")
export CARILLON_BINARY PYTHONPATH="$PWD/Sources/Clients/Python:$PWD/Tests"

need_swift
mapfile -t dependencies < <(python_dependencies)
need_environment python "${dependencies[@]}"
need_packages python3-yaml

swift format lint --strict --recursive Docs/Examples/iOS
/usr/bin/python3 -m unittest discover --start-directory Tests/Mobile/Sample --pattern test_project.py

# These mostly wait for phones, so they run side by side.
pids=()
if [ $# -eq 0 ]; then set -- backend check_passes check_fails check_is_fair check_on_strict_phone; fi
for name in "$@"; do
    "$libraries/python/bin/python" -m unittest discover --start-directory Tests/Mobile/Sample \
        --pattern "test_$name.py" &
    pids+=($!)
done
status=0
for pid in "${pids[@]}"; do wait "$pid" || status=1; done
exit "$status"
