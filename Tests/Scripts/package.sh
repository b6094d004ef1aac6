#!/usr/bin/env bash
# Installs the .deb on a bare Debian that has neither Swift nor the checkout, and sends it a first update.
# Then checks the systemd unit, the completions, a reinstall and a purge. Needs root; exits with 77 without it.
#
#     Tests/Scripts/package.sh              package CARILLON_BINARY, or a release build of this checkout
#     Tests/Scripts/package.sh --git URL    build from a fresh clone, which is deleted before the test
# shellcheck disable=SC2016 # mmdebstrap runs its hooks with the root directory as $1
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"

if [[ $# -ne 0 && ($# -ne 2 || $1 != --git) ]]; then
    echo "usage: Tests/Scripts/package.sh [--git URL]" >&2
    exit 64
fi
if ! unshare --mount --net --pid --fork true 2>/dev/null; then
    echo "skipped: package: cannot create namespaces; run as root"
    exit 77
fi
need_packages mmdebstrap iproute2 systemd git
mkdir -p .build
work=$(mktemp -d "$PWD/.build/package-test.XXXXXX")
trap 'rm -rf --one-file-system "$work"' EXIT
bare="$work/debian"

in_debian() { # COMMAND...: with loopback as its only network; its processes end with it
    timeout 300 unshare --net sh -c 'ip link set lo up && exec "$@"' - \
        unshare --pid --fork --kill-child --mount-proc --root "$bare" env -i PATH=/usr/sbin:/usr/bin "$@"
}

if [ $# -eq 2 ]; then
    stage "build from $2"
    git clone --quiet -- "$2" "$work/clone"
    env -u CARILLON_BINARY "$work/clone/Deploy/package.sh" deb
    cp "$work"/clone/.build/packages/carillon_*.deb "$work/carillon.deb"
    rm -rf "$work/clone"
else
    Deploy/package.sh deb
    cp .build/packages/carillon_*.deb "$work/carillon.deb"
fi

stage "install on a bare Debian"
apt_install='APT_CONFIG=$MMDEBSTRAP_APT_CONFIG apt-get -o DPkg::Chroot-Directory="$1" install -y >/dev/null'
# curl comes last, so that its libraries cannot hide a missing dependency.
PACKAGE="$work/carillon.deb" unshare --mount mmdebstrap --variant=minbase --quiet --dpkgopt=force-unsafe-io \
    --customize-hook='install -m 644 "$PACKAGE" "$1/carillon.deb"' \
    --customize-hook="$apt_install"' "$1/carillon.deb"' \
    --customize-hook='chroot "$1" /usr/bin/carillon --version' \
    --customize-hook="$apt_install curl" \
    "$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)" "$bare"

stage "the curl that carillon init prints"
in_debian runuser -u carillon -- bash -euo pipefail <<'EOF'
cd /etc/carillon
carillon init </dev/null >/tmp/init.log 2>&1
carillon node >/tmp/node.log 2>&1 </dev/null &
trap 'tail -n 20 /tmp/node.log >&2' ERR
curl --silent --fail --retry 60 --retry-delay 1 --retry-all-errors --output /dev/null http://127.0.0.1:7791/ready
sed -n '/^ *carillon apns-simulator add/,/^$/p' /tmp/init.log | bash -e
until carillon apns-simulator control '{"command":"phones"}' | grep 'Reds v Blues'; do
    [ "$SECONDS" -lt 120 ]
    sleep 0.1
done
kill $!
wait $!
EOF

stage "systemd unit"
unit="$bare/usr/lib/systemd/system/carillon.service"
complaints=$(systemd-analyze verify --root "$bare" --recursive-errors=no --man=no "$unit" 2>&1) || complaints+=" failed"
if [ -n "$complaints" ]; then
    echo "systemd-analyze verify: $complaints" >&2
    exit 1
fi
systemd-analyze security --offline=yes --threshold=20 "$unit" | tail -n 1

stage "completions, reinstall and purge"
in_debian bash -eu <<'EOF'
trap 'echo "failed: $BASH_COMMAND" >&2' ERR
source /usr/share/bash-completion/completions/carillon
complete -p carillon
grep -q '^#compdef carillon' /usr/share/zsh/vendor-completions/_carillon
grep -q '^complete ' /usr/share/fish/vendor_completions.d/carillon.fish
sha256sum /etc/carillon/cluster.toml /var/lib/carillon/{token,n1/node.sqlite} >/tmp/kept
dpkg --install /carillon.deb </dev/null
dpkg --purge carillon </dev/null
[ ! -e /usr/bin/carillon ]
sha256sum --check /tmp/kept
EOF
stage "done"
