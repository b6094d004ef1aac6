#!/usr/bin/env bash
# Upgrades three nodes from a binary of 0.8 during a match, and rolls one back on the way.
# CARILLON_BINARY names the new program, otherwise a release build is made.
old="$(realpath -e "${1:?usage: upgrade.sh OLD_BINARY}")" || exit 2
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"

need_packages "${build_packages[@]}" gcc openssl python3
if [ -z "${CARILLON_BINARY:-}" ]; then
    need_swift
    build_release
fi
exec python3 -B Tests/Benchmarks/MatchDay/rolling_upgrade.py "$old" "${CARILLON_BINARY:-$carillon}"
