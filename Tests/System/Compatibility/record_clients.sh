#!/usr/bin/env bash
# Records the requests that a release's Python and TypeScript clients send, and takes them from git to do so.
source "$(dirname "${BASH_SOURCE[0]}")/../../../Deploy/install.sh"
source Tests/System/Clients/tools.sh

if [ $# -ne 2 ]; then
    echo "usage: Tests/System/Compatibility/record_clients.sh VERSION COMMIT" >&2
    exit 64
fi
recording="Tests/Fixtures/releases/$1/requests.ndjson"
if [ -e "$recording" ]; then
    echo "$recording exists already." >&2
    exit 1
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
need_typescript
mapfile -t dependencies < <(python_dependencies)
need_environment python "${dependencies[@]}"

git archive "$2:Sources/Clients" Python TypeScript | tar -x -C "$work"
(cd "$work/TypeScript" && npm_config_update_notifier=false npm run --silent prepack)
# A package can import itself by its name.
cp Tests/System/Clients/bridge.mjs "$work/TypeScript"
CLIENT_BRIDGE="$work/TypeScript/bridge.mjs" PYTHONPATH="$work/Python:$PYTHONPATH" \
    "$libraries/python/bin/python" Tests/System/Clients/sent_requests.py "$1" >"$work/requests"
mv "$work/requests" "$recording"
echo "$recording: $(wc -l <"$recording") calls"
