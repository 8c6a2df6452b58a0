"""The asyncio client of Ringfold, an event-sourced customer datastore. Start with `connect`."""

from ._client import Client, connect
from ._errors import ConflictError, RingfoldError
from ._identifiers import customer_digest
from ._people import Identified, Identifier, Link, Person, PersonCustomer, Refusal
from ._target import Tls
from ._types import (
    Append,
    AppendResult,
    Batch,
    Consistency,
    DeleteValue,
    Event,
    Expected,
    ExpectedVersion,
    Explanation,
    Found,
    Key,
    KeyRange,
    Lookup,
    PutValue,
    RecordedEvent,
    Removal,
    RemoveResult,
    Value,
    WriteResult,
)
from ._values import Values

__all__ = [
    "Append",
    "AppendResult",
    "Batch",
    "Client",
    "ConflictError",
    "Consistency",
    "DeleteValue",
    "Event",
    "Expected",
    "ExpectedVersion",
    "Explanation",
    "Found",
    "Identified",
    "Identifier",
    "Key",
    "KeyRange",
    "Link",
    "Lookup",
    "Person",
    "PersonCustomer",
    "PutValue",
    "RecordedEvent",
    "Refusal",
    "Removal",
    "RemoveResult",
    "RingfoldError",
    "Tls",
    "Value",
    "Values",
    "WriteResult",
    "connect",
    "customer_digest",
]
