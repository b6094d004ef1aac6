"""A node with simulated phones, for the tests of a backend. `carillon.pytest_plugin` makes it a fixture."""

import contextlib
import os
import secrets
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Self
from urllib.parse import quote, urlencode

from ._client import Carillon
from ._test_node import NodeProcess
from ._test_phone import Card, Phone
from ._test_requests import NodeError, call, wait_until

__all__ = ["Card", "Node", "NodeError", "Phone"]

_SIGN_OUT_S: float = 30


class Node:
    """A running node that sends only to the simulator. Raises NodeError for a node that can reach real phones.

    `token` is that of a producer with all rights in the app, and `password` the console's. `app` defaults to the
    node's first app. Give `url`, `app` and `token` to the backend, or give it `client`.
    """

    def __init__(self, url: str, *, token: str, password: str, app: str | None = None) -> None:
        self._cleanup: contextlib.ExitStack = contextlib.ExitStack()
        self.url: str = url.rstrip("/")
        self.token: str = token.strip()
        self._password: str = password.strip()
        self._bundle_ids: dict[str, str] = self._simulated_apps()
        self.app: str = app or next(iter(self._bundle_ids))
        if self.app not in self._bundle_ids:
            raise NodeError(f"{self.url} has no app {self.app!r}. It has {', '.join(self._bundle_ids)}.")
        self.client: Carillon = Carillon(self.url, app=self.app, token=self.token)

    @classmethod
    def start(cls, *, app: str | None = None, settings: Mapping[str, str] | None = None) -> Self:
        """Starts a node on free ports, from CARILLON_BINARY or else the PATH. `close` stops it and deletes its data.

        `settings` are variables such as CARILLON_APP_SHOP_SCHEMA_FILE. The node inherits no other CARILLON_ variable.
        """
        with contextlib.ExitStack() as cleanup:
            process = NodeProcess(os.environ.get("CARILLON_BINARY") or "carillon", app or "cricket", settings or {})
            cleanup.callback(process.stop)
            node = cls(process.url, token=process.secret("token"), password=process.secret("console-password"))
            node._cleanup = cleanup.pop_all()
        return node

    def add_phone(self, user: str, *, topics: Sequence[str] = (), **settings: object) -> Phone:
        """Gives the user a new phone, and returns when it has registered.

        `settings` are further fields of the simulator's `add-phone`, such as `platform="android"` or `ios=17`.
        `strict=True` drops what a real iPhone may drop. With `kit=False`, the backend has to register its tokens.
        """
        if isinstance(topics, str):
            raise TypeError("topics must be a list of names")
        # A node limits the starts per device and hour, also across resets.
        order = {"app": self.app, "user": user, "topics": list(topics), "device_id": f"phone-{secrets.token_hex(6)}"}
        if settings.get("platform") != "android":
            # Otherwise the phone drops one of two cards' updates or shows both, depending on the test's timing.
            settings.setdefault("keeps_last_low_priority", False)
        report = self._control({"command": "add-phone", **order, **settings})
        return Phone(self._control, self._bundle_ids[self.app], report, self._activities_of)

    def reset(self) -> None:
        """Deletes all phones, devices, activities and channels of the app, so that any name and ID can be reused."""
        self._simulated_apps()  # Another node may have taken the address.
        self._remove_phones()
        for device in self._listed("devices"):
            self._api("POST", "devices/remove", {"user": device["user"] or None, "device": device["device"]})
        for activity in self._listed("activities"):
            self._api("DELETE", f"activities/{quote(activity['activity'], safe='')}/state")
        for channel in self._listed("channels"):
            self._api("DELETE", f"channels/{quote(channel['channel'], safe='')}")
        if self.client._is_closed:  # The last test's backend has shut down.
            self.client = Carillon(self.url, app=self.app, token=self.token)

    def close(self) -> None:
        """Closes the client, and stops the node if `start` started it."""
        with self._cleanup:
            self.client.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _simulated_apps(self) -> dict[str, str]:
        """Returns the bundle ID of each app, if the node confirms that none of them can reach a real phone."""
        advice = 'Tests need a node of 0.8 or later, with `environment = "simulator"` for every app.'
        try:
            facts = self._control({"command": "node"})
        except NodeError as error:
            if error.status in (401, 403):
                raise NodeError(f"{self.url} refused the console password.", error.status) from None
            if error.status in (400, 404, 405):
                raise NodeError(f"{self.url} may reach real phones. {advice}", error.status) from None
            raise
        if facts.get("reaches_real_phones") is not False:
            raise NodeError(f"{self.url} can reach real phones. {advice}")
        return {app["app"]: app["bundle_id"] for app in facts["apps"]}

    def _remove_phones(self) -> None:
        """Signs the phones out first, because a request that is still on its way could create an activity again."""

        def phones() -> list[dict[str, Any]]:
            return [phone for phone in self._control({"command": "phones"})["phones"] if phone["app"] == self.app]

        old = phones()
        for phone in old:
            if phone["signed_in"]:
                self._control({"command": "use-phone", "phone": phone["phone"], "action": "sign-out"})
            if not phone["online"]:
                self._control({"command": "set-phone", "phone": phone["phone"], "online": True})
        if not wait_until(lambda: all(phone["error"] or not phone["pending"] for phone in phones()), _SIGN_OUT_S):
            raise NodeError(f"The phones of {self.url} have not signed out after {_SIGN_OUT_S:g} s.")
        for phone in old:
            self._control({"command": "use-phone", "phone": phone["phone"], "action": "remove"})

    def _activities_of(self, token: str) -> set[str]:
        """The activities for which an update token is registered. A node shows only its first and last digits."""
        names: set[str] = set()
        for listed in self._listed("activities"):
            tokens = self._api("GET", f"activities/{quote(listed['activity'], safe='')}")["tokens"]
            if any(entry["token"] == f"{token[:4]}…{token[-2:]}" for entry in tokens):
                names.add(listed["activity"])
        return names

    def _listed(self, kind: str) -> Iterator[dict[str, Any]]:
        query: dict[str, str] = {}
        while True:
            page = self._api("GET", f"{kind}?{urlencode(query)}")
            yield from page[kind]
            if page.get("next"):
                query = {"cursor": page["next"]}
            elif page.get("more"):
                query = {"after": page[kind][-1]["channel"]}
            else:
                return

    def _api(self, method: str, path: str, body: Mapping[str, object] | None = None) -> dict[str, Any]:
        return call(method, f"{self.url}/v1/apps/{self.app}/{path}", self.token, body)

    def _control(self, command: Mapping[str, object]) -> dict[str, Any]:
        return call("POST", f"{self.url}/console/phones", self._password, command)
