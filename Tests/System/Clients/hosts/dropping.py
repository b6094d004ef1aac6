"""Creates a client for each call and never closes it, as a careless view does."""

import asyncio
import gc
import os

import routes
from carillon import AsyncCarillon, Carillon
from harness import wait_for


def call_and_drop():
    for route in [*routes.both(), {"nodes": routes.zeromq(on_receipt=print)}]:
        assert Carillon(app="cricket", **route).topic_size("workers") == routes.settings["users"]
        assert asyncio.run(AsyncCarillon(app="cricket", **route).topic_size("workers")) == routes.settings["users"]


def descriptors_and_threads():
    return len(os.listdir("/proc/self/fd")), len(os.listdir("/proc/self/task"))


def is_released():
    gc.collect()
    return all(now <= then + 3 for now, then in zip(descriptors_and_threads(), before, strict=True))


# This client starts what the process keeps, such as libzmq's threads. Thread pools can add a few later.
with Carillon(routes.zeromq(), app="cricket") as first:
    first.topic_size("workers")
before = descriptors_and_threads()
for _ in range(5):
    call_and_drop()
wait_for(f"a return to {before} descriptors and threads", is_released, 60, pause=0.1)
