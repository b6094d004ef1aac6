#!/usr/bin/env bash
# Lints and type-checks the Python and TypeScript clients, builds their packages into .build/libraries/packages,
# installs those outside the checkout, and tests them against real nodes. It also lints the GitHub workflows.
# Arguments go to unittest, such as `-k Failover`, or `-p 'bench_*.py'` for the benchmark. CARILLON_BINARY names a
# program that is built already.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"
source Tests/System/Clients/tools.sh

carillon=${CARILLON_BINARY:-}
if [ -z "$carillon" ]; then build_release; fi
CARILLON_BINARY=$(realpath "$carillon")
export CARILLON_BINARY
checkout=$PWD
packages="$libraries/packages"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

stage "tools"
need_packages git openssl curl jq
need_typescript
command -v biome >/dev/null || need_conda biome 'biome=2.4'
command -v actionlint >/dev/null || need_conda actionlint 'actionlint=1.7'
mapfile -t dependencies < <(python_dependencies)
need_environment python "${dependencies[@]}"
need_environment tools 'ruff>=0.17,<0.18' 'mypy>=2.5,<2.6' 'flit_core>=3.11,<5'
python="$libraries/python/bin/python"
tools="$libraries/tools/bin"
pip() { "$tools/pip" "$1" --quiet --disable-pip-version-check --no-index --no-build-isolation --no-deps "${@:2}"; }

stage "lint"
"$tools/ruff" check --quiet --extend-select E501 Sources/Clients/Python Tests/System/Clients
"$tools/mypy" --strict --python-executable "$python" --cache-dir "$libraries/mypy" Sources/Clients/Python/carillon
(cd Sources/Clients/TypeScript && biome ci --error-on-warnings . "$checkout"/Tests/System/Clients/*.[cm][jt]s)
actionlint .github/workflows/*.yml

stage "build"
rm -rf "$packages"
mkdir -p "$packages" "$work/repository/Sources/Clients" "$work/app"
cp -r Sources/Clients/{Python,TypeScript} "$work/repository/Sources/Clients"
for client in "$work"/repository/Sources/Clients/*; do cp LICENSE "$client"; done
pip wheel --wheel-dir "$packages" "$work/repository/Sources/Clients/Python"
export npm_config_offline=true npm_config_update_notifier=false npm_config_cache="$work/npm"
(cd "$work/repository/Sources/Clients/TypeScript" && npm pack --loglevel error --pack-destination "$packages")

stage "install outside the checkout"
cd "$work/app"
pip install --target from-wheel "$packages"/*.whl
# A repository of its own, so that uncommitted changes are tested too.
git -C "$work/repository" init --quiet
git -C "$work/repository" add .
git -C "$work/repository" -c user.name=test -c user.email=test@example.com commit --quiet --no-gpg-sign --message test
pip install --target from-git "git+file://$work/repository#subdirectory=Sources/Clients/Python"
diff -r --exclude __pycache__ from-wheel/carillon from-git/carillon
echo '{"private": true}' >package.json
npm install --loglevel error --no-audit --no-fund "$packages"/*.tgz
cp "$checkout"/Tests/System/Clients/{usage.py,*.[cm][jt]s} .
# Programs that were written against the previous release must still pass the type checkers.
for program in "$checkout"/Tests/Fixtures/releases/*/usage.{py,mts}; do
    release=$(basename "$(dirname "$program")")
    cp "$program" "usage_${release//./_}.${program##*.}"
done
export PYTHONPATH="$PWD/from-wheel:$PYTHONPATH" CLIENT_BRIDGE="$PWD/bridge.mjs"
"$tools/mypy" --strict --python-executable "$python" --cache-dir "$libraries/mypy-usage" usage*.py
tsc --strict --noEmit --module node16 --target es2022 --lib es2022 usage*.mts
tsc --strict --noEmit --module node16 --target es2022 --lib es2022,dom usage.cts

stage "test"
node encoding.test.mjs
node calls.test.mjs
"$python" -W error::RuntimeWarning -m unittest discover --start-directory "$checkout/Tests/System/Clients" "$@"
stage "done: $(cd "$packages" && echo *)"
