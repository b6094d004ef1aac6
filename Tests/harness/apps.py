"""A cluster with many apps, which all send to the simulator."""

import resource
from pathlib import Path

from .cluster import RELEASES, Cluster

SECTION = """
[app.tenant-{0}]
bundle_id = "com.example.tenant-{0}"
environment = "simulator"
team_id = "SIMTEAM001"
key_id = "SIMKEY0001"
key_file = "data/simulator/AuthKey_SIMKEY0001.p8"
"""


class ManyApps(Cluster):
    """Has `cricket`, followed by `tenant-1` and so on."""

    def __init__(self, binary: Path, apps: int, nodes: int = 1) -> None:
        super().__init__(binary, RELEASES / "0.2", nodes)
        # The simulator inherits the limit, and gets a connection from each node for each app.
        _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
        resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
        with (self.directory / "cluster.toml").open("a") as file:
            file.writelines(SECTION.format(number) for number in range(1, apps))
