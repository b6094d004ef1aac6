"""The callers of chores.py: backends over HTTP and ZeroMQ, a phone and a console, each with its own credential."""

import http.client
import itertools
import json
import random
import ssl
import threading
import time
from collections.abc import Callable
from contextlib import closing

from carillon import Carillon, RefusedError, UnavailableError
from chore_hosts import Apple
from harness import wait_for


class Caller:
    """Repeats a call, five times a second."""

    def __init__(self, call: Callable[[], object]) -> None:
        self._call, self._stopping = call, threading.Event()
        self.seconds: list[float] = []
        self.failures: list[str] = []
        self._thread = threading.Thread(target=self._repeat, daemon=True)
        self._thread.start()

    def _repeat(self) -> None:
        while not self._stopping.wait(0.2):
            begun = time.monotonic()
            try:
                self._call()
            except (RefusedError, UnavailableError, OSError) as error:
                self.failures.append(repr(error))
            self.seconds.append(time.monotonic() - begun)

    def stop(self) -> None:
        assert self._thread.is_alive(), "a caller has crashed"
        self._stopping.set()
        self._thread.join()


class Cards:
    """Activities of one backend, each on a simulated phone. There are enough for every node to own some."""

    COUNT = 12

    def __init__(self, apple: Apple, app: str, prefix: str, client: Carillon) -> None:
        self._apple, self._numbers, self._client, self._lock = apple, itertools.count(), client, threading.Lock()
        tokens = apple.control("add-devices", count=self.COUNT, app=f"com.example.{app}", tokens="activity")["tokens"]
        self._tokens = {f"{prefix}/{index}": token for index, token in enumerate(tokens)}
        self._names = itertools.cycle(self._tokens)
        self._acknowledged: dict[str, dict[str, int]] = {}
        for name, token in self._tokens.items():
            client.register_token(name, token)
        self.update_all()

    def switch_to(self, client: Carillon) -> None:
        with self._lock:
            self.close()
            self._client = client

    def close(self) -> None:
        self._client.close()

    def update(self) -> None:
        name, state = next(self._names), {"number": next(self._numbers)}
        with self._lock:
            self._client.update(name, state)
        self._acknowledged[name] = state

    def update_all(self) -> None:
        for _ in self._tokens:
            self.update()

    def expect_current(self) -> None:
        for name in self._tokens:
            wait_for(f"the latest state of {name}", lambda it=name: self._is_current(it), 30, pause=0.3)

    def _is_current(self, name: str) -> bool:
        [card] = self._apple.control("device", token=self._tokens[name])["activities"]
        return card["state"] == self._acknowledged[name]


def status_of(address: str, port: int, path: str, token: str, body: object = None, ca_file: str = "") -> int:
    if ca_file:
        context = ssl.create_default_context(cafile=ca_file)
        connection = http.client.HTTPSConnection(address, port, timeout=3, context=context)
    else:
        connection = http.client.HTTPConnection(address, port, timeout=3)
    with closing(connection):
        headers = {"Authorization": f"Bearer {token}"}
        connection.request("POST" if body else "GET", path, body and json.dumps(body), headers)
        return connection.getresponse().status


def balance(addresses: list[str], attempt: Callable[[str], int]) -> None:
    """Tries another node only after what callers must retry during a roll: 503, 504 and broken connections."""
    deadline = time.monotonic() + 30
    for address in itertools.cycle(random.sample(addresses, len(addresses))):
        try:
            status = attempt(address)
        except (OSError, http.client.HTTPException):
            status = 503
        if status == 200:
            return
        if status not in (503, 504) or time.monotonic() > deadline:
            raise OSError(f"status {status} from {address}")
        time.sleep(0.1)
