"""Benchmark Ceph: a refresh of the OSD and image tables, and the cost of a poll on the admin node.

Tables: CPU milliseconds of the GUI thread including painting, compared with rebuilding every row.
Node: CPU milliseconds of the long-lived `ceph`, compared with one `ceph` command for each query of the poll.
"""

import os
from collections.abc import Iterator
from contextlib import closing
from dataclasses import replace

from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile
from nasclustergui.local import profiles
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.model import CephState, RbdImage
from nasclustergui.subsystems.ceph.page.page import CephPage
from nasclustergui.subsystems.ceph.read import MANAGER_QUERIES, MONITOR_QUERIES
from nasclustergui.subsystems.ceph.subsystem import CEPH
from tests.bench.measure import Figure, application, cpu_ms, fraction
from tests.lab.ceph_reading import CEPH_LAB
from tests.lab.cluster import Lab
from tests.lab.netns import on_hub
from tests.recorded.ceph_states import GIB, healthy, osd
from tests.tools.stale_labs import process_lab_name

OSDS = 1000
IMAGES = 5000
REPEATS = 9
LAB = True
TINY = {"OSDS": 6, "IMAGES": 5, "REPEATS": 1}
# Positions in /proc/PID/stat
OWN_TICKS = slice(13, 15)
CHILD_TICKS = slice(15, 17)


def states(*, relisted: bool) -> Iterator[CephState]:
    """Yield states in which every OSD has new figures. If `relisted`, one image has also been resized."""
    images: tuple[RbdImage, ...] = ()
    osds = [osd(n, f"node{n // 20}", rack=f"rack{n // 200}") for n in range(OSDS)]
    for turn in range(REPEATS + 2):
        if relisted or not images:
            images = tuple(RbdImage("vms", f"disk{n}", size=(1 + (n or turn)) * GIB) for n in range(IMAGES))
        changed = tuple(replace(each, used=each.used + turn * GIB, latency_ms=turn) for each in osds)
        yield replace(healthy(), osds=changed, images=images)


def table_ms(tab: str, *, relisted: bool, reset: bool) -> float:
    page = CephPage(Profile("bench", ()))
    page.resize(1200, 820)
    page.show()
    page.tabs.show_tab(tab)
    table = page.tables[tab]
    upcoming = iter(list(states(relisted=relisted)))

    def refresh() -> None:
        if reset:
            table._rows_factory = type(table._rows_factory)()
            table.tree.update_rows([])
        page.set_state(next(upcoming))

    with closing(page):
        return cpu_ms(refresh, REPEATS)


def table_figures() -> Iterator[Figure]:
    application()
    reset_osds, reset_images = (table_ms(tab, relisted=False, reset=True) for tab in ("osds", "images"))
    osds = table_ms("osds", relisted=False, reset=False)
    for relisted, case in ((False, "all OSDs change"), (True, "an image too")):
        images = table_ms("images", relisted=relisted, reset=False)
        detail = f"{OSDS} OSDs {osds:.0f} / {reset_osds:.0f} ms, {IMAGES} images {images:.0f} / {reset_images:.0f} ms"
        yield fraction(f"Ceph page: refresh / model reset, {case}", osds + images, reset_osds + reset_images, 4, detail)


def poll_figure(lab: Lab, session: Session) -> Figure:
    manager = session.require_manager(CEPH)
    node = int(manager.read(Job("read")).admin_node.removeprefix("node"))

    def spent_ms(script: str, fields: slice) -> float:
        return 1000 * sum(map(int, lab.sh(node, script, timeout=300).stdout.split()[fields])) / os.sysconf("SC_CLK_TCK")

    process_times = "cat /proc/$(pgrep -nf 'bin/ceph --format json$')/stat"
    before = spent_ms(process_times, OWN_TICKS)
    for _poll in range(REPEATS):
        manager.read(Job("read"))
    ours = (spent_ms(process_times, OWN_TICKS) - before) / REPEATS
    queries = MONITOR_QUERIES + MANAGER_QUERIES
    commands = "".join(f"ceph --format json {query} >/dev/null; " for query in queries)
    separate = spent_ms(f"set -e; {commands} cat /proc/$$/stat", CHILD_TICKS)
    detail = f"{ours:.0f} ms / {separate:.0f} ms for {len(queries)} queries"
    return fraction("CPU of Ceph's admin node: a poll / separate commands", ours, separate, 4, detail)


def run() -> Iterator[Figure]:
    yield from table_figures()
    with (
        Lab.up(name=process_lab_name("bench"), **CEPH_LAB) as lab,
        on_hub(lab.name),
        closing(Session(profiles.load_profile(lab.profile_path))) as session,
    ):
        yield poll_figure(lab, session)
