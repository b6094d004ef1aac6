"""A backend with module-level clients, which it uses while it is imported. The hosts then fork it."""

import asyncio
import logging
import os
import sys
import uuid

from asgiref.sync import async_to_sync
from carillon import AsyncCarillon, Carillon
from routes import both, settings

routes = both()
clients = [Carillon(app="cricket", **route) for route in routes]
async_clients = [AsyncCarillon(app="cricket", **route) for route in routes]
crossed = []


class Retries(logging.Handler):
    """A retry would hide a shared connection."""

    def emit(self, record):
        if "another request" in record.getMessage():
            crossed.append(record.getMessage())


logging.getLogger("carillon").setLevel(logging.INFO)
logging.getLogger("carillon").addHandler(Retries())


def through_asyncio_run(method):
    return lambda *values, **options: asyncio.run(method(*values, **options))


def work(number):
    """Checks that each response belongs to its call, and returns the process ID."""
    callers = [(client, lambda method: method) for client in clients]
    callers += [(client, wrap) for client in async_clients for wrap in (through_asyncio_run, async_to_sync)]
    for client, wrap in callers:
        name, user = f"worker/{uuid.uuid4()}", f"worker{number % settings['users']}"
        assert wrap(client.update)(name, {"step": number}, instance=number + 1).instance == number + 1
        assert wrap(client.state)(name).content_state == {"step": number}
        assert [device["user"] for device in wrap(client.list_devices)(user=user)["devices"]] == [user]
    assert not crossed, crossed
    return os.getpid()


modules = set(sys.modules)
work(0)
imported_by_calls = set(sys.modules) - modules
