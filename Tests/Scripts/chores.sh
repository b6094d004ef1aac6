#!/usr/bin/env bash
# Plays an operator's chores on three containers under traffic (Tests/System/Deploy/chores.py, which gets the
# arguments). Uses CARILLON_BINARY, or builds a release. Exits with status 77 if this machine cannot run containers.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"

need_python
pip install --quiet --disable-pip-version-check httpx sniffio # for the Python client
PYTHONPATH=$PWD/Sources/Clients/Python exec Deploy/containers.sh --run python3 Tests/System/Deploy/chores.py "$@"
