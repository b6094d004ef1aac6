#!/usr/bin/env bash
# Runs the scenarios of Tests/System/EndToEndTests/Faults: real nodes are killed, frozen, cut off, wiped, come and go
# while events are published to 10,000 keys. Arguments are names of scenarios, like `killOwner`, or `sickness`: what is
# alive and yet sick, connections to APNs, clocks, disks and the network between nodes. Without arguments those run that
# lose a node, and with `short` only `killOwner`, under less load.
# Ends with a table: the fault, whether every promise was kept, after how
# many seconds every destination had a new state, and what `carillon status` said meanwhile.
# CARILLON_BINARY names the program, otherwise a release build is made. Cuts need root: network namespaces; where there
# are none, the scenarios that cut are left out when all were wanted, and a line that begins with `skipped:` says so.
source "$(dirname "${BASH_SOURCE[0]}")/install.sh"

stage "packages"
need_swift
need_packages "${build_packages[@]}" "${test_packages[@]}"
stage "build"
build_tests
if [ -z "${CARILLON_BINARY:-}" ]; then
    build_release
    export CARILLON_BINARY="$carillon"
fi

can_cut() { # whether this machine lets us make a network of our own
    local space=carillon-probe-$$
    ip netns add "$space" 2>/dev/null || return 1
    ip netns exec "$space" nft list ruleset >/dev/null 2>&1
    local status=$?
    ip netns del "$space"
    return "$status"
}

skipped=
cuts=()
mode=${1:-}
if [ "${1:-}" = short ]; then
    set -- killOwner
elif [ "${1:-}" = sickness ]; then
    set -- errorsOnFirst refusalsOnFirst silenceOnFirst crawlOnFirst outage refusedKey refusedTopic errorsOnManagement \
        lostResponses cutConnections unknownRefusals lostChannel clockAhead clockBehind freezeOwner fullDisk \
        readOnlyDisk hangingDisk slowDisks keptLog restoredBackup replace endlessExpiry
    cuts=(networkGap missingLink)
elif [ $# -eq 0 ]; then
    set -- killOwner killCoordinator killReplica freezeOwner emptyDisk restartAll join leave
    cuts=(partition oneWayPartition cutFromPeers cutFromAPNs)
fi
if [ ${#cuts[@]} -gt 0 ]; then
    if can_cut; then
        set -- "$@" "${cuts[@]}"
    else
        skipped="skipped: faults: ${cuts[*]}: no network namespace can be made here, which takes root and nftables"
    fi
fi
wanted=$#
stage "faults: $*"
log=.build/faults.log
: >"$log"
failed=()
table=
for name in "$@"; do
    # A slow machine falls minutes behind at the usual 10,000 events a second, so the short run publishes less.
    load=()
    case "$mode $name" in
    "short kill"*)
        load=(CARILLON_FAULT_KEYS="${CARILLON_FAULT_KEYS:-2000}" CARILLON_FAULT_RATE="${CARILLON_FAULT_RATE:-2000}")
        ;;
    esac
    if env "${load[@]}" CARILLON_FAULTS="$name" \
        swift test --build-system native --skip-build --filter 'EndToEnd/FaultTests' \
        >"$log.one" 2>&1; then
        table+=$(grep -a '^row: ' "$log.one" | head -n 1 | cut -c6-)$'\n'
    else
        failed+=("$name")
        table+="| $name | NO | | see $log |"$'\n'
    fi
    cat "$log.one" >>"$log"
done
rm -f "$log.one"
grep -aE '^faults: events' "$log" | head -n 1 || true
grep -aE '^faults: ' "$log" | grep -av '^faults: events' || true
grep -aE '^✘|error:' "$log" | cut -c1-300 | head -n 40 || true
passed=$(grep -acE '^✔ Test run with [1-9][0-9]* test' "$log" || true)
printf '\n| fault | guarantees held | seconds | status output |\n|---|---|---|---|\n%s\n' "$table"
if [ "$mode" = sickness ]; then
    cat <<'END'
Shown by tests: disks of most voters lost: ClusterRecoverTests; stuck shards: StuckShardTests; old directories of one
node and of all: DirectoryTests; machines that are paused: freezeOwner; activities with more tokens than a queue holds:
OfferQueueTests; channels of other systems, and lost answers to creates: ChannelTests; extremes of every field:
ExtremeTests; tokens that cross with their 410: TokenLifeTests. All together, on seeds: Tests/Scripts/soak.sh.
END
fi
if [ ${#failed[@]} -gt 0 ] || [ "$passed" -ne "$wanted" ]; then
    echo "faults: ${failed[*]:-no test ran}; full output in $log" >&2
    exit 1
fi
stage "done"
[ -z "$skipped" ] || echo "$skipped"
echo "$(grep -acE '^row: ' "$log") scenarios passed"
