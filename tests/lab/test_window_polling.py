"""Polling shows faults promptly on every page, and never makes another administrator's command fail."""

import threading
import time
from collections.abc import Iterator
from itertools import pairwise

import pytest

from nasclustergui.core.settings import Settings
from nasclustergui.subsystems.gluster.plans.steps import running_rebalance
from nasclustergui.subsystems.gluster.rebalance.view.section import RebalanceSection
from nasclustergui.subsystems.gluster.status_cache import MIN_INTERVAL
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from tests.lab.cluster import Lab
from tests.lab.monitored_app import MonitoredApp, make_volumes

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=4, disks=3, disk_mb=400)

COMMANDS = 200
MAX_READINGS = 2  # readings after a brick fails: the one in progress, and the next
POLLS = 4  # polls that must overlap the commands; how many fit into 200 commands depends on the machine
STOP_FILE = "/run/enough"
COMPETING_COMMANDS = f"""
one() {{
  said=$(gluster --mode=script volume "$@" 2>&1) && echo "took" || echo "refused: volume $* : $said"
}}
one profile dist start
i=0
while i=$((i + 1)); [ $i -le 22 ] || ! [ -e {STOP_FILE} ]; do
  one status dist; one get dist cluster.min-free-disk; one set dist performance.cache-size ${{i}}MB; one info dist
  one status all detail; one profile dist info; one heal rep info summary; one heal rep statistics heal-count
  one status rep clients
done
one profile dist stop
"""


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    make_volumes(cluster)
    return cluster


@pytest.fixture
def app(cluster: Lab) -> Iterator[MonitoredApp]:
    with MonitoredApp.on(cluster) as window:
        yield window


def test_killed_brick_is_reported_promptly_on_every_page(
    app: MonitoredApp, cluster: Lab, monkeypatch: pytest.MonkeyPatch
) -> None:
    """With the default 5 s interval, a fault shows within 8 s unless the machine is overloaded."""
    # The back-off after a slow reading depends on the machine's load, not on the page.
    monkeypatch.setattr("nasclustergui.subsystems.gluster.status_cache.MAX_INTERVAL", MIN_INTERVAL)
    every = Settings().poll_seconds
    for poller in (app.controller.pollers["gluster"], app.controller.pollers["etcd"]):
        poller._base_interval_ms = 1000 * every
    assert {
        page: soon for page in app.frame.pages if (soon := _readings_until_alert(app, cluster, page)) > MAX_READINGS
    } == {}


def _readings_until_alert(app: MonitoredApp, cluster: Lab, page: str) -> int:
    readings = list[object]()
    app.page(page)
    app.wait(lambda: f"every {Settings().poll_seconds}\u00a0s" in app.status_text(), "the interval in the status bar")
    # reset the back-off caused by the previous test's use of the lock
    app.session.require_manager(GLUSTER)._status_cache._interval = MIN_INTERVAL
    brick = app.wait_volume("rep", lambda v: all(b.pid for b in v.bricks), "its processes").bricks[1]
    app.run_in_background(lambda: cluster.exec(2, "kill", "-9", str(brick.pid)))
    died = time.monotonic()
    count = readings.append
    app.controller.pollers["gluster"].result_ready.connect(count)
    app.wait(lambda: any(p.key.startswith("gluster/rep") for p in app.controller.problems), "the alert")
    app.controller.pollers["gluster"].result_ready.disconnect(count)
    print(f"{page}: told after {time.monotonic() - died:.1f} s")
    app.run_in_background(lambda: cluster.exec(1, "gluster", "--mode=script", "volume", "start", "rep", "force"))
    app.wait_healthy()
    return len(readings)


def test_polling_never_blocks_200_commands_of_another_client(app: MonitoredApp, cluster: Lab) -> None:
    app.page("gluster")
    app.workspace.services["gluster"].open_volume("dist", "rebalancing")
    section = app.workspace.services["gluster"].volume_page.current_section()
    assert isinstance(section, RebalanceSection)
    app.wait(lambda: section.findings_view.findings, "the section")
    outputs: list[str] = []
    other = threading.Thread(target=lambda: outputs.append(cluster.sh(3, COMPETING_COMMANDS, timeout=400).stdout))
    polls = 0
    last = 0.0
    other.start()
    end = time.monotonic() + 400
    while other.is_alive():
        assert time.monotonic() < end
        app.wait(lambda: True, "the window to live")
        app.run_in_background(lambda: time.sleep(0.2))
        state = app.controller.state.state_of(GLUSTER)
        if state is not None and state.status_read_at != last:
            polls = polls + 1
            last = state.status_read_at
            if polls == POLLS:
                cluster.exec(3, "touch", STOP_FILE)
    lines = [line for line in outputs[0].splitlines() if line.startswith(("took", "refused"))]
    assert [line for line in lines if line != "took"] == []
    assert len(lines) >= COMMANDS
    assert polls >= POLLS  # the brick status was read throughout
    app.assert_honest()


def test_rebalance_progress_is_polled_sparingly(app: MonitoredApp, cluster: Lab) -> None:
    """Reading the progress takes the lock, so the application limits how often it does that."""
    app.page("gluster")
    app.workspace.services["gluster"].open_volume("dist", "rebalancing")
    asked: list[float] = []
    reader = app.session.require_manager(GLUSTER)._reader  # these calls can't be counted from outside
    plain = reader._read_task

    def counted(*words: object) -> object:
        asked.append(time.monotonic())
        return plain(*words)  # type: ignore[arg-type]

    reader._read_task = counted  # type: ignore[assignment,method-assign]
    app.run_in_background(lambda: cluster.exec(1, "gluster", "--mode=script", "volume", "rebalance", "dist", "start"))
    app.wait_volume("dist", lambda v: bool(v.tasks) and running_rebalance(v) is None, "the end of the rebalance", 60)
    gaps = [later - earlier for earlier, later in pairwise(asked)]
    assert all(gap > 1.0 for gap in gaps), gaps
