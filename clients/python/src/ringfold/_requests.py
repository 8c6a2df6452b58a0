"""Arguments as messages. Nodes check the contents; this refuses what would change its meaning on the way."""

import json
from base64 import urlsafe_b64decode, urlsafe_b64encode
from collections.abc import Sequence
from contextlib import suppress
from datetime import UTC, date, datetime, time, timedelta
from uuid import UUID
from zlib import crc32

from . import _messages as pb
from ._errors import RingfoldError, invalid
from ._identifiers import APPEND_KEY_BYTES_MAX, keyed_append_id, new_append_id
from ._types import Append, Consistency, DeleteValue, Event, Expected, Key, KeyRange, PutValue

REQUEST_BYTES_MAX = 1024 * 1024
NUMBER_MAX = 2**53 - 1
EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
MILLISECOND = timedelta(milliseconds=1)

_JSON = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":"))
_CONSISTENCIES = {
    "linearizable": pb.CONSISTENCY_LINEARIZABLE,
    "session": pb.CONSISTENCY_SESSION,
    "eventual": pb.CONSISTENCY_EVENTUAL,
}


def encode(request: "pb._Message") -> bytes:
    """A request that is far too large would end the stream that it shares with other calls."""
    encoded = request.SerializeToString()
    if len(encoded) > REQUEST_BYTES_MAX:
        raise RingfoldError(
            "REQUEST_TOO_LARGE", f"the request has {len(encoded)} bytes; the limit is {REQUEST_BYTES_MAX}"
        )
    return encoded


def number(value: object, name: str, least: int = 0) -> int | None:
    if value is None:
        return None
    if isinstance(value, bool) or not isinstance(value, int) or not least <= value <= NUMBER_MAX:
        raise invalid(f"{name} must be a whole number from {least} to 2**53 - 1, not {value!r}")
    return value


def names(values: Sequence[str]) -> Sequence[str]:
    """A text is a sequence too, but nobody means its letters."""
    return [values] if isinstance(values, str) else values


def milliseconds(moment: datetime | None, name: str) -> int | None:
    if moment is None:
        return None
    if not isinstance(moment, datetime) or moment.utcoffset() is None:
        raise invalid(f"{name} must be a datetime with a time zone, such as datetime.now(UTC)")
    return (moment - EPOCH) // MILLISECOND


def last_millisecond(moment: datetime | date | None, name: str) -> int | None:
    """As `milliseconds`, but a date means the end of that day in UTC."""
    if isinstance(moment, date) and not isinstance(moment, datetime):
        moment = datetime.combine(moment, time.max, UTC)
    return milliseconds(moment, name)


def append_id(given: UUID | str | None) -> bytes:
    if given is None:
        return new_append_id()
    with suppress(ValueError):
        return UUID(str(given)).bytes
    keyed = keyed_append_id(given) if isinstance(given, str) else None
    if keyed is None:
        raise invalid(f"append_id must be a text of 1 to {APPEND_KEY_BYTES_MAX} bytes, not {given!r}")
    return keyed


def consistency(given: Consistency | None, session_token: str | None) -> int:
    name = given or ("session" if session_token else "linearizable")
    if name not in _CONSISTENCIES:
        raise invalid(f"consistency is linearizable, session or eventual, not {given!r}")
    return _CONSISTENCIES[name]


def expected_revision(expected: Expected) -> pb.ExpectedRevision | None:
    match expected:
        case "any":
            return None
        case "no_stream":
            return pb.ExpectedRevision(no_stream=pb.Empty())
        case "stream_exists":
            return pb.ExpectedRevision(stream_exists=pb.Empty())
        case int():
            return pb.ExpectedRevision(exact=number(expected, "expected"))
    raise invalid(f"expected is a revision, 'any', 'no_stream' or 'stream_exists', not {expected!r}")


def events(given: Event | Sequence[Event]) -> list[pb.ProposedEvent]:
    return [_event(event) for event in ([given] if isinstance(given, Event) else given)]


def keys(selected: Key | KeyRange) -> pb.KeySelection:
    if not isinstance(selected, KeyRange):
        return pb.KeySelection(equals=json_bytes(selected, "the key"))
    selection = pb.KeySelection()
    for name, key in (("prefix", selected.prefix), ("from", selected.start), ("to", selected.stop)):
        if key is not None:
            setattr(selection, name, json_bytes(key, "the key"))
    return selection


def write(
    customer_id: str, changes: Sequence[Append | PutValue | DeleteValue], given_id: UUID | str | None
) -> pb.ExchangeCall:
    request = pb.WriteRequest(
        customer_id=customer_id,
        append_id=append_id(given_id),
        streams=[_stream(change) for change in changes if isinstance(change, Append)],
        values=[_value_change(change) for change in changes if not isinstance(change, Append)],
    )
    return pb.ExchangeCall(write=request)


def _event(event: Event) -> pb.ProposedEvent:
    if not isinstance(event, Event):
        raise invalid("events are made with ringfold.Event(type, data)")
    return pb.ProposedEvent(
        type=event.type,
        version=number(event.version, "version", 1),
        data=json_bytes(event.data, "the event's data", "INVALID_EVENT"),
        metadata=(
            json_bytes(dict(event.metadata), "the metadata", "INVALID_EVENT") if event.metadata else None
        ),
        occurred_at_ms=milliseconds(event.occurred_at, "occurred_at"),
    )


def _stream(append: Append) -> pb.WriteRequest.Stream:
    return pb.WriteRequest.Stream(
        aggregate_type=append.aggregate,
        expected_revision=expected_revision(append.expected),
        events=events(append.events),
    )


def _value_change(change: PutValue | DeleteValue) -> pb.ValueChange:
    if not isinstance(change, (PutValue, DeleteValue)):
        raise invalid("each change is an Append, a PutValue or a DeleteValue")
    match change.expected:
        case "any":
            version = None
        case "absent":
            version = 0
        case int():
            version = number(change.expected, "expected", 1)
        case _:
            raise invalid(f"expected is a version, 'any' or 'absent', not {change.expected!r}")
    if isinstance(change, DeleteValue):
        return pb.ValueChange(name=change.name, expected_version=version)
    if change.ttl is not None and not (isinstance(change.ttl, timedelta) and change.ttl >= MILLISECOND):
        raise invalid("ttl must be a timedelta of at least a millisecond")
    return pb.ValueChange(
        name=change.name,
        expected_version=version,
        value=json_bytes(change.value, "the value"),
        ttl_ms=change.ttl // MILLISECOND if change.ttl else None,
    )


def json_bytes(value: object, what: str, code: str = "INVALID_ARGUMENT") -> bytes:
    try:
        return _JSON.encode(value).encode()
    except (TypeError, ValueError, RecursionError) as error:
        raise RingfoldError(code, f"{what} is not JSON: {error}") from None


def past_truncations(checkpoint: str) -> str:
    """Sets `accepts_truncations` in a checkpoint: a protobuf message and its CRC-32, in base64url."""
    message = urlsafe_b64decode(checkpoint + "==")[:-4] + b"\x28\x01"
    checksum = crc32(message, crc32(b"ringfold checkpoint"))
    return urlsafe_b64encode(message + checksum.to_bytes(4, "little")).decode().rstrip("=")
