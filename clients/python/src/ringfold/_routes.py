"""Who owns which customers, as one node reports it."""

from bisect import bisect_right

from . import _messages as pb
from ._identifiers import customer_hash


class Routes:
    def __init__(self) -> None:
        self.cluster_id = ""
        # The clusters that this one was restored or recovered from.
        self.origin_ids: list[str] = []
        # The partitions whose owner the node does not hear. None if it is too old to say.
        self.ownerless_count: int | None = None
        self.addresses: dict[str, str] = {}
        self._leaders_by_start: dict[int, str] = {}
        self._starts: list[int] = []

    def apply(self, update: pb.WatchRoutesResponse) -> None:
        self.cluster_id = update.cluster_id or self.cluster_id
        self.ownerless_count = update.ownerless_count if update.HasField("ownerless_count") else None
        self.origin_ids = list(update.origin_cluster_ids)
        if update.is_complete:
            self.addresses.clear()
            self._leaders_by_start.clear()
        for node in update.nodes:
            if node.address:
                self.addresses[node.node_id] = node.address
            else:
                self.addresses.pop(node.node_id, None)
        self._leaders_by_start.update((row.start, row.leader_node_id) for row in update.partitions)
        self._starts = sorted(self._leaders_by_start)

    def hears_fewer_owners(self, other: "Routes") -> bool:
        return other.ownerless_count is not None and (self.ownerless_count or 0) > other.ownerless_count

    def owner_address(self, customer_id: str) -> str | None:
        after = bisect_right(self._starts, customer_hash(customer_id))
        return self.addresses.get(self._leaders_by_start[self._starts[after - 1]]) if after else None
