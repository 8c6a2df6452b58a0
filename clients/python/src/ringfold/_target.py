"""Where to connect, and how. Messages never quote the connection string: any part could be a token."""

import os
import re
from dataclasses import dataclass, field
from urllib.parse import parse_qsl

from ._errors import invalid

TIMEOUT_SECONDS_DEFAULT = 10.0
SEEDS_MAX = 100

_ADDRESS = re.compile(r"(?:[\w.-]+|\[[0-9A-Fa-f:.]+\]):(\d{1,5})", re.ASCII)
_TOKEN = re.compile(r"rf_[\w-]+", re.ASCII)
# Shorter names that begin in the same way may be hosts.
_MISPLACED_TOKEN = re.compile(r"rf_[\w-]{32}", re.ASCII)


@dataclass(frozen=True, kw_only=True)
class Tls:
    """Certificates and keys as PEM. `Tls()` trusts the well-known authorities."""

    certificate_authorities: bytes | None = None
    certificate: bytes | None = None
    private_key: bytes | None = field(default=None, repr=False)

    def __post_init__(self) -> None:
        if (self.certificate is None) != (self.private_key is None):
            raise invalid("certificate and private_key go together: give both or neither")
        for name, pem in vars(self).items():
            if pem is not None and not (isinstance(pem, bytes) and b"-----BEGIN " in pem):
                raise invalid(f"{name} must be PEM as bytes; read the file with Path.read_bytes")


@dataclass(frozen=True)
class Target:
    seeds: tuple[str, ...]
    token: str | None = field(repr=False)
    tls: Tls | None
    timeout: float
    discover: bool


def parse_target(
    url: str,
    token: str | None = None,
    tls: Tls | None = None,
    timeout: float | None = None,
    discover: bool | None = None,
) -> Target:
    """Arguments take precedence over the connection string, and that over the environment."""
    url_token, _, rest = url.removeprefix("ringfold://").rpartition("@")
    nodes, _, query = rest.partition("?")
    seeds = tuple(dict.fromkeys(nodes.removesuffix("/").split(",")))
    if not all(map(_is_address, seeds)) or _MISPLACED_TOKEN.search(rest):
        raise invalid("a connection string is ringfold://[TOKEN@]host:port[,host:port...]")
    if len(seeds) > SEEDS_MAX:
        raise invalid(f"name at most {SEEDS_MAX} nodes: the client finds the others")
    if token is None:
        token = url_token or os.environ.get("RINGFOLD_TOKEN") or None
    if token is not None and not _TOKEN.fullmatch(token):
        raise invalid("a token is rf_ followed by letters, digits, - and _; see ringfold access grant")
    options = dict(parse_qsl(query, keep_blank_values=True))
    if options.keys() - {"deadlineMs", "discover", "tls"}:
        raise invalid("the options of a connection string are deadlineMs, discover and tls")
    return Target(
        seeds,
        token,
        tls or (Tls() if _flag(options, "tls", "false") else None),
        checked_timeout(_timeout(options) if timeout is None else timeout),
        _flag(options, "discover", "true") if discover is None else discover,
    )


def checked_timeout(timeout: float) -> float:
    if not timeout > 0:
        raise invalid(f"timeout must be more than 0 seconds, not {timeout}")
    return timeout


def _is_address(text: str) -> bool:
    match = _ADDRESS.fullmatch(text)
    return match is not None and 0 < int(match[1]) < 65536


def _flag(options: dict[str, str], name: str, default: str) -> bool:
    value = options.get(name, default)
    if value not in ("true", "false"):
        raise invalid(f"{name} in a connection string is true or false")
    return value == "true"


def _timeout(options: dict[str, str]) -> float:
    if "deadlineMs" not in options:
        return TIMEOUT_SECONDS_DEFAULT
    if not options["deadlineMs"].isdecimal():
        raise invalid("deadlineMs in a connection string is a whole number")
    return int(options["deadlineMs"]) / 1000
