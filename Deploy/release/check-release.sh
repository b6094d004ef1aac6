#!/usr/bin/env bash
# Checks that this commit can be released, and prints `version=` and `image=` for the release workflow.
#
#     Deploy/release/check-release.sh [TAG]
source "$(dirname "${BASH_SOURCE[0]}")/../install.sh"
source Deploy/release/project.sh

status=0
refuse() { # MESSAGE
    echo "$1" >&2
    status=78
}
expect_line() { # FILE LINE
    grep -qxF -- "$2" <(sed 's/^ *//' "$1") || refuse "$1 is not at version $version: it lacks the line $2"
}

if [[ ! $REPOSITORY =~ ^[A-Za-z0-9-]+/[A-Za-z0-9._-]+$ ]]; then
    refuse "Set REPOSITORY in Deploy/release/project.env to OWNER/NAME."
elif [ "$REPOSITORY" != "${GITHUB_REPOSITORY:-$REPOSITORY}" ]; then
    refuse "REPOSITORY in Deploy/release/project.env is $REPOSITORY, but this repository is $GITHUB_REPOSITORY."
fi
if [[ ! $MAINTAINER =~ ^[^\<\>]+\ \<[^@\ ]+@[^@\ ]+\>$ ]]; then
    refuse "Set MAINTAINER in Deploy/release/project.env to NAME <EMAIL>."
fi

version=$(sed -nE 's/.* current.* = ProgramVersion\(([0-9]+), ([0-9]+), ([0-9]+)\)$/\1.\2.\3/p' \
    Sources/Formats/Wire/Mesh/ProgramVersion.swift)
if [ "${1:-v$version}" != "v$version" ]; then refuse "The tag is $1, but the server's version is $version."; fi
expect_line CHANGELOG.md "## $version"
expect_line compose.yaml "image: localhost/carillon:$version"
expect_line Deploy/helm/carillon/Chart.yaml "version: $version"
expect_line Deploy/helm/carillon/Chart.yaml "appVersion: \"$version\""
expect_line Sources/Clients/CarillonKit/CarillonKit.podspec "spec.version = \"$version\""
expect_line Sources/Clients/Python/pyproject.toml "version = \"$version\""
expect_line Sources/Clients/TypeScript/package.json "\"version\": \"$version\","

if [ "$status" -eq 0 ]; then printf 'version=%s\nimage=%s\n' "$version" "$image_repository"; fi
exit "$status"
