"""Sends calls over ZeroMQ, singly or as the items of a `batch`."""

import contextlib
import itertools
import json
import queue
import threading
import uuid
from pathlib import Path
from typing import Any

import zmq
from zmq.auth import load_certificate

from . import frames
from .calls import Call, Response
from .checklist import Checklist

RESPONSE_SECONDS = 30


class Session(contextlib.ExitStack):
    """A DEALER socket that many threads share, as they would in a backend."""

    def __init__(self, endpoint: str, own_key: Path, node_key: Path) -> None:
        super().__init__()
        self.receipts: list[dict[str, Any]] = []
        self._numbers = itertools.count(1)
        self._waiting: dict[int, queue.SimpleQueue[Response]] = {}
        self._sending: threading.Lock = threading.Lock()
        context = zmq.Context.instance()
        dealer, inbox, self._outbox = (self.enter_context(context.socket(k)) for k in (zmq.DEALER, zmq.PULL, zmq.PUSH))
        dealer.linger = 0
        dealer.curve_publickey, dealer.curve_secretkey = load_certificate(own_key)
        dealer.curve_serverkey, _ = load_certificate(node_key)
        dealer.connect(endpoint)
        address = f"inproc://{uuid.uuid4()}"
        inbox.bind(address)
        self._outbox.connect(address)
        thread = threading.Thread(target=self._relay, args=(dealer, inbox), daemon=True)
        thread.start()
        self.callback(thread.join)
        self.callback(self._outbox.send, b"")

    def ask(self, call: Call, in_batch: bool = False) -> Response:
        seq, batch_seq = next(self._numbers), next(self._numbers)
        responses = self._waiting[seq] = self._waiting[batch_seq] = queue.SimpleQueue()
        batch = [json.dumps({"command": "batch", "seq": batch_seq, "items": 1}).encode()] if in_batch else []
        with self._sending:
            self._outbox.send_multipart([frames.TAG, *batch, *frames.encode(call, seq)])
        try:
            return responses.get(timeout=RESPONSE_SECONDS)
        except queue.Empty:
            raise TimeoutError(f"no response to {call.name} in {RESPONSE_SECONDS} s") from None
        finally:
            del self._waiting[seq], self._waiting[batch_seq]

    def _relay(self, dealer: zmq.Socket, inbox: zmq.Socket) -> None:
        while True:
            readable, _, _ = zmq.select([dealer, inbox], [], [])
            if inbox in readable:
                if (message := inbox.recv_multipart()) == [b""]:
                    return
                dealer.send_multipart(message)
            if dealer in readable:
                message = dealer.recv_multipart()
                response = frames.decode(message)
                if responses := self._waiting.get(json.loads(message[1]).get("seq")):
                    responses.put(response)
                elif response.status == "receipt":
                    self.receipts.append(response.document)


class ZeroMQ:
    """One node's sessions, by role."""

    def __init__(self, sessions: dict[str, Session], checklist: Checklist, batches: bool) -> None:
        self.sessions: dict[str, Session] = sessions
        self._checklist: Checklist = checklist
        self._batches: bool = batches

    def send(self, call: Call) -> Response:
        in_batch = self._batches and call.name in ("publish", "put", "end", "register", "unregister")
        self._checklist.tick_message(call)
        if in_batch:
            self._checklist.tick_message(Call("batch", {"items": 1}))
        return self.sessions[call.role].ask(call, in_batch)
