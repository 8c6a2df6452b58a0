"""An error may say that a write was not done only if none of its attempts can have run."""

import re
from uuid import UUID

from ._errors import RingfoldError

_UNCERTAIN = frozenset(
    {"UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED", "CLOSED", "INTERNAL"}
    | {"STORAGE_FULL", "STORAGE_FAILED", "STORAGE_DAMAGED"}
)
_VERDICTS = re.compile(r"; nothing was (?:stored|done)|\. The outcome is unknown\.|\.$")


def may_have_run(error: RingfoldError) -> bool:
    return error.code in _UNCERTAIN and error.details.get("outcome") != "not_done"


def final_error(last: RingfoldError, doubt: RingfoldError | None, append_id: bytes) -> RingfoldError:
    """`doubt` is the failure of the latest attempt that may have run, or may still run."""
    if doubt is None or _excludes_all_attempts(last):
        return last
    if last.code in _UNCERTAIN:
        code, reason, details, retryable = last.code, last.message, last.details, last.retryable
    else:
        code = doubt.code if doubt.code == "DEADLINE_EXCEEDED" else "UNAVAILABLE"
        reason = f"{doubt.message}. Another attempt failed with {last.code}: {last.message}"
        details, retryable = doubt.details, True
    message = f"{_VERDICTS.sub('', reason)}. The outcome is unknown."
    details = {**details, "outcome": "unknown"}
    if append_id:
        details["appendId"] = str(UUID(bytes=append_id))
        message += f"\nRepeat it with append_id {details['appendId']}: it is applied only once."
    return RingfoldError(code, message, details, retryable, last.retry_after)


def _excludes_all_attempts(error: RingfoldError) -> bool:
    """The owner has looked the id up. It stays taken, and a revision or version never goes back."""
    if error.code != "REVISION_CONFLICT":
        return error.code == "APPEND_ID_REUSED"
    actual = error.details.get("actualRevision", error.details.get("actualVersion", ""))
    expected = error.details.get("expected", "")
    if expected == "no_stream":
        return True
    return actual.isdigit() and expected.isdigit() and int(actual) > int(expected)
