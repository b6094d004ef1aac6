"""Cards that no push reaches are named by the ack, `why` and `status`, and the printed command repairs them."""

import itertools
import json
import re
import unittest
from typing import Any

from harness import APP, BINARY, wait_for
from harness.phones import PhoneBench


class FrozenCardTests(unittest.TestCase):
    def setUp(self) -> None:
        self.bench: PhoneBench = self.enterContext(PhoneBench(BINARY))
        self.bench.override("DELIVERY_START_TOKEN_WAIT_MS", "1000")
        self.bench.start()
        self.steps = itertools.count()

    def follow(self, user: str, topic: str, **fields: str) -> int:
        """Adds a phone whose app posts its start token, and never an update token."""
        phone: int = self.bench.add_phone(user, kit=False)
        device = {"user": user, "device": "d", "topics": [topic], "start_token": self.bench.phone(phone)["start_token"]}
        self.bench.call(f"POST {APP}/devices", device | fields)
        return phone

    def put(self, name: str) -> tuple[dict[str, int], str]:
        """Returns the new state, and the ack's warning."""
        state = {"step": next(self.steps)}
        body = {"state": state, "run": 1, "priority": 10, "topics": [name], "attributes_type": "Match"}
        return state, self.warning(self.bench.call(f"PUT {APP}/activities/{name}", body))

    def warning(self, ack: Any) -> str:
        return "".join(found["text"] for found in ack.get("warnings", []) if found["rule"] == "cards-not-reached")

    def why(self, subject: str) -> Any:
        """Each call is a new connection, so a wait for it must pause to stay within `connections_per_minute`."""
        return json.loads(self.bench.run(f"why {subject} -o json", statuses=(0, 1)))

    def shows(self, phone: int, state: dict[str, int]) -> None:
        wait_for(f"{state}", lambda: state in [card["state"] for card in self.bench.phone(phone)["cards"]], 60)

    def named_command(self, name: str, fact: str) -> str:
        """The command on which the ack, `why` and `status` agree."""
        wait_for(fact, lambda: fact in self.why(name)["verdict"], 60, pause=1)
        [command] = re.findall("`carillon (activity .+?)`", self.put(name)[1])
        self.assertIn(command, self.why(name)["advice"])
        status = self.bench.run("status")
        self.assertIn(fact, status)
        self.assertIn(command, status)
        return str(command)

    def repair(self, name: str, command: str, phones: list[int]) -> None:
        self.bench.run(command)
        for _ in range(2):
            state, warning = self.put(name)
            for phone in phones:
                self.shows(phone, state)
        self.assertEqual((warning, self.why(name)["is_well"]), ("", True))

    def test_both_causes_are_named_and_repaired(self) -> None:
        bench = self.bench
        ann, cal = self.follow("ann", "match", os_version="18.2"), self.follow("cal", "ship")
        self.follow("dee", "ferry")
        for name, phone in (("match", ann), ("ship", cal)):
            self.shows(phone, self.put(name)[0])
        self.put("ferry")
        bench.control("lose-channel", channel=bench.call(f"GET {APP}/activities/match")["funnel"]["channel_id"])
        self.put("match")

        wait_for("the ferry's card", lambda: "no longer changes" in self.why("ferry")["verdict"], 60, pause=1)
        self.end("ferry")
        command = self.named_command("ship", "1 card of ship no longer changes")
        bench.call(f"POST {APP}/devices", {"user": "cal", "device": "d", "os_version": "18.2"})
        self.repair("ship", command, [cal])

        command = self.named_command("match", "1 card of match no longer changes")
        ben = self.follow("ben", "match", os_version="18.2")
        wait_for("the later card", lambda: bench.phone(ben)["cards"] and self.why("ben")["is_well"], 60, pause=1)
        self.assertNotIn("lost", json.dumps(self.why("ben")))
        self.assertIn("channel was lost", self.why("ann")["verdict"])
        self.repair("match", command, [ann, ben])
        self.assertIn("1 card of ferry no longer changes and missed the end", bench.run("status"))

    def end(self, name: str) -> None:
        self.assertIn("1 card", self.put(name)[1])
        self.assertIn("missed the end", self.warning(self.bench.call(f"POST {APP}/activities/{name}/end", {"run": 1})))
        self.assertIn("missed the end", self.why(name)["verdict"])
