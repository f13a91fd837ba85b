"""A lab with many volumes, and the means to measure what a window or a command costs on it."""

import io
import json
import os
import statistics
import subprocess
import sys
import tarfile
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

from tests.lab import cgroups
from tests.lab.cluster import Lab, take_down
from tests.lab.inside import hub_command, ssh_command
from tests.tools.stale_labs import process_lab_name, take_down_stale

ROOT = Path(__file__).resolve().parents[2]
REPLICAS = 3
HEALTHY_TIMEOUT = 180  # seconds
TYPED_COMMANDS = (
    "gluster pool list; gluster volume info; gluster volume status all detail;"
    " for v in $(gluster volume list); do gluster volume heal $v info summary; done"
)


class ClusterSize(NamedTuple):
    """The size of a cluster. With `services`, it also runs HAProxy on two nodes and a swarm on four."""

    nodes: int
    volumes: int
    services: bool = False

    def __str__(self) -> str:
        return f"{self.nodes} nodes, {self.volumes} volumes" + (", HAProxy, Swarm" if self.services else "")


class CpuUsage(NamedTuple):
    """The share of one core that each window used, and that each node used on average."""

    windows: tuple[float, ...]
    node: float


@contextmanager
def lab_with_volumes(size: ClusterSize) -> Iterator[Lab]:
    """Start a lab whose replicated volumes are spread evenly over its nodes."""
    take_down_stale()
    name = process_lab_name("watch")
    services = {"balancers": 2, "docker": min(4, size.nodes), "swarm": True} if size.services else {}
    try:
        with Lab.up(nodes=size.nodes, name=name, disks=1, **services) as lab:
            for number in range(size.volumes):
                nodes = ((number + offset) % size.nodes + 1 for offset in range(REPLICAS))
                bricks = [f"node{node}:/bricks/d1/v{number}" for node in nodes]
                gluster = ("gluster", "--mode=script", "volume")
                lab.exec(1, *gluster, "create", f"v{number}", "replica", str(REPLICAS), *bricks, "force", timeout=180)
                lab.exec(1, *gluster, "start", f"v{number}", timeout=180)
            if size.services:
                lab.exec(1, "docker", "service", "create", "--detach", "--name=web", "--replicas=4", "web:1")
            yield lab
    finally:
        take_down(name)


@contextmanager
def checkout_of(commit: str) -> Iterator[Path | None]:
    """Extract the application at a commit of this repository. Yield None if the commit is missing."""
    command = ("git", "archive", commit, "nasclustergui", "resources")
    try:
        archive = subprocess.run(command, cwd=ROOT, capture_output=True, check=True).stdout
    except subprocess.CalledProcessError, FileNotFoundError:  # a shallow clone, a source archive, or no git
        archive = b""
    if not archive:
        yield None
        return
    with TemporaryDirectory(prefix="nasclustergui-bench-") as folder:
        with tarfile.open(fileobj=io.BytesIO(archive)) as tar:
            tar.extractall(folder)
        yield Path(folder)


@contextmanager
def application_process(
    lab: Lab, source: Path, *arguments: str, module: str = "nasclustergui", home: str = "", group: int | None = None
) -> Iterator[subprocess.Popen[str]]:
    """Run the application from this source tree on the lab's workstation, by default with a temporary home."""
    with TemporaryDirectory(prefix="nasclustergui-bench-") as temporary_home:
        home = home or temporary_home
        environment = {name: value for name, value in os.environ.items() if name != "PYTHONDONTWRITEBYTECODE"}
        environment |= {f"XDG_{kind}_HOME": home for kind in ("CONFIG", "DATA", "STATE", "CACHE")}
        environment |= {"PYTHONPATH": str(source), "PYTHON_KEYRING_BACKEND": "keyring.backends.null.Keyring"}
        argv = (sys.executable, "-m", module, "--cluster", str(lab.profile_path), *arguments)
        command = hub_command(lab.paths, argv)
        with subprocess.Popen(
            command, cwd=source, env=environment, stdout=subprocess.PIPE, text=True, group=group
        ) as process:
            try:
                yield process
            finally:
                process.kill()


def status_seconds(lab: Lab, source: Path) -> float:
    """Return the duration of a `status` that finds the cluster healthy.

    A new or overloaded lab may need several attempts. Raises RuntimeError if none succeeds in time.
    """
    deadline = time.monotonic() + HEALTHY_TIMEOUT
    while True:
        output, elapsed = _timed_command(lab, source, "status", "--json")
        status = json.loads(output)
        if status["verdict"] == "Healthy":
            return elapsed
        if time.monotonic() > deadline:
            raise RuntimeError(f"the cluster is not healthy: {status['verdict_text']}")


def reading_seconds(lab: Lab) -> float:
    """Return the duration of `node list`, which reads everything that `status` does but runs no probes."""
    output, elapsed = _timed_command(lab, ROOT, "node", "list", "--no-probes", "--json")
    if '"error"' in output:
        raise RuntimeError(f"a node was not read: {output}")
    return elapsed


def _timed_command(lab: Lab, source: Path, *arguments: str) -> tuple[str, float]:
    with application_process(lab, source, *arguments) as process:
        started_at = time.monotonic()
        output, _errors = process.communicate()
        return output, time.monotonic() - started_at


def typed_commands_seconds(lab: Lab) -> float:
    """Return the duration of the commands that an administrator would type for the facts that `status` shows."""
    started_at = time.monotonic()
    subprocess.run(ssh_command(lab.spec, 1, ("sh", "-c", TYPED_COMMANDS)), capture_output=True, check=True)
    return time.monotonic() - started_at


def measure_cpu(lab: Lab, seconds: float, windows: Sequence[subprocess.Popen[str]] = ()) -> CpuUsage:
    """Measure the CPU usage of the nodes and of these windows. Raises RuntimeError if a window has exited."""
    windows_before = [_window_cpu_seconds(window) for window in windows]
    nodes_before = statistics.mean(_node_cpu_seconds(lab))
    time.sleep(seconds)
    used = (_window_cpu_seconds(window) - before for window, before in zip(windows, windows_before, strict=True))
    return CpuUsage(
        windows=tuple(cpu_seconds / seconds for cpu_seconds in used),
        node=(statistics.mean(_node_cpu_seconds(lab)) - nodes_before) / seconds,
    )


def _window_cpu_seconds(window: subprocess.Popen[str]) -> float:
    if window.poll() is not None:
        raise RuntimeError(f"the window exited with status {window.returncode}")
    fields = Path(f"/proc/{window.pid}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def _node_cpu_seconds(lab: Lab) -> Sequence[float]:
    """Return the CPU time of each node's control group, which other work on this machine does not affect."""
    group = cgroups.hierarchies()[-1] / lab.paths.cgroup
    return [int((group / f"n{n}" / "cpu.stat").read_text().split()[1]) / 1e6 for n in lab.spec.numbers]
