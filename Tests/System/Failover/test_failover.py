"""Three real nodes, of which one is killed, at a load that the debug build can bear."""

import json
import secrets
import unittest

from harness import wait_for
from harness.members import TOKEN, three_members


class FailoverTests(unittest.TestCase):
    def test_a_card_follows_both_transports_after_its_owner_is_killed(self):
        n1, n2, n3 = self.enterContext(three_members(CARILLON_SECRET=secrets.token_hex(32)))
        n1.run("rebalance")
        n1.run("apns-simulator add --user anna")
        wait_for("the phone", lambda: "anna" in n1.run("device list"), pause=0.2)
        names = (f"order{number}" for number in range(100))
        name = next(each for each in names if json.loads(n1.run(f"shards --activity {each} -o json"))["owner"] == "n3")
        (n1.directory / "token").write_text(n1.credentials()[TOKEN])
        zeromq, http = "--node n1", f"--url http://127.0.0.1:{n2.ports['HTTP']} --token-file token"

        def put(number, transport):
            state = f'{{"n":{number}}}'
            n1.run(f"put {name} {state} --user anna --attributes-type Order --priority 10 --timeout 60s {transport}")
            wait_for(state, lambda: state in n1.run("apns-simulator state"), pause=0.2)

        put(1, zeromq)
        put(2, http)
        n3.halt()
        self.assertIn('{"n":2}', n1.run(f"get {name} --timeout 60s {zeromq}"))
        put(3, http)
        put(4, zeromq)
