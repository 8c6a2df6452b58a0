"""A person's orders. Amounts are in the currency's minor unit."""

from dataclasses import dataclass
from datetime import datetime

from . import _messages as pb
from ._results import moment


@dataclass(frozen=True, slots=True)
class Order:
    """An order in one currency. Net sales are the total, less the greater of cancelled and refunded."""

    id: str
    shop: str | None
    customer_id: str
    placed_at: datetime | None
    cancelled_at: datetime | None
    currency: str
    total_minor: int
    cancelled_minor: int
    paid_minor: int
    refunded_minor: int
    net_sales_minor: int
    item_count: int
    sources: list[str]
    is_doubtful: bool


@dataclass(frozen=True, slots=True)
class PersonOrders:
    """`count` and `net_sales_minor`, which is by currency, cover all orders.

    With `is_partial`, retention has dropped events, so orders or parts of their sums may be missing.
    """

    latest: list[Order]
    count: int
    net_sales_minor: dict[str, int]
    is_partial: bool


def person_orders(page: pb.ListOrdersResponse) -> PersonOrders:
    return PersonOrders(
        latest=[listed_order(order) for order in page.orders],
        count=page.order_count,
        net_sales_minor={one.currency: one.amount_minor for one in page.net_sales},
        is_partial=page.is_partial,
    )


def listed_order(message: pb.Order) -> Order:
    return Order(
        id=message.id,
        shop=message.shop or None,
        customer_id=message.customer_id,
        placed_at=moment(message.placed_at_ms) if message.HasField("placed_at_ms") else None,
        cancelled_at=moment(message.cancelled_at_ms) if message.HasField("cancelled_at_ms") else None,
        currency=message.currency,
        total_minor=message.total_minor,
        cancelled_minor=message.cancelled_minor,
        paid_minor=message.paid_minor,
        refunded_minor=message.refunded_minor,
        net_sales_minor=message.net_sales_minor,
        item_count=message.item_count,
        sources=list(message.sources),
        is_doubtful=message.is_doubtful,
    )
