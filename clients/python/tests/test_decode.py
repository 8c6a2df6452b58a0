"""States as types, with the node that test/clients/python.process.test.ts starts. mypy checks the types."""

import os
from dataclasses import dataclass
from typing import Any, assert_type
from unittest import IsolatedAsyncioTestCase
from uuid import uuid4

from pydantic import BaseModel

from ringfold import Event, Include, RingfoldError, connect


@dataclass
class Tags:
    """It checks its input as quicktype's classes do."""

    tags: list[str]

    @staticmethod
    def from_dict(obj: Any) -> "Tags":
        assert isinstance(obj.get("tags"), list)
        return Tags(obj["tags"])

    @staticmethod
    def from_renamed(obj: Any) -> "Tags":
        assert isinstance(obj.get("labels"), list)
        return Tags(obj["labels"])


class TagsModel(BaseModel):
    tags: list[str]


class Decode(IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        self.client = await self.enterAsyncContext(connect(os.environ["NODE_ADDRESS"]))
        self.who = str(uuid4())
        await self.client.append(self.who, Event("tagged", {"tag": "vip"}))

    async def test_get_returns_the_type(self) -> None:
        plain = await self.client.get(self.who)
        generated = await self.client.get(self.who, decode=Tags.from_dict)
        validated = await self.client.get(self.who, decode=TagsModel.model_validate)
        assert plain and generated and validated
        self.assertEqual(assert_type(plain.state, Any)["tags"], ["vip"])
        self.assertEqual(assert_type(generated.state, Tags), Tags(["vip"]))
        self.assertEqual(assert_type(validated.state, TagsModel), TagsModel(tags=["vip"]))
        self.assertIsNone(await self.client.get("nobody", decode=Tags.from_dict))

    async def test_update_decides_on_the_type(self) -> None:
        seen: list[Tags | None] = []
        for customer_id in self.who, "nobody":
            await self.client.update(
                customer_id, lambda state: seen.append(assert_type(state, Tags | None)), decode=Tags.from_dict
            )
        self.assertEqual(seen, [Tags(["vip"]), None])

    async def test_person_returns_the_type(self) -> None:
        for include in None, Include(segments=True):
            person = await self.client.person(self.who, decode=Tags.from_dict, include=include)
            assert person
            self.assertEqual(assert_type(person.state, Tags | None), Tags(["vip"]))

    async def test_a_state_that_does_not_fit_is_named(self) -> None:
        for call in (
            self.client.get(self.who, decode=Tags.from_renamed),
            self.client.person(self.who, decode=Tags.from_renamed),
            self.client.update(self.who, lambda _: self.fail(), decode=Tags.from_renamed),
        ):
            named = f"'{self.who}' in aggregate 'customer' does not fit Tags.from_renamed.*`ringfold schema`"
            with self.assertRaisesRegex(RingfoldError, f"INVALID_ARGUMENT: .*{named}") as failure:
                await call
            self.assertIsInstance(failure.exception.__cause__, AssertionError)
