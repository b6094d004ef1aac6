"""The command-line options that the benchmarks in this folder share."""

import argparse
import contextlib
import os
from pathlib import Path

import cpu_shares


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
    parser.add_argument(
        "--baseline", type=Path, metavar="BINARY",
        help="also measure this build, in turn; targets are relative to 0.7 for `android`, 0.6 for `growth` and"
        " `small`, else 0.5",
    )
    parser.add_argument("--rounds", type=int, default=1, help="runs of each build; shows the medians (default: 1)")
    parser.add_argument("--save", type=Path, metavar="FILE", help="write all results so far as JSON after each run")
    arguments = parser.parse_args()
    if unknown := set(arguments.phases) - set(phases):
        parser.error(f"unknown phase {min(unknown)}; choose from {', '.join(phases)}")
    if not 1000 <= arguments.devices <= devices_max:
        parser.error(f"--devices must be 1,000 to {devices_max:,}")
    if not all("=" in setting for setting in arguments.set):
        parser.error("--set takes VARIABLE=VALUE")
    if arguments.rounds < 1:
        parser.error("--rounds must be at least 1")
    arguments.binary = Path(os.environ.get("CARILLON_BINARY", ""))
    for name, binary in (("CARILLON_BINARY", arguments.binary), ("--baseline", arguments.baseline)):
        if binary and not (binary.is_file() and os.access(binary, os.X_OK)):
            parser.error(f"{name} must name an executable")
    if arguments.save and (arguments.save.is_dir() or not os.access(arguments.save.parent, os.W_OK)):
        parser.error(f"--save cannot write {arguments.save}")
    arguments.phases = set(arguments.phases or phases)
    arguments.overrides = dict(setting.split("=", 1) for setting in arguments.set)
    print("settings:", *(arguments.set or ["defaults"]))
    return arguments


def add_cpu_share(parser: argparse.ArgumentParser) -> None:
    parser.add_argument(
        "--cpu-share", type=float, metavar="CPUS",
        help="limit each node to so much of a CPU, such as 0.2, while it is measured; needs write access to cgroups",
    )


def check_cpu_share(parser: argparse.ArgumentParser, share: float | None, nodes: int) -> None:
    """Exits unless so many nodes can each have `share`."""
    if share is None:
        return
    most = cpu_shares.share_max(nodes)
    if not cpu_shares.SHARE_MIN <= share <= most:
        parser.error(
            f"--cpu-share must be {cpu_shares.SHARE_MIN:g} to {most:.3g} here, so that {nodes} nodes leave"
            f" {cpu_shares.CPUS_RESERVED:g} CPUs to the mock APNs and the driver"
        )
    try:
        with contextlib.ExitStack() as stack:
            cpu_shares.CPUShares(stack, ["probe"], share)
    except cpu_shares.Unavailable as error:
        parser.error(f"--cpu-share is unavailable: {error}. It needs root, and the cpu controller of cgroups v1 or v2.")
