"""Python clients in the programs that fork, patch or drop them, or give them new event loops. See hosts/."""

import asyncio
import json
import os
import socket
import subprocess
import sys
import tempfile
import threading
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from carillon import AsyncCarillon
from carillon.zeromq import ZeroMQ
from cases import Case, nodes
from harness import wait_for
from variants import SyncHTTP

USERS = 4
TASKS = 8


class Hosts(Case):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        with SyncHTTP(nodes) as variant:
            devices = [{"user": f"worker{number}", "device": "d", "topics": ["workers"]} for number in range(USERS)]
            variant.connect().register_devices(devices)
            for url in nodes.urls:
                client = variant.connect(nodes=url)
                wait_for("the devices", lambda client=client: client.topic_size("workers") == USERS)

    def launch(self, command, **options):
        settings = {
            "urls": nodes.urls, "token": nodes.tokens["backend"], "endpoints": nodes.endpoints, "users": USERS,
            "key_file": nodes.key("producer/backend.key_secret"), "tasks": TASKS,
        }
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        variables = os.environ | {
            "BACKEND": json.dumps(settings, default=str), "HOME": str(self.directory), "C_FORCE_ROOT": "1",
            "PYTHONPATH": f"{Path(__file__).with_name('hosts')}:{os.environ['PYTHONPATH']}",
        }
        arguments = [sys.executable, "-m", *command.split()]
        process = self.enterContext(subprocess.Popen(arguments, cwd=self.directory, env=variables, **options))
        self.addCleanup(process.terminate)
        return process

    def serve(self, options, site):
        """Makes concurrent requests to gunicorn, and returns the IDs of the workers that have served them."""

        def get(number):
            with urllib.request.urlopen(f"http://127.0.0.1:{listener.getsockname()[1]}/{number}", timeout=90) as page:
                return json.load(page)["pid"]

        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        options += f" --timeout 90 --graceful-timeout 1 --log-level error --bind fd://{listener.fileno()}"
        server = self.launch(f"gunicorn {options} {site}", pass_fds=[listener.fileno()])
        with ThreadPoolExecutor(TASKS) as pool:
            return set(pool.map(get, range(TASKS))) - {server.pid}

    def test_django_under_gunicorn_with_preload(self):
        self.assertGreater(len(self.serve("--preload --workers 3 --max-requests 2", "website")), 3)

    def test_django_with_a_database_under_each_kind_of_worker(self):
        for options in ("-k sync", f"-k gthread --threads {TASKS}", "-k gevent"):
            with self.subTest(options):
                self.assertEqual(len(self.serve(options, "orders")), 1)

    def test_greenlets_get_receipts_and_run_during_calls(self):
        self.assertEqual(self.launch("greenlets").wait(120), 0)

    def test_a_dropped_client_releases_its_thread_and_sockets(self):
        for command in ("dropping", "gevent.monkey --module dropping"):
            with self.subTest(command):
                self.assertEqual(self.launch(command).wait(180), 0)

    def test_celerys_prefork_pool(self):
        options = "--pool prefork --concurrency 3 --max-tasks-per-child 2 --loglevel error --without-heartbeat"
        worker = self.launch(f"celery --quiet --app tasks worker {options}")
        wait_for("the tasks", lambda: worker.poll() is not None or len(list(self.directory.glob("*.result"))) == TASKS)
        workers = {int((self.directory / f"{number}.result").read_text()) for number in range(TASKS)}
        self.assertGreaterEqual(len(workers - {worker.pid}), 3)

    def test_a_child_that_exits_or_closes(self):
        self.assertEqual(self.launch("forks children_leave_the_parents_connections_alone").wait(120), 0)

    def test_a_fork_while_another_thread_holds_a_lock(self):
        self.assertEqual(self.launch("forks another_thread_holds_every_lock").wait(120), 0)

    def test_threads_and_forks_during_their_calls(self):
        self.assertEqual(self.launch("forks threads_are_in_calls").wait(120), 0)

    def test_async_receipts_arrive_on_the_callers_loop(self):
        async def publish(step):
            receipts.append(asyncio.Queue())
            ack = await client.update("loops", {"step": step})
            self.assertEqual(await asyncio.wait_for(receipts[-1].get(), 60), (ack.id, threading.get_ident()))

        def on_receipt(outcome):
            receipts[-1].put_nowait((outcome.id, threading.get_ident()))

        receipts, key_file = [], nodes.key("producer/backend.key_secret")
        client = AsyncCarillon(ZeroMQ(nodes.endpoints, key_file=key_file, on_receipt=on_receipt), app="cricket")
        asyncio.run(client.register_token("loops", nodes.add_phone(tokens="activity")[1]))
        for step in range(2):
            asyncio.run(publish(step))
        asyncio.run(client.close())
        self.fails(RuntimeError, asyncio.run, client.topic_size("a"))
