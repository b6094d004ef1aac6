#!/usr/bin/env bash
# rollout.sh NAMESPACE STATEFULSET SECONDS: until the rollout is over, deletes the outdated pods that it would wait for.
# A running node is never deleted.
set -euo pipefail
trap 'exit 0' TERM

namespace=$1 name=$2 deadline=$3
account=/var/run/secrets/kubernetes.io/serviceaccount
host=${KUBERNETES_SERVICE_HOST:?}
if [[ $host == *:* ]]; then host="[$host]"; fi

call() { # PATH [CURL OPTION]...: prints the object, or the error as a Status object
    curl --silent --show-error --max-time 30 --cacert "$account/ca.crt" --header @- "${@:2}" \
        "https://$host:${KUBERNETES_SERVICE_PORT:?}/$1" < <(echo "Authorization: Bearer $(<"$account/token")") |
        jq --compact-output 'if .kind == "Status" and .code != 404 and .code != 409 then error(.message) else . end'
}

stalled=0 # for how many seconds Kubernetes has replaced no pod
while ((SECONDS < deadline)); do
    set=$(call "apis/apps/v1/namespaces/$namespace/statefulsets/$name")
    count=$(jq 'select(.status.observedGeneration == .metadata.generation) | .spec.replicas // empty' <<<"$set")
    if [ -n "$count" ]; then
        # A pod that is absent is about to be created from the new template.
        plan=$({
            echo "$set"
            for ((index = 0; index < count; index++)); do call "api/v1/namespaces/$namespace/pods/$name-$index"; done
        } | jq --slurp --argjson stalled "$stalled" '
            # An injected sidecar may come first, and have no probe.
            def is_idle: any(.spec.containers[]; .name == "carillon" and .readinessProbe == null);
            def node: (.status.containerStatuses // [] | map(select(.name == "carillon")))[0];
            .[0] as $set
            | map(select(.kind == "Pod" and .metadata.deletionTimestamp == null))
            | map(select(.metadata.labels["controller-revision-hash"] != $set.status.updateRevision)) as $old
            # Wait for proof that the new template starts: a crashed pod may still recover with the old one.
            | (. - $old | any(node.started)) as $starts
            | [$old[] | select(is_idle | not) | select(node.state.running == null)] as $crashed
            # Kubernetes 1.35.0 to 1.35.3 replace no pod while one is unready, so that proof needs a first pod.
            | (($old | length) == $set.spec.replicas) as $stalls
            | (if $starts then $crashed elif $stalls and $stalled >= 10 then $crashed[-1:] else [] end) as $replaced
            | {left: ($old | length), stalls: $stalls, blocking: ([$old[] | select(is_idle)] + $replaced)}
        ')
        if [ "$(jq .left <<<"$plan")" -eq 0 ]; then
            echo "No pod has an old template."
            exit 0
        fi
        if [ "$(jq .stalls <<<"$plan")" = true ]; then stalled=$((stalled + 5)); else stalled=0; fi
        jq --raw-output '.blocking[].metadata | "\(.name) \(.uid)"' <<<"$plan" | while read -r pod uid; do
            echo "Replacing $pod, which has an old template and runs no node."
            call "api/v1/namespaces/$namespace/pods/$pod" --request DELETE --header 'Content-Type: application/json' \
                --data "{\"preconditions\": {\"uid\": \"$uid\"}}" >/dev/null
        done
    fi
    sleep 5
done
echo "The rollout is still going on after $deadline s. Delete any crashed pod that it waits for."
