"""A producer that calls libzmq itself, so that a change to a client cannot change the counts."""

import ctypes
import json
import re
import sys

from payloads import compact

DEALER, SNDMORE = 5, 2
LINGER, RCVTIMEO, PUBLICKEY, SECRETKEY, SERVERKEY, HANDSHAKE_IVL = 17, 27, 48, 49, 50, 66


class Producer:
    """A ZeroMQ session with CURVE. Like the clients, it packs its messages if the node offers that."""

    def __init__(self, keys, port):
        zmq = self.zmq = ctypes.CDLL("libzmq.so.5")
        zmq.zmq_ctx_new.restype = zmq.zmq_socket.restype = ctypes.c_void_p
        self.socket = ctypes.c_void_p(zmq.zmq_socket(ctypes.c_void_p(zmq.zmq_ctx_new()), DEALER))
        self.seq, self.buffer = 0, ctypes.create_string_buffer(1 << 18)
        own, node = (keys / "producer/z.key_secret").read_text(), (keys / "node/n1.key").read_text()
        for option, text, name in (PUBLICKEY, own, "public"), (SECRETKEY, own, "secret"), (SERVERKEY, node, "public"):
            zmq.zmq_setsockopt(self.socket, option, re.search(name + r'-key = "(.{40})"', text)[1].encode(), 40)
        for option, value in (RCVTIMEO, 120_000), (LINGER, 0), (HANDSHAKE_IVL, 120_000):
            zmq.zmq_setsockopt(self.socket, option, ctypes.byref(ctypes.c_int(value)), 4)
        zmq.zmq_connect(self.socket, f"tcp://127.0.0.1:{port}".encode())
        self.packs = False
        self.packs = "packed" in self.ask([({"command": "hello"},)], "ready")["capabilities"]

    def close(self):
        self.zmq.zmq_close(self.socket)

    def ask(self, requests, expected):
        messages = [[b"CRL1", compact(header | {"seq": self.seq + n}), *map(compact, payloads)]
                    for n, (header, *payloads) in enumerate(requests, 1)]
        self.seq += len(messages)
        if self.packs:
            messages = [[b"CRLP" + b"".join(len(f).to_bytes(2, "big") + f for f in frames)] for frames in messages]
        for frames in messages:
            for n, frame in enumerate(frames, 1):
                self.zmq.zmq_send(self.socket, frame, len(frame), SNDMORE * (n < len(frames)))
        missing = len(messages)
        while missing:
            if (size := self.zmq.zmq_recv(self.socket, self.buffer, len(self.buffer), 0)) < 0:
                sys.exit("no response over ZeroMQ")
            frame = self.buffer[len(b"CRLP..CRL1..") * self.packs:size]
            if frame != b"CRL1" and "seq" in (response := json.loads(frame)):
                if response["command"] != expected:
                    sys.exit(f"refused: {response}")
                missing -= 1
        return response
