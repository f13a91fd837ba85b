"""A guided tour of the real application on a real four-node cluster: `./run tour [--short]`.

It starts its own lab and virtual display, operates the application like a user, and prints a line and saves a
screenshot in tests/output/tour for each station.
"""

import argparse
import os
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

from tests.demo.cluster import ROOT, WITH_SHARE, demo_cluster, without_agent
from tests.lab.cluster import Lab
from tests.lab.netns import enter_hub
from tests.lab.paths import LabError
from tests.lab.requirements import unavailable_reason
from tests.tools.results import SKIPPED
from tests.tools.screen import NoScreen, virtual_screen

FOLDER = ROOT / "tests" / "output" / "tour"
DISK_MB = 700


def main(words: list[str]) -> int:
    """Start the lab and display, run the tour in a second process, and always clean up."""
    options = _parse_arguments(words)
    if options.guided:
        return _run_stations(options.guided, options.profile, is_short=options.short)
    if reason := unavailable_reason():
        print(f"No tour: {reason}", file=sys.stderr)
        return SKIPPED if options.where_possible and not os.environ.get("CI") else 1
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(128 + signal.SIGTERM))
    try:
        code = _run_on_lab(is_short=options.short)
    except (LabError, NoScreen) as error:
        print(f"Cannot start the tour: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("Interrupted. The cluster was removed.", file=sys.stderr)
        return 128 + signal.SIGINT
    if code == 0 and options.docs:
        code = subprocess.call([sys.executable, "-m", "tests.tools.screenshots"], cwd=ROOT)
    return code if code >= 0 else 128 - code  # report a signal the way shells do


def _parse_arguments(words: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./run tour", description=__doc__)
    parser.add_argument("--docs", action="store_true", help="then renew the pictures, as `./run pictures` does")
    parser.add_argument("--short", action="store_true", help="take the tour of `./run` without a display")
    parser.add_argument("--where-possible", action="store_true", help=f"exit with {SKIPPED} if no lab can run")
    parser.add_argument("--guided", default="", help=argparse.SUPPRESS)  # marks the second process and names its lab
    parser.add_argument("--profile", type=Path, help=argparse.SUPPRESS)
    return parser.parse_args(words)


def _run_on_lab(*, is_short: bool) -> int:
    shutil.rmtree(FOLDER, ignore_errors=True)
    started_at = time.monotonic()
    print("A tour through NAS Cluster GUI. Starting a cluster of 4 nodes …", flush=True)
    with (
        demo_cluster("tour", DISK_MB, **WITH_SHARE) as cluster,
        virtual_screen(environment=without_agent()) as environment,
    ):
        services = "GlusterFS, Samba and Docker on 4 nodes, etcd on 3, HAProxy on 2"
        print(f"{time.monotonic() - started_at:4.0f} s  The cluster is up: {services}.", flush=True)
        arguments = ["-m", "tests.tour.main", "--guided", cluster.lab.name, "--profile", str(cluster.profile)]
        if is_short:
            arguments.append("--short")
        code = cluster.run([sys.executable, *arguments], {**environment, "LANGUAGE": "en"})
    print(f"{time.monotonic() - started_at:4.0f} s  The cluster was removed.")
    if code == 0:
        print(f"Screenshots: {FOLDER}", flush=True)
    return code


def _run_stations(name: str, profile: Path, *, is_short: bool) -> int:
    """Run the tour in the second process. It must enter the lab's network before any thread starts."""
    signal.signal(signal.SIGINT, signal.SIG_DFL)  # otherwise Ctrl-C does not interrupt Qt's event loop
    enter_hub(name)
    from tests.lab.app import App
    from tests.tour.guide import TourGuide
    from tests.tour.stations import run_short_tour, run_tour

    app = App(profile)
    guide = TourGuide(app, Lab.open(name), FOLDER)
    try:
        if is_short:
            run_short_tour(guide)
        else:
            run_tour(guide)
    except Exception as error:  # report any error, with a screenshot
        guide.report_failure(error)
        if not isinstance(error, AssertionError):
            raise
        return 1
    finally:
        app.close()
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
