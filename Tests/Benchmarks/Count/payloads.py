"""The tokens and events of the workloads."""

import hashlib
import json


def token(kind, number):
    return hashlib.shake_128(f"{kind}{number}".encode()).hexdigest(80)


def update(score, **more):
    state = {"home": "Sunrisers Hyderabad", "away": "Kolkata Knight Riders", "score": f"{100 + score}/3",
             "overs": "18.3", "striker": "Pat Cummins", "bowler": "Andre Russell", "last": [1, 0, 4, 0, 0, 6],
             "target": 114, "required": 6.21, "note": "Full and straight"}
    return {"aps": {"event": "update", "content-state": state, "relevance-score": 75} | more}


def compact(value):
    return json.dumps(value, separators=(",", ":")).encode()
