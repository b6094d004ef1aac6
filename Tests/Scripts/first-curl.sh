#!/usr/bin/env bash
# Does what README's first screen says, from `git clone` on, until a simulated phone shows what `curl` has sent, and
# says how long each step took. An argument is where to clone from; else it is this repository as it was committed last.
# CARILLON_BINARY names a program that is built already: then only the last steps are timed.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"
source Tests/Scripts/newcomer.sh

carillon=${CARILLON_BINARY:-}
if [ -z "$carillon" ]; then
    stage "git clone"
    git clone --quiet "${1:-$PWD}" "$home/clone"
    stage "packages and build"
    "$home/clone/Deploy/build.sh"
    carillon="$home/clone/.build/release/carillon"
fi
built=$SECONDS

stage "carillon init, carillon node"
new_cluster
start_node

stage "curl"
curl --silent --show-error --fail -H "Authorization: Bearer $token" -H "Idempotency-Key: goal-1" \
    --json '{"aps":{"event":"update","content-state":{"home":1,"away":0}}}' \
    "$address/v1/apps/cricket/channels/match%2F7/events"
deadline=$((SECONDS + 60))
until grep -m 1 'phone shows {"home":1,"away":0}' "$home/node.log"; do
    if ((SECONDS > deadline)) || ! kill -0 "$node" 2>/dev/null; then
        echo "No simulated phone received the event. End of the node's log:" >&2
        tail -n 20 "$home/node.log" >&2
        exit 1
    fi
    sleep 0.1
done

stage "done"
echo "from git clone to the phone: ${SECONDS} s, of which $((SECONDS - built)) s after the build"
