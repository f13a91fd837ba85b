"""Rebalances through the real window and on the command line, with nodes that die, other admins and files that fail."""

import json
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from nasclustergui.core.errors import LockBusy
from nasclustergui.core.job import Job, JobState
from nasclustergui.remote.audit_reader import verify
from nasclustergui.remote.paths import audit_file
from nasclustergui.subsystems.gluster.features.rebalance.findings import Offer
from nasclustergui.subsystems.gluster.features.rebalance.model import under_way
from nasclustergui.subsystems.gluster.model import TaskState, Volume
from nasclustergui.subsystems.gluster.page.sections.rebalance.section import RebalanceSection
from nasclustergui.ui.jobs import is_over
from nasclustergui.ui.parts import Button
from tests.lab.app import wait_for
from tests.lab.cluster import Lab
from tests.lab.files import POINT, Mount, hold_lock
from tests.lab.kept import Lend
from tests.lab.netns import on_hub
from tests.lab.watched import Watched, heal_services

pytestmark = pytest.mark.lab
LAB = dict(nodes=4, disks=1, disk_mb=400, etcd=False)

FILES = 200
FOLDER = f"{POINT}/d"
NAME = "grow"


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    """A pool with a volume of two sets that just got two more; its files still lie on the first two."""
    gluster(cluster, "create", NAME, *(f"node{n}:/bricks/d1/{NAME}" for n in (1, 2)))
    options = {
        "delay-gen": "posix",  # gluster's own translator for tests: slow disks
        "delay-gen.enable": "fsync",  # what a rebalance does for each file, and nobody else
        "delay-gen.delay-duration": "1000000",  # microseconds
        "delay-gen.delay-percentage": "100",
        "cluster.rebal-throttle": "lazy",
        # With more threads in a brick the others spin for as long as the one for rebalances is delayed.
        "performance.io-thread-count": "1",
    }
    gluster(cluster, "set", NAME, *(word for option in options.items() for word in option))
    gluster(cluster, "start", NAME)
    with Mount(cluster, NAME) as mount:
        cluster.sh(1, f"mkdir {FOLDER}")
        mount.write_many(FILES, 4096, prefix="d/f")
    gluster(cluster, "add-brick", NAME, *(f"node{n}:/bricks/d1/{NAME}" for n in (3, 4)))
    return cluster


@pytest.fixture
def app(cluster: Lab, lend: Lend) -> Iterator[Watched]:
    with lend(lambda: Watched.on(cluster)) as window:
        yield window
    heal_services(cluster)


LEFT = f"$(pgrep -f 'volfile-id [r]ebalance/{NAME} ')"


def gluster(lab: Lab, *words: str, check: bool = True) -> str:
    """What another administrator does on node 1."""
    return lab.exec(1, "gluster", "--mode=script", "volume", *words, check=check).stdout


def answer(lab: Lab, action: str) -> str:
    """What gluster says to another administrator, whether it does it or not."""
    words = ("gluster", "--mode=script", "volume", "rebalance", NAME, action)
    done = lab.exec(1, *words, check=False)
    return done.stdout + done.stderr


def cli(lab: Lab, *words: str, check: bool = True) -> str:
    """Our own command line, on the workstation."""
    argv = (sys.executable, "-m", "nasclustergui", "--cluster", str(lab.profile_path), "gluster", "volume", "rebalance")
    return lab.hub(*argv, *words, check=check, timeout=180).stdout


def cli_error(lab: Lab, *words: str) -> str:
    """What it says when it refuses."""
    argv = (sys.executable, "-m", "nasclustergui", "--cluster", str(lab.profile_path), "gluster", "volume", "rebalance")
    done = lab.hub(*argv, *words, check=False, timeout=120)
    assert done.returncode
    return done.stderr


def displace(lab: Lab) -> None:
    """New names: most files lie in the wrong place again. (A rename doesn't move a file.)"""
    with Mount(lab, NAME):
        script = f"import os; os.chdir({FOLDER!r}); [os.rename(name, 'r' + name) for name in sorted(set(os.listdir()))]"
        lab.exec(1, "/usr/bin/python3", "-c", script, timeout=120)


def seen_by_clients(lab: Lab) -> list[str]:
    """Checksum and first name of every file, as a client reads it.

    A file whose move was cut may be listed twice, for both bricks; it is one file, read from one of them.
    """
    with Mount(lab, NAME):
        return sorted(set(lab.sh(1, f"cd {FOLDER} && md5sum * | sed 's/  r*/ /'", timeout=120).stdout.splitlines()))


def on_bricks(lab: Lab) -> list[int]:
    """Files on each node's brick, without pointers to other bricks (mode 1000)."""
    find = f"find /bricks/d1/{NAME}/d -type f ! -perm 1000 | wc -l"
    return [int(lab.sh(n, find).stdout) for n in (1, 2, 3, 4)]


def section_of(app: Watched) -> RebalanceSection:
    """The section, opened as the menu does."""
    app.page("gluster")
    app.space.services["gluster"].open_volume(NAME, "rebalancing")
    found = app.space.services["gluster"].view.section()
    assert isinstance(found, RebalanceSection)
    app.wait(found.isVisible, "the section", 10)
    return found


def titles(section: RebalanceSection) -> list[str]:
    return [finding.title for finding in section.advice.findings]


def press(app: Watched, button: Button) -> Job:
    """Click, read the plan, agree; its job."""
    app.wait(lambda: button.isVisible() and button.isEnabled(), f"{button.text()} to be offered", 60)
    app.click(button)
    return app.agree(app.plan())


def begun(command: str) -> bool:
    """The audit log tells of it."""
    return audit_file().exists() and command in audit_file().read_text()


def moving(volume: Volume) -> bool:
    task = under_way(volume)
    return task is not None and sum(node.files for node in task.nodes) > 0


def test_it_runs_with_each_nodes_progress_to_its_end(app: Watched, cluster: Lab, output: Path) -> None:
    section = section_of(app)
    app.wait(lambda: any("Nobody has rebalanced" in t for t in titles(section)), "the nodes to be asked")
    job = press(app, section.start)
    seen: dict[str, list[int]] = {}
    estimates: list[str] = []

    def look() -> bool:
        task = under_way(app.volume(NAME))  # type: ignore[arg-type]
        for node in task.nodes if task is not None else ():
            seen.setdefault(node.host_uuid, []).append(node.files)
        estimates.append(section.figures.left.text())
        return is_over(job)

    app.wait(lambda: look() or sum(v[-1] for v in seen.values()) > FILES / 6, "files to be moved", 120)
    app.shot(output, "rebalance")
    app.wait(look, "the end", 180)
    app.finish(job)
    assert all(counts == sorted(counts) for counts in seen.values())
    assert sum(len(set(counts)) > 2 for counts in seen.values()) == 2  # only the two full nodes have files to move
    assert any(text.startswith("about") for text in estimates)
    app.wait(lambda: "The last rebalance ended well" in titles(section), "what it did")
    assert section.stop.isHidden()
    spread = on_bricks(cluster)
    assert sum(spread) == FILES
    assert min(spread) > FILES / 8
    assert verify(audit_file()).intact
    assert any("volume rebalance grow start" in line for line in audit_file().read_text().splitlines())
    app.assert_honest()


def test_a_fix_layout_says_that_nothing_is_counted(app: Watched, cluster: Lab) -> None:
    section = section_of(app)
    for _attempt in range(3):
        job = press(app, section.fix_layout)
        app.wait(lambda j=job: is_over(j), "its end", 120)
        if job.state is JobState.DONE:
            break
        assert "does not go on" in str(job.error)  # a node was too quick for its glusterd: seen in 1 of 10 runs
        app.finish(press(app, section.stop))
    assert wait_for(lambda: "New files use all sets" in titles(section), 60), (titles(section), section.reading.value)
    assert section.figures.moved.text().startswith("0") or section.figures.moved.text() == "—"


def test_one_started_elsewhere_is_found_again_watched_and_stopped(cluster: Lab, output: Path) -> None:
    """By another administrator; the program is closed in the middle and started again."""
    displace(cluster)
    with on_hub(cluster.name):
        app = Watched(cluster.profile_path)
        try:
            app.wait_well()
            app.meanwhile(lambda: gluster(cluster, "rebalance", NAME, "start"))
            app.wait_volume(NAME, moving, "somebody else's rebalance")
        finally:
            app.close()
        app = Watched(cluster.profile_path)
        try:
            app.wait_volume(NAME, moving, "the rebalance, found again")
            row = app.row(app.space.services["gluster"].tree, NAME)
            assert row.cells[3].kind == "progress"
            section = section_of(app)
            app.wait(lambda: section.figures.left.text().startswith("about"), "an estimate", 30)
            told = json.loads(app.meanwhile(lambda: cli(cluster, NAME, "status", "--json")))
            assert told["task"]["state"] == "in progress"
            assert told["task"]["progress"] is not None
            assert {node["node"] for node in told["task"]["nodes"]} == {"node1", "node2", "node3", "node4"}
            watch = press(app, section.watch)
            app.wait(lambda: watch.progress is not None, "the watching to know how far it is", 30)
            stop = press(app, section.stop)
            app.finish(stop)
            app.wait(lambda: is_over(watch), "the watching to end", 30)
            assert watch.state is JobState.FAILED  # it did not run to its end, and says so
            app.wait(lambda: "The last rebalance was stopped" in titles(section), "its last counters")
            assert section.figures.moved.text() != "—"
            app.shot(output, "rebalance-stopped")
            app.wait(lambda: "not started" in answer(cluster, "status"), "gluster to know of none", 30)
            assert "was stopped" in app.meanwhile(lambda: cli(cluster, NAME, "status"))
            app.assert_honest()
        finally:
            app.close()
    assert sum(on_bricks(cluster)) == FILES


def test_a_node_dies_comes_back_and_goes_on_alone(app: Watched, cluster: Lab, output: Path) -> None:
    """Gluster then refuses a start ("already started") and a stop ("not started"); it is explained and mended."""
    section = section_of(app)
    app.meanwhile(lambda: displace(cluster))
    before = app.meanwhile(lambda: seen_by_clients(cluster))
    app.meanwhile(lambda: gluster(cluster, "rebalance", NAME, "start"))
    app.wait_volume(NAME, moving, "the rebalance")
    app.meanwhile(lambda: cluster.poweroff(2))
    app.wait(lambda: any("failed on" in t for t in titles(section)), "the failure to be told")
    app.meanwhile(lambda: gluster(cluster, "rebalance", NAME, "stop"))
    app.meanwhile(lambda: cluster.poweron(2))
    app.wait(lambda: any("node2 goes on with a rebalance" in t for t in titles(section)), "what was left behind", 90)
    app.shot(output, "rebalance-left-behind")
    cluster.sh(2, f"kill -STOP {LEFT}")  # it must not be through before it is ended
    try:
        app.meanwhile(cluster.wait_healthy)  # only node2 can refuse: a start that misses it would set the others going
        app.wait(lambda: "already started" in answer(cluster, "start"), "gluster's refusal", 20)
        told = app.meanwhile(lambda: cli(cluster, NAME, "status", "--json"))
        assert json.loads(told)["left_over"] == ["node2"]
        refused = app.meanwhile(lambda: cli_error(cluster, NAME, "start", "--yes", "--confirm", NAME))
        assert "still goes on there: node2" in refused
        app.wait(lambda: Offer.END in section.advice.buttons, "the offer", 30)
        job = press(app, section.advice.buttons[Offer.END])
        app.wait(lambda: is_over(job) or begun("kill -TERM"), "its first step")
    finally:
        cluster.sh(2, f"kill -CONT {LEFT}", check=False)
    app.finish(job, 240)
    app.wait_volume(NAME, lambda v: any(t.state is TaskState.COMPLETED for t in v.tasks), "a whole rebalance")
    assert sum(on_bricks(cluster)) >= FILES  # a copy that was cut may be left beside its original
    assert app.meanwhile(lambda: seen_by_clients(cluster)) == before
    app.wait_well()
    app.assert_honest()


def test_a_start_is_refused_while_bricks_are_being_removed(app: Watched, cluster: Lab) -> None:
    brick = f"node4:/bricks/d1/{NAME}"
    section = section_of(app)
    app.meanwhile(lambda: gluster(cluster, "remove-brick", NAME, brick, "start"))
    try:
        app.wait(lambda: any("are being removed" in t for t in titles(section)), "the removal to be seen", 60)
        assert not section.start.isEnabled()
        assert section.start.toolTip()
        refused = app.meanwhile(lambda: cli_error(cluster, NAME, "start", "--yes", "--confirm", NAME))
        assert "Bricks of grow are being removed" in refused
    finally:
        gluster(cluster, "remove-brick", NAME, brick, "stop")
    app.wait(lambda: section.start.isEnabled(), "the start to be offered again", 60)


def test_a_lock_held_by_somebody_else_refuses_the_start(app: Watched, cluster: Lab) -> None:
    section = section_of(app)
    brick = str(app.wait_volume(NAME, lambda v: v.bricks[1].pid, "its processes").bricks[1].pid)
    app.wait(lambda: section.start.isEnabled(), "the start to be offered", 60)
    cluster.exec(2, "kill", "-STOP", brick)
    hold_lock(cluster, NAME)
    try:
        job = press(app, section.start)
        app.wait(lambda: is_over(job), "its end", 120)
        assert isinstance(job.error, LockBusy), job.error
    finally:
        cluster.exec(2, "kill", "-CONT", brick)
    app.wait_well()
    assert under_way(app.volume(NAME)) is None  # type: ignore[arg-type]


def test_files_that_cannot_be_moved_are_named(app: Watched, cluster: Lab, output: Path) -> None:
    section = section_of(app)
    app.meanwhile(lambda: displace(cluster))
    cluster.exec(3, "chattr", "+i", f"/bricks/d1/{NAME}/d")
    try:
        began = time.monotonic()
        job = press(app, section.start)
        app.wait(lambda: is_over(job), "its end", 180)
        assert job.state is JobState.FAILED, time.monotonic() - began
        assert "could not be moved" in str(job.error)
        app.wait(lambda: any("could not be moved" in t for t in titles(section)), "the failures")
        offer = lambda: section.advice.buttons.get(Offer.FILES)  # noqa: E731
        app.wait(lambda: (button := offer()) and button.isVisible(), "the offer", 30)
        app.click(section.advice.buttons[Offer.FILES])
        app.wait(lambda: section.files.listed is not None, "the logs", 60)
        listed = section.files.listed
        assert listed is not None
        assert any("Operation not permitted" in file.reason for file in listed.files)
        app.shot(output, "rebalance-not-moved")
    finally:
        cluster.exec(3, "chattr", "-i", f"/bricks/d1/{NAME}/d")
    assert len(seen_by_clients(cluster)) == FILES
    assert sum(on_bricks(cluster)) >= FILES  # as above
