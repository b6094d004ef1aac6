"""An erasure deletes the databases that the nodes have set aside, once the cluster serves every shard."""

import unittest

from harness import APP, wait_for
from test_phone_listener import Nodes

FILES = ("node.old.sqlite", "node.old.sqlite-wal", "node.0.1.sqlite")


class SetAsideTests(unittest.TestCase):
    def test_an_erasure_deletes_them_once_every_shard_is_served(self) -> None:
        nodes = self.enterContext(Nodes(3))

        def set_aside(name: str) -> None:
            for file in FILES:
                (nodes.directory / "data" / name / file).write_text("anna")

        def kept(name: str) -> list[str]:
            return [file for file in FILES if (nodes.directory / "data" / name / file).exists()]

        nodes.start()
        for name in nodes.names:
            set_aside(name)
        nodes.call(f"POST {APP}/users/erase", {"user": "anna"})
        wait_for("the deletion", lambda: all("deleted the databases" in nodes.log(name) for name in nodes.names))
        self.assertEqual([kept(name) for name in nodes.names], [[], [], []])

        nodes.stop(nodes.names, kill=True)
        set_aside("n1")
        nodes.start_node("n1")
        wait_for("two health checks", lambda: "health condition raised" in nodes.log("n1"), 60)
        self.assertEqual(kept("n1"), list(FILES))
        nodes.start_node("n2")
        nodes.start_node("n3")
        wait_for("the deletion", lambda: not kept("n1"), 60)
