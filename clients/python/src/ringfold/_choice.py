"""Decides between the clusters at a client's addresses, by the same rules as the client for Node.js."""

from collections.abc import Collection, Mapping
from typing import NamedTuple

from ._errors import RingfoldError
from ._routes import Routes

# How long to wait for silent addresses that could cause a tie, or lead to another cluster.
TIE_WAIT_SECONDS = 0.3
MAJORITY_WAIT_SECONDS = 1.5


class Verdict(NamedTuple):
    # The cluster's id, which is empty if its nodes are too old to say, or why no cluster may be used.
    outcome: str | RingfoldError
    wait_seconds: float


def count_votes(answers: Mapping[str, Routes], silent: Collection[str], known_id: str) -> Verdict:
    """The cluster with the most nodes wins. The known one wins a tie, and is left only for its restore."""
    places: dict[str, list[str]] = {}
    for address in sorted(answers):
        if answers[address].cluster_id:
            places.setdefault(answers[address].cluster_id, []).append(address)
    if not places:
        return Verdict("", TIE_WAIT_SECONDS)
    routes = {cluster_id: answers[addresses[0]] for cluster_id, addresses in places.items()}
    votes = {
        # Several addresses may lead to one node.
        cluster_id: min(len(addresses), max(1, len(routes[cluster_id].addresses)))
        for cluster_id, addresses in places.items()
        # One node's word is enough, because another may lag, or run a release that sends no origins.
        if known_id in ("", cluster_id) or any(known_id in answers[one].origin_ids for one in addresses)
    }
    if not votes:
        return Verdict(_other_cluster(*next(iter(places.items())), known_id), 0)
    first = max(votes, key=lambda cluster_id: (votes[cluster_id], cluster_id == known_id))
    lead = votes.pop(first) - max(votes.values(), default=0)
    if lead == 0 and first != known_id:
        return Verdict(_tie(places, known_id), MAJORITY_WAIT_SECONDS)
    if lead > len(silent) or first == known_id:
        return Verdict(first, 0)
    strangers = set(silent) - set(routes[first].addresses.values())
    is_likely = lead >= len(strangers) and not known_id
    return Verdict(first, TIE_WAIT_SECONDS if is_likely else MAJORITY_WAIT_SECONDS)


def _other_cluster(cluster_id: str, addresses: list[str], known_id: str) -> RingfoldError:
    message = (
        f"{', '.join(addresses)} now belongs to cluster {cluster_id}, which does not name this client's "
        f"cluster {known_id} as its origin. Start the node with its former data, or restore a backup into "
        "it. To use the new cluster as it is, restart this program"
    )
    return RingfoldError("UNAVAILABLE", message, {"reason": "otherCluster"}, retryable=True)


def _tie(places: Mapping[str, list[str]], known_id: str) -> RingfoldError:
    listed = "; ".join(f"{cluster_id} at {', '.join(addresses)}" for cluster_id, addresses in places.items())
    message = (
        f"the addresses lead to different clusters, and none has the most: {listed}. "
        "List the nodes of one cluster only. A node that has lost its disk must start empty, with --join"
    )
    # A client that has worked before waits, because its cluster may return.
    code = "UNAVAILABLE" if known_id else "INVALID_CONFIGURATION"
    return RingfoldError(code, message, {"reason": "tie"}, retryable=bool(known_id))
