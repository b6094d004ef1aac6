#!/usr/bin/env bash
# Follows the previous release's tutorials and recipes, unchanged, with today's server and clients.
# CARILLON_BINARY names a program that is built already.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"
source Tests/System/Clients/tools.sh

need_packages python3 openssl curl jq
carillon=${CARILLON_BINARY:-}
if [ -z "$carillon" ]; then build_release; fi
PATH="$(dirname "$(realpath "$carillon")"):$PATH"
use_clients_from_source

for pages in Tests/Fixtures/releases/*/tutorials; do
    for page in tutorials "$pages/Docs/Recipes.md"; do
        CARILLON_PAGES=$pages python3 Tests/System/Guides/play.py "$page"
    done
done
