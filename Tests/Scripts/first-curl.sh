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
export CARILLON_SIMULATOR_STRICT_PHONES=true
new_cluster
start_node

phones() {
    curl --silent --show-error --fail --user "eyes:$(cat "$home/data/console-password")" "$@" \
        "$address/console/phones"
}
activity() { curl --silent -H "Authorization: Bearer $token" "$address/v1/apps/cricket/activities/match%2F7"; }
await() { # a command, and a pattern for its output
    local deadline=$((SECONDS + 60))
    until [[ $($1) =~ $2 ]]; do
        if ((SECONDS > deadline)) || ! kill -0 "$node" 2>/dev/null; then
            echo "The output of $1 does not match $2. End of the node's log:" >&2
            tail -n 20 "$home/node.log" >&2
            exit 1
        fi
        sleep 0.1
    done
}

stage "add a phone"
phones --data "key=$(phones | sed -n 's/.*name="key" value="\([^"]*\)".*/\1/p')&do=add&app=cricket&user=anna"
await phones 'Follows no topic\.</p>'

stage "start, update, end"
example=$(sed -n '/^send() {/,/^```/{/^```/q;p}' README.md)
cd "$home"
PRODUCER_TOKEN=$token
for shown in '' 'live active.*<bdi>0</bdi>.*Kick-off' 'live active.*<bdi>1</bdi>.*Goal' 'live ended'; do
    eval "${example%%$'\n\n'*}" # the example's next paragraph
    example=${example#*$'\n\n'}
    await phones "$shown"
    # A person is slower than the phone. An alert that is sent before the phone has registered its token does not ring.
    if [[ $shown == *Kick-off ]]; then await activity '"kind":"update"'; fi
done

stage "the call that init suggests"
eval "$(sed -n '/TOKEN=/,/activities\/hello/p' init.log)"
await phones 'Hello: Your first card'

stage "done"
echo "from git clone to the phone: ${SECONDS} s, of which $((SECONDS - built)) s after the build"
