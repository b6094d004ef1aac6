"""Only type-checked, against the installed package. mypy --strict fails if a line with `type: ignore` has no error."""

from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from email.message import Message
from typing import Literal, assert_type

from carillon import Ack, AsyncCarillon, Carillon, Channel, Funnel, Outcome, State, events, verify_webhook
from carillon.zeromq import ZeroMQ
from pydantic import BaseModel


@dataclass
class Score:
    home: int


class Fare(BaseModel):
    amount: int


def use(carillon: Carillon) -> None:
    ack = carillon.start(
        "match/7", Score(0), attributes_type="Match", attributes={"teams": "A v B"}, topics=["team.a"],
        alert={"title": "Kick-off", "body": {"loc-key": "TEAMS", "loc-args": ["A"]}},
    )
    assert_type(carillon.outcome(ack, wait_s=5), Outcome)
    assert_type(carillon.update(Channel("match/7"), {"home": 1}, revision=datetime.now(UTC)), Ack)
    assert_type(carillon.publish([events.end("match/7", instance=None)]), list[Ack])
    assert_type(carillon.list_devices(topic="team.a")["devices"][0]["topics"], list[str])
    assert_type(verify_webhook("secret", b"", Message())["data"]["app"], str)
    assert_type(carillon.update("ride/1", Fare(amount=1), timeout_s=2), Ack)
    assert_type(carillon.state(Channel("match/7"), timeout_s=2), State | None)
    assert_type(carillon.funnel("match/7"), Funnel | None)
    assert_type(carillon.erase_user("anna"), int)
    carillon.register_devices([{"device": "pixel", "fcm_token": "token"}])
    assert_type(carillon.list_devices(user="anna")["devices"][0]["platform"], Literal["ios", "android", ""])
    assert_type(verify_webhook("secret", b"", Message())["data"]["platform"], Literal["ios", "android"])
    timeline = [events.at(datetime.now(UTC), alert={"title": "Soon"}), events.at(datetime.now(UTC), Score(1), end=True)]
    carillon.update(Channel("match/7"), Score(0), timeline=timeline)
    assert_type(carillon.list_activities(status="lost")["activities"][0]["lost"][0]["due_at_ms"], int)
    carillon.update("match/7", Score(0), stale_after_s=timedelta(minutes=10), timeout_s=timedelta(seconds=2))
    Carillon("http://127.0.0.1:7781", app="a", headers={"X-Key": "key"}, default_instance=1)
    carillon.update("match/7", Score(0), stale_after_s=60, stale_from_event=True)
    starts: int = carillon.move_schedule("match/7", datetime.now(UTC))
    assert_type(carillon.move_schedule(f"match/{starts}", datetime.now(UTC), with_timeline=True).timeline, str | None)
    plan = [events.at(datetime.now(UTC), alert={"title": "Soon"}, alert_id="soon")]
    assert_type(carillon.put("match/7", Score(1), run=7, timeline=plan, ignore_changes=["at"]).watched, bool | None)
    carillon.publish([events.put("a", {}, users=["anna"], attributes_type="Match"), events.end("a", missing_ok=True)])
    assert_type(carillon.end("match/7", run="final").result, str | None)
    carillon.put(Channel("match/7"), Score(1))  # type: ignore[arg-type]
    carillon.put("match/7", Score(1), instance=1)  # type: ignore[call-arg]
    events.at(60, Score(1))  # type: ignore[arg-type]
    carillon.end("match/7", timeline=timeline)  # type: ignore[call-arg]
    carillon.update("match/7", Score(0), replace=True)  # type: ignore[call-arg]
    carillon.start("match/7", Score(0), attributes_type="Match", attributes={})  # type: ignore[call-arg]
    carillon.update("match/7", Score(1), priority=7)  # type: ignore[arg-type]
    carillon.update("match/7", "1:0")  # type: ignore[arg-type]
    carillon.end("match/7", topics=["team.a"])  # type: ignore[call-arg]
    carillon.register_devices([{"user": "anna"}])  # type: ignore[typeddict-item]


async def use_async() -> None:
    async with AsyncCarillon(ZeroMQ({"tcp://127.0.0.1:7701": None}, key_file=None), app="a") as carillon:
        assert_type(await carillon.update("match/7", Score(1), important=True), Ack)
        carillon.end("match/7")  # type: ignore[unused-coroutine]
