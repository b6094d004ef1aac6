"""The script of the chart's backup job, against a real node that loses its data."""

import os
import shutil
import subprocess
import unittest
from pathlib import Path

from harness import APP, BINARY, RELEASES, Cluster

SCRIPT = Path(__file__).resolve().parents[3] / "Deploy/helm/carillon/files/backup.sh"


class BackedUpNode(Cluster):
    def __init__(self) -> None:
        super().__init__(BINARY, RELEASES / "0.3", 1)
        self._backups = self.directory / "backups"
        self._backups.mkdir()
        (self.directory / "bin").mkdir()
        (self.directory / "bin/carillon").symlink_to(self.binary)
        self._day = 0

    def add_devices(self, count: int) -> None:
        for number in range(count):
            self.call(f"POST {APP}/devices", {"user": f"u{number}", "device": "d", "start_token": f"{number:064x}"})

    def remove_devices(self, count: int) -> None:
        for number in range(count):
            self.run(f"user erase u{number} --app cricket")

    def lose_data(self) -> None:
        self.stop(self.names, kill=True)
        shutil.rmtree(self.directory / "data/n1")
        self.start_nodes()

    def back_up(self) -> list[int]:
        """Keeps two exports, dates the new one on the next day, and returns the days that have one."""
        host, port = self.address("n1", "HTTP")
        variables = {"CARILLON_URL": f"http://{host}:{port}", "CARILLON_TOKEN": self._token}
        variables["PATH"] = f"{self.directory / 'bin'}:{os.defpath}"
        subprocess.run(["bash", SCRIPT, "2"], cwd=self._backups, env=variables, check=True, capture_output=True)
        self._day += 1
        newest = max(self._backups.glob("carillon-*")).name
        dated = f"carillon-200001{self._day:02}T000000Z.ndjson"
        for pattern in ("{}", ".{}.cluster"):
            (self._backups / pattern.format(newest)).rename(self._backups / pattern.format(dated))
        return [int(path.name[15:17]) for path in sorted(self._backups.glob("carillon-*"))]


class BackupJobTests(unittest.TestCase):
    def test_pruning_spares_the_last_backup_before_a_loss(self):
        with BackedUpNode() as node:
            node.start()
            node.add_devices(3)
            self.assertEqual([node.back_up() for _ in range(3)][-1], [2, 3])

            node.lose_data()
            node.add_devices(3)
            self.assertEqual([node.back_up() for _ in range(3)][-1], [3, 5, 6])

            node.remove_devices(3)
            self.assertEqual([node.back_up() for _ in range(3)][-1], [3, 6, 8, 9])
