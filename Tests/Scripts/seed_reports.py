"""Reads the reports of `carillon simulate -o json` for soak.sh.

    seed_reports.py violations FILE      prints a line for each failed seed, which repeats it
    seed_reports.py pairs FOLDER         adds up in how many seeds each pair of features met
"""

import json
import sys
from collections import Counter
from pathlib import Path

# With fewer seeds, a pair of rare features can miss each other by chance.
SEEDS_FOR_ALL_PAIRS: int = 1000


def print_violations(file: Path) -> None:
    for violation in json.loads(file.read_text())["violations"]:
        print(f"{violation['repeat']}  # {violation['invariant']} at {violation['at_ms']} ms: {violation['text']}")


def check_pairs(folder: Path) -> bool:
    """Returns False if a pair never met, although the seeds were enough for that."""
    seeds = 0
    pairs: Counter[str] = Counter()
    for file in folder.glob("*.json"):
        report = json.loads(file.read_text())
        seeds += report["seeds"]
        pairs.update(report["feature_pairs"])
    missed = [pair for pair, count in pairs.items() if count == 0]
    print(f"{len(pairs) - len(missed)} of {len(pairs)} pairs of features met in {seeds} seeds.")
    if seeds < SEEDS_FOR_ALL_PAIRS:
        return True
    if missed:
        print(f"These pairs never met: {', '.join(missed)}")
    else:
        rarest, count = pairs.most_common()[-1]
        print(f"The rarest, {rarest}, met in {count}.")
    return not missed


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["violations", name]:
            print_violations(Path(name))
        case ["pairs", name]:
            sys.exit(0 if check_pairs(Path(name)) else 1)
        case _:
            sys.exit(__doc__)
