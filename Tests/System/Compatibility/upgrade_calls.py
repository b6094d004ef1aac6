"""Sends every call of an old release through three nodes during an upgrade and a rollback. See upgrade.sh.

usage: upgrade_calls.py OLD_BINARY NEW_BINARY

Each call must have the response, and each phone must show the cards, that they had before the first node was replaced.
The last node stays old, because a completed upgrade enables new features and cannot be rolled back.
"""

import itertools
import sys
from pathlib import Path

from mixed_calls.nodes import Nodes
from mixed_calls.rounds import Result, play_round
from mixed_calls.transcripts import Transcript, differences

AGES = ("old", "new")


class Upgrade:
    def __init__(self, nodes: Nodes) -> None:
        self.failures: int = 0
        self._nodes: Nodes = nodes
        self._reference: dict[str, Transcript] = {}
        # Each has a role, the age of an entry node, and that of the other node which had the role.
        self._paths: set[tuple[str, str, str]] = set()

    def record_reference(self) -> None:
        results = play_round(self._nodes, [("n1", "n2")])
        self._reference = {result.title: result.play.transcript for result in results}
        self._conclude(f"{len(results)} stories hold on the old release alone", self._problems(results))
        checklist = self._nodes.checklist
        missing = [f"no story sends {item}" for item in checklist.missing]
        self._conclude(f"they send all {len(checklist.items)} routes, commands and fields of that release", missing)

    def compare(self, stage: str) -> None:
        """Calls each node for names that the next one owns."""
        nodes, ages = self._nodes, self._nodes.ages
        pairs = list(itertools.pairwise([*nodes.names, nodes.names[0]]))
        roles = {"registry's owner": nodes.registry_owner(), "coordinator": nodes.coordinator()}
        described = ", ".join(f"{entry} to {owner}" for entry, owner in (map(self._aged, pair) for pair in pairs))
        print(f"{stage}: {described}", *(f"{role} {self._aged(name)}" for role, name in roles.items()), sep="; ")
        results, old_fields = play_round(nodes, pairs), nodes.checklist.api.field_names
        for result in results:
            result.problems[:0] = differences(self._reference[result.title], result.play.transcript, old_fields)
        steps = sum(len(result.play.transcript.steps) for result in results)
        self._conclude(f"{steps} responses and phones in {len(results)} stories are as before", self._problems(results))
        self._conclude("every node decoded every peer message", nodes.undecodable_messages())
        for entry, owner in pairs:
            servers = roles | {"owner": owner}
            self._paths |= {(role, ages[entry], ages[name]) for role, name in servers.items() if name != entry}

    def check_paths(self) -> None:
        wanted = set(itertools.product(("owner", "registry's owner", "coordinator"), AGES, AGES))
        unplayed = sorted(wanted - self._paths)
        missing = [f"no {entry} node forwarded while the {role} was {age}" for role, entry, age in unplayed]
        self._conclude("old and new nodes forwarded to old and new owners, registries and coordinators", missing)

    def _problems(self, results: list[Result]) -> list[str]:
        return [
            f"{result.title}, {self._aged(result.play.entry)} to {self._aged(result.play.owner)}: {problem}"
            for result in results
            for problem in result.problems
        ]

    def _aged(self, name: str) -> str:
        return f"{self._nodes.ages[name]} {name}"

    def _conclude(self, claim: str, problems: list[str]) -> None:
        self.failures += len(problems)
        print(f"{'FAILED' if problems else 'ok'}: {claim}", *problems, sep="\n    ", flush=True)


def main(old: Path, new: Path) -> int:
    with Nodes(old, 3) as nodes:
        nodes.start()
        upgrade = Upgrade(nodes)
        upgrade.record_reference()
        if upgrade.failures:
            return 1
        # A node that restarts gives up the registry and the coordinator's role, and does not take them back.
        nodes.replace("n1", new, "new")
        upgrade.compare("one node upgraded")
        nodes.replace("n2", new, "new")
        if "n3" in (nodes.registry_owner(), nodes.coordinator()):
            nodes.replace("n3", old, "old")
        upgrade.compare("two nodes upgraded")
        nodes.replace("n1", old, "old")
        upgrade.compare("one node rolled back")
        upgrade.check_paths()
        return int(upgrade.failures > 0)


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    sys.exit(main(*(Path(argument).resolve() for argument in sys.argv[1:])))
