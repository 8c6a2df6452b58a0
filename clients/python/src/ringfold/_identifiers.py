"""Hashes of customer ids, and append ids: see docs/reference/protocol.md."""

import hashlib
import re
import secrets
import struct
import time
from uuid import UUID

APPEND_KEY_BYTES_MAX = 255

_UUID_TEXT = re.compile(rb"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", re.IGNORECASE)
_MASK = 0xFFFFFFFF
_PRIME_1, _PRIME_2, _PRIME_3, _PRIME_4, _PRIME_5 = 2654435761, 2246822519, 3266489917, 668265263, 374761393


def customer_digest(customer_id: str) -> str:
    """How a `Removal` names a customer whose id is forgotten. Keep it beside your copies of their data."""
    return hashlib.sha256(f"\0{customer_id}".encode()).hexdigest()[:32]


def new_append_id() -> bytes:
    """A UUID of version 7 whose 12 bits after the version hold the fraction of the millisecond (RFC 9562)."""
    milliseconds, nanoseconds = divmod(time.time_ns(), 1_000_000)
    high = milliseconds << 16 | 0x7000 | nanoseconds * 4096 // 1_000_000
    return struct.pack(">QQ", high, 1 << 63 | secrets.randbits(62))


def keyed_append_id(text: str) -> bytes | None:
    """The id that the text has as HTTP's `Idempotency-Key`. None if it is empty, too long or ill-formed."""
    try:
        key = text.encode().strip(b" \t")
    except UnicodeEncodeError:
        return None
    if len(key) >= 2 and key[:1] == key[-1:] == b'"':
        key = key[1:-1]
    if not 1 <= len(key) <= APPEND_KEY_BYTES_MAX:
        return None
    if _UUID_TEXT.fullmatch(key):
        return UUID(key.decode()).bytes
    hashed = bytearray(hashlib.sha256(key).digest()[:16])
    hashed[6] = hashed[6] & 0x0F | 0x80
    hashed[8] = hashed[8] & 0x3F | 0x80
    return bytes(hashed)


def customer_hash(customer_id: str, space: str = "") -> int:
    """The xxHash32, with seed 0, that places a customer in a partition."""
    text = f"{space}\0{customer_id}".encode()
    words: tuple[int, ...] = struct.unpack_from(f"<{len(text) // 4}I", text)
    striped = len(text) // 16 * 4
    mixed = (_mix_stripes(words[:striped]) if striped else _PRIME_5) + len(text)
    for word in words[striped:]:
        mixed = _rotate(mixed + word * _PRIME_3, 17) * _PRIME_4
    for byte in text[len(words) * 4 :]:
        mixed = _rotate(mixed + byte * _PRIME_5, 11) * _PRIME_1
    mixed &= _MASK
    mixed = (mixed ^ mixed >> 15) * _PRIME_2 & _MASK
    mixed = (mixed ^ mixed >> 13) * _PRIME_3 & _MASK
    return mixed ^ mixed >> 16


def _mix_stripes(words: tuple[int, ...]) -> int:
    lanes = [_PRIME_1 + _PRIME_2, _PRIME_2, 0, -_PRIME_1]
    for at, word in enumerate(words):
        lanes[at % 4] = _rotate(lanes[at % 4] + word * _PRIME_2, 13) * _PRIME_1
    return sum(map(_rotate, lanes, (1, 7, 12, 18)))


def _rotate(value: int, bits: int) -> int:
    value &= _MASK
    return (value << bits | value >> 32 - bits) & _MASK
