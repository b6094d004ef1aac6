"""Resolves ZeroMQ endpoints. libzmq would try one address of one family, and block all its connections meanwhile."""

import asyncio
import contextlib
import ipaddress
import socket
import threading
from concurrent.futures import Future


async def numeric_endpoints(endpoint: str) -> list[str]:
    """The endpoint with each address of its host, IPv4 first. Raises OSError if it has none."""
    host, _, port = endpoint.removeprefix("tcp://").rpartition(":")
    has_source_address = ";" in host
    if not endpoint.startswith("tcp://") or has_source_address:
        return [endpoint]
    with contextlib.suppress(ValueError):
        return [_endpoint(str(ipaddress.ip_address(host.strip("[]"))), port)]
    found: Future[list[str]] = Future()
    found.set_running_or_notify_cancel()
    try:
        # An executor's thread would keep the program from exiting while a name server is silent.
        threading.Thread(target=_look_up, args=(host, found), name="carillon-resolver", daemon=True).start()
    except RuntimeError:  # The interpreter is exiting.
        _look_up(host, found)
    return [_endpoint(address, port) for address in await asyncio.wrap_future(found)]


def _endpoint(address: str, port: str) -> str:
    return f"tcp://[{address}]:{port}" if ":" in address else f"tcp://{address}:{port}"


def _look_up(host: str, result: Future[list[str]]) -> None:
    try:
        addresses = dict.fromkeys(str(entry[4][0]) for entry in socket.getaddrinfo(host, None, type=socket.SOCK_STREAM))
    except (OSError, ValueError) as error:
        result.set_exception(error)
    else:
        result.set_result(sorted(addresses, key=lambda address: ":" in address))
