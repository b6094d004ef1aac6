#!/usr/bin/env bash
# Generates clients from a node's /v1/openapi-backend.json with openapi-generator, and runs an order through each,
# unpatched (Tests/System/Generated). With Go, it also tests Docs/Examples/Go. It installs what the languages need.
# Arguments are go, java, ruby or php; all without any. CARILLON_BINARY names a program that is built already.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"
source Tests/System/Clients/tools.sh

if [ $# -eq 0 ]; then set -- go java ruby php; fi
packages=()
command -v javac >/dev/null || packages+=(default-jdk-headless)
for language in "$@"; do
    case $language in
    go) command -v go >/dev/null || packages+=(golang-go) ;;
    java) packages+=(libgeronimo-annotation-1.3-spec-java libjsr305-java libhttpmime-java) ;;
    ruby) packages+=(ruby ruby-typhoeus) ;;
    php) packages+=(php-cli php-guzzlehttp-guzzle php-mbstring) ;;
    *)
        echo "usage: Tests/Scripts/generated.sh [go] [java] [ruby] [php]" >&2
        exit 64
        ;;
    esac
done

carillon=${CARILLON_BINARY:-}
if [ -z "$carillon" ]; then build_release; fi

stage "tools"
if [ ${#packages[@]} -gt 0 ]; then need_packages "${packages[@]}"; fi
mapfile -t dependencies < <(python_dependencies)
need_environment python "${dependencies[@]}"
need_environment generator openapi-generator-cli==7.26.0
jars=("$libraries"/generator/lib/*/site-packages/openapi_generator_cli/openapi-generator.jar)

stage "generated clients: $*"
CARILLON_BINARY=$(realpath "$carillon") GENERATOR_JAR=${jars[0]} PYTHONPATH="$PWD/Sources/Clients/Python:$PYTHONPATH" \
    "$libraries/python/bin/python" Tests/System/Generated/orders.py "$@"
stage "done"
