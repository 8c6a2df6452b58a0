"""Appends, looks up and subscribes with a stock grpcio, until its input ends. It then prints what happened, as JSON.

It has no retries of its own. `connect.py` is the one from the manual, and the messages come from protoc.

Usage: stock-client.py load|without-id ADDRESS...
"""

import itertools
import json
import sys
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

import grpc
from connect import connect
from ringfold.v1 import customer_store_pb2 as pb

WRITER_COUNT = 4
CUSTOMERS_PER_WRITER = 8
PAUSE_SECONDS = 0.05
TIMEOUT_SECONDS = 30

channel = connect("ipv4:" + ",".join(sys.argv[2:]))


def method(kind, name, response):
    return kind(f"/ringfold.v1.CustomerStore/{name}", lambda request: request.SerializeToString(), response.FromString)


append = method(channel.unary_unary, "Append", pb.AppendResponse)
get = method(channel.unary_unary, "Get", pb.GetResponse)
subscribe = method(channel.unary_stream, "Subscribe", pb.SubscribeResponse)


def note(customer_id, text, append_id):
    event = pb.ProposedEvent(type="note-added", data=json.dumps({"text": text}).encode())
    return pb.AppendRequest(customer_id=customer_id, append_id=append_id, events=[event])


class Subscriber(threading.Thread):
    def __init__(self):
        super().__init__(daemon=True)
        self.caught_up = threading.Event()
        self.arrivals = []
        self.breaks = []

    def run(self):
        request = pb.SubscribeRequest(beginning=pb.Empty())
        while True:
            try:
                for response in subscribe(request):
                    now = time.monotonic()
                    self.arrivals += [(json.loads(one.event.data)["text"], now) for one in response.events]
                    request = pb.SubscribeRequest(checkpoint=response.checkpoint)
                    if response.caught_up:
                        self.caught_up.set()
            except grpc.RpcError as error:
                self.breaks.append(error.code().name)

    def result(self, texts):
        end = time.monotonic() + TIMEOUT_SECONDS
        while len(self.arrivals) < len(texts) and time.monotonic() < end:
            time.sleep(PAUSE_SECONDS)
        times = [at for _, at in self.arrivals]
        return {
            "texts": sorted(text for text, _ in self.arrivals),
            "breaks": self.breaks,
            "longestGapSeconds": max(later - earlier for earlier, later in itertools.pairwise(times)),
        }


def write(writer, stopping):
    """Returns the texts that it has stored, and the time of its slowest call."""
    texts, seconds = [], []

    def timed(call, request):
        start = time.monotonic()
        response = call(request, timeout=TIMEOUT_SECONDS)
        seconds.append(time.monotonic() - start)
        return response

    for number in itertools.count():
        revision, customer = divmod(number, CUSTOMERS_PER_WRITER)
        customer_id, text = f"c-{writer}-{customer}", f"{writer}-{number}"
        assert timed(append, note(customer_id, text, uuid.uuid4().bytes)).last_revision == revision
        assert timed(get, pb.GetRequest(customer_id=customer_id)).revision == revision
        texts.append(text)
        print("stored", flush=True, file=sys.stderr)
        if stopping.wait(PAUSE_SECONDS):
            return texts, max(seconds)


def load():
    # Calls take turns among the nodes that are connected, so these leave time to connect to all.
    for _ in range(50):
        get(pb.GetRequest(customer_id="nobody"), timeout=TIMEOUT_SECONDS)
    subscribers = [Subscriber() for _ in sys.argv[2:]]
    for subscriber in subscribers:
        subscriber.start()
        assert subscriber.caught_up.wait(TIMEOUT_SECONDS)
    stopping = threading.Event()
    with ThreadPoolExecutor(WRITER_COUNT) as pool:
        writers = [pool.submit(write, writer, stopping) for writer in range(WRITER_COUNT)]
        sys.stdin.read()
        stopping.set()
        results = [writer.result() for writer in writers]
    texts = sorted(text for own, _ in results for text in own)
    return {
        "texts": texts,
        "slowestCallSeconds": max(seconds for _, seconds in results),
        "subscribers": [subscriber.result(texts) for subscriber in subscribers],
    }


def without_id():
    try:
        append(note("ada", "unanswered", b""), timeout=TIMEOUT_SECONDS)
    except grpc.RpcError as error:
        return f"{error.code().name} {error.details()}"


print(json.dumps({"load": load, "without-id": without_id}[sys.argv[1]]()))
