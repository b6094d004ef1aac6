#!/usr/bin/env bash
# Tests the Helm chart on a real single-node Kubernetes, which runs in namespaces of its own.
#
#     Deploy/kubernetes.sh short      lint, install, helm test, publish, rolling restart
#     Deploy/kubernetes.sh all        also scaling, production values, backups, outages, bad upgrades and alerts
#     Deploy/kubernetes.sh NAME...    the named scenarios of Tests/System/Kubernetes/scenarios.py
#
# Uses CARILLON_BINARY, or builds a release. With PREVIOUS_CARILLON, the upgrade from the previous chart starts with
# that binary. Installs its tools from Debian and, with micromamba, from conda-forge.
# Exits with status 77 if this machine cannot run Kubernetes. The logs of the last run are in .build/kubernetes/run/log.
if [ -n "${CARILLON_BINARY:-}" ]; then CARILLON_BINARY=$(realpath -e "$CARILLON_BINARY") || exit 66; fi
if [ -n "${PREVIOUS_CARILLON:-}" ]; then PREVIOUS_CARILLON=$(realpath -e "$PREVIOUS_CARILLON") || exit 66; fi
source "$(dirname "${BASH_SOURCE[0]}")/install.sh"

if [[ $# -eq 0 || $1 == -* ]]; then
    echo "usage: Deploy/kubernetes.sh short|all|NAME..." >&2
    exit 64
fi
tools=$PWD/.build/kubernetes/tools
work=$PWD/.build/kubernetes/run
pins=(kubernetes-server=1.34.3 kubernetes-node=1.34.3 kubernetes-client=1.34.3 kubernetes-helm=4.2.0 etcd=3.4.16
    coredns=1.8.4)

skip() { # REASON
    echo "skipped: kubernetes: $*"
    exit 77
}

stage "tools"
need_packages python3 python3-yaml
if [ "$(cat "$tools/pins" 2>/dev/null)" != "${pins[*]}" ]; then
    command -v micromamba >/dev/null || skip "micromamba is needed to install Kubernetes from conda-forge"
    echo "conda-forge packages to install into .build/kubernetes/tools: ${pins[*]}"
    rm -rf "$tools"
    micromamba create --yes --quiet --prefix "$tools" --override-channels --channel conda-forge "${pins[@]}"
    echo "${pins[*]}" >"$tools/pins"
fi
if [ -z "${CARILLON_BINARY:-}" ]; then
    Deploy/build.sh
    CARILLON_BINARY=$PWD/.build/release/carillon
fi
export CARILLON_BINARY PATH="$tools/bin:$PATH" PYTHONDONTWRITEBYTECODE=1 PYTHONUNBUFFERED=1

stage "chart: lint, templates and release files"
/usr/bin/python3 Tests/System/Kubernetes/test_templates.py
/usr/bin/python3 Tests/System/Deploy/test_release.py

[ "$(id -u)" -eq 0 ] || skip "namespaces and mounts need root"
unshare --mount --net --pid --cgroup --fork true 2>/dev/null || skip "cannot create namespaces on this host"
[ -w /sys/fs/cgroup/memory/cgroup.procs ] || skip "the test cluster needs a writable cgroup v1 hierarchy"

stage "Kubernetes"
command -v containerd >/dev/null || need_packages containerd runc # Docker brings its own, which these would replace
need_packages containernetworking-plugins iptables iproute2 catatonit openssl ca-certificates curl jq
if [ "$*" != short ] && [ ! -x "$tools/bin/prometheus" ]; then
    # Debian builds it without Kubernetes discovery.
    echo "conda-forge package to install into .build/kubernetes/tools: prometheus"
    micromamba install --yes --quiet --prefix "$tools" --override-channels --channel conda-forge prometheus=2.34.0
fi
rm -rf "$work"
mkdir -p "$work"
Tests/System/Kubernetes/cluster.sh "$work" "$CARILLON_BINARY" \
    /usr/bin/python3 Tests/System/Kubernetes/scenarios.py "$work" "$@"
stage "done"
