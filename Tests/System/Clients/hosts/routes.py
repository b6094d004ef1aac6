"""How the programs in this folder reach the test's nodes."""

import json
import os

from carillon.zeromq import ZeroMQ

settings = json.loads(os.environ["BACKEND"])


def zeromq(host="127.0.0.1", **options):
    endpoints = {endpoint.replace("127.0.0.1", host): key for endpoint, key in settings["endpoints"].items()}
    return ZeroMQ(endpoints, key_file=settings["key_file"], **options)


def both(host="127.0.0.1"):
    """A client's arguments for HTTP and for ZeroMQ."""
    return [{"nodes": settings["urls"], "token": settings["token"]}, {"nodes": zeromq(host)}]
