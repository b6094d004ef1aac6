# shellcheck shell=bash
# Sourced after Deploy/install.sh: installs what the Python and TypeScript clients need under .build/libraries.

libraries="$PWD/.build/libraries"

need_conda() { # COMMAND PACKAGE: for a tool that Debian does not package, or only in a version that is too old
    if [ ! -x "$libraries/$1/bin/$1" ]; then
        if ! command -v micromamba >/dev/null; then
            echo "$2 is needed. Install it on the PATH, or install micromamba, then run this again." >&2
            exit 69
        fi
        echo "conda-forge package to install into .build/libraries/$1: $2"
        micromamba create --quiet --yes --prefix "$libraries/$1" --channel conda-forge "$2"
    fi
    PATH="$libraries/$1/bin:$PATH"
}

need_typescript() {
    need_packages node-typescript
    if ! command -v npm >/dev/null || ! node -e 'process.exit(parseInt(process.versions.node) < 20 ? 1 : 0)'; then
        need_conda node 'nodejs>=20'
    fi
}

need_environment() { # NAME PACKAGE...: a Python environment, installed again if the list has changed
    local home="$libraries/$1"
    if [ "$(cat "$home/packages" 2>/dev/null)" = "${*:2}" ]; then return; fi
    echo "Python packages to install into .build/libraries/$1: ${*:2}"
    need_packages python3-venv
    /usr/bin/python3 -m venv --clear "$home"
    "$home/bin/pip" install --quiet --disable-pip-version-check "${@:2}"
    echo "${*:2}" >"$home/packages"
}

python_dependencies() { # prints what the Python client needs with all its extras, and what its tests run it in
    printf '%s\n' 'celery>=5.5,<6' 'django>=5.2,<6' 'gevent>=24.11' 'gunicorn>=23' 'pydantic>=2.8,<3'
    /usr/bin/python3 -c 'import sys, tomllib
project = tomllib.load(sys.stdin.buffer)["project"]
print(*project["dependencies"], *sum(project["optional-dependencies"].values(), []), sep="\n")' \
        <Sources/Clients/Python/pyproject.toml
}

use_clients_from_source() { # lets `python3`, and `node` in a new temporary directory, import the checkout's clients
    local dependencies source=Sources/Clients/TypeScript package="$libraries/node_modules/carillon-client"
    need_typescript
    mapfile -t dependencies < <(python_dependencies)
    need_environment python "${dependencies[@]}"
    if ! diff -r "$source/src" "$package/src" >/dev/null 2>&1; then
        rm -rf "$package"
        mkdir -p "$package"
        cp -r "$source"/{package,tsconfig,tsconfig.cjs}.json "$source/src" "$package"
        (cd "$package" && npm_config_update_notifier=false npm run --silent build) || { rm -rf "$package"; return 1; }
    fi
    scratch=$(mktemp -d)
    trap 'rm -rf "$scratch"' EXIT
    ln -s "$libraries/node_modules" "$scratch" # Node.js looks for packages in all parent directories.
    export PATH="$libraries/python/bin:$PATH" PYTHONPATH="$PWD/Sources/Clients/Python" TMPDIR="$scratch"
    unset PYTHONDONTWRITEBYTECODE # The guides start Python many times.
}
