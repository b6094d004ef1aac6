#!/usr/bin/env bash
# Checks the simulator's FCM formats with Google's firebase-admin. That library defaults to Google's hosts, so the test
# runs in a network namespace that has only loopback. CARILLON_BINARY names a program that is built already.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"

isolate=(unshare --net)
if ! "${isolate[@]}" true 2>/dev/null; then isolate+=(--map-root-user); fi
if ! "${isolate[@]}" true 2>/dev/null; then
    echo "skipped: firebase: cannot create a network namespace"
    exit 77
fi

need_packages python3-venv iproute2
python="$PWD/.build/python-firebase/bin/python"
# Pinned, because the test replaces private URLs of the library.
version=7.8.0
if ! "$python" -c "import firebase_admin; assert firebase_admin.__version__ == '$version'" 2>/dev/null; then
    echo "Python packages to install into .build/python-firebase: firebase-admin"
    /usr/bin/python3 -m venv .build/python-firebase
    "$python" -m pip install --quiet --disable-pip-version-check "firebase-admin==$version"
fi
carillon=${CARILLON_BINARY:-}
if [ -z "$carillon" ]; then build_release; fi

# Without the caller's environment, no proxy or Google credentials apply.
"${isolate[@]}" env -i PATH="$PATH:/usr/sbin:/sbin" LD_LIBRARY_PATH="${LD_LIBRARY_PATH:-}" CARILLON_BINARY="$carillon" \
    sh -c 'ip link set lo up && exec "$@"' sh "$python" Tests/Mobile/Firebase/test_firebase.py "$@"
