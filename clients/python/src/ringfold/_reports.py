"""The messages of `report` and `orders`, and their results. Amounts are in the currency's minor unit."""

import json
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from types import EllipsisType
from typing import Any, Literal

from . import _messages as pb
from ._errors import RingfoldError, invalid
from ._orders import Order, listed_order
from ._people import identifiers
from ._requests import json_bytes, milliseconds
from ._results import known, moment
from ._types import Event, ReportWarning

_Status = Literal["stored", "unchanged", "suppressed"]

_STATUSES: dict[int, _Status] = {
    pb.ReportResponse.STATUS_STORED: "stored",
    pb.ReportResponse.STATUS_UNCHANGED: "unchanged",
    pb.ReportResponse.STATUS_SUPPRESSED: "suppressed",
}


@dataclass(frozen=True, kw_only=True)
class ReportedOrder:
    """`paid_minor` and `refunded_minor` are the sums so far; None means unknown.

    Without `cancelled_at`, the order is not cancelled. `items` are as in the event `order-placed`.
    """

    id: str
    currency: str
    total_minor: int
    placed_at: datetime | None = None
    item_count: int | None = None
    items: Sequence[Mapping[str, Any]] | None = None
    paid_minor: int | None = None
    refunded_minor: int | None = None
    cancelled_at: datetime | None = None
    payment_id: str | None = None


@dataclass(frozen=True, kw_only=True)
class ReportedPayment:
    """`refunded_minor` is the sum of its refunds so far; None means unknown."""

    id: str
    currency: str
    amount_minor: int
    paid_at: datetime | None = None
    order_id: str | None = None
    refunded_minor: int | None = None
    method: str | None = None


@dataclass(frozen=True, kw_only=True)
class ReportedRefund:
    """One refund, with the id that its provider has given it."""

    id: str
    currency: str
    amount_minor: int
    refunded_at: datetime | None = None
    payment_id: str | None = None
    order_id: str | None = None


@dataclass(frozen=True, kw_only=True)
class ReportedProfile:
    """An omitted field keeps its value. None deletes `phone`, `address` or a trait.

    `consents` has True or False for each purpose, or a mapping with `given`, `at` and `source`.
    """

    name: str | None = None
    email: str | None = None
    phone: str | EllipsisType | None = ...
    address: Mapping[str, str] | EllipsisType | None = ...
    registered_at: datetime | None = None
    traits: Mapping[str, Any] | None = None
    consents: Mapping[str, bool | Mapping[str, Any]] | None = None


Reported = ReportedOrder | ReportedPayment | ReportedRefund | ReportedProfile
_FIELDS = {
    ReportedOrder: "order",
    ReportedPayment: "payment",
    ReportedRefund: "refund",
    ReportedProfile: "profile",
}


@dataclass(frozen=True, slots=True)
class ReportResult:
    """`events` were appended to `customer_id`, which is None if the person was removed (`suppressed`)."""

    status: _Status
    customer_id: str | None
    events: list[Event]
    warnings: list[ReportWarning]


def report_request(record: Reported, **origin: object) -> pb.ReportRequest:
    for kind, field in _FIELDS.items():
        if isinstance(record, kind):
            report: dict[str, object] = {**_json_fields(origin), field: _json_fields(vars(record))}
            return pb.ReportRequest(report=json_bytes(report, "the report"))
    kinds = "ReportedOrder, ReportedPayment, ReportedRefund or ReportedProfile"
    raise invalid(f"expected a {kinds}, not {type(record).__name__}")


def _json_fields(fields: Mapping[str, object]) -> dict[str, object]:
    return {
        re.sub("_(.)", lambda found: found[1].upper(), name): _json_value(value, name)
        for name, value in fields.items()
        if value is not ...
    }


def _json_value(value: object, name: str) -> object:
    if isinstance(value, Mapping):
        return {key: _json_value(inner, name) for key, inner in value.items()}
    at_ms = milliseconds(value, name) if isinstance(value, datetime) else None
    return value if at_ms is None else moment(at_ms).isoformat(timespec="milliseconds")


def report_result(response: pb.ReportResponse) -> ReportResult:
    return ReportResult(
        status=known(_STATUSES, response.status, "status"),
        customer_id=response.customer_id or None,
        events=[Event(event.type, json.loads(event.data)) for event in response.events],
        warnings=[ReportWarning(one.code, one.message) for one in response.warnings],
    )


def orders_request(customer_id: str | None, given: Mapping[str, str | None]) -> pb.ListOrdersRequest:
    named = identifiers(given)
    if len(named) + bool(customer_id) != 1:
        raise invalid("orders takes a customer id, or one identifier such as email=")
    if named:
        return pb.ListOrdersRequest(identifier=named[0])
    return pb.ListOrdersRequest(customer_id=customer_id)


def orders(page: pb.ListOrdersResponse) -> list[Order]:
    if page.is_partial:
        message = (
            f"retention has dropped the oldest events of {page.person_id!r}, "
            "so its orders cannot be listed: take the sums from its state"
        )
        raise RingfoldError("INVALID_ARGUMENT", message, {"reason": "retention"})
    return [listed_order(order) for order in page.orders]
