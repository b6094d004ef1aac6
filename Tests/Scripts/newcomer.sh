# Sourced by the scripts that need a running node: one with the APNs simulator, as `carillon init` makes it for a
# newcomer, in a directory of its own that is removed at the end.

home=$(mktemp -d)
children=()
address=http://127.0.0.1:7781

leave() {
    for child in "${children[@]}"; do kill "$child" 2>/dev/null || true; done
    wait
    rm -rf "$home"
}
trap leave EXIT

new_cluster() { # sets `token` to that of a backend, and CARILLON_CONFIG for all commands
    export CARILLON_CONFIG="$home/cluster.toml"
    "$carillon" init >"$home/init.log" 2>&1 </dev/null || { cat "$home/init.log" >&2; exit 1; }
    token=$(cat "$home/data/token")
    export token
}

start_node() { # and sets `node` to its process; returns when it takes callers
    "$carillon" node >>"$home/node.log" 2>&1 &
    node=$!
    children+=("$node")
    curl --silent --fail --retry 50 --retry-delay 1 --retry-all-errors --output /dev/null \
        http://127.0.0.1:7791/ready || {
        tail -n 20 "$home/node.log" >&2
        exit 1
    }
}
