"""Runs a `carillon` binary in a temporary directory, as commands and as long-running processes."""

import contextlib
import os
import subprocess
import tempfile
from pathlib import Path


class Processes(contextlib.ExitStack):
    """Use it in a `with` block, which stops its processes and removes its directory."""

    command_seconds_max: float | None = 120
    # A restarted process begins a new log, unless this is "a".
    log_mode: str = "w"

    def __init__(self, binary: Path) -> None:
        super().__init__()
        self.directory: Path = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="carillon-")))
        self.binary: Path = binary.resolve()
        self._processes: dict[str, subprocess.Popen[bytes]] = {}
        self._variables: dict[str, str] = {"PATH": os.defpath}

    @property
    def pids(self) -> dict[str, int]:
        return {name: process.pid for name, process in self._processes.items() if process.poll() is None}

    def set(self, **variables: str) -> None:
        """Sets environment variables for the processes that start from now on."""
        self._variables |= variables

    def override(self, setting: str, value: str) -> None:
        self.set(**{f"CARILLON_{setting}": value})

    def run(self, command: str, stdin: str = "", statuses: tuple[int, ...] = (0,), prefix: tuple[str, ...] = ()) -> str:
        result = subprocess.run(
            [*prefix, self.binary, *command.split()], input=stdin, cwd=self.directory, env=self._variables,
            capture_output=True, text=True, timeout=self.command_seconds_max, check=False,
        )
        if result.returncode not in statuses:
            raise AssertionError(f"carillon {command}: status {result.returncode}\n{result.stdout}{result.stderr}")
        return result.stdout

    def attempt(self, line: str, **variables: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [self.binary, *line.split()], cwd=self.directory, env=self._variables | variables, capture_output=True,
            text=True, timeout=self.command_seconds_max, check=False, stdin=subprocess.DEVNULL,
        )

    def start_node(self, name: str) -> None:
        self._spawn(name, ["node", "--name", name])

    def signal(self, name: str, number: int) -> None:
        self._processes[name].send_signal(number)

    def stop(self, names: list[str], kill: bool) -> None:
        processes = [self._processes[name] for name in names]
        for process in processes:
            (process.kill if kill else process.terminate)()
        for process in processes:
            process.wait()

    def wait_until_healthy(self, seconds: int = 100) -> None:
        self.run(f"status --exit-when-healthy --within {seconds}s")

    def log(self, name: str = "n1") -> str:
        return (self.directory / f"{name}.log").read_text()

    def _spawn(self, name: str, arguments: list[str]) -> None:
        with (self.directory / f"{name}.log").open(self.log_mode) as log:
            command = [str(self.binary), *arguments, "--end-with-parent"]
            process = subprocess.Popen(command, cwd=self.directory, env=self._variables, stdout=log, stderr=log)
        self._processes[name] = self.enter_context(process)
        self.callback(process.kill)
