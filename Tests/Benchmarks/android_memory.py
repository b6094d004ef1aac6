"""Measures the bytes that an Android card takes on its owner and on a replica (Docs/Performance.md).

Run it with PYTHONPATH=Tests. CARILLON_BINARY names the build to measure. The numbers are jemalloc's own count.
"""

import itertools
import json
import re
import statistics
import time

from harness import APP, BINARY, RELEASES, Cluster, wait_for

DEVICES = 4_000
# The first ones fill the nodes' caches and buffers, and are not counted.
WARM_UPS = 2
ACTIVITIES = 4
SETTLING_SECONDS = 4
START = {"event": "start", "attributes-type": "Match", "attributes": {}, "content-state": {}, "alert": {"title": "Go"}}


class Stadium(Cluster):
    def __init__(self) -> None:
        super().__init__(BINARY, RELEASES / "0.4", 3)
        self.override("COORDINATOR_LEASE_MS", "5000")
        self.override("COORDINATOR_ELECTION_MS", "2000")

    def start_nodes(self, listener: str = "HTTP") -> None:
        options = "tcache:false,stats_interval:262144,stats_interval_opts:gmdablxeh"
        self.set(LD_PRELOAD="libjemalloc.so.2", MALLOC_CONF=options)
        super().start_nodes(listener)
        self.set(MALLOC_CONF="")

    def register(self) -> None:
        tokens = self.control("android-add", count=DEVICES)["tokens"]
        lines = [json.dumps({"device": token[-30:], "fcm_token": token, "topics": ["red"]}) for token in tokens]
        for first in range(0, DEVICES, 1_000):
            self.call(f"POST {APP}/devices", "\n".join(lines[first : first + 1_000]))

    def allocated_after_start(self, activity: str) -> dict[str, int]:
        expected = self._card_count() + DEVICES
        self.call(f"POST {APP}/activities/{activity}/events?topic=red", {"aps": START}, activity)
        wait_for("the cards", lambda: self._card_count() == expected, pause=0.5)
        time.sleep(SETTLING_SECONDS)
        return {name: int(re.findall(r"Allocated: (\d+)", self.log(name))[-1]) for name in self.names}

    def owner(self, activity: str) -> str:
        return json.loads(self.run(f"shards --key cricket/activity/{activity} -o json"))["owner"]

    def _card_count(self) -> int:
        return sum(activity["cards"] for activity in self.control("android-state")["activities"])


def main() -> None:
    with Stadium() as stadium:
        stadium.start()
        stadium.register()
        owned = (name for name in map("match{}".format, itertools.count()) if stadium.owner(name) == "n1")
        # Each command makes the nodes allocate memory, so all are run before the first measurement.
        names = list(itertools.islice(owned, WARM_UPS + ACTIVITIES))
        sizes = [stadium.allocated_after_start(name) for name in names]
    for name in stadium.names:
        growth = [(new[name] - old[name]) // DEVICES for old, new in itertools.pairwise(sizes[WARM_UPS - 1 :])]
        role = "owner" if name == "n1" else "replica"
        print(f"Bytes per card on {name} ({role}): {statistics.median(growth):.0f}, the median of {growth}")


if __name__ == "__main__":
    main()
