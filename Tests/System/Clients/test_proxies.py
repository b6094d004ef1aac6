"""Which nodes the Python client reaches through the environment's proxy. Only loopback addresses are connected to."""

import json
import os
import unittest
from unittest import mock

from carillon import RefusedError
from carillon._proxies import choose_proxies
from harness import Server
from variants import AsyncHTTP, SyncHTTP

PROXY = "http://127.0.0.1:3128"
REFUSAL = (400, {}, json.dumps({"code": "CRL-P105", "slug": "bad-field", "text": "recorded"}).encode())
ODD_VALUES = (
    "fd07:b51a:cc66:f0::/64", "[", "]:", "[::1", ":", "::::", "a:b", "a:99999999999", "a:²", "/", "10.0.0.0/99", "://",
    ",, ,", ".", "*.", "%", "<local>", "ü..ü", "\udcff", "1" * 5000, "a:" + "1" * 5000, "[]", "''",
)


def environment(**variables):
    others = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
    return mock.patch.dict(os.environ, others | variables, clear=True)


def proxy_of(url, **variables):
    with environment(**variables):
        [proxy] = choose_proxies([url]).values()
    return proxy


class Proxies(unittest.TestCase):
    def put(self, url, **variables):
        for kind in (SyncHTTP, AsyncHTTP):
            with environment(**variables), kind(None) as variant, self.assertRaisesRegex(RefusedError, "recorded"):
                variant.open(url, app="shop", token="crl_secret", timeout_s=5).put("order/1", {})

    def test_no_value_of_no_proxy_makes_a_call_fail(self):
        with Server(lambda _: REFUSAL) as node:
            self.put(node.url, NO_PROXY=",".join(ODD_VALUES))
        for value in ODD_VALUES:
            with self.subTest(value[:30]):
                self.assertEqual(proxy_of("http://10.43.0.7", HTTP_PROXY=PROXY, NO_PROXY=value), PROXY)

    def test_the_token_goes_to_no_proxy_that_a_range_excludes(self):
        with Server(lambda _: REFUSAL) as node, Server(lambda _: REFUSAL) as proxy:
            self.put(node.url, HTTP_PROXY=proxy.url, NO_PROXY="127.0.0.0/8")
        self.assertEqual((len(node.requests), proxy.requests), (2, []))

    def test_other_nodes_are_reached_through_the_proxy(self):
        with Server(lambda _: REFUSAL) as proxy:
            self.put("http://node.invalid:8080/base", HTTP_PROXY=proxy.url, NO_PROXY="10.0.0.0/8")
        paths = [path for path, _, _ in proxy.requests]
        self.assertEqual(paths, ["http://node.invalid:8080/base/v1/apps/shop/events"] * 2)

    def test_entries_exclude_their_hosts_and_no_others(self):
        for entry, excluded, other in (
            ("10.0.0.0/8", "10.43.0.7", "11.43.0.7"),
            ("10.43.0.1/16", "[::ffff:10.43.0.7]", "10.example"),
            ("fd07:b51a:cc66:f0::/64", "[fd07:b51a:cc66:f0::7]:8080", "[fd07:b51a:cc66:f1::7]"),
            ("[fd07::]/16", "[FD07::7]", "10.43.0.7"),
            ("fd07:0::7", "[fd07::7]", "[fd07::8]"),
            ("[fd07::7]:8080", "[fd07::7]:8080", "[fd07::7]:8081"),
            ("10.43.0.7:80", "10.43.0.7", "10.43.0.7:8080"),
            ("a.example, Shop.Example", "n1.shop.example.", "workshop.example"),
            ("a.example .shop.example", "shop.example", "shop.example.org"),
            ('"*.shop.example"', "N1.shop.example/base", "example"),
            ("http://shop.example/,https://other.example", "shop.example:8080", "other.example"),
            ("", "localhost:8080", "localhost.example"),
        ):
            with self.subTest(entry):
                found = [proxy_of(f"http://{host}", HTTP_PROXY=PROXY, NO_PROXY=entry) for host in (excluded, other)]
                self.assertEqual(found, [None, PROXY])

    def test_each_variable_applies(self):
        url = "https://shop.example"
        self.assertIsNone(proxy_of(url, HTTP_PROXY=PROXY))
        self.assertEqual(proxy_of(url, https_proxy=PROXY, ALL_PROXY="other"), PROXY)
        self.assertEqual(proxy_of(url, ALL_PROXY="127.0.0.1:3128"), PROXY)
        self.assertIsNone(proxy_of(url, HTTPS_PROXY=PROXY, no_proxy="a.example,*"))
        self.assertIsNone(proxy_of(url, HTTPS_PROXY=PROXY, no_proxy="a.example", NO_PROXY="shop.example"))
