#!/usr/bin/env bash
# Checks the HTTP interface against its own description: openapi-spec-validator reads the document, schemathesis makes
# requests from it, good ones and bad ones, and looks at every answer. A node and the simulator run for it on loopback.
# A client from openapi-python-client also runs a whole match.
# Arguments go to schemathesis, for example --max-examples 500; --short leaves it out. CARILLON_BINARY names a program
# that is built already.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"

python="$PWD/.build/python-api/bin/python"
if ! "$python" -c 'import schemathesis, openapi_spec_validator, openapi_python_client' 2>/dev/null; then
    echo "Python packages to install into .build/python-api: schemathesis openapi-spec-validator openapi-python-client"
    /usr/bin/python3 -m venv .build/python-api
    "$python" -m pip install --quiet --disable-pip-version-check 'schemathesis>=4.32,<5' \
        'openapi-spec-validator>=0.7,<1' 'openapi-python-client>=0.28,<1'
fi
carillon=${CARILLON_BINARY:-}
if [ -z "$carillon" ]; then build_release; fi

source Tests/Scripts/newcomer.sh

stage "a node with the simulator"
new_cluster
token=$("$carillon" keys new --role admin --http ops -o json | sed -n 's/.*"token": *"\([^"]*\)".*/\1/p')
start_node

stage "validate the OpenAPI documents"
for name in openapi openapi-backend; do
    curl --silent --fail --output "$home/$name.json" "$address/v1/$name.json"
done
"$python" -m openapi_spec_validator "$home/openapi.json" "$home/openapi-backend.json"

stage "run a match with a generated client"
echo 'post_hooks: []' >"$home/generator.yaml"
"$python" -m openapi_python_client generate --path "$home/openapi.json" --config "$home/generator.yaml" \
    --meta none --output-path "$home/generated"
PYTHONPATH="$home:$PYTHONPATH" CARILLON_TOKEN="$token" \
    "$python" Tests/System/Clients/generated_match.py "$address" "$carillon"

if [ "$*" = --short ]; then exit; fi

stage "send generated requests"
# On an empty node, because schemathesis reuses the names that it finds, and then discards those with a slash.
kill "$node"
wait "$node"
rm -r "$home/data/n1"
start_node
# Only events of a known app get any further than its name. The log also lists the refusals of unknown apps.
"$python" - "$home/openapi.json" <<'END'
import json, sys
document = json.load(open(sys.argv[1]))
for name, path in document["paths"].items():
    for operation in path.values():
        for parameter in operation["parameters"]:
            if parameter["name"] == "app" and name != "/v1/log":
                parameter["schema"] = {"type": "string", "enum": ["cricket"]}
            if parameter["name"] == "Prefer":  # RFC 7240 has a server ignore a value that it cannot use.
                del parameter["schema"]["maxLength"]
# `end` also takes what serializers write for no body. In the document, that would change generated clients' types.
end = document["paths"]["/v1/apps/{app}/activities/{activity}/end"]["post"]
body = end["requestBody"]["content"]["application/json"]
body["schema"] = {"anyOf": [body["schema"], {"enum": [None, [], ""]}]}
json.dump(document, open(sys.argv[1], "w"))
END
# A body that is too long is refused with 413, which schemathesis does not count as a refusal by itself.
cat >"$home/schemathesis.toml" <<'END'
[checks.negative_data_rejection]
expected-statuses = ["4xx", "503"]

# GET works on this path too: it reads the activity NAME/end, for a proxy that decodes %2F.
[[operations]]
include-name = "POST /v1/apps/{app}/activities/{activity}/end"
checks.allow_header_conformance.enabled = false
checks.unsupported_method.enabled = false
END
# CI asks the same every time, so that a change is judged by itself.
if [ -n "${CI:-}" ]; then set -- --seed 1 "$@"; fi
# Streams have no end, and lines no form that schemathesis can write. What is well-formed may still be refused: lengths
# count bytes, and some members go together.
env -C "$home" SCHEMATHESIS_HOOKS="$PWD/Tests/System/Clients/schemathesis_hooks.py" \
    "$python" -m schemathesis.cli run "$home/openapi.json" --url "$address" \
    --header "Authorization: Bearer $token" \
    --exclude-path /v1/receipts --exclude-path '/v1/apps/{app}/events' \
    --exclude-path-regex '/changes$' \
    --exclude-checks positive_data_acceptance --max-examples 25 --request-timeout 30 --workers 1 "$@" || {
    tail -n 20 "$home/node.log" >&2
    exit 1
}
kill -0 "$node" # it must have survived that
stage "done"
