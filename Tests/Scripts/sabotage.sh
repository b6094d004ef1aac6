#!/usr/bin/env bash
# Shows that the demo's checks can fail: runs it with each named fault, and expects exit status 1.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

if [ -z "${CARILLON_BINARY:-}" ]; then Deploy/build.sh; fi
for fault in "$@"; do
    status=0
    "${CARILLON_BINARY:-.build/release/carillon}" demo --plain --seconds 15 --sabotage "$fault" || status=$?
    if [ "$status" -ne 1 ]; then
        echo "demo --sabotage $fault ended with $status instead of 1: its checks cannot fail" >&2
        exit 1
    fi
done
