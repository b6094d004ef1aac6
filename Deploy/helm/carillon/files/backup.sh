#!/usr/bin/env bash
# backup.sh KEEP: exports the cluster into the working directory, then deletes all but the newest KEEP exports.
# It also keeps an export if the next one is of another cluster or under half its size, because data may be lost then.
set -euo pipefail
shopt -s nullglob

identity_of() { if [ -f ".$1.cluster" ]; then cat ".$1.cluster"; fi; }

# EXPORT NEXT: prints why the first may have data that the second lacks. Releases before 0.5 report no identity.
reason_to_keep() {
    local before after
    before=$(identity_of "$1")
    after=$(identity_of "$2")
    if [ -n "$before" ] && [ -n "$after" ] && [ "$before" != "$after" ]; then
        echo "it is the last backup of an earlier cluster"
    elif (($(stat -c %s "$2") * 2 < $(stat -c %s "$1"))); then
        echo "the next backup has less than half its size"
    fi
}

# Left by exports that were killed. One that is still running keeps writing to its file.
find . -maxdepth 1 -name 'carillon-*.ndjson.partial-*' -mmin +10 -delete

export=carillon-$(date -u +%Y%m%dT%H%M%SZ).ndjson
identity=$(carillon metrics --timeout 30s | sed -n 's/^carillon_cluster_fingerprint \([1-9].*\)/\1/p')
carillon export "$export"
echo "$identity" >".$export.cluster"

# Only names with a date, so that a copy under another name is kept.
exports=(carillon-????????T??????Z.ndjson)
for ((index = 0; index < ${#exports[@]} - $1; index++)); do
    export=${exports[index]}
    reason=$(reason_to_keep "$export" "${exports[index + 1]}")
    if [ -n "$reason" ]; then
        echo "kept $export: $reason"
    else
        rm -v -- "$export"
        rm -f -- ".$export.cluster"
    fi
done
