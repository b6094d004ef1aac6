"""The server that takes the pushes in place of APNs."""

import contextlib
import socket
import ssl
import struct
import threading
import uuid

APNS_PORT = 21000
DATA, HEADERS, SETTINGS, PING, WINDOW_UPDATE = 0, 1, 4, 6, 8
END_STREAM, ACK, END_HEADERS = 1, 1, 4
MAX_CONCURRENT_STREAMS = 3


class Mock:
    """Responds to every HTTP/2 request with 200, an apns-id and no body. It never decodes a header."""

    def __init__(self, directory):
        self.requests, self.lock = 0, threading.Lock()
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(directory / "server.pem", directory / "server.key")
        self.tls.set_alpn_protocols(["h2"])
        self.listener = socket.create_server(("127.0.0.1", APNS_PORT))
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        while True:
            threading.Thread(target=self.serve, args=[self.listener.accept()[0]], daemon=True).start()

    def serve(self, plain):
        def frame(kind, flags, stream, body=b""):
            return len(body).to_bytes(3, "big") + struct.pack(">BBI", kind, flags, stream) + body
        accepted = b"\x88\x00\x07apns-id\x24" + str(uuid.UUID(int=1)).encode()
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        with contextlib.suppress(OSError), self.tls.wrap_socket(plain, server_side=True) as peer:
            peer.sendall(frame(SETTINGS, 0, 0, struct.pack(">HI", MAX_CONCURRENT_STREAMS, 1000))
                         + frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", 1 << 30)))
            data, at = b"", 24  # after the client's preface
            while chunk := peer.recv(1 << 16):
                data, out, ended = data + chunk, [], 0
                while len(data) >= at + 9 and len(data) >= (end := at + 9 + int.from_bytes(data[at:at + 3], "big")):
                    kind, flags, stream = struct.unpack_from(">BBI", data, at + 3)
                    if kind in (DATA, HEADERS) and flags & END_STREAM:
                        out.append(frame(HEADERS, END_STREAM | END_HEADERS, stream, accepted))
                        ended += 1
                    elif kind in (SETTINGS, PING) and not flags & ACK:
                        out.append(frame(kind, ACK, 0, data[at + 9:end] if kind == PING else b""))
                    at = end
                data, at = data[at:], max(0, at - len(data))
                if out:
                    peer.sendall(b"".join(out))
                with self.lock:
                    self.requests += ended
