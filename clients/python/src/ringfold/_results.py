"""Messages as the results that callers get."""

import json
from collections.abc import Mapping
from datetime import UTC, datetime
from typing import Any, TypeVar
from uuid import UUID

from . import _messages as pb
from ._errors import RingfoldError, invalid
from ._requests import EPOCH, MILLISECOND
from ._types import (
    AppendResult,
    Batch,
    Decode,
    Lookup,
    RecordedEvent,
    Removal,
    ReportWarning,
    Value,
    WriteResult,
)

_Name = TypeVar("_Name")


def event(message: pb.RecordedEvent) -> RecordedEvent:
    return RecordedEvent(
        customer_id=message.customer_id,
        aggregate=message.aggregate_type,
        revision=message.revision,
        type=message.type,
        version=message.version,
        data=json.loads(message.data),
        metadata=json.loads(message.metadata) if message.metadata else {},
        occurred_at=moment(message.occurred_at_ms),
        recorded_at=moment(message.recorded_at_ms),
        append_id=UUID(bytes=message.append_id),
        actor=message.actor or None,
        imported=message.is_imported,
    )


def appended(
    stream: pb.AppendResponse | pb.WriteResponse.Stream,
    response: pb.AppendResponse | pb.WriteResponse,
    has_given_id: bool,
) -> AppendResult:
    """An append id that the client has made can only have been repeated by the client's own retry."""
    return AppendResult(
        first_revision=stream.first_revision,
        last_revision=stream.last_revision,
        session_token=response.session_token,
        repeated=response.repeated and has_given_id,
        began_stream=stream.began_stream,
        filtered_events=stream.filtered_events,
        warnings=tuple(ReportWarning(one.code, one.message) for one in stream.warnings),
    )


def written(response: pb.WriteResponse, has_given_id: bool) -> WriteResult:
    appends = [appended(stream, response, has_given_id) for stream in response.streams]
    repeated = response.repeated and has_given_id
    return WriteResult(appends, response.value_version, response.session_token, repeated)


def state(encoded: bytes, decode: Decode | None, customer_id: str, aggregate: str) -> Any:
    """Returns None if the node has sent no state."""
    if not encoded:
        return None
    parsed = json.loads(encoded)
    if decode is None:
        return parsed
    try:
        return decode(parsed)
    except Exception as error:
        # The cause's own text stays out of the message, because it may quote the customer's data.
        raise invalid(
            f"the state of customer {customer_id!r} in aggregate {aggregate!r} does not fit "
            f"{getattr(decode, '__qualname__', 'decode')}: the {type(error).__name__} that caused this error "
            "shows where. Check that the type is this aggregate's, and generate it again from "
            "`ringfold schema`. A masked account must run that with its own token, and without files"
        ) from error


def lookup(
    response: pb.GetResponse, decode: Decode | None, customer_id: str, aggregate: str
) -> Lookup | None:
    if response.status != pb.GetResponse.STATUS_FOUND:
        return None
    return Lookup(
        state=state(response.state, decode, customer_id, aggregate),
        revision=response.revision,
        state_version=response.state_version,
        recorded_at=moment(response.recorded_at_ms),
        session_token=response.session_token,
    )


def value(message: pb.GetValuesResponse.Value) -> Value:
    expires_at = moment(message.expires_at_ms) if message.expires_at_ms else None
    try:
        parsed = json.loads(message.value)
    except (ValueError, RecursionError) as error:
        # Nodes store any bytes as a value.
        reason = f"the value {message.name!r} is not JSON that Python can read ({error})"
        raise invalid(f"{reason}: another program has put it") from None
    return Value(message.name, parsed, message.version, expires_at)


def batch(response: pb.SubscribeResponse, caught_up: bool) -> Batch:
    removals = [_removal(item.removal) for item in response.removals]
    return Batch(removals, [event(item.event) for item in response.events], response.checkpoint, caught_up)


def _removal(message: pb.StreamRemoval) -> Removal:
    digest = message.customer_digest.hex()
    return Removal(message.customer_id or None, digest, message.aggregate_type, message.last_revision)


def moment(milliseconds: int) -> datetime:
    try:
        return EPOCH + milliseconds * MILLISECOND
    except OverflowError:
        # Other languages have years that Python lacks. Such an event must not block a subscription.
        return (datetime.max if milliseconds > 0 else datetime.min).replace(tzinfo=UTC)


def known(names: Mapping[int, _Name], number: int, what: str) -> _Name:
    if number not in names:
        message = f"the node answered with {what} {number}, which this client does not know"
        raise RingfoldError("INTERNAL", f"{message}; upgrade the client")
    return names[number]
