#!/usr/bin/env bash
# Builds the image from Deploy/Dockerfile, starts compose.yaml, and plays the demo on the containers: the owner
# of the match's channel is killed and started again on the way, and the demo's checks must hold. Then all containers
# are stopped and started again. Every node that comes back has a new address, and must be who it was.
#
# No registry is asked: base images are made here. `Deploy/containers.sh` puts the release
# build, or CARILLON_BINARY, into the build stage; `Deploy/containers.sh --compile` compiles it in the container.
# `--monitoring` also starts Prometheus and checks what it sees. `--image-only` stops after printing the size of the
# image. A single container, Deploy/start.sh and the tutorials come before the cluster; `--one-container` stops there.
# One tutorial runs on the cluster of Docs/Guides/Cluster.md. `--all` plays them all, there and on a single container,
# and adds three hosts and more tests of compose.yaml.
# `--run COMMAND...` only runs that beside the image, with the engine in ENGINE.
# Other arguments go to `carillon demo`.
#
# Everything runs in a network namespace without a way out, and podman's state lies in a mount namespace, so that
# nothing of the machine changes and nothing of an earlier run is seen. Ends with 77, and says why, where that cannot
# be. What the containers of the last run have logged is in .build/containers/logs.
source "$(dirname "${BASH_SOURCE[0]}")/install.sh"

compiles=0
image_only=0
one_container=0
profiles=()
all=0
while true; do
    case ${1:-} in
    --compile) compiles=1 ;;
    --image-only) image_only=1 ;;
    --one-container) one_container=1 ;;
    --all) all=1 ;;
    --monitoring) profiles=(--profile monitoring) ;;
    *) break ;;
    esac
    shift
done
space=carillon-$$
home="$PWD/.build/containers"
work="$home/$space"
spaces="$work/spaces"
run="/run/$space" # podman takes at most 50 characters here
network=carillon_default
nodes=(n1 n2 n3)
containers=("${nodes[@]}" simulator)
declare -A container=([n1]=carillon [n2]=carillon-n2 [n3]=carillon-n3 [simulator]=carillon_simulator_1
    [prometheus]=carillon_prometheus_1)
logs="$home/logs"

skip() { # REASON
    echo "skipped: containers: $*"
    exit 77
}

[ "$(id -u)" -eq 0 ] || skip "namespaces and mounts need root"
unshare --mount --net true 2>/dev/null || skip "cannot create namespaces on this host"

stage "packages"
need_packages "${container_packages[@]}" binutils
need_compose
need_python

in_space() { nsenter --mount="$spaces/mounts" --wdns="$PWD" "$@"; }
inside() { in_space nsenter --net="$spaces/net" "$@"; }
podman_here() { in_space podman --root "$work/root" --runroot "$run" "$@"; } # builds: apt needs the machine's network
pod() { inside timeout 120 podman --root "$work/root" --runroot "$run" "$@"; }

clean_up() {
    local status=$? name pid pids
    trap - EXIT
    set +e
    for name in "${containers[@]}"; do
        [ -e "$work/compose.log" ] || break
        pod logs "${container[$name]}" >"$logs/$name" 2>&1
        if [ "$status" -ne 0 ]; then
            echo "--- last log lines of $name; full logs in $logs"
            tail -n 25 "$logs/$name" | cut -c1-300
        fi
    done
    [ -n "${orders_reader:-}" ] && kill "$orders_reader" 2>/dev/null
    if [ -e "$spaces/net" ]; then
        pids=$(
            for name in "${containers[@]}"; do
                pod inspect --format '{{.State.Pid}}' "${container[$name]}" 2>/dev/null
            done
        )
        pod rm --all --force --time 0 >/dev/null 2>&1
        # The runtime has left a process behind before.
        for pid in $pids; do [ "$pid" -gt 1 ] && kill -9 "$pid" 2>/dev/null; done
    fi
    if [ -e "/run/netns/$space" ]; then
        ip netns pids "$space" | xargs -r kill -9 2>/dev/null
        ip netns del "$space"
    fi
    # What podman mounted goes with the namespace.
    umount -l "$spaces/net" "$spaces/mounts" "$spaces" 2>/dev/null
    rm -rf "$work" "$run"
    exit "$status"
}
trap clean_up EXIT

# MARK: A place of its own

mkdir -p "$work/bases" "$spaces" "$logs"
cat >"$work/containers.conf" <<EOF
[containers]
default_ulimits = ["nofile=16384:16384", "nproc=9000:9000"]
log_driver = "k8s-file"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
[network]
network_backend = "netavark"
EOF
export CONTAINERS_CONF="$work/containers.conf"

# Wherever its storage is, podman keeps networks, leases of addresses and the table of its name server at one place of
# the machine: names that an aborted run has left there would be answered with addresses that nobody has.
make_spaces() {
    local place
    mount --bind "$spaces" "$spaces"
    mount --make-private "$spaces"
    touch "$spaces/mounts" "$spaces/net"
    ip netns add "$space"
    mount --bind "/run/netns/$space" "$spaces/net"
    unshare --mount="$spaces/mounts" --propagation private true
    for place in /etc/containers/networks /run/containers /run/netns; do
        mkdir -p "$place"
        in_space mount -t tmpfs "$space" "$place"
    done
    inside ip link set lo up
    # Images are many small files: in memory, where there is enough, they are made faster and gone at once. A compiler
    # inside needs more.
    if [ "$compiles" -eq 0 ] && awk '/^MemAvailable:/ { exit $2 < 8e6 }' /proc/meminfo; then
        mkdir -p "$work/root"
        in_space mount -t tmpfs -o size=4g "$space" "$work/root"
    fi
}
make_spaces

# MARK: Images

debian_image() { # the shipped Dockerfile names it; here it is made from the packages of the distribution
    local tar="$home/debian-bookworm-slim.tar"
    if [ ! -s "$tar" ]; then
        # Without a mirror it takes the distribution's own, with updates and security. Caches and manuals stay out.
        mmdebstrap --variant=minbase --quiet --format=tar --customize-hook='rm -f "$1"/var/cache/apt/*.bin' \
            --dpkgopt='path-exclude=/usr/share/man/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
            bookworm "$tar.new"
        mv "$tar.new" "$tar"
    fi
    podman_here import --quiet "$tar" docker.io/library/debian:bookworm-slim >/dev/null
}

can_run() { # whether containers get a network here, and names
    local trouble
    trouble=$({
        pod network create probe && pod run --rm --name probe --network probe \
            docker.io/library/debian:bookworm-slim getent hosts probe
    } 2>&1 >/dev/null) || skip "podman cannot run containers on this host: $(tail -n 1 <<<"$trouble")"
    pod network rm probe >/dev/null
}

swift_image() { # stands in for docker.io/library/swift
    local toolchain
    if [ "$compiles" -eq 1 ]; then
        toolchain="$(dirname "$(dirname "$(readlink -f "$(command -v swift)")")")"
        cat >"$work/bases/Dockerfile" <<EOF
FROM docker.io/library/debian:bookworm-slim
RUN apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends \
    ca-certificates git ${toolchain_packages[*]} && rm -rf /var/lib/apt/lists/*
ENV PATH=$toolchain/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
EOF
        build_volumes=(--volume "$toolchain:$toolchain:ro")
    else
        # Its compiler hands over the program that was compiled outside, from the same sources with the same flags, and
        # that is stripped already.
        install -D -s "$carillon" "$work/bases/carillon"
        printf '#!/bin/sh\ncase "$*" in *--show-bin-path*) echo /compiled ;; esac\n' >"$work/bases/swift"
        printf '#!/bin/sh\n' >"$work/bases/strip"
        chmod 755 "$work/bases/swift" "$work/bases/strip"
        cat >"$work/bases/Dockerfile" <<EOF
FROM docker.io/library/debian:bookworm-slim
COPY carillon /compiled/carillon
COPY swift strip /usr/local/bin/
EOF
        build_volumes=()
    fi
    build_image docker.io/library/swift:6.3.1-bookworm "$work/bases/Dockerfile" "$work/bases"
}

prometheus_image() { # stands in for the image of Prometheus, with Debian's package
    cat >"$work/bases/Dockerfile" <<EOF
FROM docker.io/library/debian:bookworm-slim
RUN apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends prometheus
USER prometheus
ENTRYPOINT ["/usr/bin/prometheus"]
EOF
    export PROMETHEUS_IMAGE=localhost/prometheus:latest
    build_image "$PROMETHEUS_IMAGE" "$work/bases/Dockerfile" "$work/bases"
    containers+=(prometheus)
}

build_image() { # NAME DOCKERFILE CONTEXT
    podman_here build --quiet --format docker --isolation chroot --network host --pull-never \
        "${build_volumes[@]}" --tag "$1" --file "$2" "$3" >/dev/null
}

stage "base images: built locally, without a registry"
build_volumes=()
debian_image
can_run
if [ "$compiles" -eq 1 ]; then
    need_swift
elif [ -z "${CARILLON_BINARY:-}" ]; then
    stage "release build"
    need_swift
    need_packages "${build_packages[@]}"
    build_release
fi
carillon="${CARILLON_BINARY:-${carillon:-}}"
swift_image
if [ ${#profiles[@]} -gt 0 ]; then prometheus_image; fi
stage "image from Deploy/Dockerfile ($([ "$compiles" -eq 1 ] && echo compiled inside || echo prebuilt binary))"
build_image localhost/carillon:latest Deploy/Dockerfile .
podman_here images --filter dangling=false --format '{{.Repository}}:{{.Tag}} {{.Size}}'
if [ "$image_only" -eq 1 ]; then
    echo "compressed with gzip: $(podman_here save --quiet localhost/carillon:latest | gzip | wc -c) bytes"
    exit
fi

stage "a changed test leaves the image as it is"
mkdir -p "$work/context/Tests/Formats/WireTests"
cp -a .dockerignore Package.swift Sources Deploy LICENSE "$work/context"
echo changed >"$work/context/Tests/Formats/WireTests/Changed.swift"
build_image localhost/carillon:again Deploy/Dockerfile "$work/context"
if [ "$(podman_here image inspect --format '{{.Id}}' localhost/carillon:{latest,again} | sort -u | wc -l)" -ne 1 ]; then
    echo "containers: the image was built again" >&2
    exit 1
fi

# MARK: What is known of nodes

asked() { pod exec carillon /usr/local/bin/carillon "$@"; }
as_producer() { pod exec --interactive carillon /usr/local/bin/carillon "$@" --app cricket --as server; }
address() { pod inspect --format '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' "${container[$1]}"; }
since() { # MILLISECONDS: how long ago that was
    awk -v now="$(date +%s%3N)" -v then="$1" 'BEGIN { printf "%.1f s", (now - then) / 1000 }'
}

declare -A identities generations addresses
learn() { # remembers who the nodes are and where
    local name identity generation
    while read -r name identity generation; do
        identities[$name]=$identity
        generations[$name]=$generation
        addresses[$name]=$(address "$name")
    done < <(asked members -o json | python3 -c 'import json, sys
for member in json.load(sys.stdin): print(member["name"], member["id"], member["generation"])')
}

same_but_elsewhere() { # NAME...: have they started again as who they were, at other addresses?
    local name identity generation place
    local -A identity_before generation_before address_before
    for name in "$@"; do
        identity_before[$name]=${identities[$name]}
        generation_before[$name]=${generations[$name]}
        address_before[$name]=${addresses[$name]}
    done
    learn
    for name in "$@"; do
        identity=${identity_before[$name]} generation=${generation_before[$name]} place=${address_before[$name]}
        echo "$name: ${identities[$name]} at ${addresses[$name]} in generation ${generations[$name]};" \
            "was $identity at $place in $generation"
        if [ "${identities[$name]}" != "$identity" ]; then fail "$name has a different node ID"; fi
        if [ "${generations[$name]}" -le "$generation" ]; then fail "$name did not increment its generation"; fi
        if [ "${addresses[$name]}" = "$place" ]; then fail "$name kept its address, so no address change was tested"; fi
    done
}

fail() {
    echo "containers: $*" >&2
    exit 1
}

# MARK: One container

cat >"$work/podman" <<EOF
#!/bin/sh
exec nsenter --mount="$spaces/mounts" --wdns="$PWD" nsenter --net="\${HOST_NETWORK:-$spaces/net}" \
    podman --root "$work/root" --runroot "$run" "\$@"
EOF
chmod 755 "$work/podman"
beside() { ENGINE="$work/podman" COMPOSE="$compose" nsenter --net="$spaces/net" "$@"; }
if [ "${1:-}" = --run ]; then
    beside "${@:2}"
    exit
fi
stage "one container from Deploy/start.sh"
# The script's own build finds every layer of the image above, if it is in the same format.
BUILDAH_FORMAT=docker nsenter --net="$spaces/net" timeout 600 python3 Tests/System/Deploy/container.py "$work/podman"

stage "the tutorials, from a container with only Python, its client and curl"
mkdir "$work/reader"
"$(dirname "$compose")/pip" install --quiet --disable-pip-version-check --target "$work/reader/packages" \
    "$work/context/Sources/Clients/Python"
cat >"$work/reader/Dockerfile" <<EOF
FROM docker.io/library/debian:bookworm-slim
RUN apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends python3 curl
COPY packages /packages
ENV PYTHONPATH=/packages
EOF
build_image localhost/reader:latest "$work/reader/Dockerfile" "$work/reader"
play=(timeout 900 python3 Tests/System/Guides/play.py --engine "$work/podman"
    --image localhost/carillon:latest --reader localhost/reader:latest)
if [ "$one_container" -eq 1 ] || [ "$all" -eq 1 ]; then beside "${play[@]}" tutorials; fi
if [ "$one_container" -eq 1 ]; then exit; fi
if [ "$all" -eq 1 ]; then
    beside "${play[@]}" --cluster tutorials
    stage "one container on each host, and compose.yaml"
    beside timeout 900 python3 Tests/System/Deploy/clusters.py
else
    beside "${play[@]}" --cluster Docs/Guides/Delivery.md
fi

# MARK: The cluster

stage "cluster from compose.yaml"
# A bridge takes the lowest address of its ports unless it has one of its own: then every container that comes or goes
# can change it, and for most of a minute the others send their questions for names to nobody.
pod network create "$network" >/dev/null
pod run --detach --network "$network" --name keeper --entrypoint /bin/sleep localhost/carillon:latest 3600 >/dev/null
bridge=$(pod network inspect "$network" | python3 -c 'import json, sys
print(json.load(sys.stdin)[0]["network_interface"])')
inside ip link set "$bridge" address "$(inside ip -brief link show "$bridge" | awk '{ print $3 }')"
pod tag localhost/carillon:latest "$(awk '$1 == "image:" { print $2; exit }' compose.yaml)"
# The demo needs its schemas in the simulator, and an admin that every node knows. It plays hours in a minute, so an
# hourly allowance does not fit it. What is killed here must stay down until the demo wants it back.
cat >"$work/demo.yaml" <<EOF
services:
  simulator:
    command: [apns-simulator, --container, --schemas, /var/lib/carillon/match.json]
  n1: &node
    restart: "no"
    environment:
      CARILLON_EXTRA_CONFIG: 'admin.demo.apps = ["*"]'
      CARILLON_BUDGET_APP_PRIORITY_10_PER_HOUR: "0"
  n2: *node
  n3: *node
EOF
timeout 180 "$compose" --podman-path "$work/podman" --in-pod false -f compose.yaml -f "$work/demo.yaml" \
    "${profiles[@]}" up -d --no-build >"$work/compose.log" 2>&1 ||
    { cat "$work/compose.log"; fail "compose failed to start the cluster"; }
up=$(date +%s%3N)
pod ps --filter name=carillon --format '{{.Names}} {{.Status}}'

stage "nodes find each other by name"
asked status --exit-when-healthy --within 60s
echo "healthy $(since "$up") after the last container started"
asked members -o wide
learn
for name in "${nodes[@]}"; do
    user=$(pod exec "${container[$name]}" awk '/^Uid:/ { print $2 }' /proc/1/status)
    [ "$user" -eq 900 ] || fail "$name runs as user $user"
done
asked members -o json | python3 -c 'import json, sys
for member in json.load(sys.stdin):
    for place in ("control", "data"):
        host = member[place].removeprefix("tcp://").rpartition(":")[0]
        if host != member["name"]: sys.exit(member["name"] + " advertises " + member[place])
' || fail "a node advertises an address that its peers cannot use"
echo "every process runs as user 900; every node advertises its host name"
pod exec carillon grep -q "^PackageName: libzmq5" /usr/share/doc/carillon/contents.spdx ||
    fail "the image lacks its license or SBOM"
echo "the image has its license and SBOM"

if [ ${#profiles[@]} -gt 0 ]; then
    stage "Prometheus reads every node and evaluates the rules"
    is_monitored() {
        inside python3 -c 'import json, sys, http.client
def get(path):
    server = http.client.HTTPConnection(sys.argv[1], 9090, timeout=10)
    server.request("GET", "/api/v1/" + path)
    return json.load(server.getresponse())["data"]
targets = [target["health"] for target in get("targets")["activeTargets"]]
rules = [rule["health"] for group in get("rules")["groups"] for rule in group["rules"]]
print("targets:", *targets, "; rules that work:", rules.count("ok"), "of", len(rules))
sys.exit(targets != ["up"] * 3 or set(rules) != {"ok"})' "$(address prometheus)"
    }
    deadline=$((SECONDS + 120))
    until seen=$(is_monitored 2>&1); do
        [ "$SECONDS" -lt "$deadline" ] || fail "Prometheus: $seen"
        sleep 2
    done
    echo "$seen"
fi

# MARK: The demo

mkfifo -m 666 "$work/orders"
exec 3<>"$work/orders"
follow_orders() { # does what the demo asks for: `kill NAME`, `start NAME`
    local verb name
    while read -r verb name <&3; do
        case "$verb $name" in
        "kill n"[123])
            pod kill --signal KILL "${container[$name]}" >/dev/null
            echo "$name" >"$work/killed"
            # Its address goes to somebody else, so that it must come back with a new one.
            pod run --detach --network "$network" --name placeholder --entrypoint /bin/sleep \
                localhost/carillon:latest 600 >/dev/null
            ;;
        "start n"[123])
            pod start "${container[$name]}" >/dev/null
            date +%s%3N >"$work/started"
            # It is a whole member when it says itself that nothing is missing, and the others agree.
            asked status --exit-when-healthy --within 60s >/dev/null
            since "$(cat "$work/started")" >"$work/whole"
            ;;
        *) echo "unknown command: $verb $name" >&2 ;;
        esac
    done
}
follow_orders &
orders_reader=$!

stage "demo on the containers: the owner of the channel is killed"
asked keys new --role admin demo >/dev/null
for name in n2 n3; do
    pod exec carillon cat data/keys/admin/demo.key |
        pod exec --interactive "${container[$name]}" sh -c 'cat >data/keys/admin/demo.key'
done
for name in "${nodes[@]}"; do pod exec "${container[$name]}" carillon reload >/dev/null; done
# A node's own configuration names no other node, and the demo asks each.
cat >"$work/demo.toml" <<EOF
config_version = 1
cluster.voters = ["n1", "n2", "n3"]
keys = {directory = "/var/lib/carillon/single/data/keys", shared_node_key = "cluster"}
simulator.control_socket = "/var/lib/carillon/shared/simulator.sock"
admin.demo.apps = ["*"]
$(pod exec carillon sed -n '/^\[app\./,/^$/p' cluster.toml)
EOF
for name in "${nodes[@]}"; do
    printf '[node.%s]\ndata_dir = "%s"\n' "$name" "$name"
    printf '%s = "tcp://%s:%s"\n' producers "$name" 7701 control "$name" 7711 data "$name" 7721
done >>"$work/demo.toml"
chmod 644 "$work/demo.toml"
demo=(timeout 300 podman --root "$work/root" --runroot "$run" run --rm --network "$network"
    --volume carillon_node-1:/var/lib/carillon/single:ro --volume carillon_shared:/var/lib/carillon/shared
    --volume "$work/demo.toml:/demo.toml:ro" --volume "$work/orders:/orders"
    localhost/carillon:latest demo --config /demo.toml --existing --orders /orders --plain)
inside "${demo[@]}" "$@"

stage "the killed node keeps its identity at a new address"
asked status --exit-when-healthy --within 60s
same_but_elsewhere "$(cat "$work/killed")"
for ((tries = 0; tries < 300; tries++)); do
    [ ! -s "$work/whole" ] || break
    sleep 0.2
done
[ -s "$work/whole" ] || fail "the node did not fully rejoin"
echo "fully rejoined $(cat "$work/whole") after its container was started"

# MARK: All at once

stage "all containers stop and start again, all addresses change"
# The simulator forgets its devices and channels with that, which APNs does not: nodes must bear it all the same.
# It would reject all tokens of the demo's match, which is rightly unhealthy, so the match is removed first.
as_producer activity forget match/ipl-2024-final --yes </dev/null >/dev/null
stopping=$(date +%s%3N)
pod stop --time 30 carillon carillon-n2 carillon-n3 carillon_simulator_1 >/dev/null
echo "stopped in $(since "$stopping")"
# Those who stood last start first, so that no two of the old addresses are given out in the old order.
pod start carillon-n3 carillon_simulator_1 carillon-n2 carillon >/dev/null
up=$(date +%s%3N)
asked status --exit-when-healthy --within 60s
echo "healthy $(since "$up") after the last container started"
same_but_elsewhere "${nodes[@]}"
as_producer channel create match/again </dev/null >/dev/null
echo '{"aps":{"event":"update","content-state":{"ball":1}}}' | as_producer publish --channel match/again --important -
for ((tries = 0; ; tries++)); do
    outcome=$(as_producer get --channel match/again -o json </dev/null | grep -o 'apns_accepted' || true)
    [ -z "$outcome" ] || break
    [ "$tries" -lt 50 ] || fail "APNs did not get the event"
    sleep 0.2
done
echo "event delivered"
stage "done"
