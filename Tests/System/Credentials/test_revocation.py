"""A revoked credential stays revoked on a node with a new disk."""

import contextlib
import json
import re
import secrets
import shutil
import signal
import unittest

import zmq
from harness import wait_for
from harness.members import KEY, PASSWORD, PHONE_SECRET, TOKEN, three_members


def accepts_key(member, access):
    [node] = [node for node in access["nodes"] if node["name"] == member.name]
    with zmq.Context.instance().socket(zmq.REQ) as socket, contextlib.suppress(zmq.Again):
        socket.curve_publickey, socket.curve_secretkey = access["public_key"].encode(), access["secret_key"].encode()
        socket.curve_serverkey, socket.linger = node["server_key"].encode(), 0
        socket.connect(node["endpoint"])
        socket.send_multipart([b"CRL1", b'{"command":"ping","seq":1}'], zmq.NOBLOCK)
        return bool(socket.poll(2000))
    return False


class RevocationTests(unittest.TestCase):
    def setUp(self):
        self.secret = secrets.token_hex(32)
        self.members = self.enterContext(three_members(CARILLON_SECRET=self.secret))
        self.derived = self.members[0].credentials()
        self.access = json.loads(self.members[0].run("keys export"))

    def test_a_token_that_was_rotated_with_files(self):
        n1, n2, n3 = self.members
        token = re.findall(r"crl_\w+", n1.run("keys new --role producer --http server"))[0]
        rotated = (n1.directory / "data/keys/producer/server.next.token").rename(n1.directory / "server.token")
        for member in self.members:
            shutil.copy(rotated, member.directory / "data/keys/producer")
            wait_for("the revocation", lambda node=member: node.call(TOKEN, self.derived[TOKEN]) == 401)

        n3.lose_disk()
        for member in (n1, n2):
            member.signal(member.name, signal.SIGSTOP)
        for _ in ("first start", "restart"):
            n3.halt()
            n3.boot()
            self.assertEqual(n3.statuses(self.derived), [503, 503, 503])
        self.assertFalse(accepts_key(n3, self.access))
        for member in (n1, n2):
            member.signal(member.name, signal.SIGCONT)
        n3.wait_until_ready()
        n1.wait_until_healthy()
        self.assertEqual(n3.statuses(self.derived), [401, 200, 200])
        self.assertTrue(accepts_key(n3, self.access))
        for command in ("status", "doctor"):
            self.assertIn("token of [producer.server] is missing on n3", " ".join(n1.run(command).split()))

        shutil.copy(rotated, n3.directory / "data/keys/producer")
        wait_for("the copied token", lambda: n3.call(TOKEN, token) == 202)
        wait_for("the end of the warning", lambda: "producer.server" not in n1.run("status"))
        for member in self.members:
            member.halt()
        n3.boot()
        self.assertEqual([n3.call(name, self.derived[name]) for name in (TOKEN, PASSWORD)], [401, 200])

    def test_credentials_that_were_replaced_by_variables(self):
        n1, n2, n3 = self.members
        given = {name: secrets.token_hex(20) for name in (TOKEN, KEY, PASSWORD, PHONE_SECRET)}
        for member in (n1, n2):
            member.halt(kill=False)
            member.set(**given)
            member.boot()
            member.wait_until_healthy()
        n3.lose_disk()
        n3.set(**{PASSWORD: given[PASSWORD]})
        for _ in ("first start", "restart"):
            n3.halt(kill=False)
            n3.boot()
            n3.wait_until_ready()
            self.assertEqual(n3.statuses(self.derived) + n3.statuses(given), [401, 401, 401, 401, 200, 401])
            self.assertFalse(accepts_key(n3, self.access))
            n1.wait_until_healthy()
        self.assertEqual(n3.log("n3").count("derived credential revoked"), 3)

    def test_a_new_disk_with_a_secret_that_was_dropped(self):
        n1, _, n3 = self.members
        self._switch_secret(second="")
        n3.lose_disk()
        n3.set(CARILLON_SECRET_NEXT=self.secret)
        both = (self.derived, n1.credentials())
        for _ in ("first start", "restart"):
            n3.halt(kill=False)
            n3.boot()
            n3.wait_until_ready()
            wait_for("the verdicts", lambda: [n3.statuses(each) for each in both] == [[401] * 3, [202, 200, 200]])

    def test_deleted_files_revoke_the_second_values_too(self):
        n1, _, n3 = self.members
        self._switch_secret(second=self.secret)
        n3.lose_disk()
        n3.boot()
        n3.wait_until_ready()
        n1.wait_until_healthy()
        nodes = json.loads(n1.run("keys export"))["nodes"]
        access = self.access | {"nodes": [node for node in nodes if node not in self.access["nodes"]]}
        self.assertEqual(n3.statuses(self.derived), [202, 200, 200])
        self.assertTrue(accepts_key(n3, access))
        for name in ("server.token", "server.key"):
            (n3.directory / "data/keys/producer" / name).unlink()
        wait_for("the revocation", lambda: n3.call(TOKEN, self.derived[TOKEN]) == 401 and not accepts_key(n3, access))

    def _switch_secret(self, second):
        new = secrets.token_hex(32)
        for member in self.members:
            member.halt()
            member.set(CARILLON_SECRET=new, CARILLON_SECRET_NEXT=second)
        for member in self.members:
            member.boot()
        self.members[0].wait_until_healthy()


if __name__ == "__main__":
    unittest.main()
