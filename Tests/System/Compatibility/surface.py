"""What programs can depend on in a `carillon` binary, as one line for each name and type. No message texts."""

import json
import re
import time
import tomllib
from collections.abc import Iterator
from typing import Any

import put_data
import stored_data
from harness import APP, Cluster, wait_for
from stored_data import CHANNEL, DEVICE, ORDERS, payload

SWIFT = "struct Order: ActivityAttributes { struct ContentState: Codable { var counter: Int } }"
# Lists that are empty or not depending on timing.
TRANSIENT = ("troubles", "warnings", "reasons", "lacking", "needed", "needed_zones", "counts", "not")
# Fields that appear only after a measurement.
MEASURED = ("clock_offset_ms", "round_trip_ms", "flap_penalty_ms")
TYPES = {dict: "object", list: "array", str: "string", bool: "boolean", int: "number", float: "number"}


def shape(path: str, value: Any) -> Iterator[str]:
    if value is not None and not path.endswith((*MEASURED, "safe_to_stop.nodes[]")):
        yield f"{path}: {TYPES[type(value)]}"
    if isinstance(value, dict):
        for name, field in value.items():
            yield from shape(f"{path}.{name}", [] if name in TRANSIENT and isinstance(field, list) else field)
    elif isinstance(value, list):
        for element in value:
            yield from shape(f"{path}[]", element)


def settings(cluster: Cluster) -> Iterator[str]:
    section = ""
    text = cluster.run("config default --nodes 1")
    for header, key, value in re.findall(r"^(?:# )?(?:\[([\w.]+)\]|(\w+) = ([\"\[].*[\"\]]|\w+))$", text, re.MULTILINE):
        section = header or section
        if key and section:
            yield f"setting {section}.{key}: {TYPES[type(tomllib.loads(f'v = {value}')['v'])]}"
            explanation = cluster.run(f"config explain {section}.{key}")
            for fact in re.findall(r'(?im)^  (?:default|variable):?  +(CARILLON.*|["\[\d].*|true|false)$', explanation):
                yield f"setting {section}.{key} {fact}"


def commands(cluster: Cluster) -> Iterator[str]:
    overview = cluster.run("--help")
    shared = set(flags(overview))
    yield from (f"command * {flag}" for flag in shared)
    for command in re.findall(r"(?m)^  ([a-z][a-z-]*(?: [a-z-]+)?)  +\S", overview):
        yield f"command {command}"
        yield from (f"command {command} {flag}" for flag in set(flags(cluster.run(f"{command} --help"))) - shared)


def flags(help_text: str) -> Iterator[str]:
    """Each flag with its choices and its environment variable."""
    for entry in re.split(r"\n(?=  -\w, --|      --)", help_text)[1:]:
        words = re.split(r"  |\n", entry.strip())[0].replace(",", "").split()
        value = "" if words[-1].startswith("-") else words.pop()
        forms = value.split("|") if "|" in value else ["VALUE" if value else ""]
        for form in forms + re.findall(r"\[CARILLON_\w+\]", entry):
            yield from (f"{flag} {form}".strip() for flag in words)


def codes(cluster: Cluster) -> Iterator[str]:
    for code in json.loads(cluster.run("errors -o json")):
        yield f"code {code['code']} {code['slug']} exit={code['exit']}"


def routes(cluster: Cluster) -> Iterator[str]:
    document = cluster.call("GET /v1/openapi.json")

    def forms(schema: Any) -> list[Any]:
        if "$ref" in schema:
            return forms(document["components"]["schemas"][schema["$ref"].rsplit("/", 1)[1]])
        return [form for choice in schema.get("anyOf", []) for form in forms(choice)] or [schema]

    for path, methods in document["paths"].items():
        for method, operation in methods.items():
            route = f"route {method.upper()} {path}"
            yield from (f"{route} {status}" for status in operation["responses"] if status.startswith("2"))
            inputs = [(f"{p['in']} {p['name']}", p["schema"]) for p in operation.get("parameters", [])]
            for media, content in operation.get("requestBody", {}).get("content", {}).items():
                yield f"{route} body {media}"
                for body in forms(content.get("schema", {})):
                    inputs += [(f"field {n}", s) for n, s in body.get("properties", {}).items()]
            for name, schema in inputs:
                for form in forms(schema):
                    yield from (f"{route} {name}: {value}" for value in [form.get("type"), *form.get("enum", [])])


def metrics(source: str, text: str) -> Iterator[str]:
    for name, kind in re.findall(r"(?m)^# TYPE (\w+) (\w+)", text):
        yield f"metric {source} {name}: {kind}"
    for name, labels in re.findall(r"(?m)^(?!carillon_trouble)(\w+)\{(.*)\}", text):
        for label, value in re.findall(r'(\w+)="([^"]*)"', labels):
            yield f"metric {source} {name} {label}" + ("" if label in ("le", "version") else f"={value}")


def response(cluster: Cluster, line: str, body: Any = None, key: str = "") -> Iterator[str]:
    with cluster.open(line, body, key) as reply:
        yield from shape(f"http {line.replace(APP, '~')} {reply.status} $", json.load(reply))


def has_counted_refusals(cluster: Cluster) -> bool:
    """A busy node caches its status for a moment, so its metrics may be from before the last responses."""
    with cluster.open("GET /metrics", listener="PROBES") as reply:
        text = reply.read().decode()
    return all(f'status="{status}"' in text for status in (400, 409, 422))


def responses(cluster: Cluster) -> Iterator[str]:
    for request in stored_data.write(cluster, int(time.time())):
        if not any(path in request["line"] for path in ORDERS[1:3]):
            yield from response(cluster, **request)
    for path in (CHANNEL, f"{APP}/reconcile", "/v1/status", "/v1/events/goal/trace", "/v1/errors/ended"):
        yield from response(cluster, f"GET {path}")
    for path in ("/v1/lint", f"{CHANNEL}/lint", f"{CHANNEL}/events"):
        yield from response(cluster, f"POST {path}", {"aps": {"event": "update"}}, "bad")
    for path in (f"{ORDERS[0]}/events?revision=1", f"{ORDERS[0]}/events?priority=x", f"{ORDERS[3]}/events"):
        yield from response(cluster, f"POST {path}", payload(1), "refused")
    yield from response(cluster, f"POST {APP}/events", {"activity": "order/9", "id": "line", "payload": payload(1)})
    yield from response(cluster, f"POST {ORDERS[1]}/tokens/remove", {"token": "ab" * 32, **DEVICE})
    yield from response(cluster, "POST /v1/schema", SWIFT)
    for line in ("POST /v1/reload?trial=true", f"DELETE {ORDERS[2]}/state", f"DELETE {APP}/channels/match%2F8"):
        yield from response(cluster, line)
    with cluster.open("GET /v1/receipts") as receipts, cluster.open(f"GET {CHANNEL}/changes") as changes:
        state = next(line for line in changes if line.startswith(b"data:"))
        yield from shape("stream changes $", json.loads(state[5:]))
        yield from response(cluster, f"POST {CHANNEL}/events?receipts=true", payload(2), "second")
        receipt = next(line for line in receipts if line.startswith(b"data:"))
        yield from shape("stream receipts $", json.loads(receipt[5:]))
    wait_for("the refusals in the metrics", lambda: has_counted_refusals(cluster))
    for path in ("/live", "/ready", "/health", "/metrics"):
        with cluster.open(f"GET {path}", listener="PROBES") as reply:
            yield f"probe {path} {reply.status}"
            yield from metrics(path, reply.read().decode())


def output(cluster: Cluster, command: str, options: str = "") -> Iterator[str]:
    text = cluster.run(f"{command} {options} -o json", json.dumps(payload(3)), statuses=(0, 1, 65))
    yield from shape(f"json {command} $", json.loads(text))


def one_node(cluster: Cluster) -> Iterator[str]:
    """Everything that a new single-node cluster shows."""
    for part in (settings, commands, codes, routes, responses):
        yield from part(cluster)
    yield from metrics("cli", cluster.run("metrics"))
    for command in ("version", "errors", "keys list", "names", "why ann", "trace goal", "reload --check"):
        yield from output(cluster, command)
    yield from output(cluster, "lint", "--kind broadcast -")
    for command, options in {
        "channel create": "match/9", "channel list": "", "channel show": "match/7", "channel reconcile": "",
        "get": "--channel match/7", "event show": "goal --channel match/7", "publish": "--channel match/7 -",
        "activity show order/0": "", "activity show order/4": "", "register": "abab --activity order/10",
        "unregister": "abab --activity order/10",
    }.items():
        yield from output(cluster, command, f"{options} --app cricket")
    if put_data.is_recorded(cluster):
        for command in ("app pause cricket", "activity end bus --app cricket --yes", "app resume cricket"):
            yield from output(cluster, command)


def three_nodes(cluster: Cluster) -> Iterator[str]:
    """What only a cluster of several nodes shows."""
    for command in ("status", "members", "shards", "shards --all", "shards --key cricket/channel/match/7"):
        yield from output(cluster, command)
