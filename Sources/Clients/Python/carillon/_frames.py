"""The packed and joined forms of ZeroMQ messages, in which CURVE seals fewer frames."""

from collections.abc import Iterable, Iterator

SMALL_FRAME_BYTES: int = 8_000  # With the overhead of CURVE, it fits the lowest `limits.frame_bytes`.
_PACKED_TAG: bytes = b"CRLP"
_JOINED_TAG: bytes = b"CRLJ"
_TAG_BYTES: int = 4
_LENGTH_BYTES: int = 2


def pack(frames: list[bytes]) -> list[bytes]:
    """The message as one frame, or unchanged if it does not fit into one."""
    return frames if _size(frames) > SMALL_FRAME_BYTES else [_concatenate(_PACKED_TAG, frames)]


def join(messages: Iterable[list[bytes]]) -> Iterator[list[bytes]]:
    """Puts as many messages into each frame as fit, in their order."""
    parts: list[bytes] = []
    size = _TAG_BYTES
    for frames in messages:
        needed = _LENGTH_BYTES + _size(frames)
        if parts and size + needed > SMALL_FRAME_BYTES:
            yield [_concatenate(_JOINED_TAG, parts)]
            parts, size = [], _TAG_BYTES
        if size + needed > SMALL_FRAME_BYTES:
            yield frames
        else:
            parts.append(_concatenate(_PACKED_TAG, frames))
            size += needed
    if parts:
        yield [_concatenate(_JOINED_TAG, parts)]


def messages_in(received: list[bytes]) -> list[list[bytes]]:
    """Reads any of the three forms."""
    if received[0].startswith(_JOINED_TAG):
        return [_split(packed) for packed in _split(received[0])]
    return [_split(received[0]) if received[0].startswith(_PACKED_TAG) else received]


def _size(frames: list[bytes]) -> int:
    return _TAG_BYTES + _LENGTH_BYTES * len(frames) + sum(map(len, frames))


def _concatenate(tag: bytes, parts: list[bytes]) -> bytes:
    return tag + b"".join([len(part).to_bytes(_LENGTH_BYTES, "big") + part for part in parts])


def _split(frame: bytes) -> list[bytes]:
    parts: list[bytes] = []
    end = _TAG_BYTES
    while end < len(frame):
        start = end + _LENGTH_BYTES
        end = start + int.from_bytes(frame[end:start], "big")
        parts.append(frame[start:end])
    return parts
