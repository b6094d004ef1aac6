#!/usr/bin/env bash
# Rotates and revokes the credentials of three nodes. Arguments go to unittest, as in -k Rotation.
# CARILLON_BINARY names a program that is built already.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"
source Tests/System/Clients/tools.sh

if [ -z "${CARILLON_BINARY:-}" ]; then build_release; fi
export CARILLON_BINARY="${CARILLON_BINARY:-$PWD/.build/release/carillon}"
need_environment credentials httpx pyzmq standardwebhooks
PYTHONPATH="Sources/Clients/Python:$PYTHONPATH" \
    .build/libraries/credentials/bin/python -m unittest discover -s Tests/System/Credentials "$@"
