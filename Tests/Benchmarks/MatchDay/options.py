"""The command-line options that `match-day`, `scale-out` and `android` share."""

import argparse
import os
from pathlib import Path


def parse(
    parser: argparse.ArgumentParser, phases: tuple[str, ...], devices: int = 1_000_000, devices_max: int = 8_000_000
) -> argparse.Namespace:
    """Adds the shared options and parses. The result also has `binary`, and the settings in `overrides`."""
    parser.add_argument("phases", nargs="*", help=f"{', '.join(phases)}; each runs with what it needs (default: all)")
    parser.add_argument("--devices", type=int, default=devices, help=f"1,000 to {devices_max:,} (default: {devices:,})")
    parser.add_argument(
        "--set", action="append", default=[], metavar="VARIABLE=VALUE",
        help="override a setting, such as CARILLON_DELIVERY_CONNECTIONS=4",
    )
    parser.add_argument("--save", type=Path, metavar="FILE", help="write the results as JSON")
    parser.add_argument(
        "--baseline", type=Path, metavar="FILE",
        help="the saved results of release 0.3, for the targets that are relative to it",
    )
    arguments = parser.parse_args()
    if unknown := set(arguments.phases) - set(phases):
        parser.error(f"unknown phase {min(unknown)}; choose from {', '.join(phases)}")
    if not 1000 <= arguments.devices <= devices_max:
        parser.error(f"--devices must be 1,000 to {devices_max:,}")
    if not all("=" in setting for setting in arguments.set):
        parser.error("--set takes VARIABLE=VALUE")
    if not os.access(os.environ.get("CARILLON_BINARY", ""), os.X_OK):
        parser.error("CARILLON_BINARY must name an executable")
    arguments.phases = set(arguments.phases or phases)
    arguments.binary = Path(os.environ["CARILLON_BINARY"])
    arguments.overrides = dict(setting.split("=", 1) for setting in arguments.set)
    print("settings:", *(arguments.set or ["defaults"]))
    return arguments
