"""Runs Docs/Examples/Go against a node behind an unreliable proxy."""

import os
import socket
import subprocess

import httpx
from harness import Server

ORDER = "order/anna"


def check(node, program):
    def call(status, *nodes):
        variables = {"CARILLON_NODES": ",".join(nodes), "CARILLON_APP": node.app, "CARILLON_TOKEN": node.token}
        result = subprocess.run(
            [program, "anna", "9", status], env=os.environ | variables, capture_output=True, text=True, timeout=60,
            check=False,
        )
        return result.returncode, (result.stdout + result.stderr).strip()

    def fail_and_then_forward(request):
        """Refuses twice. Then the node gets the request twice, because its first response is lost."""
        path, body, headers = request
        attempt = len(proxy.requests)
        if attempt <= 2:
            return [(502, {}, b""), (429, {"Retry-After": "0"}, b"")][attempt - 1]
        response = httpx.put(node.url + path, content=body, headers=headers, trust_env=False)
        return None if attempt == 3 else (response.status_code, {"Content-Type": "application/json"}, response.content)

    node.reset()
    anna = node.add_phone("anna", strict=True)
    with Server(fail_and_then_forward) as proxy:
        result = call("2001-01-02T00:00:00Z", proxy.url)
        assert (result, len(proxy.requests)) == ((0, "unchanged"), 4), (result, len(proxy.requests))
    anna.wait_for_card(ORDER, state={"eta": 86_400})

    with socket.socket() as not_listening:
        not_listening.bind(("127.0.0.1", 0))
        result = call("2001-01-03T01:00:00+01:00", f"http://127.0.0.1:{not_listening.getsockname()[1]}", node.url)
        assert result == (0, "updated"), result
    anna.wait_for_card(ORDER, state={"eta": 172_800})

    assert call("delivered", node.url) == (0, "ended")
    assert anna.wait_for_card(ORDER, state={"status": "delivered"}, status="ended").alerts == 1
    status, output = call("2001-01-04T00:00:00Z", node.url)
    assert status == 1 and "CRL-P109" in output, output
