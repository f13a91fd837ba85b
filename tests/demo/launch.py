"""The default action of `./run`: open the application on a lab cluster, or on the demo recording if no lab can run.

Without a display, it saves screenshots of the short tour or of the recording's pages instead.
"""

import os
import signal
import subprocess
import sys

from tests.demo.cluster import WITH_SHARE, demo_cluster, without_agent
from tests.lab.paths import LabError
from tests.lab.requirements import unavailable_reason
from tests.tools import screen
from tests.tour import main as tour

DISK_MB = 1024


def main() -> int:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(128 + signal.SIGTERM))
    has_display = bool(os.environ.get("DISPLAY") or os.environ.get("WAYLAND_DISPLAY")) or sys.platform == "darwin"
    if reason := unavailable_reason():
        return _open_recording(reason, has_display)
    return _open_lab() if has_display else tour.main(["--short"])


def _open_recording(reason: str, has_display: bool) -> int:
    """Open the demo recording."""
    print(f"A lab cluster cannot run here ({reason}). Opening the demo recording instead.")
    print("To connect to your own cluster, use ./run app; see docs/user/getting-started/connect.md", flush=True)
    if not has_display:
        return screen.main([sys.executable, "-m", "tests.demo.screenshots"])
    try:
        return subprocess.run([sys.executable, "-m", "nasclustergui", "--demo"], check=False).returncode
    except KeyboardInterrupt:
        return 128 + signal.SIGINT


def _open_lab() -> int:
    """Start a four-node cluster, open the application on it, and remove the cluster afterwards."""
    print("Starting a cluster of 4 nodes …", flush=True)
    try:
        with demo_cluster("run", DISK_MB, **WITH_SHARE) as cluster:
            name = cluster.lab.name
            print(f"The cluster runs until you close the window. To fail a node: ./run lab poweroff --name {name} 3")
            sys.stdout.flush()
            hub = [sys.executable, "-m", "tests.lab", "hub", "--name", name]
            app = [sys.executable, "-m", "nasclustergui", "--cluster", str(cluster.profile)]
            return cluster.run([*hub, *app], without_agent())
    except LabError as error:
        print(f"Cannot start the lab cluster: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 128 + signal.SIGINT


if __name__ == "__main__":
    sys.exit(main())
