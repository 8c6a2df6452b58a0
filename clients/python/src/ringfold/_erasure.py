"""Redaction, and receipts for erased data. docs/reference/erasure.md says what they promise."""

import math
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime
from time import monotonic

from . import _messages as pb
from . import _requests as requests
from ._calls import Calls
from ._errors import invalid
from ._identifiers import customer_hash
from ._paths import path_steps
from ._results import moment

REDACTED = "[redacted]"
# Twice the default of --erase-within-ms.
WAIT_SECONDS_DEFAULT = 120.0
# A long wait is made of short calls, so that it outlasts proxies and the node that was asked.
CALL_WAIT_SECONDS_MAX = 10.0
# A node takes up to this long to ask the others once.
ROUND_SECONDS = 5.0


@dataclass(frozen=True, slots=True)
class RedactResult:
    repeated: bool
    """An earlier redaction, or this call's own retry, has put the same value there."""
    session_token: str
    other_ids: tuple[str, ...] = ()
    """Linked customers that had the value as an identifier. Pass them to `await_erasure` too."""


@dataclass(frozen=True, slots=True)
class NodeErasure:
    """What one node said when it was last asked."""

    node_id: str
    address: str
    cleared: bool
    copies: int
    """Its replicas of the customers' partitions that are clear."""
    reason: str | None
    """Why it is not cleared."""


@dataclass(frozen=True, slots=True)
class ErasureReceipt:
    """Whether removed and redacted data has left the nodes' files. It does not cover backups or exports."""

    complete: bool
    """Every node has confirmed that its files are clear."""
    cluster_id: str
    checked_at: datetime
    nodes: list[NodeErasure]
    """On PostgreSQL, only the owners of the customers."""
    unconfirmed_partitions: list[int]
    """No node has confirmed a replica of these partitions."""
    former_node_ids: list[str]
    """Former members of the cluster. Their disks are not covered."""
    database: str | None
    """Where PostgreSQL keeps the data, if that is the engine. Its own files are not covered."""


def redact_request(
    customer_id: str, revision: int, path: str | Sequence[str | int], aggregate: str, replacement: object
) -> pb.RedactRequest:
    # A node would read an absent revision as 0, and redact the first event.
    if requests.number(revision, "revision") is None:
        raise invalid("revision must be a whole number, not None")
    return pb.RedactRequest(
        customer_id=customer_id,
        aggregate_type=aggregate,
        revision=revision,
        path=path_steps(path),
        # The default is left to the node, because any replacement in the request needs the right to append.
        replacement=None if replacement == REDACTED else requests.json_bytes(replacement, "the replacement"),
    )


async def await_erasure(calls: Calls, customer_ids: Sequence[str], wait: float) -> ErasureReceipt:
    if isinstance(wait, bool) or not isinstance(wait, (int, float)) or not wait >= 0:
        raise invalid(f"wait must be 0 or more seconds, not {wait!r}")
    request = pb.AwaitErasureRequest(customer_hashes=[_hash(one) for one in requests.names(customer_ids)])
    ends_at = monotonic() + wait
    while True:
        seconds = max(0.0, min(CALL_WAIT_SECONDS_MAX, ends_at - monotonic()))
        request.wait_ms = math.ceil(seconds * 1000)
        timeout = calls.seconds(None) + seconds + ROUND_SECONDS
        report = pb.AwaitErasureResponse.FromString(
            await calls.unary("AwaitErasure", request, None, timeout, is_long_poll=True)
        )
        if report.is_complete or monotonic() >= ends_at:
            return _receipt(report)


def _hash(customer_id: str) -> int:
    """A node gets only the hash, so it would confirm an id that no customer can have."""
    if not isinstance(customer_id, str) or not customer_id:
        raise invalid(f"a customer id must be a str that is not empty, not {customer_id!r}")
    return customer_hash(customer_id)


def _receipt(report: pb.AwaitErasureResponse) -> ErasureReceipt:
    return ErasureReceipt(
        complete=report.is_complete,
        cluster_id=report.cluster_id,
        checked_at=moment(report.checked_at_ms),
        nodes=[
            NodeErasure(node.node_id, node.address, not node.obstacle, node.copies, node.obstacle or None)
            for node in report.nodes
        ],
        unconfirmed_partitions=list(report.unconfirmed_partitions),
        former_node_ids=list(report.former_node_ids),
        database=report.database or None,
    )
