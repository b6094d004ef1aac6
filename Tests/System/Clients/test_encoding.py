"""How the Python client encodes values that JSON does not have. encoding.test.mjs covers the TypeScript client."""

import json
import pickle
import unittest
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta, timezone
from decimal import Decimal
from enum import Enum
from unittest import mock
from uuid import UUID

from carillon import events
from pydantic import BaseModel, Field, HttpUrl, create_model


class Phase(Enum):
    LIVE = "live"


@dataclass
class State:
    phase: Phase
    period: tuple[datetime, datetime]
    match: UUID
    note: str | None = None


class Leg(BaseModel):
    arrives_at: datetime = Field(serialization_alias="arrivesAt")


class Trip(BaseModel):
    phase: Phase
    legs: list[Leg]
    fare: Decimal
    link: HttpUrl


class Encoding(unittest.TestCase):
    def test_encodes_values_as_swift_decodes_them(self):
        period = (datetime(2001, 1, 1, tzinfo=UTC), datetime(2001, 1, 1, 3, tzinfo=timezone(timedelta(hours=2))))
        event = events.update("a", State(Phase.LIVE, period, UUID(int=1)))
        state = {"phase": "live", "period": [0, 3600], "match": "00000000-0000-0000-0000-000000000001", "note": None}
        self.assertEqual(json.loads(event._payload), {"aps": {"event": "update", "content-state": state}})

    def test_encodes_pydantic_models_like_dataclasses(self):
        trip = Trip(phase="live", legs=[{"arrives_at": "2001-01-01T01:00Z"}], fare="7.10", link="https://example.com/")
        state = b'{"phase":"live","legs":[{"arrivesAt":3600.0}],"fare":7.10,"link":"https://example.com/"}'
        event = events.start("a", trip, attributes_type="Trip", attributes={"trip": trip}, alert={})
        self.assertEqual(event._payload.count(state), 2)
        with self.assertRaisesRegex(ValueError, "no time zone"):
            events.update("a", Leg(arrives_at="2026-01-01T12:00"))

    def test_a_decimal_is_a_number_with_all_its_digits(self):
        numbers = [Decimal(text) for text in ("19.99", "12345678901234567890.123456789", "1E+2", "-0.00", "1E-90")]
        digits = b"[19.99,12345678901234567890.123456789,100,-0.00,1e-90]"
        self.assertIn(digits, events.update("a", {"numbers": numbers})._payload)

    def test_refuses_values_that_a_phone_would_misread(self):
        naive = datetime.fromisoformat("2026-01-01T12:00")
        for value, message in [
            (naive, "no time zone"), (date(2026, 1, 1), "type date"), (float("nan"), "JSON"), (Decimal("NaN"), "JSON"),
        ]:
            with self.assertRaisesRegex((TypeError, ValueError), message):
                events.update("a", {"value": value})
        with self.assertRaisesRegex(TypeError, "Expected a datetime"):
            events.end("a", not_before=1790000000)

    def test_names_the_field_that_it_refuses_and_a_replacement(self):
        for value, kind, advice in [
            (date(2026, 1, 1), TypeError, "type date. Use a datetime"), ({1}, TypeError, "type set. Use a list"),
            (timedelta(1), TypeError, "type timedelta. Use a number of seconds"),
            (datetime.fromisoformat("2026-01-01T12:00"), ValueError, "Set its tzinfo"),
        ]:
            stop = create_model("Stop", due=(type(value), ...))(due=value)
            with self.assertRaisesRegex(kind, rf"^content-state\.stops\[1\]\.due: .*{advice}"):
                events.update("a", {"fare": Decimal(1), "stops": [Phase.LIVE, stop]})

    def test_a_timeline_takes_models_and_any_time_zone_and_survives_a_task_queue(self):
        due = datetime(2027, 1, 15, 10, tzinfo=timezone(timedelta(hours=2)))
        entries = (events.at(due, leg, end=True) for leg in [Leg(arrives_at="2001-01-01T01:00Z")])
        event = pickle.loads(pickle.dumps(events.update("a", {}, timeline=entries)))
        self.assertEqual(event._fields["timeline"], [{"at_ms": 1_800_000_000_000}])
        self.assertEqual(event._entry_payloads, (b'{"aps":{"event":"end","content-state":{"arrivesAt":3600.0}}}',))
        with self.assertRaisesRegex(ValueError, "no time zone"):
            events.at(due.replace(tzinfo=None))
        with self.assertRaisesRegex(TypeError, "at.. has no option 'important'"):
            events.at(due, important=True)

    def test_warns_of_a_date_in_a_property_that_is_named_like_a_number(self):
        now = datetime.now(UTC)
        for name in ("timerEndDateInMilliseconds", "end_ms", "endMS", "startEpoch"):
            with self.subTest(name), self.assertLogs("carillon") as log:
                events.update("a", {"eta": now, "legs": [create_model("Leg", **{name: (datetime, now)})()]})
            [message] = log.output
            self.assertIn(f"content-state.legs[0].{name} is a datetime", message)
        with self.assertNoLogs("carillon"):
            events.update("a", {"timestamp": now, "alarms": now, "ALARMS": now, "end_ms": 1000 * now.timestamp()})

    def test_revisions_increase_when_the_clock_steps_back(self):
        first = events.update("a", {})
        with mock.patch("time.time_ns", return_value=0):
            self.assertEqual(events.update("a", {})._fields["revision"], first._fields["revision"] + 1)
