#!/usr/bin/env bash
# Installs what is missing, builds Carillon and shows a real match going through it. With --release, it builds
# the optimized program, which takes four times as long. Other arguments go to `carillon demo`.
source "$(dirname "${BASH_SOURCE[0]}")/install.sh"

wants_release=false
arguments=()
for argument in "$@"; do
    if [ "$argument" = --release ]; then wants_release=true; else arguments+=("$argument"); fi
done

stage "packages"
need_swift
need_packages "${build_packages[@]}"
if $wants_release || has_current_release; then
    stage "release build"
    build_release
    stage "demo"
else
    stage "build without optimization"
    build_unoptimized
    stage "demo, on an unoptimized build; Deploy/demo.sh --release shows the real speed"
fi
exec "$carillon" demo "${arguments[@]}"
