"""Resolves ZeroMQ endpoints. libzmq would try one address of one family, and block all its connections meanwhile."""

import asyncio
import contextlib
import ipaddress

from ._threads import threads


async def numeric_endpoints(endpoint: str) -> list[str]:
    """The endpoint with each address of its host, IPv4 first. Raises OSError if it has none."""
    host, _, port = endpoint.removeprefix("tcp://").rpartition(":")
    has_source_address = ";" in host
    if not endpoint.startswith("tcp://") or has_source_address:
        return [endpoint]
    with contextlib.suppress(ValueError):
        return [_endpoint(str(ipaddress.ip_address(host.strip("[]"))), port)]
    found: asyncio.Future[list[str] | Exception] = asyncio.get_running_loop().create_future()
    try:
        # An executor's thread would keep the program from exiting while a name server is silent.
        threads().start("carillon-resolver", lambda: _look_up(host, found))
    except RuntimeError:  # The interpreter is exiting.
        _look_up(host, found)
    if isinstance(addresses := await found, Exception):
        raise addresses
    return [_endpoint(address, port) for address in addresses]


def _endpoint(address: str, port: str) -> str:
    return f"tcp://[{address}]:{port}" if ":" in address else f"tcp://{address}:{port}"


def _look_up(host: str, found: asyncio.Future[list[str] | Exception]) -> None:
    result: list[str] | Exception
    try:
        addresses = dict.fromkeys(str(entry[4][0]) for entry in threads().look_up(host))
        result = sorted(addresses, key=lambda address: ":" in address)
    except (OSError, ValueError) as error:
        result = error
    with contextlib.suppress(RuntimeError):  # The client has been closed meanwhile.
        found.get_loop().call_soon_threadsafe(lambda: None if found.cancelled() else found.set_result(result))
