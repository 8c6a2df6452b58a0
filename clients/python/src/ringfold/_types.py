"""What calls take and return. `Any` stands for JSON, and all times have a time zone."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field
from datetime import datetime, timedelta
from typing import TYPE_CHECKING, Any, Generic, Literal, TypeAlias, TypeVar
from uuid import UUID

if TYPE_CHECKING:
    import typing_extensions

    State = typing_extensions.TypeVar("State", default=Any)
else:
    # Before Python 3.13, only type checkers know `default`.
    State = TypeVar("State")

Decode: TypeAlias = Callable[[Any], State]
Consistency: TypeAlias = Literal["linearizable", "session", "eventual"]
Expected: TypeAlias = int | Literal["any", "no_stream", "stream_exists"]
ExpectedVersion: TypeAlias = int | Literal["any", "absent"]
Key: TypeAlias = str | float | Sequence[str | float]


@dataclass(frozen=True, slots=True)
class Event:
    """An event to append. By default the model chooses its `version`, and it occurs when it is recorded."""

    type: str
    data: Any = field(default_factory=dict)
    _: KW_ONLY
    metadata: Mapping[str, Any] | None = None
    occurred_at: datetime | None = None
    version: int | None = None


@dataclass(frozen=True, slots=True)
class RecordedEvent:
    """A stored event. `revision` is its place in the stream, from 0."""

    customer_id: str
    aggregate: str
    revision: int
    type: str
    version: int
    data: Any
    metadata: dict[str, Any]
    occurred_at: datetime
    recorded_at: datetime
    append_id: UUID
    actor: str | None
    """The account that appended it, or `consumer:NAME`. None if access control was off."""
    imported: bool = False
    """Whether an import appended it."""


@dataclass(frozen=True, slots=True)
class ReportWarning:
    """The effect may differ from what the sender expects. `message` says why, and what to do."""

    code: str
    message: str


@dataclass(frozen=True, slots=True)
class AppendResult:
    first_revision: int
    last_revision: int
    session_token: str
    """Pass it to a read that has to see this append."""
    repeated: bool
    """The `append_id` that you passed was already stored, by an earlier call or by this call's own retry."""
    began_stream: bool
    filtered_events: int
    """Events that a stage of the model dropped. If that is all, `first_revision > last_revision`."""
    warnings: tuple[ReportWarning, ...] = ()
    """The events are stored, but a limit of the built-in customer's state has changed their effect."""


@dataclass(frozen=True, slots=True)
class Lookup(Generic[State]):
    """The state of an aggregate after the event at `revision`: JSON, or what `decode` has made of it."""

    state: State
    revision: int
    state_version: int
    recorded_at: datetime
    session_token: str


@dataclass(frozen=True, slots=True)
class Explanation:
    """A value of the state at `revision`, and the events that it depends on, oldest first."""

    value: Any
    events: list[RecordedEvent]
    revision: int


@dataclass(frozen=True, slots=True)
class RemoveResult:
    removed_streams: int
    removed_values: int
    session_token: str


@dataclass(frozen=True, slots=True)
class Removal:
    """A stream has lost all events up to `last_revision`. The id is known only soon after that."""

    customer_id: str | None
    customer_digest: str
    aggregate: str
    last_revision: int


@dataclass(frozen=True, slots=True)
class Batch:
    """A step of a subscription. Handle its removals, then its events, then save its checkpoint."""

    removals: list[Removal]
    events: list[RecordedEvent]
    checkpoint: str
    caught_up: bool
    """True once: everything that was stored when the subscription began has now been delivered."""


@dataclass(frozen=True, slots=True, kw_only=True)
class KeyRange:
    """Keys that begin with `prefix`, or from `start` up to and without `stop`. By default, all keys."""

    prefix: Key | None = None
    start: Key | None = None
    stop: Key | None = None


@dataclass(frozen=True, slots=True)
class Found:
    """A customer, and the key that the index has for them."""

    customer_id: str
    key: Key


@dataclass(frozen=True, slots=True)
class IndexTotal:
    """The number of customers with a key, and the sum of their amounts if the index has any."""

    key: Key
    customers: int
    sum: int | None


@dataclass(frozen=True, slots=True)
class Value:
    name: str
    value: Any
    version: int
    expires_at: datetime | None


@dataclass(frozen=True, slots=True)
class Append:
    """A part of a `write`: events for one aggregate."""

    events: Event | Sequence[Event]
    _: KW_ONLY
    aggregate: str = "customer"
    expected: Expected = "any"


@dataclass(frozen=True, slots=True)
class PutValue:
    """A part of a `write`: replaces a value."""

    name: str
    value: Any
    _: KW_ONLY
    expected: ExpectedVersion = "any"
    ttl: timedelta | None = None


@dataclass(frozen=True, slots=True)
class DeleteValue:
    """A part of a `write`: deletes a value."""

    name: str
    _: KW_ONLY
    expected: ExpectedVersion = "any"


@dataclass(frozen=True, slots=True)
class WriteResult:
    appends: list[AppendResult]
    value_version: int
    """The version of every value that was put."""
    session_token: str
    repeated: bool
