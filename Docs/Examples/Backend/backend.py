"""The sample's backend: signs the phones' JWTs and plays a match. Docs/FirstPhone.md says how to run it."""

import argparse
import contextlib
import json
import os
import secrets
import socketserver
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler

from carillon import Alert, Carillon, CarillonError, sign_phone_jwt

TEAMS: str = "Red v Blue"
GOALS: dict[int, str] = {15: "home", 40: "away", 75: "home"}
BODY_BYTES_MAX: int = 4096


class Match:
    """One activity. Creating it starts a card for every follower of either team."""

    def __init__(self, carillon: Carillon) -> None:
        self.name: str = f"match/{secrets.token_hex(4)}"
        self.state: dict[str, int | bool] = {"home": 0, "away": 0, "minute": 0, "cheers": 0, "isOver": False}
        self._carillon: Carillon = carillon
        self._put(Alert(title="Kick-off", body=TEAMS, sound="default"))

    def advance(self, minute: int) -> None:
        self.state["minute"] = minute
        if minute == 90:
            self.state["isOver"] = True
            self._carillon.end(self.name, self.state, run=self.name, dismiss_after_s=300)
        elif minute in GOALS:
            self.state[GOALS[minute]] += 1
            self._put(Alert(title="Goal", body=f"{self.state['home']}:{self.state['away']}", sound="default"))
        else:
            self._put()

    def cheer(self) -> None:
        self.state["cheers"] += 1
        self._put()

    def _put(self, alert: Alert | None = None) -> None:
        # Priority 10 shows each step at once. A real match would send its routine updates at 5, the default.
        self._carillon.put(
            self.name, self.state, alert=alert, run=self.name, topics=["team.red", "team.blue"],
            attributes_type="MatchAttributes", attributes={"teams": TEAMS}, priority=10, stale_after_s=60,
            start_expiration_s=60, end_after_idle_s=600,
        )


class Backend(socketserver.ThreadingTCPServer):
    """Has the three routes, and plays one match at a time."""

    allow_reuse_address = True
    daemon_threads = True

    def __init__(self, options: argparse.Namespace, token: str, secret: str) -> None:
        self._carillon: Carillon = Carillon(options.url, app=options.app, token=token, timeout_s=10)
        self._options: argparse.Namespace = options
        self._secret: str = secret
        self._lock: threading.Lock = threading.Lock()
        self._match: Match | None = None
        super().__init__((options.host, options.port), Handler)

    def jwt(self, user: str, device: str) -> str:
        # This believes the caller. Your backend must take the user from its own authenticated session.
        return sign_phone_jwt(
            self._secret, app=self._options.app, user=user, device=device, topics=["team."], activities=["match/"]
        )

    def kick_off(self) -> str:
        with self._lock:
            if self._match is None or self._match.state["isOver"]:
                self._match = Match(self._carillon)
                threading.Thread(target=self._play, args=[self._match], daemon=True).start()
            return describe(self._match)

    def cheer(self, activity: str) -> str | None:
        with self._lock:
            if self._match is None or self._match.name != activity or self._match.state["isOver"]:
                return None
            self._match.cheer()
            return describe(self._match)

    def _play(self, match: Match) -> None:
        for minute in range(5, 91, 5):
            time.sleep(self._options.seconds / 18)
            try:
                with self._lock:
                    match.advance(minute)
                print(match.name, json.dumps(match.state), flush=True)
            except CarillonError as error:
                print(f"Minute {minute} of {match.name} was not published: {error}", file=sys.stderr)


def describe(match: Match) -> str:
    return json.dumps({"activity": match.name, "teams": TEAMS, "state": match.state})


class Handler(BaseHTTPRequestHandler):
    server: Backend

    def do_POST(self) -> None:
        try:
            status, text = self._route()
        except CarillonError as error:
            status, text = 502, f"Carillon did not take the event: {error}"
        except (KeyError, TypeError, ValueError) as error:
            status, text = 400, f"The request is invalid: {error!r}"
        self.send_response(status)
        self.send_header("Content-Type", "text/plain; charset=utf-8")
        self.send_header("Content-Length", str(len(text.encode())))
        self.end_headers()
        self.wfile.write(text.encode())

    def _route(self) -> tuple[int, str]:
        size = int(self.headers.get("Content-Length", "0"))
        if not 0 <= size <= BODY_BYTES_MAX:
            return 413, f"The body may have up to {BODY_BYTES_MAX} bytes."
        fields = json.loads(self.rfile.read(size) or "{}")
        if "Origin" in self.headers:  # Any page in a browser on this machine could reach loopback.
            return 403, "Web pages may not call this backend."
        if self.path == "/jwt":
            return 200, self.server.jwt(fields["user"], fields["device"])
        if self.path == "/kickoff":
            return 200, self.server.kick_off()
        if self.path == "/cheer":
            match = self.server.cheer(fields["activity"])
            return (200, match) if match else (404, "That match is not running.")
        return 404, "The routes are /jwt, /kickoff and /cheer."


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("--url", default="http://127.0.0.1:7781", help="Carillon's HTTP API")
    parser.add_argument("--app", default="cricket", help="the app's name in Carillon")
    parser.add_argument("--host", default="127.0.0.1", help="0.0.0.0 gives a JWT to anyone on your network")
    parser.add_argument("--port", type=int, default=8080, help="the port that the app calls")
    parser.add_argument("--seconds", type=int, default=180, help="the length of a match")
    options = parser.parse_args()
    token, secret = os.environ.get("PRODUCER_TOKEN"), os.environ.get("PHONE_SECRET")
    if not token or not secret:
        sys.exit("PRODUCER_TOKEN or PHONE_SECRET is not set. Docs/FirstPhone.md shows how to read them.")
    try:
        backend = Backend(options, token, secret)
    except (OSError, ValueError) as error:
        sys.exit(f"Cannot start the backend on {options.host}:{options.port}: {error}")
    if options.host != "127.0.0.1":
        print("Warning: anyone who reaches this port can sign in as any user.", file=sys.stderr)
    print(f"Listening on http://{options.host}:{options.port}", flush=True)
    with backend, contextlib.suppress(KeyboardInterrupt):
        backend.serve_forever()


if __name__ == "__main__":
    main()
