"""What needs no node."""

import json
import os
import pickle
from pathlib import Path
from unittest import TestCase, mock
from uuid import UUID

import grpc

from ringfold import ConflictError, RingfoldError, Tls, connect
from ringfold import _messages as pb
from ringfold._errors import from_status
from ringfold._identifiers import customer_hash, new_append_id
from ringfold._requests import append_id
from ringfold._routes import Routes
from ringfold._target import Target, parse_target

TOKEN = "rf_" + "secret-" * 6


class Offline(TestCase):
    def test_hash_matches_the_published_vectors(self) -> None:
        vectors = json.loads((Path(__file__).parents[3] / "docs/reference/hash-vectors.json").read_bytes())
        self.assertGreater(len(vectors), 10)
        for vector in vectors:
            self.assertEqual(customer_hash(vector["customerId"], vector["space"]), vector["hash"])

    def test_append_ids_are_distinct_uuids_of_version_7(self) -> None:
        ids = {UUID(bytes=new_append_id()) for _ in range(1000)}
        self.assertEqual([one.version for one in ids], [7] * 1000)

    def test_a_text_gives_the_append_id_that_http_gives(self) -> None:
        for text, expected in [
            ("evt_123", "a404468e-8bb9-8ce1-92e1-187db3836205"),
            (' "evt_123" ', "a404468e-8bb9-8ce1-92e1-187db3836205"),
            ("größe-1", "4e1af40d-9142-80bb-a19a-a7df9df774db"),
            ("7C0E6A3E-52A1-4F7E-9A39-0F6D5C1E2B11", "7c0e6a3e-52a1-4f7e-9a39-0f6d5c1e2b11"),
            ('"7c0e6a3e-52a1-4f7e-9a39-0f6d5c1e2b11"', "7c0e6a3e-52a1-4f7e-9a39-0f6d5c1e2b11"),
            ("7c0e6a3e52a14f7e9a390f6d5c1e2b11", "7c0e6a3e-52a1-4f7e-9a39-0f6d5c1e2b11"),
        ]:
            self.assertEqual(str(UUID(bytes=append_id(text))), expected)
        self.assertEqual(len(append_id("k" * 255)), 16)
        for refused in ["", '""', "k" * 256, "ö" * 128, "a\ud83d"]:
            self.assertRaises(RingfoldError, append_id, refused)

    def test_routes_follow_splits_and_departures(self) -> None:
        routes = Routes()
        self.assertIsNone(routes.owner_address("alice"))
        routes.apply(
            pb.WatchRoutesResponse(
                nodes=[pb.RouteNode(node_id=name, address=f"{name}:1") for name in "ab"],
                partitions=[pb.RoutePartition(start=0, leader_node_id="a")],
            )
        )
        split = pb.RoutePartition(start=customer_hash("alice"), leader_node_id="b")
        routes.apply(pb.WatchRoutesResponse(partitions=[split]))
        self.assertEqual([routes.owner_address(name) for name in ("a", "alice")], ["a:1", "b:1"])
        routes.apply(pb.WatchRoutesResponse(nodes=[pb.RouteNode(node_id="b")]))
        self.assertIsNone(routes.owner_address("alice"))

    def test_connection_string(self) -> None:
        target = parse_target(f"ringfold://{TOKEN}@a:1,[::1]:2/?deadlineMs=500&tls=true&discover=false")
        self.assertEqual(target, Target(("a:1", "[::1]:2"), TOKEN, Tls(), 0.5, False))

    def test_token_comes_from_argument_then_string_then_environment(self) -> None:
        with mock.patch.dict(os.environ, RINGFOLD_TOKEN="rf_environment"):
            self.assertEqual(parse_target("rf_string@a:1", "rf_argument").token, "rf_argument")
            self.assertEqual(parse_target("rf_string@a:1").token, "rf_string")
            self.assertEqual(parse_target("a:1").token, "rf_environment")

    def test_token_is_never_shown(self) -> None:
        self.assertNotIn("secret", repr([connect(f"{TOKEN}@a:1"), parse_target(f"{TOKEN}@a:1")]))
        for url in "%s %s:1 %s@a %s@a:0 a:1@%s me:%s@a:1 http://%s@a:1 a:1?token=%s %s\n@a:1".split(" "):
            with self.subTest(url), self.assertRaises(RingfoldError) as raised:
                connect(url % TOKEN)
            self.assertNotIn("secret", repr(raised.exception))

    def test_a_message_that_a_proxy_finds_too_large_is_not_retried(self) -> None:
        none = grpc.aio.Metadata()
        reason = "Received message larger than max (5000000 vs 4194304)"
        failure = grpc.aio.AioRpcError(grpc.StatusCode.RESOURCE_EXHAUSTED, none, none, reason)
        error = from_status(failure, "proxy:7400")
        self.assertEqual((error.code, error.retryable), ("REQUEST_TOO_LARGE", False))

    def test_errors_can_travel_between_processes(self) -> None:
        error = ConflictError("REVISION_CONFLICT", "behind", {"actualRevision": "0"})
        self.assertEqual(pickle.loads(pickle.dumps(error)).actual, 0)
