"""The messages of `identify` and `person`, and their results."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime
from typing import Any, Generic, Literal

from . import _messages as pb
from ._errors import invalid
from ._orders import PersonOrders, person_orders
from ._results import known, moment, state
from ._types import Decode, State

_INCLUDED_ORDERS_MAX = 1000

_Status = Literal["found", "created", "suppressed"]
_Kind = Literal["account", "guest", "anonymous"]

_STATUSES: dict[int, _Status] = {
    pb.IdentifyResponse.STATUS_FOUND: "found",
    pb.IdentifyResponse.STATUS_CREATED: "created",
    pb.IdentifyResponse.STATUS_SUPPRESSED: "suppressed",
}
_KINDS: dict[int, _Kind] = {
    pb.PersonCustomer.KIND_ACCOUNT: "account",
    pb.PersonCustomer.KIND_GUEST: "guest",
    pb.PersonCustomer.KIND_ANONYMOUS: "anonymous",
}


@dataclass(frozen=True, slots=True)
class Identifier:
    """`value` is in its normal form, and empty for an account that may not see it."""

    kind: str
    value: str


@dataclass(frozen=True, slots=True)
class Refusal:
    """An identifier that a guard did not let claim or link anything."""

    kind: str
    value: str
    reason: str


@dataclass(frozen=True, slots=True)
class Identified:
    """Store the data under `customer_id`, unless it is None or the data is older than `removed_at`.

    `customer_id` is None if the person was removed (`suppressed`), or if a dry run would make the id.
    `linked` has the customers that this call has linked to it.
    """

    status: _Status
    customer_id: str | None
    linked: list[str]
    refusals: list[Refusal]
    removed_at: datetime | None


@dataclass(frozen=True, slots=True)
class PersonCustomer(Generic[State]):
    """`state` is the customer's own state if the aggregate is not merged, and otherwise None."""

    customer_id: str
    kind: _Kind
    identifiers: list[Identifier]
    state: State | None


@dataclass(frozen=True, slots=True)
class Link:
    """`by` is the kind of identifier by which `identify` made it, and None for a link made by hand."""

    customer_ids: tuple[str, str]
    linked_at: datetime
    actor: str | None
    by: str | None
    evidence: str | None


@dataclass(frozen=True, kw_only=True)
class Include:
    """Further parts for `person` to read. `orders` is how many of the latest to list; 0 gives only sums."""

    aggregates: Sequence[str] | None = None
    segments: bool = False
    orders: int | None = None


@dataclass(frozen=True, slots=True)
class PersonAggregate:
    """If the aggregate is not merged, `state` is None and `customers` has the states by customer id."""

    state: Any
    customers: dict[str, Any]


@dataclass(frozen=True, slots=True)
class Person(Generic[State]):
    """Linked customers. `id` is that of the oldest known one.

    `state` is the fold over all their events; None if there are none, or the aggregate is not merged.
    `aggregates`, `segments` and `orders` are None unless they were included.
    `has_stale_definitions` and `stale_segments` are as in the result of `segments.of`.
    """

    id: str
    state: State | None
    customers: list[PersonCustomer[State]]
    links: list[Link]
    conflicts: list[str]
    aggregates: dict[str, PersonAggregate] | None = None
    segments: list[str] | None = None
    orders: PersonOrders | None = None
    has_stale_definitions: bool = False
    stale_segments: list[str] = field(default_factory=list)


def identifiers(given: Mapping[str, str | None]) -> list[pb.Identifier]:
    """Absent values are ignored. A number is refused, because it may have lost its leading zeros."""
    for kind, value in given.items():
        if value is not None and not isinstance(value, str):
            raise invalid(f"the identifier {kind} must be a str or None, not {type(value).__name__}")
    return [pb.Identifier(kind=kind, value=value) for kind, value in given.items() if value]


def person_request(
    customer_id: str | None, given: Mapping[str, str | None], aggregate: str
) -> pb.GetPersonRequest:
    named = identifiers(given)
    if len(named) + bool(customer_id) != 1:
        raise invalid("person takes a customer id, or one identifier such as email=")
    if named:
        return pb.GetPersonRequest(identifier=named[0], aggregate_type=aggregate)
    return pb.GetPersonRequest(customer_id=customer_id, aggregate_type=aggregate)


def overview_request(request: pb.GetPersonRequest, include: Include) -> pb.GetPersonOverviewRequest:
    if not isinstance(include, Include):
        raise invalid(f"include must be an Include, not {type(include).__name__}")
    if isinstance(include.aggregates, str):
        raise invalid("the aggregates to include must be a list of names, not a str")
    count = include.orders
    if count is not None and (type(count) is not int or not 0 <= count <= _INCLUDED_ORDERS_MAX):
        raise invalid(f"the orders to include must be from 0 to {_INCLUDED_ORDERS_MAX}, not {count!r}")
    return pb.GetPersonOverviewRequest(
        person=request, aggregate_types=include.aggregates, with_segments=include.segments, order_limit=count
    )


def identified(response: pb.IdentifyResponse) -> Identified:
    return Identified(
        status=known(_STATUSES, response.status, "status"),
        customer_id=response.customer_id or None,
        linked=list(response.linked),
        refusals=[Refusal(one.kind, one.value, one.reason) for one in response.refusals],
        removed_at=moment(response.removed_at_ms) if response.removed_at_ms else None,
    )


def person(response: pb.GetPersonResponse, decode: Decode | None, aggregate: str) -> Person | None:
    if not response.person_id:
        return None
    return Person(
        id=response.person_id,
        state=state(response.state, decode, response.person_id, aggregate),
        customers=[_customer(customer, decode, aggregate) for customer in response.customers],
        links=[_link(link) for link in response.links],
        conflicts=list(response.conflicts),
    )


def overview(
    response: pb.GetPersonOverviewResponse, include: Include, decode: Decode | None, aggregate: str
) -> Person | None:
    found = person(response.person, decode, aggregate)
    if found is None:
        return None
    aggregates = {
        one.aggregate_type: PersonAggregate(
            state(one.state, None, found.id, one.aggregate_type),
            {
                own.customer_id: state(own.state, None, own.customer_id, one.aggregate_type)
                for own in one.customers
            },
        )
        for one in response.aggregates
    }
    return replace(
        found,
        aggregates=None if include.aggregates is None else aggregates,
        segments=list(response.segments) if include.segments else None,
        orders=None if include.orders is None else person_orders(response.orders),
        has_stale_definitions=response.has_stale_definitions,
        stale_segments=list(response.stale_segments),
    )


def _customer(message: pb.PersonCustomer, decode: Decode | None, aggregate: str) -> PersonCustomer:
    return PersonCustomer(
        customer_id=message.customer_id,
        kind=known(_KINDS, message.kind, "kind of customer"),
        identifiers=[Identifier(one.kind, one.value) for one in message.identifiers],
        state=state(message.state, decode, message.customer_id, aggregate),
    )


def _link(message: pb.PersonLink) -> Link:
    return Link(
        customer_ids=(message.customer_id, message.other_id),
        linked_at=moment(message.at_ms),
        actor=message.actor or None,
        by=message.by or None,
        evidence=message.evidence or None,
    )
