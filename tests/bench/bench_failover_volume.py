"""A share on a failover volume, beside one on GlusterFS in the same cluster, and a single server.

The nodes use the stand-in for the kernel's RBD client, whose requests pass through user space.
Ceph gets the timeouts for fast disks, although the lab's loop devices claim to be hard disks.
"""

import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import replace
from statistics import median

from nasclustergui.subsystems.share.benchmark.text import rate_text, workload_title
from nasclustergui.subsystems.share.holders.local_locks import LOCAL_LOCK_PARAMETERS
from nasclustergui.subsystems.share.model.benchmark import ShareBenchmarkSettings, ShareWorkload
from tests.bench.measure import Figure
from tests.bench.share_servers import FAILOVER, OURS, PLAIN, ShareServer, measure_in_turns, start_failover_servers
from tests.faults.failover.events import without_power
from tests.lab.cluster import Lab
from tests.lab.delay import delayed_links
from tests.lab.failover_cluster import CEPH_LAB, Writer, holder, set_ceph_timeouts, wait_until_recovered
from tests.lab.requirements import unavailable_reason
from tests.lab.services.failover_volume import ADDRESS, MOUNT_POINT, VOLUME
from tests.lab.smb_cluster import floating_addresses_on, run_app
from tests.tools.stale_labs import process_lab_name

NAME = process_lab_name("bench")
SETTINGS = ShareBenchmarkSettings(file_size_mib=64, small_files=200, entries=2000)
ROUNDS = 3
WRITE_SECONDS = 10
DELAY_SECONDS = 0.001
SLOW_DELAY_SECONDS = 0.1
LAB = True
TIMEOUT = 3600
TINY = {
    "SETTINGS": ShareBenchmarkSettings(file_size_mib=1, small_files=10, entries=10),
    "ROUNDS": 1,
    "WRITE_SECONDS": 2,
}
# As multiples of the GlusterFS share and of the single server
GOALS = {ShareWorkload.SMALL_CREATE: (10, 0.4), ShareWorkload.SMALL_READ: (10, 0.4), ShareWorkload.LISTING: (0, 0.5)}


def run() -> Iterator[Figure]:
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    with Lab.up(name=NAME, **CEPH_LAB | {"gluster": True, "disks": 1, "disk_mb": 4096, "etcd": False}) as lab:
        start_failover_servers(lab)
        with delayed_links(lab, DELAY_SECONDS):
            yield from rates(lab)
            yield flushed_files(lab)
        yield from outages(lab)
        run_app(lab, "share", "set", FAILOVER.name, "--fast-writes", "--yes")
        yield loss_with_slow_osds(lab)


def rates(lab: Lab) -> Iterator[Figure]:
    """The goals are for a cluster without GlusterFS shares, whose nodes keep Samba's locks to themselves."""
    ours, gluster, plain = (replace(server, has_nfs=False) for server in (FAILOVER, OURS, PLAIN))
    beside = median_rates(lab, ours, gluster, plain)
    with local_locks(lab):
        alone = median_rates(lab, ours, plain) | {gluster: beside[gluster]}
        with fast_writes(lab):
            fast = median_rates(lab, ours, plain)
    rate, peer_rate = (fast[server][ShareWorkload.SMALL_CREATE] for server in (ours, plain))
    title = "Create small files with fast writes / single server"
    yield Figure(title, f"{rate / peer_rate:.2f} ×", detail=f"{rate:.0f} / {peer_rate:.0f} files/s")
    for workload in ShareWorkload:
        goals = GOALS.get(workload, (0, 0))
        for name, peer, goal in zip(("GlusterFS", "single server"), (gluster, plain), goals, strict=True):
            rate, peer_rate = (alone[server][workload] for server in (ours, peer))
            detail = f"{rate_text(workload, rate)} / {rate_text(workload, peer_rate)}; "
            detail += f"{beside[ours][workload] / beside[peer][workload]:.2f} × beside GlusterFS shares"
            title = f"{workload_title(workload)} / {name}"
            figure = Figure(title, f"{rate / peer_rate:.2f} ×", f"≥ {goal} ×", rate >= goal * peer_rate, detail)
            yield figure if goal else figure.without_goal()


def median_rates(lab: Lab, *servers: ShareServer) -> dict[ShareServer, dict[ShareWorkload, float]]:
    return {
        server: {workload: median(run["smb"][workload] for run in runs) for workload in ShareWorkload}
        for server, runs in measure_in_turns(lab, servers, SETTINGS, ROUNDS).items()
    }


@contextmanager
def fast_writes(lab: Lab) -> Iterator[None]:
    run_app(lab, "share", "set", FAILOVER.name, "--fast-writes", "--yes")
    yield
    run_app(lab, "share", "set", FAILOVER.name, "--no-fast-writes", "--yes")


@contextmanager
def local_locks(lab: Lab) -> Iterator[None]:
    """The GlusterFS share must not be used meanwhile."""
    for name, value in LOCAL_LOCK_PARAMETERS.items():
        lab.exec(1, "net", "conf", "setparm", "global", name, value)
    lab.exec(1, "systemctl", "restart", "smbd")
    yield
    for name in LOCAL_LOCK_PARAMETERS:
        lab.exec(1, "net", "conf", "delparm", "global", name)
    lab.exec(1, "systemctl", "restart", "smbd")


def flushing_writers(lab: Lab, interval: float) -> tuple[Writer, Writer]:
    """Return a client of each kind of volume. The holder serves both."""
    addresses = floating_addresses_on(lab, holder(lab, VOLUME))
    address = next((address for address in addresses if address != ADDRESS), ADDRESS)
    return (
        Writer(lab, FAILOVER.name, flushes=True, interval=interval),
        Writer(lab, OURS.name, flushes=True, interval=interval, address=address),
    )


@contextmanager
def writing(*writers: Writer) -> Iterator[None]:
    with ExitStack() as stack:
        for writer in writers:
            stack.enter_context(writer).wait_for_writes()
        yield
        for writer in writers:
            writer.wait_for_writes(10)


def flushed_files(lab: Lab) -> Figure:
    def rate(writer: Writer) -> float:
        with writing(writer):
            time.sleep(WRITE_SECONDS)
        times = list(writer.acknowledged_at.values())
        return (len(times) - 1) / (times[-1] - times[0])

    ours, gluster = map(rate, flushing_writers(lab, interval=0))
    detail = f"{ours:.0f} / {gluster:.0f} files/s"
    return Figure("Create and flush small files / GlusterFS", f"{ours / gluster:.2f} ×", detail=detail)


def outages(lab: Lab) -> Iterator[Figure]:
    set_ceph_timeouts(lab, short=True)
    mover = Writer(lab, FAILOVER.name, flushes=True)
    with writing(mover):
        run_app(lab, "failover-volume", "move", VOLUME, "--yes")
    ours, gluster = flushing_writers(lab, interval=0.2)
    with ExitStack() as power_cut, writing(ours, gluster):
        power_cut.enter_context(without_power(lab, holder(lab, VOLUME)))
    wait_until_recovered(lab)
    peer = gluster.longest_outage()
    for title, writer, goal in (("Outage after a power cut", ours, 1.3), ("Outage of a planned move", mover, 0.25)):
        seconds = writer.longest_outage()
        yield Figure(
            title=f"{title} / GlusterFS after a power cut",
            value=f"{seconds / peer:.2f} ×",
            goal=f"≤ {goal} ×",
            met=seconds <= goal * peer,
            detail=f"{seconds:.1f} s / {peer:.1f} s",
        )


def loss_with_slow_osds(lab: Lab) -> Figure:
    """A client writes faster than Ceph can store, until its holder loses power."""
    writer = Writer(lab, FAILOVER.name, flushes=False, interval=0.02, repetitions=50_000)
    n = holder(lab, VOLUME)
    with ExitStack() as power_cut:
        with writer:
            writer.wait_for_writes()
            lab.exec(n, "sync", "--file-system", MOUNT_POINT)  # Its folder must survive.
            with delayed_links(lab, SLOW_DELAY_SECONDS):
                time.sleep(WRITE_SECONDS)
                power_cut.enter_context(without_power(lab, n))
        with writing(Writer(lab, FAILOVER.name, flushes=True)):
            lost = writer.lost_files()
    lost_mib, written_mib = (writer.size_of(names) / 2**20 for names in (lost, writer.acknowledged_at))
    seconds = writer.acknowledged_at[lost[-1]] - writer.acknowledged_at[lost[0]] if lost else 0
    detail = f"of {written_mib:.0f} MiB, from the last {seconds:.1f} s"
    return Figure("Fast writes lost in a power cut, 100 ms from the OSDs", f"{lost_mib:.0f} MiB", detail=detail)
