"""Gives every client and transport the interface of the sync Python client, so that they share their tests."""

import asyncio
import atexit
import dataclasses
import functools
import json
import logging
import os
import re
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from datetime import datetime
from unittest import mock

import carillon
from carillon.zeromq import ZeroMQ

_PATCHING = threading.Lock()


class Variant(ExitStack):
    """`connect` returns a client that begins with the first node. `library` has the package's functions."""

    library = carillon

    def __init__(self, nodes):
        super().__init__()
        self.nodes = nodes
        self.name = type(self).__name__

    def connect(self, producer="backend", **options):
        with _PATCHING, mock.patch("random.randrange", return_value=0):
            return self.open(**({"app": "cricket"} | self.route(producer) | options))

    def route(self, producer):
        return {"nodes": self.nodes.urls, "token": self.nodes.tokens[producer] + "\n"}

    def open(self, nodes, **options):
        return self.enter_context(carillon.Carillon(nodes, **options))

    def burst(self, client, method, calls):
        """Makes all calls at once, and returns the result or error of each."""
        with ThreadPoolExecutor(min(len(calls), 500)) as pool:
            futures = [pool.submit(getattr(client, method), *values) for values in calls]
        return [future.exception() or future.result() for future in futures]


class SyncHTTP(Variant):
    pass


class AsyncHTTP(Variant):
    def open(self, nodes, **options):
        runner = self.enter_context(asyncio.Runner(loop_factory=asyncio.new_event_loop))
        client = Blocking(carillon.AsyncCarillon(nodes, **options), runner)
        self.callback(client.close)
        return client

    def burst(self, client, method, calls):
        return client.gather(method, calls)


class SyncZeroMQ(Variant):
    def route(self, producer):
        return {"nodes": ZeroMQ(self.nodes.endpoints, key_file=self.nodes.key(f"producer/{producer}.key_secret"))}


class AsyncZeroMQ(SyncZeroMQ, AsyncHTTP):
    pass


class TypeScript(Variant):
    @property
    def library(self):
        return _bridge()

    def open(self, nodes, **options):
        return Remote(functools.partial(self.library.call, self.library.connect(nodes, **options)))

    def burst(self, client, method, calls):
        results = client.gather(_camel_case(method), calls)
        return [_error(**result["reason"]) if "reason" in result else _decode(result["value"]) for result in results]


VARIANTS = [SyncHTTP, AsyncHTTP, SyncZeroMQ, AsyncZeroMQ, TypeScript]


class Blocking:
    def __init__(self, client, runner):
        self._client, self._runner = client, runner

    def gather(self, method, calls):
        async def run():
            call = getattr(self._client, method)
            return await asyncio.gather(*(call(*values) for values in calls), return_exceptions=True)

        return self._runner.run(run())

    def __getattr__(self, name):
        return lambda *values, **options: self._runner.run(getattr(self._client, name)(*values, **options))


class Remote:
    """Passes each method call to a function, with the method's name in camel case."""

    def __init__(self, call):
        self._call = call

    def __getattr__(self, name):
        return functools.partial(self._call, _camel_case(name))


def _camel_case(name):
    return re.sub(r"_(.)", lambda match: match[1].upper(), name)


@functools.cache
def _bridge():
    """The TypeScript package, through CLIENT_BRIDGE: a copy of bridge.mjs beside the installed package."""

    def call(name, /, *values, **options):
        line = json.dumps([name, *values, *([options] if options else [])], default=_encode)
        print(line, file=process.stdin, flush=True)
        response = json.loads(process.stdout.readline())
        for warning in response["warnings"]:
            logging.getLogger("carillon").warning(warning)
        if "error" in response:
            raise _error(**response["error"])
        return _decode(response.get("result"))

    command = ["node", os.environ["CLIENT_BRIDGE"]]
    process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8")
    atexit.register(process.communicate)
    library = Remote(call)
    library.events = Remote(library.event)
    return library


def _encode(value):
    if isinstance(value, datetime):
        return {"$date": value.timestamp() * 1000}
    if isinstance(value, bytes):
        return {"$bytes": value.hex()}
    if isinstance(value, carillon.Channel):
        return {"channel": value.name}
    return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}


def _decode(value):
    if isinstance(value, list):
        return [_decode(item) for item in value]
    if isinstance(value, dict) and isinstance(value.get("starts"), int):
        moved = carillon.Moved(value["starts"])
        moved.timeline = value.get("timeline")
        return moved
    if not isinstance(value, dict) or not {"target", "instance"} <= value.keys():
        return value
    if isinstance(value["target"], dict):
        value["target"] = carillon.Channel(value["target"]["channel"])
    if "warnings" in value:
        return carillon.Ack(**value | {"warnings": tuple(carillon.Finding(**entry) for entry in value["warnings"])})
    if "payload" in value:
        derived = value.pop("ended"), value.pop("content_state")
        state = carillon.State(**value)
        assert (state.ended, state.content_state) == derived
        return state
    final = value.pop("final")
    outcome = carillon.Outcome(**value)
    assert outcome.final == final
    return outcome


def _error(name, message, **fields):
    if name == "RefusedError":
        fields["findings"] = tuple(carillon.Finding(**entry) for entry in fields["findings"])
    if name == "BatchError":
        errors = {index: _error(**error) for index, error in fields["errors"]}
        fields = {"errors": errors, "acks": {index: _decode(ack) for index, ack in fields["acks"]}}
    if name in ("TypeError", "RangeError"):
        return TypeError(message)
    return getattr(carillon, name)(message, **fields)
