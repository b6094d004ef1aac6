#!/usr/bin/env bash
# Does what the tutorials and Docs/Recipes.md say, word by word and without a container (Tests/System/Guides/play.py).
# Arguments are pages, all without any. CARILLON_BINARY names a program that is built already.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"

need_packages python3 openssl curl jq
carillon=${CARILLON_BINARY:-}
if [ -z "$carillon" ]; then build_release; fi
PATH="$(dirname "$carillon"):$PATH"
export PATH
source Tests/System/Clients/tools.sh
use_clients_from_source
if [ $# -eq 0 ]; then set -- tutorials Docs/{Guides/Cluster,Put,Recipes,Troubleshooting,Backup}.md; fi

for page in "$@"; do
    stage "$page"
    python3 Tests/System/Guides/play.py "$page"
done
stage "done"
