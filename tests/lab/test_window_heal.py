"""Diagnose stalled heals through the real window against real glusterd daemons, and check that they complete."""

import json
import math
import sys
from collections.abc import Iterator
from functools import partial
from pathlib import Path

import pytest
from PySide6.QtTest import QTest

from nasclustergui.core.job import Job
from nasclustergui.local.audit_reader import verify_log
from nasclustergui.local.paths import audit_file
from nasclustergui.subsystems.gluster.heal.findings import HealAction, HealCause, HealFinding
from nasclustergui.subsystems.gluster.heal.model import EntryKind
from nasclustergui.subsystems.gluster.heal.view.section import CRAWLS_VIEW, ENTRIES_VIEW, HealSection
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.files import POINT, Mount, suspended_brick
from tests.lab.shared_window import Lend

PHOTOS = 60
PENDING = PHOTOS + 3  # plus the root, their directory and a file with a non-UTF-8 name
pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=3, disks=4, disk_mb=300, etcd=False)

NODES = (1, 2, 3)


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    create_volume(cluster, "care", "d1", "replica", "3")
    create_volume(cluster, "parity", "d2", "disperse", "3", "redundancy", "1")
    create_volume(cluster, "tiny", "d3", "replica", "3")
    return cluster


@pytest.fixture
def app(cluster: Lab, lend: Lend) -> Iterator[App]:
    restore(cluster)
    with lend(partial(App.on, cluster)) as window:
        yield window


def restore(lab: Lab) -> None:
    """Undo whatever a test left killed, suspended or disabled, so that one failure doesn't affect the others."""
    for node in lab.status():
        if not node.on:
            lab.poweron(node.n)
        lab.sh(
            node.n,
            "kill -CONT $(pidof glusterd glusterfs) 2>/dev/null; ip rule del prio 1 2>/dev/null; rm -f /bricks/d3/fill",
        )
    lab.wait_healthy()
    for volume in ("care", "parity", "tiny"):
        gluster(lab, "volume", "heal", volume, "enable", check=False)
        gluster(lab, "volume", "start", volume, "force", check=False)


def create_volume(lab: Lab, volume: str, disk: str, *words: str) -> None:
    """Create and start a volume with a brick on each node."""
    bricks = [f"node{n}:/bricks/{disk}/{volume}" for n in NODES]
    lab.exec(1, "gluster", "--mode=script", "volume", "create", volume, *words, *bricks)
    lab.exec(1, "gluster", "--mode=script", "volume", "start", volume)


def gluster(lab: Lab, *words: str, check: bool = True) -> str:
    return lab.exec(1, "gluster", "--mode=script", *words, check=check).stdout


def nasclustergui(lab: Lab, *words: str, check: bool = True) -> dict:  # type: ignore[type-arg]  # arbitrary JSON
    """Run a `gluster volume` command of the application and return its JSON output."""
    result = lab.hub(
        *(sys.executable, "-m", "nasclustergui", "--cluster", str(lab.profile_path), "gluster", "volume"),
        *words,
        "--json",
        check=check,
        timeout=120,
    )
    answer = json.loads(result.stdout)
    assert isinstance(answer, dict)
    return answer


def open_heal_section(app: App, volume: str) -> HealSection:
    """Open the volume's heal section."""
    app.page("gluster")
    app.wait(
        lambda: app.workspace.services["gluster"].run_action(f"gluster.healing:{volume}"),
        f"the section of {volume}",
        30,
    )
    section = app.workspace.services["gluster"].volume_page.current_section()
    assert isinstance(section, HealSection)
    return section


def wait_for_finding(app: App, section: HealSection, cause: HealCause, seconds: float = 60) -> HealFinding:
    """Wait until the diagnosis reports this cause, and return the finding."""

    def found() -> list[HealFinding]:
        return [finding for finding in section.findings_view.findings if finding.cause is cause]

    def said() -> str:
        return f"{cause} from the diagnosis, who says {[f.title for f in section.findings_view.findings]}"

    try:
        app.wait(found, str(cause), seconds)
    except AssertionError as error:
        raise AssertionError(f"{said()}; {error}") from error
    return found()[0]


def run_finding_action(app: App, section: HealSection, offer: HealAction) -> Job:
    """Click a finding's button, confirm its plan and wait for the job."""
    buttons = section.findings_view.buttons
    app.wait(
        lambda: offer in buttons and buttons[offer].isVisible() and buttons[offer].isEnabled(),
        f"the button {offer}",
        30,
    )
    app.click(buttons[offer])
    return app.finish(app.agree(app.plan()))


def kill_brick(app: App, lab: Lab, volume: str, n: int) -> None:
    """Kill a brick process and wait until the application has noticed."""
    current = app.wait_volume(volume, lambda v: v.bricks[n - 1].pid, f"a process of brick {n}")
    lab.exec(n, "kill", "-9", str(current.bricks[n - 1].pid))
    app.wait_volume(volume, lambda v: v.bricks[n - 1].online is False, f"that brick {n} is down")


def assert_audited(*titles: str) -> None:
    """Assert that the audit log is intact and has each change with its exact command and exit code 0."""
    path = audit_file()
    assert verify_log(path).intact
    entries = [json.loads(line) for line in path.read_text().splitlines()]
    for title in titles:
        matching = [entry for entry in entries if entry.get("title") == title]
        assert any("gluster --mode=script" in str(entry.get("command", "")) for entry in matching), title
        assert any(entry.get("exit_code") == 0 for entry in matching), title


def wait_healed(app: App, volume: str, seconds: float = 120) -> None:
    def is_healed() -> bool:
        current = app.volume(volume)
        return current is not None and current.heal_pending == 0 and all(b.heal_pending == 0 for b in current.bricks)

    app.wait(is_healed, f"{volume} to be healed", seconds)


def count_entries(lab: Lab, n: int, path: str) -> int:
    """Return the number of files and directories on the brick, excluding .glusterfs."""
    return int(lab.sh(n, f"find {path} -mindepth 1 -not -path '*/.glusterfs*' | tr -cd '\\n' | wc -c").stdout)


def bricks_match(lab: Lab, volume: str, disk: str) -> bool:
    """Return whether all bricks have the same number of files and directories."""
    return len({count_entries(lab, n, f"/bricks/{disk}/{volume}") for n in NODES}) == 1


def test_brick_killed_again_during_its_heal(app: App, cluster: Lab, output: Path) -> None:
    section = open_heal_section(app, "care")
    wait_for_finding(app, section, HealCause.HEALTHY, 180)
    kill_brick(app, cluster, "care", 2)
    with Mount(cluster, "care") as mount:
        cluster.sh(1, f"mkdir {POINT}/photos && touch {POINT}/photos/$(printf 'lat\\351n') && ln -s a {POINT}/link")
        mount.write_many(PHOTOS, 16, prefix="photos/p")
    finding = wait_for_finding(app, section, HealCause.BRICK_DOWN)
    assert finding.title == "Brick node2:/bricks/d1/care is offline"
    app.wait_volume("care", lambda v: (v.heal_pending or 0) >= PENDING, "the backlog")
    volume = app.volume("care")
    assert volume is not None
    history = app.workspace.services["gluster"].context.heal_history.for_volume(volume)
    rising = history.backlog_by_brick["node1:/bricks/d1/care"].values
    assert max(rising) >= PENDING > min(rising) == 0
    assert math.isnan(history.backlog_by_brick["node2:/bricks/d1/care"].last_value)  # unreadable: a gap
    assert section.bricks.select_key("node2:/bricks/d1/care")
    down = section.bricks.current_row()
    assert down is not None
    assert [cell.text for cell in down.cells[1:4]] == ["Offline", "Behind", "—"]
    check_pending_entries(app, cluster, section, output)
    heal_with_another_failure(app, cluster, section, output)


def check_pending_entries(app: App, cluster: Lab, section: HealSection, output: Path) -> None:
    section.view_selector.setCurrentIndex(ENTRIES_VIEW)
    app.click(section.entries.load_button)
    app.wait(lambda: section.entries.loaded_data is not None, "the list", 120)
    listed = section.entries.loaded_data
    assert listed is not None
    # for a new symlink, only its directory needs healing
    assert len(listed.entries) == PENDING
    by_name = {entry.name: entry for entry in listed.entries}
    assert by_name["/photos/lat\udce9n"].kind is EntryKind.FILE
    assert by_name["/photos"].kind is EntryKind.DIRECTORY
    assert "/link" not in by_name
    assert by_name["/photos/p7"].bricks == ("node1:/bricks/d1/care", "node3:/bricks/d1/care")
    assert listed.counts_by_brick["node2:/bricks/d1/care"] is None
    app.shot(output, "lab-heal-files")
    QTest.keyClicks(app.workspace.services["gluster"].volume_page.tabs.filter_field, "lat")
    app.wait(lambda: section.entries.tree.tree_model.rowCount() == 1, "the filter", 10)
    app.workspace.services["gluster"].volume_page.tabs.filter_field.clear()
    answer = nasclustergui(cluster, "heal", "care", "info")
    assert len(answer["entries"]) == PENDING
    assert {"/photos/lat\udce9n", f"/photos/p{PHOTOS}"} <= {entry["path"] for entry in answer["entries"]}
    assert [brick["entries"] for brick in answer["bricks"]] == [PENDING, None, PENDING]
    diagnosis = nasclustergui(cluster, "heal", "care", "diagnose", check=False)
    assert diagnosis["converging"] is False
    assert diagnosis["findings"][0]["cause"] == "brick-down"
    assert [brick["role"] for brick in diagnosis["bricks"]] == ["source", "behind", "source"]


def heal_with_another_failure(app: App, cluster: Lab, section: HealSection, output: Path) -> None:
    section.view_selector.setCurrentIndex(0)
    before = app.wait_volume("care", lambda v: v.heal_pending, "the backlog").heal_pending or 0
    healed = "find /bricks/d1/care/photos -type f -size +0 | wc -l"
    with suspended_brick(cluster, "node2:/bricks/d1/care", f"[ $({healed}) -ge {PHOTOS // 6} ]"):
        run_finding_action(app, section, HealAction.START_BRICKS)
        app.wait_volume("care", lambda v: 0 < (v.heal_pending or 0) < before, "a heal under way")
        app.shot(output, "lab-heal-going-on")
        kill_brick(app, cluster, "care", 2)
    wait_for_finding(app, section, HealCause.BRICK_DOWN)
    run_finding_action(app, section, HealAction.START_BRICKS)
    wait_healed(app, "care")
    wait_for_finding(app, section, HealCause.HEALTHY)
    app.shot(output, "lab-heal-done")
    assert bricks_match(cluster, "care", "d1")
    section.view_selector.setCurrentIndex(CRAWLS_VIEW)
    app.click(section.crawls.load_button)
    app.wait(lambda: section.crawls.stack.current_view_name() == "content", "the crawls", 20)
    healed = gluster(cluster, "volume", "heal", "care", "statistics")
    assert "No. of entries healed" in healed
    app.shot(output, "lab-heal-crawls")


def test_killed_suspended_and_disabled_daemons(app: App, cluster: Lab, output: Path) -> None:
    section = open_heal_section(app, "care")
    wait_for_finding(app, section, HealCause.HEALTHY, 180)
    cluster.sh(1, "kill -9 $(cat /run/gluster/shd/*/*-shd.pid)")
    finding = wait_for_finding(app, section, HealCause.DAEMON_DOWN)
    assert finding.title == "The self-heal daemon is not running on node1"
    run_finding_action(app, section, HealAction.START_BRICKS)
    wait_for_finding(app, section, HealCause.HEALTHY)
    assert "Self-heal Daemon on localhost               N/A       N/A        Y" in gluster(
        cluster, "volume", "status", "care"
    )
    cluster.sh(3, "kill -STOP $(cat /run/gluster/shd/*/*-shd.pid)")
    try:
        finding = wait_for_finding(app, section, HealCause.DAEMON_SUSPENDED)
        assert finding.title == "The self-heal daemon on node3 is suspended"
    finally:
        cluster.sh(3, "kill -CONT $(cat /run/gluster/shd/*/*-shd.pid)")
    wait_for_finding(app, section, HealCause.HEALTHY)
    gluster(cluster, "volume", "heal", "care", "disable")
    kill_brick(app, cluster, "care", 3)
    with Mount(cluster, "care") as mount:
        mount.write_many(20, 16, prefix="off")
    run_finding_action(app, section, HealAction.START_BRICKS)
    app.wait_volume("care", lambda v: all(b.online for b in v.bricks) and v.heal_pending, "a backlog that stays")
    finding = wait_for_finding(app, section, HealCause.DAEMON_DISABLED)
    assert finding.title == "The self-heal daemon is disabled for care"
    app.shot(output, "lab-heal-switched-off")
    run_finding_action(app, section, HealAction.ENABLE_SELF_HEAL)
    assert "cluster.self-heal-daemon: enable" in gluster(cluster, "volume", "info", "care")
    wait_healed(app, "care")
    assert bricks_match(cluster, "care", "d1")
    assert_audited("Start offline bricks of care", "Enable self-heal for care")


def test_brick_unreachable_from_a_daemon(app: App, cluster: Lab) -> None:
    section = open_heal_section(app, "care")
    volume = app.wait_volume("care", lambda v: all(b.port for b in v.bricks), "ports")
    port = volume.bricks[1].port
    cluster.sh(
        1, f"ip rule add prio 1 ipproto 6 dport {port} unreachable && ss -K dst {cluster.address(2)} dport = {port}"
    )
    try:
        finding = wait_for_finding(app, section, HealCause.NO_NETWORK)
        assert finding.title == "The self-heal daemon on node1 has no connection to brick node2:/bricks/d1/care"
    finally:
        cluster.sh(1, "ip rule del prio 1")
    wait_for_finding(app, section, HealCause.HEALTHY)


def test_dispersed_volume_heals(app: App, cluster: Lab) -> None:
    section = open_heal_section(app, "parity")
    wait_for_finding(app, section, HealCause.HEALTHY)
    kill_brick(app, cluster, "parity", 3)
    with Mount(cluster, "parity") as mount:
        mount.write_many(30, 4096)
    finding = wait_for_finding(app, section, HealCause.BRICK_DOWN)
    assert finding.title == "Brick node3:/bricks/d2/parity is offline"
    app.wait_volume("parity", lambda v: (v.heal_pending or 0) >= 30, "the backlog")
    summary = nasclustergui(cluster, "heal", "parity", "info", "summary")
    assert [brick["connected"] for brick in summary["bricks"]] == [True, True, False]
    assert summary["bricks"][2]["entries"] is None
    section.view_selector.setCurrentIndex(CRAWLS_VIEW)
    assert not section.crawls.load_button.isVisible()  # GlusterFS reports no crawls for dispersed volumes
    run_finding_action(app, section, HealAction.START_BRICKS)
    wait_healed(app, "parity")
    wait_for_finding(app, section, HealCause.HEALTHY)
    assert count_entries(cluster, 3, "/bricks/d2/parity") == 30
    assert bricks_match(cluster, "parity", "d2")


def test_set_without_quorum(app: App, cluster: Lab) -> None:
    section = open_heal_section(app, "care")
    kill_brick(app, cluster, "care", 1)
    kill_brick(app, cluster, "care", 2)
    finding = wait_for_finding(app, section, HealCause.NO_QUORUM)
    assert finding.title == "Set 1 has too few bricks online: 1 of 3"
    run_finding_action(app, section, HealAction.START_BRICKS)
    wait_for_finding(app, section, HealCause.HEALTHY)


def test_powered_off_node_and_hung_glusterd(app: App, cluster: Lab) -> None:
    section = open_heal_section(app, "care")
    cluster.poweroff(3)
    with Mount(cluster, "care") as mount:
        finding = wait_for_finding(app, section, HealCause.PEER_DISCONNECTED)
        assert finding.title == "node3 is disconnected and its brick is offline"
        mount.write_many(20, 16, prefix="dark")
        app.wait_volume("care", lambda v: (v.heal_pending or 0) >= 20, "the backlog")
    cluster.poweron(3)
    wait_healed(app, "care")
    wait_for_finding(app, section, HealCause.HEALTHY)
    assert bricks_match(cluster, "care", "d1")
    cluster.sh(3, "kill -STOP $(pidof glusterd)")
    try:
        finding = wait_for_finding(app, section, HealCause.GLUSTERD_HANGS, 90)
        assert finding.title == "GlusterFS is waiting for node3"
        assert section.summary.backlog.text().endswith(
            section.section_data.stale_label if section.section_data else "?"
        )
    finally:
        cluster.sh(3, "kill -CONT $(pidof glusterd)")
    wait_for_finding(app, section, HealCause.HEALTHY, 90)


def test_full_disk_blocks_heal_until_space_is_freed(app: App, cluster: Lab, output: Path) -> None:
    section = open_heal_section(app, "tiny")
    wait_for_finding(app, section, HealCause.HEALTHY, 180)
    kill_brick(app, cluster, "tiny", 2)
    with Mount(cluster, "tiny") as mount:
        mount.write_many(30, 400_000)
    cluster.sh(2, "dd if=/dev/zero of=/bricks/d3/fill bs=64k 2>/dev/null; sync; true")
    gluster(cluster, "volume", "start", "tiny", "force")
    finding = wait_for_finding(app, section, HealCause.DISK_FULL)
    assert finding.title == "The disk of brick node2:/bricks/d3/tiny is full"
    app.shot(output, "lab-heal-disk-full")
    app.wait_volume("tiny", lambda v: v.heal_pending, "a backlog that stays")
    cluster.exec(2, "rm", "/bricks/d3/fill")
    cause = wait_for_any_finding(
        app, section, HealCause.BRICK_DOWN, HealCause.WAITING_FOR_CRAWL, HealCause.HEALTHY
    ).cause
    if cause is HealCause.WAITING_FOR_CRAWL:
        run_finding_action(app, section, HealAction.HEAL)
    elif cause is HealCause.BRICK_DOWN:  # its health check couldn't write either, so it shut down
        run_finding_action(app, section, HealAction.START_BRICKS)
    wait_healed(app, "tiny")
    sums = {cluster.sh(n, "cd /bricks/d3/tiny && cat f* | sha256sum").stdout for n in NODES}
    assert len(sums) == 1


def wait_for_any_finding(app: App, section: HealSection, *causes: HealCause) -> HealFinding:
    app.wait(lambda: any(f.cause in causes for f in section.findings_view.findings), f"one of {causes}", 180)
    return next(f for f in section.findings_view.findings if f.cause in causes)


def test_deleted_brick_directory(app: App, cluster: Lab, output: Path) -> None:
    section = open_heal_section(app, "tiny")
    wait_for_finding(app, section, HealCause.HEALTHY, 180)
    cluster.sh(2, "mv /bricks/d3/tiny /bricks/d3/gone; rm -rf /bricks/d3/gone")  # atomically, not file by file
    finding = wait_for_finding(app, section, HealCause.DIRECTORY_MISSING)
    assert finding.title == "The directory of brick node2:/bricks/d3/tiny is missing"
    assert cluster.sh(2, "test -e /bricks/d3/tiny", check=False).returncode == 1  # nothing recreated it
    app.shot(output, "lab-heal-directory-missing")
    diagnosis = nasclustergui(cluster, "heal", "tiny", "diagnose", check=False)
    assert diagnosis["findings"][0]["cause"] == "directory-missing"


def test_remaining_entry_is_in_split_brain(app: App, cluster: Lab) -> None:
    lab = cluster
    bricks = [f"node{n}:/bricks/d4/pair" for n in (1, 2)]
    gluster(lab, "volume", "create", "pair", "replica", "2", *bricks, "force")
    gluster(lab, "volume", "start", "pair")
    section = open_heal_section(app, "pair")
    gluster(lab, "volume", "heal", "pair", "disable")
    with Mount(lab, "pair", 3):
        lab.sh(3, f"echo first > {POINT}/torn")
        for n in (1, 2):
            kill_brick(app, lab, "pair", n)
            lab.sh(3, f"echo side {n} > {POINT}/torn")
            gluster(lab, "volume", "start", "pair", "force")
            app.wait_volume("pair", lambda v: all(b.online for b in v.bricks), "both bricks")
    gluster(lab, "volume", "heal", "pair", "enable")
    finding = wait_for_finding(app, section, HealCause.SPLIT_BRAIN, 120)
    assert finding.title == "1 entry is in split-brain"
    sent: list[str] = []
    section.command_requested.connect(sent.append)
    section.action_set.trigger(HealAction.SPLIT_BRAIN)
    assert sent == ["gluster.split-brain:pair"]
