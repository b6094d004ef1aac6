#!/usr/bin/env bash
# scale.sh ARGUMENT...: runs a drain or resume before the replica count goes from INSTALLED to WANTED.
set -euo pipefail

if [ "${INSTALLED:-}" = "${WANTED:?}" ] && ! carillon status; then
    echo "Skipping carillon $1 $2: the cluster is not healthy, and the replica count stays at $WANTED."
    exit 0
fi
exec carillon "$@"
