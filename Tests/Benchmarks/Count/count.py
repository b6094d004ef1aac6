"""Counts what one operation costs, by thread, instead of timing it.

The nodes run under callgrind in a network namespace of their own, against a mock that responds as APNs does.
The default operations take about two CPU minutes for each binary, and C3 two more. It needs Linux on x86-64, and counts
CARILLON_BINARY if that is set: a release build with symbols. Relative paths start at the repository's root.

Columns: user-space instructions; locked (atomic) instructions; heap allocations; calls that retain or release, and the
instructions inside those; system calls without clock readings. Cache misses and the kernel's work are not counted.
TLS handshakes and the core's health check are reported apart. A missed target does not change the exit status.
"""

import argparse
import contextlib
import os
import sys
import tempfile
from pathlib import Path

from cluster import Cluster
from commands import run
from mock_apns import Mock
from report import show
from workloads import WORKLOADS, h2load

OPERATIONS = {name: workload.summary for name, workload in WORKLOADS.items()}
OPERATIONS["h2load"] = "one push from h2load, as the floor"


def parse_options():
    parser = argparse.ArgumentParser(
        prog="Deploy/bench.sh count", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="operations:\n" + "\n".join(f"  {name:8}{summary}" for name, summary in OPERATIONS.items()),
    )
    parser.add_argument("operations", nargs="*", metavar="OPERATION", help="default: A B C h2load")
    parser.add_argument("--baseline", metavar="BINARY", help="count this build too, and print current / baseline")
    parser.add_argument("--keep", metavar="DIRECTORY", type=Path, help="save the profiles in current/ and baseline/ "
                        "there, for kcachegrind or `callgrind_annotate --inclusive=yes FILE | swift demangle`")
    options = parser.parse_intermixed_args()
    options.operations = list(dict.fromkeys(options.operations or ["A", "B", "C", "h2load"]))
    for name in options.operations:
        if name not in OPERATIONS:
            parser.error(f"unknown operation {name}; choose from {', '.join(OPERATIONS)}")
    given = {"baseline": options.baseline, "current": os.environ.get("CARILLON_BINARY", ".build/release/carillon")}
    options.binaries = {label: os.path.abspath(path) for label, path in given.items() if path is not None}
    for label, path in options.binaries.items():
        if not os.path.isfile(path) or not os.access(path, os.X_OK):
            parser.error(f"the {label} binary {path} is not an executable file; Deploy/build.sh builds one")
    return options


def isolate():
    """Starts this program again in a network namespace, where its ports are free."""
    if "COUNT_IS_ISOLATED" not in os.environ:
        unshare = ["unshare", "--net"] + ["--map-root-user"] * (os.geteuid() != 0)
        os.execvpe("unshare", [*unshare, sys.executable, "-Bu", *sys.argv], os.environ | {"COUNT_IS_ISOLATED": "1"})
    run(".", "ip", "link", "set", "lo", "up")


def prepare(home):
    for key in "server.key", "provider.p8":
        run(home, "openssl", "genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256", "-out", key)
    run(home, "openssl", "req", "-x509", "-key", "server.key", "-out", "server.pem", "-subj", "/CN=localhost",
        "-addext", "subjectAltName=DNS:localhost,IP:127.0.0.1")
    run(home, "gcc", "-O2", "-shared", "-fPIC", "-o", "slow.so", str(Path(__file__).with_name("slow_clock.c")))


def profile_folder(options, label):
    if not options.keep:
        return None
    (options.keep / label).mkdir(parents=True, exist_ok=True)
    return options.keep / label


def count(name, options, home, mock):
    workload, costs = WORKLOADS[name], {}
    for label, binary in options.binaries.items():
        with contextlib.ExitStack() as stack:
            cluster = Cluster(stack, home, mock, binary, name, workload.nodes, profile_folder(options, label))
            costs[label] = workload.run(cluster)
    show(name, costs, workload.targets)


def main():
    options = parse_options()
    isolate()
    with tempfile.TemporaryDirectory() as folder:
        home = Path(folder)
        prepare(home)
        mock = Mock(home)
        for name in options.operations:
            if name == "h2load":
                show(name, {"current": h2load(home, profile_folder(options, "current"))}, {})
            else:
                count(name, options, home, mock)


if __name__ == "__main__":
    main()
