"""Errors, and how they are read from answers and from failures of gRPC."""

from collections.abc import Mapping
from copy import copy
from dataclasses import dataclass

import grpc

from . import _messages as pb

_TRANSIENT = frozenset({"UNAVAILABLE", "NOT_OWNER", "RESOURCE_EXHAUSTED", "STORAGE_FULL"})
_STATUSES_KEPT = frozenset({"UNAUTHENTICATED", "PERMISSION_DENIED", "INVALID_ARGUMENT"})


class RingfoldError(Exception):
    """A call has failed. `code` is one of those in docs/reference/errors.md; `retry_after` is in seconds."""

    call: str | None = None
    """The call's name in the node's log, such as `Get`."""
    node: str | None = None
    """The address of the node that was asked last."""
    request_id: str | None = None
    """The id of the last request in that node's log."""

    def __init__(
        self,
        code: str,
        message: str,
        details: Mapping[str, str] | None = None,
        retryable: bool = False,
        retry_after: float = 0,
    ) -> None:
        super().__init__(code, message)
        self.code = code
        self.message = message
        self.details = dict(details or {})
        self.retryable = retryable
        self.retry_after = retry_after

    def __str__(self) -> str:
        return f"{self.code}: {self.message}"


class ConflictError(RingfoldError):
    """A stream or a value is not as expected: the code is REVISION_CONFLICT."""

    @property
    def actual(self) -> int | None:
        """The stream's last revision or the value's version; None if it does not exist."""
        actual = self.details.get("actualRevision", self.details.get("actualVersion", "none"))
        return None if actual == "none" else int(actual)


@dataclass
class Origin:
    """A call's latest request."""

    call: str
    node: str | None = None
    request_id: str | None = None


def with_origin(error: RingfoldError, origin: Origin) -> RingfoldError:
    """Returns a copy, because one error may end many calls. A traceback shows the note."""
    own = copy(error)
    own.call, own.node, own.request_id = origin.call, origin.node, origin.request_id
    node = f" at {origin.node}" if origin.node else ""
    request = f", request id {origin.request_id}" if origin.request_id else ""
    own.__notes__ = [f"in {origin.call}{node}{request}"]
    return own


def invalid(message: str) -> RingfoldError:
    return RingfoldError("INVALID_ARGUMENT", message)


def unavailable(address: str, reason: str) -> RingfoldError:
    return RingfoldError("UNAVAILABLE", f"{address}: {reason}", {"address": address}, retryable=True)


def is_transient(error: RingfoldError) -> bool:
    return error.code in _TRANSIENT


def from_detail(detail: pb.ErrorDetail) -> RingfoldError:
    kind = ConflictError if detail.code == "REVISION_CONFLICT" else RingfoldError
    return kind(detail.code, detail.message, detail.details, detail.retryable, detail.retry_after_ms / 1000)


def from_status(failure: grpc.aio.AioRpcError, address: str) -> RingfoldError:
    for name, value in failure.trailing_metadata() or ():
        if name == "ringfold-error-bin":
            return from_detail(pb.ErrorDetail.FromString(value))
    status = failure.code().name
    if status == "UNIMPLEMENTED":
        return RingfoldError(
            "INVALID_CONFIGURATION",
            f"{address} is not the client port of a node, or the node runs an older version",
        )
    # A proxy refuses a large message with a status that is otherwise retried.
    if status == "RESOURCE_EXHAUSTED" and "larger than" in (failure.details() or ""):
        return RingfoldError("REQUEST_TOO_LARGE", f"{address}: {failure.details()}")
    if status in _STATUSES_KEPT:
        return RingfoldError(status, f"{address}: {failure.details()}")
    # grpcio reports a broken connection as UNKNOWN, INTERNAL or CANCELLED too.
    return unavailable(address, failure.details())
