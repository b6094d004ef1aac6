"""The server side of NodeTests: the iOS kit's test backend, whose app also has the simulator's Firebase key.

Each line on stdin is a JSON array of a method of Backend and its arguments. Each gets one line of JSON in response.
"""

import json
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "Kit"))
from backend import BINARY, RELEASES, Backend, Cluster


class AndroidCluster(Cluster):
    def __init__(self) -> None:
        super().__init__(BINARY, RELEASES / "0.2", 1)
        self._variables |= {
            "CARILLON_APP_CRICKET_FCM_KEY_FILE": "data/simulator/service-account.json",
            "CARILLON_DELIVERY_KEY_INTERVAL_MS": "10",
        }


def main() -> None:
    with AndroidCluster() as cluster:
        backend = Backend(cluster)
        for line in sys.stdin:
            method, *arguments = json.loads(line)
            try:
                response = {"result": getattr(backend, method)(*arguments)}
            except (AssertionError, OSError) as error:
                log = (cluster.directory / "n1.log").read_text().splitlines()[-10:]
                response = {"error": "\n".join([str(error), *log])}
            print(json.dumps(response), flush=True)


if __name__ == "__main__":
    main()
