"""JWTs for the phone listener."""

import time
from collections.abc import Sequence
from typing import Literal

from ._encoding import Seconds, seconds

_TTL_S_MAX: int = 86_400
_SECRET_BYTES_MIN: int = 32


def sign_phone_jwt(
    key: str, *, app: str, user: str, device: str, topics: Sequence[str] = (), activities: Sequence[str] = (),
    ttl_s: Seconds = 3600, algorithm: Literal["HS256", "ES256", "EdDSA", "RS256"] = "HS256",
) -> str:
    """Lets one device register itself, and use these topics and activities.

    An entry covers that name and those below it after a `/`. It is a prefix if it is empty or ends in `/`, `.`, `:` or
    `*`, where `match*` is the prefix `match`.

    `key` is the text of the HS256 secret, or a PEM private key. The latter needs the extra `crypto`.
    """
    import jwt  # It loads the cryptography package, which most callers never need.

    if isinstance(topics, str) or isinstance(activities, str):
        raise TypeError("topics and activities must be lists of names or prefixes")
    if not isinstance(user, str) or not isinstance(device, str) or not device:
        raise TypeError("user and device must be strings, and device must not be empty")
    if not 0 < seconds(ttl_s) <= _TTL_S_MAX:
        raise ValueError(f"ttl_s must be 1 to {_TTL_S_MAX:,}, not {ttl_s}")
    if algorithm not in ("HS256", "ES256", "EdDSA", "RS256"):
        raise ValueError("algorithm must be HS256, ES256, EdDSA or RS256")
    key = key.strip()
    if algorithm == "HS256" and (len(key.encode()) < _SECRET_BYTES_MIN or key.startswith("-----")):
        raise ValueError(f"HS256 needs a secret of at least {_SECRET_BYTES_MIN} bytes. For a PEM key, set algorithm.")
    claims = {
        "aud": "carillon", "app": app, "sub": user, "device": device, "exp": int(time.time() + seconds(ttl_s)),
        "topics": list(topics), "activities": list(activities),
    }
    return jwt.encode(claims, key, algorithm)
