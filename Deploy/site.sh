#!/usr/bin/env bash
# Checks the links and anchors of every Markdown file, and builds the manual into a site in .build/site. Installs the
# generator if it is missing.
#   --check   only checks the links, and that the navigation has every page
#   --serve   then serves the site at http://127.0.0.1:8000
source "$(dirname "${BASH_SOURCE[0]}")/install.sh"
source Deploy/release/project.sh
if [ -n "${GITHUB_REPOSITORY:-}" ]; then repository_url=https://github.com/$GITHUB_REPOSITORY; fi

if [[ ! $* =~ ^(--check|--serve)?$ ]]; then
    echo "usage: Deploy/site.sh [--check | --serve]" >&2
    exit 64
fi

tools=.build/python-site
requirements=Deploy/site/requirements.txt
if ! cmp -s "$requirements" "$tools/requirements.txt"; then
    need_packages python3-venv
    echo "Python packages to install into $tools: $requirements"
    /usr/bin/python3 -m venv --clear "$tools"
    "$tools/bin/pip" install --quiet --disable-pip-version-check --no-compile --no-deps --requirement "$requirements"
    cp "$requirements" "$tools"
fi
export PYTHONPATH="$PWD/Deploy/site"

"$tools/bin/python" Deploy/site/links.py
rm -rf .build/site-pages
"$tools/bin/python" Deploy/site/pages.py .build/site-pages
if [ "${1:-}" = --check ]; then exit; fi

rm -rf .build/site
"$tools/bin/sphinx-build" --quiet --fail-on-warning --conf-dir Deploy/site --doctree-dir .build/site-pages/.doctrees \
    --define "sources_url=${repository_url:+$repository_url/blob/${GITHUB_SHA:-HEAD}}" .build/site-pages .build/site
echo "site: .build/site/index.html"
if [ "${1:-}" = --serve ]; then exec "$tools/bin/python" -m http.server --bind 127.0.0.1 --directory .build/site; fi
