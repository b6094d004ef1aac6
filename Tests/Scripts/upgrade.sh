#!/usr/bin/env bash
# Upgrades three nodes from the binary of the previous release twice, and rolls one back on the way: first while every
# call of that release is compared with what it did before, and then during a match.
# CARILLON_BINARY names the new program, otherwise a release build is made.
old="$(realpath -e "${1:?usage: upgrade.sh OLD_BINARY}")" || exit 2
previous=0.10
if [[ "$("$old" --version)" != *" $previous."* ]]; then
    echo "$old is not Carillon $previous, the only release from which nodes can be upgraded one at a time." >&2
    exit 2
fi
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"

need_packages "${build_packages[@]}" gcc openssl python3 python3-venv
need_python
if [ -z "${CARILLON_BINARY:-}" ]; then
    need_swift
    build_release
fi
new=${CARILLON_BINARY:-$carillon}

status=0
stage "every call, through old and new nodes"
python3 -B Tests/System/Compatibility/upgrade_calls.py "$old" "$new" || status=1
stage "a match"
python3 -B Tests/Benchmarks/MatchDay/rolling_upgrade.py "$old" "$new" || status=1
exit "$status"
