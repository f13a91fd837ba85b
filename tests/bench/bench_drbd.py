"""Watching a DRBD resource, compared with polling `drbdadm status` over an open SSH session."""

import time
from collections.abc import Callable, Iterator
from contextlib import closing
from statistics import mean

from nasclustergui.core.command import Command
from nasclustergui.core.job import Job
from nasclustergui.local import profiles
from nasclustergui.remote.ssh.node import SshNode
from nasclustergui.session.session import Session
from nasclustergui.subsystems.drbd.read import NodeWatcher
from tests.bench.measure import Figure, fraction, multiple
from tests.lab.app import pause
from tests.lab.cluster import Lab, take_down
from tests.lab.drbd_app import DrbdApp
from tests.lab.drbd_pair import MOUNT_POINT, create_pair
from tests.lab.netns import on_hub
from tests.lab.requirements import lab_name

LAB = True
TIMEOUT = 900
POLL_SECONDS = 5.0
POLLS = 8
ROLE_CHANGES = 4
SETTLE_SECONDS = 15.0
TINY = {"POLL_SECONDS": 0.5, "POLLS": 1, "ROLE_CHANGES": 1, "SETTLE_SECONDS": 0.0}
FULL_SNAPSHOT_SECONDS = 900  # As in resources/drbd/watch.pl
STATUS = Command(("drbdadm", "status"), read_only=True)
# The CPU time of sshd and of everything that it has started
CPU_USAGE = Command(
    ("sh", "-c", "cd /sys/fs/cgroup; cat system.slice/ssh.service/cpu.stat user.slice/cpu.stat"), read_only=True
)


def _used_ms(node: SshNode) -> float:
    lines = map(str.split, node.run(CPU_USAGE).stdout.splitlines())
    return sum(int(value) for name, value in lines if name == "usage_usec") / 1000


def _cpu_ms_per_poll(node: SshNode, poll: Callable[[], object], pause: float) -> float:
    """Return the node's CPU time per interval, including a share of the measurement itself."""
    before = _used_ms(node)
    for _ in range(POLLS):
        poll()
        time.sleep(pause)
    return (_used_ms(node) - before) / POLLS


def _idle_cost(node: SshNode) -> Figure:
    job = Job("read")
    node.run(STATUS)
    # The connection and its keepalives are there with or without DRBD, so they count for neither side.
    connection = _cpu_ms_per_poll(node, lambda: None, POLL_SECONDS)
    polling = _cpu_ms_per_poll(node, lambda: node.run(STATUS), POLL_SECONDS) - connection
    with closing(NodeWatcher(node, on_change=lambda: None)) as watcher:
        snapshot = _cpu_ms_per_poll(node, lambda: watcher.read_fresh(job), pause=0)
        watcher.read_cached(job)
        time.sleep(SETTLE_SECONDS)
        watching = _cpu_ms_per_poll(node, lambda: watcher.read_cached(job), POLL_SECONDS) - connection
    watching += snapshot * POLL_SECONDS / FULL_SNAPSHOT_SECONDS
    detail = (
        f"{watching:.1f} ms against {polling:.1f} ms per {POLL_SECONDS:g} s; the idle connection: {connection:.1f} ms"
    )
    return fraction("node's CPU time to watch an idle resource", watching, polling, at_most=10, detail=detail)


def _role_change_delay(app: DrbdApp) -> Figure:
    """Measure from the end of the command. On average, polling takes half an interval and one poll."""
    node = app.session.nodes["node1"]
    shown = []
    polled = []
    for _ in range(ROLE_CHANGES):
        was_primary = bool(app.resource().primaries)
        node.run(Command(("drbdadm", "secondary" if was_primary else "primary", "r0")))
        changed_at = time.monotonic()
        app.wait_resource(lambda resource, before=was_primary: bool(resource.primaries) != before, "the new role")
        shown_at = time.monotonic()
        node.run(STATUS)
        shown.append(shown_at - changed_at)
        polled.append(POLL_SECONDS / 2 + time.monotonic() - shown_at)
    detail = f"{mean(shown):.2f} s against {mean(polled):.2f} s"
    return multiple("time until the window shows a role change", mean(shown), mean(polled), at_most=1, detail=detail)


def run() -> Iterator[Figure]:
    name = lab_name("benchdrbd")
    try:
        lab = Lab.up(name=name, nodes=0, guests=2, etcd=False)
        create_pair(lab)
        lab.exec(1, "umount", MOUNT_POINT)
        with on_hub(name), closing(Session(profiles.load_profile(lab.profile_path))) as session:
            yield _idle_cost(session.nodes["node1"])
        with DrbdApp.on(lab) as app:
            pause(round(1000 * SETTLE_SECONDS))
            yield _role_change_delay(app)
    finally:
        take_down(name)
