"""The backend of Docs/Testing.md. Like many, it creates its client when it is imported."""

import os

from carillon import Carillon

carillon = Carillon(os.environ["SHOP_CARILLON_URL"], app="shop", token=os.environ["SHOP_CARILLON_TOKEN"])


def checkout(user, order):
    carillon.put(
        f"order/{user}/{order}", {"minutes": 25, "driver": "Marco"}, users=[user], run=str(order),
        attributes_type="Order", attributes={}, alert={"title": "Order placed"},
    )
