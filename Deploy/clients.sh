#!/usr/bin/env bash
# Runs the HTTP clients of Docs/Clients against a node and the simulator: each whose language is there publishes an
# event, one more while the node is killed, and another when it is back; then it has to say why an old one is refused.
# Languages are not installed. CARILLON_BINARY names a program that is built already.
source "$(dirname "${BASH_SOURCE[0]}")/install.sh"

carillon=${CARILLON_BINARY:-}
if [ -z "$carillon" ]; then build_release; fi

source Deploy/newcomer.sh
clients=()

ask() { # PATH [OPTION...]: a request to the interface
    curl --silent --show-error --fail --header "Authorization: Bearer $token" "${@:2}" "$address/v1/apps/cricket/$1"
}

await() { # FILE TEXT: until every client has written it; 30 s, or until the client has ended
    local index name tries alive
    for index in "${!names[@]}"; do
        name=${names[index]} alive=yes
        for ((tries = 0; tries < 300; tries++)); do
            if grep -q "$2" "$home/$name.$1"; then continue 2; fi
            if [ -z "$alive" ]; then break; fi
            kill -0 "${clients[index]}" 2>/dev/null || alive='' # what it wrote last is looked at once more
            sleep 0.1
        done
        echo "$name did not write \"$2\":" >&2
        cat "$home/$name.out" "$home/$name.err" >&2
        exit 1
    done
}

publish() { # ID REVISION: gives every client an event
    local input
    for input in "${inputs[@]}"; do
        echo "$1 $2 {\"aps\":{\"event\":\"update\",\"content-state\":{\"home\":$2,\"away\":0}}}" >&"$input"
    done
}

stage "a node with the simulator"
new_cluster
export TOKEN=$token # as the clients want it
start_node

stage "clients"
names=() inputs=() left_out=()
run() { # NAME COMMAND...: starts a client whose language is there
    local name=$1 input
    if ! command -v "$2" >/dev/null; then
        left_out+=("$name")
        return
    fi
    ask "channels/match%2F$name" --request PUT --output /dev/null
    mkfifo "$home/$name.events"
    # The first address is nobody's: a client has to go on to the next.
    "${@:2}" "http://127.0.0.1:9,$address" "cricket/channels/match%2F$name" \
        <"$home/$name.events" >"$home/$name.out" 2>"$home/$name.err" &
    clients+=($!)
    children+=($!)
    exec {input}>"$home/$name.events"
    names+=("$name")
    inputs+=("$input")
}
run python python3 Docs/Clients/publish.py
run node node Docs/Clients/publish.mjs
run java java Docs/Clients/Publish.java
run php php Docs/Clients/publish.php
# The first time Go compiles its library as well, which can take longer than a client may.
if command -v go >/dev/null; then CGO_ENABLED=0 go build -o "$home/publish" Docs/Clients/publish.go; fi
run go "$home/publish"
if [ ${#names[@]} -eq 0 ]; then
    echo "None of these languages is there, so nothing was tried: ${left_out[*]}" >&2
    exit 1
fi
echo "run: ${names[*]}; left out, because the language is not there: ${left_out[*]:-none}"
publish one 1
await out '^one '

stage "the node is killed"
kill -KILL "$node"
wait "$node" 2>/dev/null || true
publish two 2
await err '^two again in'
start_node
await out '^two '
publish three 3
await out '^three '

stage "an old event"
publish late 1
for input in "${inputs[@]}"; do exec {input}>&-; done
await err '^late refused: 409 .*revision 1 is below 3.*CRL-P108'
for client in "${clients[@]}"; do
    if wait "$client"; then
        echo "A client ended as if nothing had been refused." >&2
        exit 1
    fi
done
clients=()
for name in "${names[@]}"; do
    # Three versions: no event was stored twice, however often it was sent.
    ask "channels/match%2F$name/state" | grep -q '"id":"three",.*"version":3,' || {
        echo "$name: this is not the state after three events: $(ask "channels/match%2F$name/state")" >&2
        exit 1
    }
done
stage "done: ${#names[@]} clients (${names[*]})"
