"""Simulated phones without an app, whose tokens a story registers itself."""

from typing import Any

from harness import Cluster

BUNDLE_ID = "com.example.cricket"
ATTRIBUTES_TYPE = "Match"
# The other fields number the simulator's own objects, or depend on how pushes happened to be combined.
CARD_FIELDS = (
    "status", "attributes_type", "attributes", "state", "alert", "rings", "rang_twice", "went_back", "decode_failures",
    "stale_at_ms", "ended_by", "dismissal_at_ms", "channel",
)


class IPhone:
    def __init__(self, cluster: Cluster, user: str) -> None:
        self._cluster: Cluster = cluster
        self.owner: dict[str, str] = {"user": user, "device": "phone"}
        added = cluster.control("add-devices", count=1, app=BUNDLE_ID, tokens="ordinary")
        self._device: dict[str, Any] = {"device": added["first"], "app": BUNDLE_ID, "attributes_type": ATTRIBUTES_TYPE}
        self.ordinary_token: str = added["tokens"][0]
        self.start_token: str = cluster.control("start-token", **self._device)["token"]

    @property
    def line(self) -> dict[str, Any]:
        """Its registration. Without an `os_version`, its cards use update tokens and not a channel."""
        tokens = {"start_token": self.start_token, "ordinary_token": self.ordinary_token}
        return self.owner | tokens | {"attributes_type": ATTRIBUTES_TYPE}

    @property
    def update_token(self) -> str:
        return self._report()["activities"][-1]["token"]

    def start_card(self, **channel: str) -> None:
        """The app starts a card itself."""
        self._cluster.control("start-activity", attributes={"by": "app"}, state={"n": 0}, **self._device, **channel)

    def look(self) -> dict[str, Any]:
        report = self._report()
        cards = [{name: card[name] for name in CARD_FIELDS} for card in report["activities"]]
        return {"banners": report["banners"], "cards": cards}

    def _report(self) -> Any:
        return self._cluster.control("device", device=self._device["device"])


class Android:
    def __init__(self, cluster: Cluster, user: str) -> None:
        self._cluster: Cluster = cluster
        self.owner: dict[str, str] = {"user": user, "device": "phone"}
        [self._token] = cluster.control("android-add")["tokens"]
        self.line: dict[str, Any] = self.owner | {"fcm_token": self._token, "os_version": "Android 15"}

    def look(self) -> dict[str, Any]:
        report = self._cluster.control("android-phone", token=self._token)
        return {"alerts": report["alerts"], "cards": report["shade"]}
