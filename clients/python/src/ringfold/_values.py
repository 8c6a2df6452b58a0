"""State of a customer that needs no history."""

from collections.abc import Sequence
from datetime import timedelta
from uuid import UUID

from . import _messages as pb
from . import _requests as requests
from . import _results as results
from ._calls import Calls
from ._types import DeleteValue, ExpectedVersion, PutValue, Value


class Values:
    """Named JSON values of customers, such as a cart or a flag: `client.values`."""

    def __init__(self, calls: Calls) -> None:
        self._calls = calls

    async def put(
        self,
        customer_id: str,
        name: str,
        value: object,
        *,
        expected: ExpectedVersion = "any",
        ttl: timedelta | None = None,
        append_id: UUID | str | None = None,
        timeout: float | None = None,
    ) -> int:
        """Replaces a value and returns its version. Raises ConflictError if it is not as `expected`."""
        call = requests.write(customer_id, [PutValue(name, value, expected=expected, ttl=ttl)], append_id)
        return (await self._calls.exchange(customer_id, call, timeout)).write.value_version

    async def delete(
        self,
        customer_id: str,
        name: str,
        *,
        expected: ExpectedVersion = "any",
        append_id: UUID | str | None = None,
        timeout: float | None = None,
    ) -> None:
        """Deletes a value if it exists. Raises ConflictError if it is not as `expected`."""
        call = requests.write(customer_id, [DeleteValue(name, expected=expected)], append_id)
        await self._calls.exchange(customer_id, call, timeout)

    async def get(self, customer_id: str, name: str, *, timeout: float | None = None) -> Value | None:
        """Returns None if the value does not exist or has expired."""
        return (await self._read(customer_id, [name], timeout)).get(name)

    async def all(self, customer_id: str, *, timeout: float | None = None) -> dict[str, Value]:
        """Returns all values of a customer by name, as they were at one moment."""
        return await self._read(customer_id, [], timeout)

    async def _read(self, customer_id: str, names: Sequence[str], timeout: float | None) -> dict[str, Value]:
        call = pb.ExchangeCall(get_values=pb.GetValuesRequest(customer_id=customer_id, names=names))
        answer = await self._calls.exchange(customer_id, call, timeout)
        return {value.name: results.value(value) for value in answer.get_values.values}
