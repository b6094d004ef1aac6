# Sourced by the build and test scripts: finds out what is missing, says so, installs it.
# Needs apt and Swift 6.3. Use no package name that changes between Debian releases.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
# The Python tests import Tests/harness.
export PYTHONPATH="$PWD/Tests${PYTHONPATH:+:$PYTHONPATH}"

# what the Swift toolchain itself needs to compile and link
toolchain_packages=(binutils g++ libc6-dev libcurl4-openssl-dev libedit2 libncurses-dev libsqlite3-dev libxml2-dev
    tzdata zlib1g-dev)
# libraries that Carillon is built on: sockets, HTTP/2, TLS, disk, configuration files, HTTP/1.1, gzip
build_packages=(libzmq3-dev libnghttp2-dev libssl-dev libsqlite3-dev libtomlplusplus-dev libjemalloc-dev
    libmicrohttpd-dev zlib1g-dev libcurl4-openssl-dev)
# what the tests talk to besides: a Python producer and independent HTTP/2 programs
test_packages=(python3 python3-venv sqlite3 curl nghttp2-client nghttp2-server iproute2 nftables tinyproxy-bin zsh fish
    xz-utils jq)
# producers and APNs clients of others, for the tests
python_packages=('pyzmq>=26,<28' 'aioapns>=4,<5' 'h2>=4.1,<5' 'standardwebhooks>=1,<2' 'pyjwt[crypto]>=2.8,<3')
# the other languages of Docs/Clients, which clients.sh skips if they are missing
example_packages=(nodejs default-jdk-headless php-cli golang-go)
# what the benchmarks compare with
bench_packages=(nghttp2-client rapidjson-dev)
# Redis and a worker in Go, which `carillon-bench goals` compares with; it skips those comparisons without them
goal_packages=(redis-server golang-go golang-golang-x-net-dev golang-github-gomodule-redigo-dev)
# containers and network namespaces; crun does not run on machines with both versions of cgroups, runc does
container_packages=(podman runc netavark aardvark-dns nftables iptables conmon catatonit iproute2 mmdebstrap
    python3-venv)

# Swift suites without real deadlines, whose tests can run in parallel
pure_suites='^(Activities|API|Cards|CardStory|Cluster|Codes|Decoder|Delivery|Gateway|'
pure_suites+='LiveActivity|Pages|Pipeline|Simulated(APNs|Cluster|FCM)|Tidy|Wire)Tests\.'

source Deploy/stages.sh
source Deploy/compile.sh

as_root() {
    if [ "$(id -u)" -eq 0 ]; then "$@"; else sudo "$@"; fi
}

need_swift() {
    local version
    need_apt
    if ! command -v swift >/dev/null; then
        echo "swift is not on the PATH. Install a Swift 6.3 toolchain from swift.org, then run this again." >&2
        exit 69
    fi
    # A toolchain cannot tell its version while it lacks its own libraries.
    swift --version >/dev/null 2>&1 || need_packages "${toolchain_packages[@]}"
    version=$(swift --version 2>&1 | sed -nE 's/.*Swift version ([0-9]+\.[0-9]+(\.[0-9]+)?).*/\1/p') || true
    case $version in
    6.3 | 6.3.*) echo "Swift $version" ;;
    '' | [0-5].* | 6.[0-2] | 6.[0-2].*)
        echo "Carillon needs Swift 6.3, but $(command -v swift) is ${version:-not working}." \
            "Install 6.3 from swift.org, or run Carillon in a container: Deploy/start.sh" >&2
        exit 69
        ;;
    *) echo "warning: Swift $version is untested. If the build fails, install Swift 6.3 from swift.org." >&2 ;;
    esac
    need_packages "${toolchain_packages[@]}"
}

need_apt() {
    if ! command -v dpkg-query >/dev/null || ! command -v apt-get >/dev/null; then
        echo "This script needs Debian or Ubuntu. Elsewhere, as on a Mac, run Carillon in a container:" \
            "Deploy/start.sh" >&2
        exit 69
    fi
}

# apt's own DPkg::Lock::Timeout covers only one of its three locks.
run_apt() { # ARGUMENT...: apt-get, which waits for up to 30 minutes while another program holds one of its locks
    local errors status deadline=''
    while true; do
        status=0
        errors=$(as_root env LC_ALL=C DEBIAN_FRONTEND=noninteractive apt-get -qq "$@" 2>&1 >/dev/null) || status=$?
        if [ "$status" -eq 0 ] || [[ $errors != *'Could not get lock'* ]]; then break; fi
        if [ -z "$deadline" ]; then
            deadline=$((SECONDS + 1800))
            echo "Waiting up to 30 minutes for apt's lock $(sed -n 's/^E: Could not get lock //p' <<<"$errors")" >&2
        elif [ "$SECONDS" -ge "$deadline" ]; then
            errors+=$'\n'"apt is still locked. Run this again when that process has finished."
            break
        fi
        sleep 2
    done
    if [ -n "$errors" ]; then echo "$errors" >&2; fi
    return "$status"
}

need_packages() { # NAME...: installs the Debian packages that are missing
    local missing=() name
    need_apt
    for name in "$@"; do
        if ! dpkg-query -W -f '${Status}' "$name" 2>/dev/null | grep -q 'ok installed'; then missing+=("$name"); fi
    done
    if [ ${#missing[@]} -eq 0 ]; then
        echo "Debian packages: already installed ($*)"
        return
    fi
    echo "Debian packages to install: ${missing[*]}"
    run_apt update
    run_apt install -y --no-install-recommends "${missing[@]}"
}

need_python() { # a private environment under .build, so that nothing of the machine's Python changes
    local home=.build/python
    if ! "$home/bin/python" -c 'import zmq, aioapns, h2, jwt, cryptography, standardwebhooks' 2>/dev/null; then
        echo "Python packages to install into $home: ${python_packages[*]}"
        /usr/bin/python3 -m venv "$home"
        "$home/bin/pip" install --quiet --disable-pip-version-check "${python_packages[@]}"
    fi
    PATH="$PWD/$home/bin:$PATH"
    export PATH
}

need_promtool() { # of Debian's package prometheus, without the server that the package would start
    local home="$PWD/.build/promtool"
    if ! command -v promtool >/dev/null && [ ! -x "$home/usr/bin/promtool" ]; then
        echo "Debian package to unpack into .build/promtool: prometheus"
        mkdir -p "$home"
        (
            cd "$home"
            apt-get download -qq prometheus 2>/dev/null ||
                { run_apt update && apt-get download -qq prometheus; }
            # Later releases have it in a package of its own.
            if [[ $(dpkg-deb --contents prometheus_*.deb) != *./usr/bin/promtool* ]]; then
                rm prometheus_*.deb
                apt-get download -qq promtool
            fi
            dpkg-deb --fsys-tarfile prom*.deb | tar -x ./usr/bin/promtool
            rm prom*.deb
        )
    fi
    PATH="$PATH:$home/usr/bin"
    export PATH
}

need_nginx() { # of Debian's package, without the server that the package would start
    local home="$PWD/.build/nginx"
    PATH="$PATH:/usr/sbin:$home/usr/sbin"
    export PATH
    if command -v nginx >/dev/null; then return; fi
    echo "Debian package to unpack into .build/nginx: nginx"
    mkdir -p "$home"
    (
        cd "$home"
        apt-get download -qq nginx 2>/dev/null || { run_apt update && apt-get download -qq nginx; }
        dpkg-deb --fsys-tarfile nginx_*.deb | tar -x ./usr/sbin/nginx
        rm nginx_*.deb
    )
}

need_haproxy() { # of Debian's package, without the server that the package would start
    local home="$PWD/.build/haproxy"
    PATH="$PATH:/usr/sbin:$home/usr/sbin"
    export PATH
    if haproxy -v >/dev/null 2>&1; then return; fi
    echo "Debian package to unpack into .build/haproxy: haproxy"
    mkdir -p "$home"
    (
        cd "$home"
        run_apt update
        apt-get download -qq haproxy
        run_apt satisfy -y --no-install-recommends "$(dpkg-deb --field haproxy_*.deb Depends)"
        dpkg-deb --fsys-tarfile haproxy_*.deb | tar -x ./usr/sbin/haproxy
        rm haproxy_*.deb
    )
}

need_helm() { # from the PATH, or else from conda-forge, because Debian does not package it
    PATH="$PATH:$PWD/.build/helm/bin"
    export PATH
    if command -v helm >/dev/null; then return; fi
    if ! command -v micromamba >/dev/null; then
        echo "helm is not on the PATH. Install Helm or micromamba, then run this again." >&2
        exit 69
    fi
    echo "conda-forge package to install into .build/helm: kubernetes-helm"
    micromamba create --quiet --yes --prefix "$PWD/.build/helm" --channel conda-forge kubernetes-helm=4.2.0
}

need_compose() { # podman-compose in a private environment under .build
    compose=.build/python-compose/bin/podman-compose
    if ! "$compose" --version >/dev/null 2>&1; then
        echo "Python package to install into .build/python-compose: podman-compose"
        /usr/bin/python3 -m venv .build/python-compose
        .build/python-compose/bin/pip install --quiet --disable-pip-version-check 'podman-compose>=1.5,<2'
    fi
    compose="$PWD/$compose"
}
