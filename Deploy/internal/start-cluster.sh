# shellcheck shell=sh disable=SC2154
# Sourced by start.sh, whose variables it uses: runs a cluster on this machine.
#
# The node n1 has the single node's container name and volume, so that one grows in place. The volumes say how many
# nodes there are.

network=carillon-cluster
shared=/var/lib/carillon/shared
simulator=$name-simulator

container_of() { if [ "$1" -eq 1 ]; then echo "$name"; else echo "$name-n$1"; fi; }
volume_of() { if [ "$1" -eq 1 ]; then echo "$volume"; else echo "$volume-n$1"; fi; }
admin() { "$engine" exec "$name" carillon "$@"; }

runs_with() { # CONTAINER LABEL VALUE
    [ "$("$engine" container inspect --format "{{.State.Running}} {{index .Config.Labels \"carillon.$2\"}}" "$1" \
        2>/dev/null)" = "true $3" ]
}

own_containers() { "$engine" ps --all --filter "label=$label" --format '{{.Names}}' "$@"; }

remove_container() { # NAME
    own_containers | grep -qxF "$1" || return 0
    "$engine" stop -t 30 "$1" >/dev/null
    "$engine" rm "$1" >/dev/null
}

# After a switch to another app or environment, the former cluster keeps only its volumes.
remove_other_cluster() {
    for other in $(own_containers --filter label=carillon.cluster); do
        runs_with "$other" cluster "$volume" || remove_container "$other"
    done
}

choose_size() {
    former_nodes=1
    for existing in $("$engine" volume ls --quiet | sort); do
        case $existing in "$volume"-n[2-3]) former_nodes=3 ;; "$volume"-n[4-9]) former_nodes=${existing##*-n} ;; esac
    done
    nodes=${nodes:-$former_nodes}
    if [ "$nodes" -eq 1 ] && [ "$former_nodes" -gt 1 ]; then
        fail 64 "A cluster cannot shrink below three nodes. Docs/Hosting.md says how to start over."
    fi
}

# Every node needs the settings and credentials of n1, which may be a single node's own.
copy_setup() { # VOLUME NODE
    # shellcheck disable=SC2016
    container run --rm --network none --volume "$1:$shared" --entrypoint /bin/sh "$image" -ec '
        if [ -e "$2" ]; then cp -a "$2" "$0"; fi
        test -e cluster.toml || exit 0
        if [ "$1" != n1 ] && [ -e "$0/cluster.toml" ]; then exit 0; fi
        tar -c --exclude ./cluster.toml --exclude ./data/n1 --exclude ./data/simulator \
            --exclude "./data/keys/node/n1.*" --exclude "./given-keys.*" . | tar -xp -C "$0"
        sed "s/^\[node\.n1\]/[node.$1]/; s|data/n1|data/$1|; s/\"n1\"/\"$1\"/" cluster.toml >"$0/cluster.toml"
    ' "$shared" "$2" "$keys"
}

run_member() { # CONTAINER VOLUME ALIAS OPTION... IMAGE COMMAND...
    member=$1 member_volume=$2 alias=$3
    shift 3
    remove_container "$member"
    # shellcheck disable=SC2086
    container_on "$member_volume" run --detach --name "$member" --network "$network" --network-alias "$alias" \
        --label "$label=start.sh" --label "carillon.cluster=$volume" --label "carillon.setup=$setup" \
        --log-driver json-file --log-opt max-size=50m $variables "$@" >/dev/null
}

# A volume counts as a node, so one that never joined must not stay. None can join before n1.
abandon() { # NUMBER
    unused=$1
    if [ "$1" -eq 2 ]; then unused='2 3'; fi
    for each in $unused; do
        [ "$each" -gt "$former_nodes" ] || continue
        remove_container "$(container_of "$each")"
        "$engine" volume rm "$(volume_of "$each")" >/dev/null
    done
    fail 69 "n$1 did not start. If port 770$1, 777$1 or 778$1 is in use, free it and try again."
}

run_node() { # NUMBER OPTION...
    number=$1 peers=n1,n2,n3
    shift
    if [ "$number" -gt 1 ]; then copy_setup "$(volume_of "$number")" "n$number"; fi
    if [ "$number" -gt 3 ]; then peers=$peers,n$number; fi
    echo "Starting n$number."
    run_member "$(container_of "$number")" "$(volume_of "$number")" "n$number" --label "carillon.node=n$number" \
        --publish "127.0.0.1:770$number:7701" --publish "$phones_host:777$number:7771" \
        --publish "127.0.0.1:778$number:7781" --env "CARILLON_NAME=n$number" --env "CARILLON_PEERS=$peers" \
        --env "CARILLON_THIS_NODE_ADVERTISE_AS=producers=127.0.0.1:770$number" "$@" "$image" node --container ||
        abandon "$number"
}

await_node() { # NUMBER
    await_ready "$(container_of "$1")"
    remove_former_keys "$(container_of "$1")"
}

run_simulator() { # OPTION...
    copy_setup "$volume-apns" n1
    run_member "$simulator" "$volume-apns" simulator --env CARILLON_NAME=n1 --env CARILLON_PEERS=n1,n2,n3 \
        "$@" "$image" apns-simulator --container --watch
}

prepare_cluster() {
    "$engine" network inspect "$network" >/dev/null 2>&1 || "$engine" network create "$network" >/dev/null
    variables="$variables --volume=$volume-shared:$shared"
    for setting in "SECRET_FILE=$shared/secret" 'THIS_NODE_HTTP=tcp://*:7781' 'THIS_NODE_PHONES=tcp://*:7771'; do
        variables="$variables --env=CARILLON_$setting"
    done
    if [ -z "$key_file" ]; then
        for setting in SIMULATOR_STARTS_WITH_NODE=false "SIMULATOR_CONTROL_SOCKET=$shared/simulator.sock" \
            SIMULATOR_HOST=0.0.0.0 ENVIRONMENT_SIMULATOR_SEND_HOST=simulator \
            ENVIRONMENT_SIMULATOR_MANAGE_HOST=simulator NETWORK_NO_PROXY=simulator; do
            variables="$variables --env=CARILLON_$setting"
        done
    fi
    container run --rm --network none --volume "$volume-shared:$shared" --entrypoint /bin/sh "$image" \
        -ec "umask 077; test -s $shared/secret || openssl rand -hex 32 >$shared/secret; sync $shared/secret $shared"
}

# A change of size alone restarts nothing. Otherwise a file that an option names may have changed.
may_stay() { # CONTAINER
    [ "$nodes" -ne "$former_nodes" ] && runs_with "$1" setup "$setup"
}

start_nodes() { # OPTION...
    started='' outdated=''
    # Nodes that are to go must run too, to hand over their data.
    for index in 3 2 1 4 5 6 7 8 9; do
        [ "$index" -le "$nodes" ] || [ "$index" -le "$former_nodes" ] || break
        if ! runs_with "$(container_of "$index")" cluster "$volume"; then
            run_node "$index" "$@"
            started="$index $started"
        elif [ "$index" -le "$nodes" ] && ! may_stay "$(container_of "$index")"; then
            outdated="$index $outdated"
        fi
    done
    for index in $started; do await_node "$index"; done
    for index in $outdated; do
        run_node "$index" "$@"
        await_node "$index"
    done
}

remove_surplus_nodes() {
    [ "$nodes" -lt "$former_nodes" ] || return 0
    # shellcheck disable=SC2046
    admin node drain $(seq -f 'n%g' "$((nodes + 1))" "$former_nodes")
    for index in $(seq "$former_nodes" -1 "$((nodes + 1))"); do
        remove_container "$(container_of "$index")"
        "$engine" volume rm "$(volume_of "$index")" >/dev/null
        admin node remove "n$index" ||
            fail 69 "n$index is drained but still a member. Run: $engine exec $name carillon node remove n$index"
    done
}

start_cluster() { # OPTION...
    case " $* " in
    *" -p"* | *" --publish"[\ =]*) fail 64 "-p cannot be used with a cluster, since every node would get that port." ;;
    esac
    setup=$({
        "$engine" image inspect --format '{{.Id}}' "$image" 2>/dev/null || true
        echo "$volume $phones_host $team_id $key_id $key_file $fcm_key_file $*"
    } | cksum)
    prepare_cluster
    try_options --env CARILLON_NAME=n1 --env CARILLON_PEERS=n1,n2,n3 "$@"
    remove_other_cluster
    if [ -z "$key_file" ] && ! may_stay "$simulator"; then run_simulator "$@"; fi
    start_nodes "$@"
    remove_surplus_nodes
    admin rebalance --wait >/dev/null
}

print_nodes() {
    printf '\n  NODE  CONTAINER    HTTP  PHONES  ZEROMQ\n'
    for index in $(seq "$nodes"); do
        printf '  n%s    %-11s  778%s  777%s    770%s\n' "$index" "$(container_of "$index")" "$index" "$index" "$index"
    done
    printf '\nAny node serves every request. Docs/Guides/Cluster.md shows a failover.\n'
    if [ "$former_nodes" -eq 1 ] && [ -n "$was_running" ]; then
        echo "The key of n1 has changed, so ZeroMQ producers need a new carillon keys export."
    fi
}
