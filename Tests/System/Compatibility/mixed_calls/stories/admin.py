"""Reports and admin commands. Those that would change the cluster are dry runs, or are refused."""

import json
from functools import partial

from ..calls import APP_NAME
from ..phones import BUNDLE_ID
from ..play import Play
from .story import HOUR, Story, alert, card_of_app, describe, is_final, payload

APP_PAUSED: str = "CRL-T210"


def reports(play: Play) -> None:
    """Most describe the whole node, so only the parts about this play are compared."""
    ann = card_of_app(play, "ann")
    event = play.name("goal")
    play.on_activity("publish", id=event, payload=payload("update", 1), revision=50)
    play.expect(ann, state={"n": 1})
    play.on_activity("status", id=event, until=is_final)
    play.on_activity("publish", id="late", payload=payload("update", 2), revision=7, refused="superseded")

    def ask_owner(what: str, **fields: object) -> dict:
        return play.call(f"node-status {what}", role="admin", node=play.owner, **fields)

    key = {"app": APP_NAME, "activity": play.activity}
    play.call("node-status status", role="admin", only=("format",))
    play.call("node-status trace", role="admin", id=event, only=())
    play.call("node-status apps")
    play.call("node-status keys", role="admin", name="scores", only=())
    if (responder := ask_owner("status", only=("format",))["node"]) != play.owner:
        raise AssertionError(f"{responder} responded in place of {play.owner}")
    ask_owner("shards", **key, only=("seed_known",))
    ask_owner("trace", id=event, only=(), until=lambda trace: trace["stages"])
    ask_owner("waiting", only=())
    ask_owner("names", text=play.prefix, only=("names",))
    ask_owner("names", text=play.prefix, after=1, only=())
    ask_owner("phone", text=ann.owner["user"], payloads=True, only=("found",))
    details = partial(play.call, "node-status name", role="admin", **key, payloads=True)
    details(at=play.after(HOUR), text=ann.owner["user"], only=("followers", "states"))
    details(after=1, only=("followers",))
    log = {"app": APP_NAME, "producer": "scores", "prefix": play.prefix, "reason": "superseded", "kind": "refused"}
    log |= {"failed": True, "since_ms": play.after(-HOUR), "until_ms": play.after(HOUR), "limit": 7, "role": "admin"}
    page = play.call("node-status log", **log, only=("is_truncated",), until=lambda page: page["entries"])
    play.call("node-status log", **log, user=ann.owner["user"], cursor=f"{play.entry}:1", only=("is_truncated",))
    play.transcript.add("the log's reasons", [entry["reason"] for entry in page["entries"]])


def cluster_changes(play: Play) -> None:
    admin = partial(play.call, role="admin")
    rehearse = partial(admin, dry_run=True, only=("dry_run",))
    admin("placement status", only=("state", "shards_remaining"))
    rehearse("placement pause-rebalancing")
    rehearse("placement resume-rebalancing")
    # Every node is needed as a replica.
    admin("placement drain", node=play.owner, dry_run=True, refused="placement-refused")
    rehearse("placement resume", node=play.owner)
    rehearse("placement weight", node=play.owner, weight=150)
    rehearse("placement weight", nodes=[play.owner], weight=150)
    rehearse("placement reset-weight", node=play.owner)
    admin("reload", node=play.owner, trial=True, only=("taken", "changed", "errors"))
    admin("shard-recover", shard=17, accept_loss=True)
    admin("member-remove", node=play.owner, accept_loss=True, refused="member-lives")


def pause(play: Play) -> None:
    ann = card_of_app(play, "ann")
    play.on_app("placement pause-app", role="admin", only=("is_paused",))
    try:
        # Only the owner's own report says that the pause has reached it.
        describe(play, until=lambda report: report["name"].get("is_app_paused"))
        # The warning `pushes-paused` comes from the entry node, which may apply the log later.
        play.wait(
            lambda: APP_PAUSED in str(play.nodes.report(play.entry, "node-status status")["cluster"]["troubles"]),
            lambda: f"{play.entry} does not know of the pause",
        )
        play.on_activity("put", state={"n": 1})
        play.on_app("activities", prefix=play.prefix, status="held", until=lambda page: page["activities"])
        play.expect(ann, state={"n": 0})
    finally:
        play.on_app("placement resume-app", role="admin", only=("is_paused",))
    play.expect(ann, state={"n": 1})


def channels_of_others(play: Play) -> None:
    ids = sorted(play.nodes.control("create-channel", app=BUNDLE_ID, policy=1)["channel"] for _ in range(3))
    # The page may have a channel that an earlier play has left.
    page = play.on_app("channel reconcile", role="admin", after=ids[0], limit=1, only=("more",))
    play.transcript.add("the page", [(entry["state"], entry["channel_id"] > ids[0]) for entry in page["channels"]])
    play.on_app("channel discard", role="admin", channel_id=ids[0])
    play.on_channel("channel create", role="admin", channel_id=ids[1])
    play.on_channel("channel restore", role="admin", channel_id=ids[2])
    play.on_channel("channel show")


def backup(play: Play) -> None:
    card_of_app(play, "ann")
    play.on_activity("put", id="goal", state={"n": 1}, run="final", alert=alert("Goal"), alert_id="goal")
    play.on_activity("status", id="goal", until=is_final)
    lines = [json.loads(line) for line in play.nodes.run(f"export --node {play.entry}").splitlines()]
    records = [line for line in lines if line.get("activity") == play.activity]
    if not records:
        raise AssertionError(f"the export lacks {play.activity}")
    play.transcript.add("export", records)


STORIES = [
    *(Story(run, is_alone=True) for run in (reports, cluster_changes, pause, channels_of_others)),
    Story(backup, ("ZeroMQ",), is_alone=True),
]
