"""A ZeroMQ client in a program that gevent has patched."""

from gevent import monkey

monkey.patch_all()

import asyncio
import socket
import uuid

import gevent
import routes
from carillon import AsyncCarillon, Carillon
from carillon.zeromq import ZeroMQ
from gevent.queue import Queue

receipts = Queue()
with Carillon(routes.zeromq(on_receipt=receipts.put), app="cricket") as client:
    name = f"green/{uuid.uuid4()}"
    client.register_token(name, "ab" * 32)
    ack = client.update(name, {"step": 1})
    assert receipts.get(timeout=60).id == ack.id

    # A call that gets no response neither blocks the other greenlets, nor outlasts gevent's timeout.
    silent = socket.create_server(("127.0.0.1", 0))
    nowhere = ZeroMQ({f"tcp://127.0.0.1:{silent.getsockname()[1]}": None}, key_file=None)
    with Carillon(nowhere, app="cricket", timeout_s=600) as stuck:
        call = gevent.spawn(stuck.state, name)
        connection, _ = silent.accept()
        assert client.state(name).content_state == {"step": 1}
        assert gevent.with_timeout(0.01, stuck.state, name, timeout_value="timeout") == "timeout"
        assert not call.dead
        call.kill()

    async def read():
        async with AsyncCarillon(routes.zeromq(), app="cricket") as other:
            return await other.state(name)

    assert asyncio.run(read()).content_state == {"step": 1}
