#!/usr/bin/env bash
# backup.sh KEEP: exports the cluster into the working directory, then deletes all but the newest KEEP exports.
set -euo pipefail
shopt -s nullglob

# Left by exports that were killed. One that is still running keeps writing to its file.
find . -maxdepth 1 -name 'carillon-*.ndjson.partial-*' -mmin +10 -delete
carillon export "carillon-$(date -u +%Y%m%dT%H%M%SZ).ndjson"
# Only names with a date, so that a copy under another name is kept.
exports=(carillon-????????T??????Z.ndjson)
for ((index = 0; index < ${#exports[@]} - $1; index++)); do rm -v -- "${exports[index]}"; done
