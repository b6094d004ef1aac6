"""Runs a node with the APNs simulator as a child process, in a temporary directory."""

import contextlib
import os
import shutil
import socket
import subprocess
import tempfile
from collections.abc import Mapping
from pathlib import Path

from ._test_requests import NodeError, is_ready, wait_until

_START_S: float = 60
_STOP_S: float = 20
_LOG_LINES: int = 15
_DEFAULTS: dict[str, str] = {
    "CARILLON_BUDGET_APP_REPEAT_PRIORITY_5": "false",  # Repeats would make a test depend on its timing.
    "CARILLON_DELIVERY_KEY_INTERVAL_MS": "20",
    "CARILLON_LIMITS_STARTS_PER_DEVICE_HOUR": "255",
    "CARILLON_SIMULATOR_ANSWER_DELAY_MS": "0",
    "CARILLON_SIMULATOR_FOLLOWERS": "0",
}


class NodeProcess:
    """A node as `carillon init --phones` sets it up, on free loopback ports. It is ready when this returns."""

    def __init__(self, binary: str, app: str, settings: Mapping[str, str]) -> None:
        program = shutil.which(binary)
        if program is None:
            raise NodeError(
                f"The program {binary!r} was not found. Put carillon on the PATH, set CARILLON_BINARY, "
                "or set CARILLON_TEST_URL to use a running node."
            )
        self._program: str = os.path.abspath(program)
        # The variables of the developer's shell may name real keys, or the data of another node.
        self._environment: dict[str, str] = {
            name: value for name, value in os.environ.items() if not name.startswith("CARILLON_")
        }
        self._process: subprocess.Popen[bytes] | None = None
        self._directory: Path = Path(tempfile.mkdtemp(prefix="carillon-"))
        try:
            self._initialize(app)
            self.url: str = self._start(settings)
        except BaseException:
            self.stop()
            raise

    def secret(self, name: str) -> str:
        """Reads `token` or `console-password`."""
        return (self._directory / "data" / name).read_text().strip()

    def stop(self) -> None:
        """Stops the node and its simulator, and deletes their files."""
        if self._process is not None:
            self._process.terminate()
            try:
                self._process.wait(_STOP_S)
            except subprocess.TimeoutExpired:
                self._process.kill()
                self._process.wait()
        shutil.rmtree(self._directory, ignore_errors=True)

    def _initialize(self, app: str) -> None:
        result = subprocess.run(
            [self._program, "init", "--phones", "--environment", "simulator", "--app", app],
            cwd=self._directory, env=self._environment, stdin=subprocess.DEVNULL, capture_output=True, text=True,
            check=False,
        )
        if result.returncode != 0:
            raise NodeError(f"carillon init exited with status {result.returncode}:\n{result.stderr}")

    def _start(self, settings: Mapping[str, str]) -> str:
        listeners = _free_listeners()
        log = self._directory / "node.log"
        with log.open("wb") as output:
            process = self._process = subprocess.Popen(
                [self._program, "node", "--end-with-parent"], cwd=self._directory,
                env={**self._environment, **_DEFAULTS, **settings, **listeners},
                stdin=subprocess.DEVNULL, stdout=output, stderr=output,
            )
        url = listeners["CARILLON_NODE_N1_HTTP"].replace("tcp:", "http:")
        is_over = wait_until(lambda: process.poll() is not None or is_ready(url), _START_S)
        if is_over and process.returncode is None:
            return url
        outcome = f"exited with status {process.returncode}" if is_over else f"is not ready after {_START_S:g} s"
        lines = log.read_text(errors="replace").splitlines()[-_LOG_LINES:]
        raise NodeError("\n".join([f"The node {outcome}:", *lines]))


def _free_listeners() -> dict[str, str]:
    """Returns the variables that move every listener of the node and the simulator to a free port."""
    variables: dict[str, str] = {}
    with contextlib.ExitStack() as held:

        def port() -> int:
            listener = held.enter_context(socket.socket())
            listener.bind(("127.0.0.1", 0))
            return int(listener.getsockname()[1])

        for name in ("PRODUCERS", "CONTROL", "DATA", "HTTP", "PHONES", "PROBES"):
            variables[f"CARILLON_NODE_N1_{name}"] = f"tcp://127.0.0.1:{port()}"
        for name in ("SIMULATOR_SEND_PORT", "SIMULATOR_MANAGE_PORT"):
            variables[f"CARILLON_{name}"] = variables[f"CARILLON_ENVIRONMENT_{name}"] = str(port())
    return variables
