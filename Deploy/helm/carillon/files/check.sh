#!/usr/bin/env bash
# check.sh [NODE OPTION]...: fails if a node could not start with the mounted configuration and Secrets.
set -euo pipefail

# Argo CD runs this hook at its first sync too, before it has created the Secrets.
if [ -z "${INSTALLED:-}" ]; then exec carillon config check; fi
exec carillon node --check "$@"
