"""Every release's data opens, and the previous release's programs work (Tests/Fixtures/releases/README.md).

CARILLON_BINARY and CARILLON_MODULES select the build to test; the default is the debug build.
"""

import json
import lzma
import os
import unittest
from collections.abc import Iterable
from pathlib import Path
from typing import Any

import held_cluster
import phone_surface
import stored_data
import surface
import swift_api
from harness import APP, BINARY, RELEASES, ROOT, Cluster, wait_for
from test_migration import Migration
from test_upgrade_calls import Comparison, Stories

__all__ = ["Comparison", "Migration", "Stories"]

MODULES = Path(os.environ.get("CARILLON_MODULES", ROOT / ".build/debug/Modules"))
# Defaults that 0.11 has changed, with an upgrade step in the changelog.
CHANGED_DEFAULTS = (
    "app.cricket.end_after_idle_s", "app.cricket.identify_cards", "app.cricket.reserve_channels",
    "app.cricket.stale_after_s", "app.cricket.start_expiration_s", "budget.app.priority_10_per_hour",
    "budget.app.repeat_priority_5", "cluster.event_log", "network.proxy_from_environment",
)


class Release02(unittest.TestCase):
    release: Path = RELEASES / "0.2"
    maxDiff: int | None = None

    def recorded(self, name: str) -> set[str]:
        return set((self.release / name).read_text().splitlines())

    def assert_no_breaks(self, lines: Iterable[str]) -> None:
        if text := "\n".join(sorted(lines)):
            self.fail(f"incompatible with {self.release.name}:\n{text}")

    def assert_responses(self, cluster: Cluster, checks: list[dict[str, Any]]) -> None:
        for check in checks:
            with self.subTest(check["request"]["line"]):
                found = stored_data.read(cluster, check["request"])
                wanted = stored_data.without_constants(check["response"])
                self.assertEqual(stored_data.restricted(found, wanted), wanted)

    def resume(self, nodes: int) -> Cluster:
        """Starts from the recorded directories and expects the responses that the release itself gave from them."""
        stored = json.loads((self.release / f"stored-{nodes}.json").read_text())
        cluster = self.enterContext(Cluster(BINARY, self.release, nodes))
        stored_data.resume(cluster, self.release / f"stored-{nodes}.tar.xz", stored["time"])
        self.assert_responses(cluster, stored["checks"])
        self.assertEqual(list(cluster.directory.glob("data/*/node.old.sqlite")), [])
        cluster.call(f"POST {APP}/activities/new/events", stored_data.payload(1), "after-upgrade")
        return cluster

    def test_data_of_one_node(self) -> None:
        self.resume(1)

    def test_data_of_three_nodes(self) -> None:
        self.resume(3)


class Release03(Release02):
    release: Path = RELEASES / "0.3"

    def test_export(self) -> None:
        def records(export: str) -> list[tuple[str, ...]]:
            lines = [json.loads(line) for line in export.splitlines()]
            names = ("type", "activity", "user", "device", "token", "fcm_token", "fcm_card")
            return sorted(tuple(line.get(name, "") for name in names) for line in lines if "channel" not in line)

        export = lzma.decompress((self.release / "export.ndjson.xz").read_bytes()).decode()
        cluster = self.enterContext(Cluster(BINARY, self.release, 1))
        cluster.set_clock(json.loads(export.partition("\n")[0])["exported_at_ms"] // 1000 + 60)
        cluster.start()
        # A new simulator does not have the export's channels, so those lines are refused.
        cluster.run("import -", stdin=export, statuses=(65,))
        self.assertEqual(records(cluster.run("export")), records(export))


class Release04(Release03):
    release: Path = RELEASES / "0.4"

    def test_phone_listener(self) -> None:
        cluster = self.enterContext(Cluster(BINARY, self.release, 1))
        phone_surface.start(cluster)
        self.assert_no_breaks(self.recorded("surface-phones.txt") - set(phone_surface.read(cluster)))


class Release05(Release04):
    release: Path = RELEASES / "0.5"


class Release06(Release05):
    release: Path = RELEASES / "0.6"


class Release07(Release06):
    release: Path = RELEASES / "0.7"


class Release08(Release07):
    release: Path = RELEASES / "0.8"


class Release09(Release08):
    release: Path = RELEASES / "0.9"


class Release010(Release09):
    """The previous release, whose programs must work too."""

    release: Path = RELEASES / "0.10"

    def test_surface_of_one_node(self) -> None:
        cluster = self.enterContext(Cluster(BINARY, self.release, 1))
        cluster.start()
        changed = {f"setting {name} {old}" for name in CHANGED_DEFAULTS for old in ("0", "false", '"memory"')}
        self.assert_no_breaks(self.recorded("surface-1.txt") - changed - set(surface.one_node(cluster)))

    def test_data_of_three_nodes(self) -> None:
        """Also compares their surface, which saves starting another cluster."""
        self.assert_no_breaks(self.recorded("surface-3.txt") - set(surface.three_nodes(self.resume(3))))

    def test_swift_api(self) -> None:
        self.assert_no_breaks(swift_api.breaks(self.recorded("swift-api.txt"), swift_api.read(MODULES)))

    def test_kit_api(self) -> None:
        self.assert_no_breaks(swift_api.breaks(self.recorded("kit-api.txt"), swift_api.read_kit(MODULES)))

    def test_the_check_refuses_to_roll_a_cluster_held_at_an_old_level(self) -> None:
        cluster = self.enterContext(Cluster(BINARY, self.release, 3))
        stored_data.unpack(cluster, held_cluster.ARCHIVE, json.loads(held_cluster.RESPONSES.read_text())["time"])
        cluster.create_keys()
        cluster.start_simulator([])
        cluster.run("node --name n1 --check")
        # One node of three has no coordinator, so it keeps the directory in use at its old format.
        cluster.start_node("n1")
        wait_for("n1", lambda: cluster.attempt("status --node n1 --timeout 1s").returncode == 5)
        check = cluster.attempt("node --name n1 --check")
        self.assertNotEqual(check.returncode, 0)
        for words in ("CRL-N103", "0.10 first", "stop all nodes", 'mesh_protocol = "previous"', "stopped members"):
            self.assertIn(words, " ".join(check.stderr.split()))

    def test_data_of_a_cluster_held_at_an_old_level(self) -> None:
        stored = json.loads(held_cluster.RESPONSES.read_text())
        cluster = self.enterContext(Cluster(BINARY, self.release, 3))
        held_cluster.resume_without_n3(cluster, stored["time"])
        self.assert_responses(cluster, stored["checks"])
        cluster.start_node("n3")
        cluster.wait_until_healthy()
        # The first round has registered the tokens again, which changed their dates.
        states = [check for check in stored["checks"] if check["request"]["line"].endswith("/state")]
        self.assert_responses(cluster, states)
        self.assertEqual(list(cluster.directory.glob("data/*/node.old.sqlite")), [])


class SwiftRules(unittest.TestCase):
    def test_only_source_compatible_changes_pass(self) -> None:
        for old, new, compatible in [
            ("func f(a: Int)", ["func f(b: [Int: (A, B)] = default, a: Int = default)"], True),
            ("var a: Int { get }", ["var a: Int"], True),
            ("var a: Int", ["var a: Int { get }"], False),
            ("func f(a: Int)", ["func f(a: Int, b: Int)"], False),
            ("func f(a: Int)", ["func f(a: Int) throws"], False),
            ("init(a: Int = default)", ["init(a: Int)"], False),
            ("init(a: Int = default)", ["init()"], False),
            ("case a", ["case a", "case b"], False),
            ("conforms to Swift.Hashable", [], False),
        ]:
            with self.subTest(old=old, new=new):
                self.assertEqual(not swift_api.breaks({f"T | {old}"}, {f"T | {line}" for line in new}), compatible)


if __name__ == "__main__":
    unittest.main()
