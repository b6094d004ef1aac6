#!/usr/bin/env bash
# Runs the HTTP clients of Docs/Clients against a node and the simulator: each whose language is there publishes an
# event, one more while the node is killed, and another when it is back; then it has to say why an old one is refused.
# Languages are not installed. CARILLON_BINARY names a program that is built already.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"

carillon=${CARILLON_BINARY:-}
if [ -z "$carillon" ]; then build_release; fi

source Tests/Scripts/newcomer.sh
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

publish() { # CALL REVISION [FIRST]: starts every client with a call; FIRST is an address to try before the node's
    local name program
    clients=()
    for name in "${names[@]}"; do
        case $name in
        python3) program=(python3 Docs/Clients/publish.py) ;;
        node) program=(node Docs/Clients/publish.mjs) ;;
        java) program=(java Docs/Clients/Publish.java) ;;
        php) program=(php -d display_errors=stderr Docs/Clients/publish.php) ;;
        go) program=("$home/publish") ;;
        esac
        # The files are emptied here, so that `await` cannot find what the last run wrote.
        : >"$home/$name.out" 2>"$home/$name.err"
        "${program[@]}" "${3:+$3,}$address" "$1" "cricket/activities/match%2F$name" \
            "{\"run\":7,\"revision\":$2,\"state\":{\"home\":$2,\"away\":0}}" \
            >"$home/$name.out" 2>"$home/$name.err" &
        clients+=($!)
        children+=($!)
    done
}

stage "a node with the simulator"
new_cluster
export TOKEN=$token # as the clients want it
start_node

stage "clients"
names=() left_out=()
for name in python3 node java php go; do
    if command -v "$name" >/dev/null; then names+=("$name"); else left_out+=("$name"); fi
done
# The first time Go compiles its library as well, which can take longer than a client may.
if command -v go >/dev/null; then CGO_ENABLED=0 go build -o "$home/publish" Docs/Clients/publish.go; fi
if [ ${#names[@]} -eq 0 ]; then
    echo "No client was tested because none of these languages is installed: ${left_out[*]}" >&2
    exit 1
fi
echo "run: ${names[*]}; skipped (language not installed): ${left_out[*]:-none}"
publish put 1 http://127.0.0.1:9 # Nobody listens there: a client has to go on to the next address.
await out '"copies":1'

stage "the node is killed"
kill -KILL "$node"
wait "$node" 2>/dev/null || true
publish put 2
await err 'trying again'
start_node
await out '"copies":1'
publish put 3
await out '"copies":1'

stage "an old event"
publish put 1
await err '409 .*CRL-P108'
for client in "${clients[@]}"; do
    if wait "$client"; then
        echo "A client exited successfully although its event was rejected." >&2
        exit 1
    fi
done
clients=()
for name in "${names[@]}"; do
    # Three versions: no event was stored twice, however often it was sent.
    ask "activities/match%2F$name/state" | grep -q '"version":3,.*"home":3' || {
        echo "$name: unexpected state after three events: $(ask "activities/match%2F$name/state")" >&2
        exit 1
    }
done
publish end 4
await out '"result":"ended"'
stage "done: ${#names[@]} clients (${names[*]})"
