"""Chooses the proxy of each node. httpx's own choice knows no address ranges, and fails on some values of NO_PROXY."""

import contextlib
import ipaddress
import os
import re
import urllib.request
from collections.abc import Iterable

# A proxy would reach its own loopback interface, and not this host's.
_LOOPBACK: tuple[str, ...] = ("localhost", "127.0.0.0/8", "::1")
_DEFAULT_PORTS: dict[str, int] = {"http": 80, "https": 443}
_ORIGIN: re.Pattern[str] = re.compile(
    r"(?:(?P<scheme>\w+)://)?(?P<host>\[[^]]*]|[^:/]*)(?::(?P<port>[0-9]{1,5}))?(?=/|$)"
)


def choose_proxies(urls: Iterable[str]) -> dict[str, str | None]:
    """The URL of the proxy for the origin of each URL, or None if the origin is reached directly."""
    proxies = urllib.request.getproxies()
    # Both spellings count, because either may be the one that keeps the token from a proxy.
    listed = ",".join(os.environ.get(name, "") for name in ("no_proxy", "NO_PROXY"))
    entries = [*_LOOPBACK, *listed.lower().replace(",", " ").split()]
    chosen: dict[str, str | None] = {}
    for origin in filter(None, map(_ORIGIN.match, urls)):
        scheme, host = origin["scheme"], origin["host"].lower().strip("[]")
        port = int(origin["port"] or _DEFAULT_PORTS[scheme])
        proxy = proxies.get(scheme) or proxies.get("all")
        if not proxy or any(_excludes(entry.strip("\"'"), scheme, host, port) for entry in entries):
            chosen[origin[0]] = None
        else:
            chosen[origin[0]] = proxy if "://" in proxy else f"http://{proxy}"
    return chosen


def _excludes(entry: str, scheme: str, host: str, port: int) -> bool:
    """An entry is a range, or a host with an optional scheme and port. Any other text excludes nothing."""
    with contextlib.suppress(ValueError):
        return _is_in_range(host, re.sub(r"^\[([^]]*)](?!:)", r"\1", entry))
    found = _ORIGIN.fullmatch(entry.removesuffix("/"))
    if not found or found["scheme"] not in (None, "all", scheme) or int(found["port"] or port) != port:
        return False
    with contextlib.suppress(ValueError):
        return _is_in_range(host, found["host"].strip("[]"))
    domain = found["host"].lstrip("*").strip(".")
    return found["host"] == "*" or bool(domain) and f".{host.rstrip('.')}".endswith(f".{domain}")


def _is_in_range(host: str, addresses: str) -> bool:
    """Raises ValueError if `addresses` is no address or range. A host name is not looked up, so it is in none."""
    network = ipaddress.ip_network(addresses, strict=False)
    try:
        address = ipaddress.ip_address(host)
    except ValueError:
        return False
    mapped = address.ipv4_mapped if isinstance(address, ipaddress.IPv6Address) else None
    return address in network or mapped is not None and mapped in network
