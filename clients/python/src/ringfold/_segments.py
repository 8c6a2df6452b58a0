"""Segments: named conditions on persons. docs/reference/segments.md has the rules."""

import asyncio
import json
from collections.abc import AsyncGenerator, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any, Literal, TypeAlias

from . import _messages as pb
from ._calls import Calls
from ._errors import invalid
from ._requests import json_bytes
from ._results import known, moment

# A member is checked when its page is fetched, so pages are small.
PAGE_MEMBERS = 250
BUILD_POLL_SECONDS = 0.25

Condition: TypeAlias = dict[str, Any]
_Status = Literal["building", "live", "failed"]

_STATUSES: dict[int, _Status] = {
    pb.Segment.STATUS_BUILDING: "building",
    pb.Segment.STATUS_LIVE: "live",
    pb.Segment.STATUS_FAILED: "failed",
}


class SegmentNames(list[str]):
    """A person's segments.

    `has_stale_definitions`: the definitions could not be read, so the node has used its last ones.
    `stale_segments`: the segments that could not be evaluated. The list has none of them.
    """

    has_stale_definitions: bool = False
    stale_segments: Sequence[str] = ()


@dataclass(frozen=True, slots=True)
class Segment:
    name: str
    version: int
    """From 1. Each new condition raises it."""
    condition: Condition
    defined_at: datetime
    status: _Status
    """While it is `building`, the count is too low. It has `failed` if it no longer fits the model."""
    built_percent: int
    count: int
    """Persons, not customers."""
    as_of: datetime
    """The count and the list of members have every change up to this time."""
    problem: str | None
    """Why the segment has failed, how far it lags, or which persons could not be evaluated."""
    warnings: tuple[str, ...] = ()
    """As in a preview. Only `define` returns them."""


@dataclass(frozen=True, slots=True)
class SegmentMember:
    """A person. The contact data and `traits` come from the profile, and are None for a masked account."""

    person_id: str
    customer_ids: list[str]
    name: str | None
    email: str | None
    """The person's address, unless the segment rests on a consent that does not cover it."""
    traits: dict[str, Any] | None = None
    phone: str | None = None
    """Chosen like `email`."""


@dataclass(frozen=True, slots=True)
class SegmentEvent:
    """Names an event that a condition has counted."""

    customer_id: str
    aggregate: str
    revision: int
    type: str
    occurred_at: datetime


@dataclass(frozen=True, slots=True)
class SegmentReason:
    """One condition, and what it has found."""

    kind: str
    """`all`, `any`, `not`, `state`, `consent` or `did`."""
    text: str
    """The condition in words."""
    holds: bool
    value: Any
    """The state's value, or the count or sum of the events. None if there is none."""
    events: list[SegmentEvent]
    """The latest events behind the value, newest first."""
    parts: list["SegmentReason"]
    """The conditions inside `all`, `any` and `not`."""


@dataclass(frozen=True, slots=True)
class SegmentExplanation:
    segment: str
    person_id: str
    is_member: bool
    reason: SegmentReason


@dataclass(frozen=True, slots=True)
class SegmentPreview:
    """`matching` persons were found among `sampled` customers.

    `estimate` and `customers` are the same figures for the whole cluster, and are estimates unless
    `is_exact`. `failed` counts the sampled customers whose person could not be evaluated.
    """

    sampled: int
    matching: int
    customers: int
    estimate: int
    is_exact: bool
    failed: int
    warnings: tuple[str, ...] = ()
    """Why the condition may not mean what it says, such as an event that no sampled customer has."""


class Segments:
    """Named conditions on persons: `client.segments`.

    An unknown segment, or a condition that does not fit the model, fails with INVALID_ARGUMENT.
    """

    def __init__(self, calls: Calls) -> None:
        self._calls = calls

    async def define(self, name: str, condition: Condition, *, timeout: float | None = None) -> Segment:
        """Creates a segment, or changes its condition. The nodes build its list in the background."""
        request = pb.DefineSegmentRequest(name=_checked(name), condition=_text(condition))
        answer = await self._calls.unary("DefineSegment", request, None, timeout)
        return _segment(pb.Segment.FromString(answer))

    async def preview(self, condition: Condition, *, timeout: float | None = None) -> SegmentPreview:
        """Counts an unsaved condition on a sample of the customers."""
        request = pb.PreviewSegmentRequest(condition=_text(condition))
        answer = pb.PreviewSegmentResponse.FromString(
            await self._calls.unary("PreviewSegment", request, None, timeout)
        )
        return SegmentPreview(
            sampled=answer.sampled,
            matching=answer.matching,
            customers=answer.customers,
            estimate=answer.estimate,
            is_exact=answer.is_exact,
            failed=answer.failed,
            warnings=tuple(answer.warnings),
        )

    async def get(self, name: str, *, timeout: float | None = None) -> Segment:
        """Returns a segment with its count and the progress of its list."""
        return (await self._read(_checked(name), timeout))[name]

    async def all(self, *, timeout: float | None = None) -> dict[str, Segment]:
        """Returns the segments that the account may use, by name."""
        return await self._read("", timeout)

    async def delete(self, name: str, *, timeout: float | None = None) -> bool:
        """Returns False if there was no such segment."""
        answer = await self._calls.unary("DeleteSegment", pb.SegmentName(name=_checked(name)), None, timeout)
        return pb.DeleteSegmentResponse.FromString(answer).is_changed

    async def members(
        self, name: str, *, timeout: float | None = None
    ) -> AsyncGenerator[SegmentMember, None]:
        """Waits until the segment is built, then yields its persons. Each is checked again for its page.

        `timeout` applies to each page, and not to that wait.
        """
        while (await self.get(name, timeout=timeout)).status == "building":
            await asyncio.sleep(BUILD_POLL_SECONDS)
        request = pb.ListSegmentMembersRequest(name=name, limit=PAGE_MEMBERS)
        while True:
            page = pb.ListSegmentMembersResponse.FromString(
                await self._calls.unary("ListSegmentMembers", request, None, timeout)
            )
            for one in page.members:
                traits = json.loads(one.traits) if one.traits else None
                yield SegmentMember(
                    one.person_id,
                    list(one.customer_ids),
                    one.name or None,
                    one.email or None,
                    traits,
                    one.phone or None,
                )
            if not page.next_page_token:
                return
            request.page_token = page.next_page_token

    async def of(self, customer_id: str, *, timeout: float | None = None) -> SegmentNames:
        """Returns the names of the segments that the customer's person is in now."""
        request = pb.GetPersonSegmentsRequest(customer_id=customer_id)
        answer = await self._calls.unary("GetPersonSegments", request, customer_id, timeout)
        response = pb.GetPersonSegmentsResponse.FromString(answer)
        names = SegmentNames(response.names)
        names.has_stale_definitions = response.has_stale_definitions
        names.stale_segments = list(response.stale_segments)
        return names

    async def why(
        self, name: str, customer_id: str, *, timeout: float | None = None
    ) -> SegmentExplanation | None:
        """Returns each condition with its value and events; None if the customer's person has no events."""
        request = pb.ExplainSegmentRequest(name=_checked(name), customer_id=customer_id)
        answer = pb.ExplainSegmentResponse.FromString(
            await self._calls.unary("ExplainSegment", request, customer_id, timeout)
        )
        if not answer.HasField("reason"):
            return None
        return SegmentExplanation(name, answer.person_id, answer.reason.holds, _reason(answer.reason))

    async def _read(self, name: str, timeout: float | None) -> dict[str, Segment]:
        answer = await self._calls.unary("ListSegments", pb.SegmentName(name=name), None, timeout)
        return {one.name: _segment(one) for one in pb.ListSegmentsResponse.FromString(answer).segments}


def _checked(name: str) -> str:
    """For a node, an empty name means all segments."""
    if not name:
        raise invalid("the segment's name is empty")
    return name


def _text(condition: Condition) -> str:
    return json_bytes(condition, "the condition").decode()


def _segment(message: pb.Segment) -> Segment:
    return Segment(
        name=message.name,
        version=message.version,
        condition=json.loads(message.condition),
        defined_at=moment(message.defined_at_ms),
        status=known(_STATUSES, message.status, "status"),
        built_percent=message.built_percent,
        count=message.count,
        as_of=moment(message.as_of_ms),
        problem=message.problem or None,
        warnings=tuple(message.warnings),
    )


def _reason(message: pb.ExplainSegmentResponse.Reason) -> SegmentReason:
    return SegmentReason(
        kind=message.kind,
        text=message.text,
        holds=message.holds,
        value=json.loads(message.value) if message.value else None,
        events=[
            SegmentEvent(
                one.customer_id, one.aggregate_type, one.revision, one.type, moment(one.occurred_at_ms)
            )
            for one in message.events
        ],
        parts=[_reason(part) for part in message.parts],
    )
