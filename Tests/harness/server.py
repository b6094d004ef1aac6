"""An HTTP server on loopback that stands for a webhook receiver or a proxy."""

import http.server
import threading


class Server(http.server.ThreadingHTTPServer):
    """Records POSTs and PUTs. `respond` returns a status, headers and a body, or None to drop the connection."""

    def __init__(self, respond=lambda request: (204, {}, b""), tls=None):
        super().__init__(("127.0.0.1", 0), _Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.server_port}"
        self.respond = respond
        self.requests = []
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class _Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        request = (self.path, self.rfile.read(int(self.headers["Content-Length"])), dict(self.headers))
        self.server.requests.append(request)
        if response := self.server.respond(request):
            status, headers, body = response
            self.send_response_only(status)
            for name, value in (headers | {"Content-Length": len(body)}).items():
                self.send_header(name, value)
            self.end_headers()
            self.wfile.write(body)

    do_PUT = do_POST
