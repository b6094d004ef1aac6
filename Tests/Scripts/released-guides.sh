#!/usr/bin/env bash
# Follows the unchanged guides of earlier releases with today's server and clients. They mostly wait, so they run side
# by side, each in a network namespace of its own. Arguments are pages or one release's `tutorials` folder, all without
# any. CARILLON_BINARY names a program that is built already.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"
source Tests/System/Clients/tools.sh

need_packages python3 openssl curl jq iproute2
carillon=${CARILLON_BINARY:-}
if [ -z "$carillon" ]; then build_release; fi
PATH="$(dirname "$(realpath "$carillon")"):$PATH"
use_clients_from_source

play_tutorials() { # FOLDER
    for page in tutorials "$1/Docs/Recipes.md"; do CARILLON_PAGES=$1 python3 Tests/System/Guides/play.py "$page"; done
}
if [ $# -eq 1 ] && [ -d "$1" ]; then
    play_tutorials "$1"
    exit
elif [ $# -eq 0 ]; then
    # From 0.6 on, the tutorials share a node. While they equal today's, guides.sh plays them already.
    for pages in Tests/Fixtures/releases/*/tutorials; do
        if (cd "$pages" && find . -type f -exec sha256sum {} +) | sha256sum --check --status; then continue; fi
        play_tutorials "$pages"
    done
    set -- Tests/Fixtures/releases/*/guides/*.md
fi

isolate=(unshare --net)
if [ "$(id -u)" -ne 0 ]; then isolate+=(--map-root-user); fi
follow() { # PAGE
    "${isolate[@]}" sh -c 'ip link set lo up && exec "$@"' sh \
        python3 Tests/System/Compatibility/follow_guide.py "$1" && return
    echo "$1 no longer works." >&2
    return 1
}

# In a flight, an hour lasts a second and a renewal has 2.5 s to spare, so it runs alone.
flights=()
pids=()
for page in "$@"; do
    if [[ $page == */Flight.md ]]; then
        flights+=("$page")
    else
        follow "$page" &
        pids+=($!)
    fi
done
status=0
for pid in "${pids[@]}"; do wait "$pid" || status=1; done
for page in "${flights[@]}"; do follow "$page" || status=1; done
exit "$status"
