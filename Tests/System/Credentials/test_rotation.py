"""The rotations of Docs/Security.md, on three nodes under traffic. No call may fail."""

import collections
import contextlib
import re
import secrets
import threading
import time
import unittest

from carillon import Carillon, CarillonError
from carillon.zeromq import ZeroMQ
from harness.members import KEY, OVER_HTTP, PASSWORD, PHONE_SECRET, TOKEN, three_members


class Traffic(contextlib.ExitStack):
    """A backend, phones and a console behind a load balancer, and a ZeroMQ producer."""

    def __init__(self, members):
        super().__init__()
        self.results, self.retries = collections.Counter(), collections.Counter()
        self._members, self._absent = members, None
        self._credentials = members[0].credentials()
        self._turn, self._done = threading.Lock(), threading.Event()
        self._connections = self.enter_context(contextlib.ExitStack())
        self.export()
        thread = threading.Thread(target=self._run)
        thread.start()
        self.callback(thread.join)
        self.callback(self._done.set)

    def use(self, credentials):
        with self._turn:
            self._credentials = credentials

    def export(self):
        """Gives the ZeroMQ producer a new export."""
        path = self._members[0].directory / "producer.json"
        path.write_text(self._members[0].run("keys export server"))
        with self._turn:
            self._connections.close()
            self._producer = self._connections.enter_context(Carillon(ZeroMQ.from_file(path), app="cricket"))

    def roll(self, **variables):
        for member in self._members:
            with self._turn:
                self._absent = member
            member.halt(kill=False)
            member.set(**variables)
            member.boot()
            member.wait_until_ready()
            self._absent = None
            member.wait_until_healthy()
            self._members[-1].run("doctor --skip cluster")

    def _run(self):
        while not self._done.wait(0.2):
            with self._turn:
                try:
                    self._call_everyone()
                except (CarillonError, OSError) as error:
                    self.results[repr(error)] += 1

    def _call_everyone(self):
        for member in self._members:
            if member is not self._absent:
                self.results.update((name, self._call(member, name)) for name in OVER_HTTP)
        self._producer.update(f"z{secrets.randbelow(30)}", {"n": 1})
        self.results[KEY, 200] += 1

    def _call(self, member, name):
        """Retries as the client libraries do, because any restart moves shards."""
        deadline = time.monotonic() + 30
        while (status := member.call(name, self._credentials[name])) in (503, 504) and time.monotonic() < deadline:
            self.retries.update(set(re.findall(r"CRL-\w+", member.last_body.decode())))
            time.sleep(0.5)
        return status


class RotationTests(unittest.TestCase):
    def setUp(self):
        self.secret = secrets.token_hex(32)
        self.members = self.enterContext(three_members(CARILLON_SECRET=self.secret))
        self.old = self.members[0].credentials()

    def check_unwritten(self, values):
        for member in self.members:
            for path in [*(member.directory / "data").rglob("*"), member.directory / f"{member.name}.log"]:
                content = path.read_bytes() if path.is_file() else b""
                self.assertFalse(any(value.encode() in content for value in [*values, "matches no setting"]), path)

    def check_end(self, traffic):
        print(dict(traffic.results), "retries:", dict(traffic.retries))
        self.assertNotIn("CRL-W220", traffic.retries, "a credential was held back")
        self.assertEqual(set(traffic.results), {(name, 202 if name == TOKEN else 200) for name in self.old})
        for member in self.members:
            self.assertEqual(member.statuses(self.old), [401, 401, 401])
            self.assertNotEqual(member.credentials()[KEY], self.old[KEY])
        self.assertNotRegex(self.members[0].run("status --exit-when-healthy"), "Finish the rotation|flapping")

    def test_the_callers_credentials_take_two_rolls(self):
        new = {name: secrets.token_hex(20) for name in (TOKEN, KEY, PASSWORD, PHONE_SECRET)}
        with Traffic(self.members) as traffic:
            traffic.roll(**{f"{name}_NEXT": value for name, value in new.items()})
            self.check_unwritten(new.values())
            traffic.use(new)
            traffic.export()
            traffic.roll(**new, **{f"{name}_NEXT": "" for name in new})
        self.check_end(traffic)

    def test_the_cluster_secret_takes_three_rolls(self):
        new = secrets.token_hex(32)
        with Traffic(self.members) as traffic:
            traffic.roll(CARILLON_SECRET_NEXT=new)
            traffic.export()
            traffic.roll(CARILLON_SECRET=new, CARILLON_SECRET_NEXT=self.secret)
            self.check_unwritten([new, self.secret, *self.old.values()])
            traffic.use(self.members[0].credentials())
            traffic.export()
            traffic.roll(CARILLON_SECRET_NEXT="")
        self.check_end(traffic)


if __name__ == "__main__":
    unittest.main()
