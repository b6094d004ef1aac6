"""Splits large inputs into requests that a node accepts."""

from collections import Counter
from collections.abc import Hashable, Iterable, Iterator, Sequence

_ITEMS_MAX: int = 1000
_BYTES_MAX: int = 1_000_000


def chunks(indexes: Iterable[int], sizes: Sequence[int]) -> Iterator[list[int]]:
    chunk: list[int] = []
    total = 0
    for index in indexes:
        if chunk and (len(chunk) == _ITEMS_MAX or total + sizes[index] > _BYTES_MAX):
            yield chunk
            chunk, total = [], 0
        chunk.append(index)
        total += sizes[index]
    if chunk:
        yield chunk


def rounds(keys: Iterable[Hashable]) -> list[list[int]]:
    """Groups indexes so that no round has a key twice. A retry then cannot overtake a later event of its key."""
    result: list[list[int]] = []
    seen: Counter[Hashable] = Counter()
    for index, key in enumerate(keys):
        if seen[key] == len(result):
            result.append([])
        result[seen[key]].append(index)
        seen[key] += 1
    return result
