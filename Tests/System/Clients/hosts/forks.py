"""Forks at awkward moments, and shares the clients between threads. The argument names the function to run."""

import asyncio
import contextlib
import faulthandler
import gc
import os
import signal
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import backend
from carillon import events


def in_child(action):
    """The child exits normally, so it runs the finalizers of all that it has inherited."""
    if (pid := os.fork()) == 0:
        signal.alarm(60)
        action()
        sys.exit(0)
    assert os.waitpid(pid, 0)[1] == 0, action


def sockets():
    links = []
    for path in Path("/proc/self/fd").iterdir():
        with contextlib.suppress(FileNotFoundError):
            links.append(os.readlink(path))
    return {link for link in links if link.startswith("socket:")}


def close_all():
    for client in backend.clients:
        client.close()
    for client in backend.async_clients:
        asyncio.run(client.close())


def drop_all():
    backend.clients.clear()
    backend.async_clients.clear()
    gc.collect()


def children_leave_the_parents_connections_alone():
    before = sockets()
    for action in [lambda: None, close_all, drop_all, lambda: (backend.work(1), close_all()), lambda: backend.work(2)]:
        in_child(action)
        backend.work(3)
    assert sockets() == before, "the parent has reconnected, or its event loops leak connections"


def another_thread_holds_every_lock():
    def hold():
        with contextlib.ExitStack() as stack:
            for lock in locks:
                stack.enter_context(lock)
            held.set()
            release.wait()

    # An import takes a lock too.
    assert not backend.imported_by_calls, backend.imported_by_calls
    locks = [events._clock._lock.get(), *(client._turns.get()._lock for client in backend.clients)]
    locks += [backend.clients[1]._transport.get()._lock, backend.async_clients[1]._transport.get()._threaded._lock]
    held, release = threading.Event(), threading.Event()
    threading.Thread(target=hold, daemon=True).start()
    held.wait()
    in_child(lambda: (backend.work(1), close_all()))
    release.set()
    backend.work(2)


def threads_are_in_calls():
    with ThreadPoolExecutor(6) as pool:
        results = pool.map(backend.work, range(6))
        for _ in range(2):
            if (pid := os.fork()) == 0:
                signal.alarm(60)
                try:
                    backend.work(1)
                    os._exit(0)
                finally:
                    sys.excepthook(*sys.exc_info())
                    os._exit(1)
            assert os.waitpid(pid, 0)[1] == 0
        list(results)


faulthandler.register(signal.SIGALRM, chain=True)
globals()[sys.argv[1]]()
