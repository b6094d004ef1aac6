# shellcheck shell=bash disable=SC2034 # the scripts that source this use the variables
# Sourced after Deploy/install.sh: reads project.env, and derives the project's addresses. They are empty until
# REPOSITORY is set.
# shellcheck source=Deploy/release/project.env
source Deploy/release/project.env

repository_url=${REPOSITORY:+https://github.com/$REPOSITORY}
# Registries take only lower case.
image_repository=${REPOSITORY:+ghcr.io/$(tr '[:upper:]' '[:lower:]' <<<"$REPOSITORY")}
