"""The cluster that all tests of the clients share, and their helpers."""

import atexit
import functools
import json
import logging
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import quote

from carillon import RefusedError
from nodes import APP, Nodes
from variants import VARIANTS, AsyncHTTP, SyncHTTP, TypeScript

ALERT = {"title": "On the way", "body": {"loc-key": "DRIVER", "loc-args": ["Zoë"]}}
START = {"attributes_type": "Order", "attributes": {"driver": "Zoë"}, "alert": ALERT}
HTTP = [SyncHTTP, AsyncHTTP, TypeScript]
BAD_INPUT = (TypeError, ValueError)
nodes = Nodes()
atexit.register(nodes.close)
start_nodes = functools.cache(nodes.start)


def each(variants=VARIANTS):
    """Runs a test for each variant. They run together, because they mostly wait for the cluster."""

    def decorate(test):
        def run(self):
            instances = [self.enterContext(variant(nodes)) for variant in variants]
            with ThreadPoolExecutor(len(instances)) as pool:
                results = [pool.submit(test, self, variant) for variant in instances]
            for variant, result in zip(instances, results, strict=True):
                with self.subTest(variant.name):
                    result.result()

        return run

    return decorate


def stored(activity):
    status, body = nodes.request(f"GET {APP}/activities/{quote(activity, safe='')}/state")
    assert status == 200, body
    return json.loads(body)


class Log(logging.Handler):
    """Collects the client's log lines of the current thread."""

    def __enter__(self):
        self.lines, self.thread = [], threading.get_ident()
        logging.getLogger("carillon").setLevel(logging.INFO)
        logging.getLogger("carillon").addHandler(self)
        return self.lines

    def __exit__(self, *_):
        logging.getLogger("carillon").removeHandler(self)

    def emit(self, record):
        if record.thread == self.thread:
            self.lines.append(record.getMessage())


class Case(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        start_nodes()

    def fails(self, kind, call, *values, **options):
        with self.assertRaises(kind) as caught:
            call(*values, **options)
        return caught.exception

    def refused(self, slug, call, *values, **options):
        error = self.fails(RefusedError, call, *values, **options)
        self.assertEqual(error.slug, slug, error)
        return error
