"""Tests of a backend, which test_pytest_plugin.py runs with pytest. They all reuse the same users, names and IDs."""

import os
from datetime import UTC, datetime, timedelta

import pytest
from shop import carillon, checkout

ORDER = "order/anna/9"
CARD = {"attributes_type": "Order", "attributes": {}}


def test_leaves_much_behind(carillon_node):
    carillon_node.add_phone("anna", topics=["news"]).set(online=False)
    carillon.register_devices([{"user": f"u{n}", "device": "d", "topics": ["news"]} for n in range(101)])
    carillon.register_devices([{"device": "guest"}])
    carillon.register_token("only/a token", "ab" * 32)
    carillon.create_channel("news")
    later = datetime.now(UTC) + timedelta(hours=1)
    carillon.start("later", {}, users=["anna"], alert={"title": "Later"}, not_before=later, **CARD)
    checkout("anna", 9)
    carillon_node.client.close()


def test_finds_nothing(carillon_node):
    assert carillon_node.client.list_devices()["total"] == 0
    assert carillon.list_activities()["activities"] == []
    assert carillon.activity("only/a token") is None
    assert carillon.topic_size("news") == 0


@pytest.mark.parametrize("round_", range(int(os.environ["ROUNDS"])))
def test_an_order(carillon_node, round_):
    anna = carillon_node.add_phone("anna", topics=["offers"])
    checkout("anna", 9)
    card = anna.wait_for_card(ORDER, state={"minutes": 25}, alert={"title": "Order placed"})
    assert anna.cards() == [card] and card.alerts == 1
    if round_ % 3 == 1:
        carillon.end(ORDER, {"minutes": 0}, run="9")
        anna.wait_for_card(ORDER, state={"minutes": 0}, status="ended")
    elif round_ % 3 == 2:
        carillon.start("offer", {"round": round_}, id="1", topics=["offers"], alert={"title": "Offer"}, **CARD)
        anna.wait_for_card("offer", state={"round": round_})


def test_cards_that_the_app_starts(carillon_node):
    anna, eta = carillon_node.add_phone("anna"), datetime(2030, 1, 1, tzinfo=UTC)
    anna.start_card(ORDER, {}, **CARD)
    carillon.register_token("raw", anna.start_card(None, {}, **CARD))
    carillon.update(ORDER, {"eta": eta})
    carillon.update("raw", {"minutes": 2})
    anna.wait_for_card(ORDER, state={"eta": eta})
    anna.wait_for_card(state={"minutes": 2})
    anna.use("swipe", activity=ORDER)
    anna.wait_for_no_card(ORDER)


def test_android_and_a_fallback(carillon_node):
    android = carillon_node.add_phone("anna", platform="android")
    iphone = carillon_node.add_phone("anna", activities_enabled=False)
    carillon.start(ORDER, {"minutes": 25}, users=["anna"], alert={"title": "Placed"}, fallback=True, **CARD)
    android.wait_for_card(ORDER, state={"minutes": 25})
    iphone.wait_for_notification({"title": "Placed"})


def test_a_failure_shows_the_lock_screen(carillon_node):
    anna = carillon_node.add_phone("anna")
    checkout("anna", 9)
    anna.wait_for_card()
    wrong = [{"activity": "x"}, {"state": {"minutes": 1}}, {"alert": {"title": "x"}}, {"status": "ended"}]
    for fields in [*wrong, {"attributes": {"shop": "x"}}]:
        with pytest.raises(AssertionError, match=r"anna's phone shows no card with .*\n.*'minutes': 25"):
            anna.wait_for_card(**fields, timeout_s=0)
    with pytest.raises(AssertionError, match="still shows a card"):
        anna.wait_for_no_card(timeout_s=0)
    with pytest.raises(AssertionError, match="has no notification"):
        anna.wait_for_notification(timeout_s=0)
