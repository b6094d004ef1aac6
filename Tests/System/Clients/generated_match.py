"""Runs a match with the package `generated`, which Tests/Scripts/api.sh creates with openapi-python-client."""

import importlib
import json
import os
import subprocess
import sys
import time

from generated import AuthenticatedClient, models
from harness import wait_for

URL, CARILLON = sys.argv[1:]
MATCH = "match/7"
client = AuthenticatedClient(URL, token=os.environ["CARILLON_TOKEN"])


def call(operation, expected, *path, **options):
    module = importlib.import_module(f"generated.api.default.{operation}")
    result = module.sync("cricket", *path, client=client, **options)
    assert isinstance(result, expected), (operation, result)
    return result


def simulator(**command):
    return json.loads(subprocess.check_output([CARILLON, "apns-simulator", "control", json.dumps(command)]))


def add_phones(count, **fields):
    return simulator(command="add-devices", count=count, app="com.example.cricket", **fields)


def payload(event, runs, **fields):
    return models.Payload(models.Aps(models.EventKind(event), models.ContentState.from_dict({"runs": runs}), **fields))


def publish(event_id, body, expected=models.Ack, **options):
    return call("post_apps_activities_events", expected, MATCH, body=body, idempotency_key=event_id, **options)


def register():
    phones = add_phones(3, tokens="start", attributes_type="Score")
    devices = [
        models.DeviceUpdate("phone", user=user, os_version="18.2", start_token=token)
        for user, token in zip(["anna", "ben", "cleo"], phones["tokens"], strict=True)
    ]
    devices[2].topics, devices[2].mute_topics, devices[2].language = ["team.red"], ["team.blue"], "?"
    result = call("post_apps_devices", models.BulkResult, body=devices)
    assert (result.accepted, result.ignored[0].field) == (3, "language"), result
    page = call("get_apps_devices", models.DevicePage, topic="team.red")
    assert page.devices[0].muted_topics == ["team.blue"], page
    return phones["first"]


def start():
    now_ms = int(time.time() * 1000)
    alert = models.Alert("Toss", "Red bats first")
    body = payload("start", 0, attributes_type="Score", attributes=models.Attributes(), alert=alert)
    publish("toss", body, user=["anna", "ben"], topic=["team.red"], not_before_ms=now_ms + 3_600_000)
    page = call("get_apps_activities", models.ActivityPage, status=models.GetAppsActivitiesStatus.SCHEDULED)
    assert page.activities[0].scheduled[0].recipient_count == 2, page
    call("post_apps_activities_schedule_move", models.ChangedStarts, MATCH, body=models.ScheduleMove(now_ms))
    wait_for("the starts", lambda: call("get_apps_activities_one", models.Activity, MATCH).funnel.accepted == 3)


def play(phone):
    [token] = add_phones(1, tokens="activity")["tokens"]
    call("post_apps_activities_tokens", models.Registered, MATCH, body=models.UpdateToken(token))
    call("post_apps_activities_tokens", models.BulkResult, MATCH, body=[models.UpdateToken(token)])
    for runs, statuses in (([1], [202]), ([4, 2, 6], [202, 409, 202])):
        events = [models.Event(f"ball-{n}", payload("update", n), activity=MATCH, revision=n) for n in runs]
        results = call("post_apps_events", models.BatchResult, body=models.Batch(events), prefer="wait=30").results
        assert [result.status for result in results] == statuses, results
    assert (results[1].error.code, results[2].ack.outcome) == ("CRL-P108", models.Outcome.APNS_ACCEPTED), results
    assert call("get_apps_activities_events_one", models.EventOutcome, MATCH, "ball-6").reached == 2
    assert call("get_apps_activities_state", models.State, MATCH).payload.aps.content_state["runs"] == 6
    wait_for("the score", lambda: simulator(command="device", device=phone)["activities"][0]["state"] == {"runs": 6})


def finish():
    ended = call("post_apps_activities_cards_end", models.ChangedCards, MATCH, body=models.CardHolder(user="ben"))
    assert ended.devices == 1, ended
    assert publish("result", payload("end", 7), prefer="wait=30").outcome == models.Outcome.APNS_ACCEPTED
    assert publish("late", payload("update", 8), models.Problem).status == 409


first_phone = register()
start()
play(first_phone)
finish()
