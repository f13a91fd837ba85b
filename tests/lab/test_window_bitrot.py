"""Bitrot detection in the real window and the command line: bytes corrupted on a brick are detected and healed."""

import json
import re
import sys
import time
from pathlib import Path

import pytest
from PySide6.QtCore import QTimer

from nasclustergui.core.errors import CommandFailed, PlanOutdated
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.plan import Plan
from nasclustergui.local.audit_reader import verify_log
from nasclustergui.local.paths import audit_file
from nasclustergui.subsystems.gluster.bitrot import plans
from nasclustergui.subsystems.gluster.bitrot.dialogs import BitrotSettingsDialog
from nasclustergui.subsystems.gluster.bitrot.heal import plan_heal_corrupted
from nasclustergui.subsystems.gluster.bitrot.model import CorruptedFile
from nasclustergui.subsystems.gluster.bitrot.view.section import BitrotSection
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.ui.theme import manager as theme
from tests.lab.app import App, pause
from tests.lab.cluster import Lab
from tests.lab.files import POINT, Mount

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=3, disks=1, disk_mb=300, etcd=False)
ONE_WINDOW = True
GLUSTER = "gluster --mode=script"
BRICK = "/bricks/d1/data"
FILES = ("/dir/a", "/dir/b c", "/dir/d'\"$x", "/dir/e")


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    bricks = " ".join(f"node{n}:{BRICK}" for n in (1, 2, 3))
    cluster.sh(1, f"{GLUSTER} volume create data replica 3 {bricks} && {GLUSTER} volume start data")
    return cluster


@pytest.fixture
def section(app: App) -> BitrotSection:
    app.page("gluster")
    storage = app.workspace.services["gluster"]
    storage.run_action("gluster.bitrot:data")
    out = storage.findChild(BitrotSection)
    assert isinstance(out, BitrotSection)
    app.wait(lambda: out.stack.current_view_name() in ("empty", "content"), "the scrubbers")
    again = QTimer(out)  # the section only refreshes on request, so simulate a user who refreshes regularly
    again.timeout.connect(out.reading.refresh)
    again.start(10_000)
    return out


def cli(cluster: Lab, *words: str) -> tuple[int, str, str]:
    """Run the command line on the lab's workstation."""
    main = (sys.executable, "-m", "nasclustergui", "gluster", "volume", "bitrot", "data")
    done = cluster.hub(*main, *words, "--cluster", str(cluster.profile_path), check=False, timeout=120)
    return done.returncode, done.stdout, done.stderr


def run_failing_plan(app: App, plan: Plan) -> Job:
    """Run a plan that is expected to fail."""
    app.workspace.show_plan(plan)
    job = app.agree(app.plan())
    app.wait(lambda: is_finished(job), "the end of the job")
    assert job.state is JobState.FAILED, (job.state, job.output)
    return job


CRAWL_FINISHED_SCRIPT = """awk '/Pid of current running process/ {done = 0} \
/Completed crawling brick/ {done = 1} END {exit !done}' \\
    /var/log/glusterfs/bitd.log"""
RESTART_SIGNER_SCRIPT = """pid=$(cat /run/gluster/bitd/bitd.pid) && \
words=$(tr '\\0' ' ' </proc/$pid/cmdline) && kill $pid
    while kill -0 $pid 2>/dev/null; do sleep 0.1; done; $words"""
NODES = (1, 2, 3)


def is_signed(cluster: Lab, n: int, path: str) -> bool:
    """Return whether this copy has a signature for its current content."""
    reported = cluster.exec(n, "getfattr", "-d", "-e", "hex", "-m", "bit-rot", f"{BRICK}{path}", check=False).stdout
    values = dict(re.findall(r"^trusted\.bit-rot\.(\w+)=0x(\w+)", reported, re.MULTILINE))
    signature = values.get("signature", "")
    version = values.get("version", "")
    return bool(signature) and signature[2:18] == version[:16] and signature[18:] == checksum(cluster, n, path)


def nodes_with_unsigned_files(cluster: Lab) -> set[int]:
    """Return the nodes that still have unsigned files."""
    return {n for n in NODES for path in FILES if not is_signed(cluster, n, path)}


def daemons_ready(cluster: Lab) -> bool:
    """Return whether glusterd reports all signers and scrubbers as running and they have crawled their bricks."""
    reported = cluster.sh(1, f"{GLUSTER} volume status data", check=False).stdout
    known = len(re.findall(r"^(?:Bitrot|Scrubber) Daemon on .* Y +\d+ *$", reported, re.MULTILINE)) == 2 * len(NODES)
    return known and all(cluster.sh(n, CRAWL_FINISHED_SCRIPT, check=False).returncode == 0 for n in NODES)


def wait_until_signed(app: App, cluster: Lab) -> None:
    """Wait until all copies are signed.

    With GlusterFS 10.3, a brick sometimes never connects to its signer, although the signer's log looks normal. That
    signer signs nothing until it is restarted. It then signs all files again, so no file may be corrupted before it has
    finished. (`volume start data force` would also restart the working signers.)
    """
    for _attempt in range(10):
        app.wait(lambda: daemons_ready(cluster), "signers and scrubbers")
        end = time.monotonic() + 20
        while time.monotonic() < end:
            missing = nodes_with_unsigned_files(cluster)
            if not missing:
                return
            pause(500)
        for n in missing:
            cluster.sh(n, RESTART_SIGNER_SCRIPT)
    raise AssertionError(f"never signed on {missing}: {app.describe()}")


def corrupt(cluster: Lab, n: int, path: str) -> None:
    """Overwrite four bytes of a copy directly on the brick, as a failing disk would."""
    cluster.exec(n, "dd", f"of={BRICK}{path}", "bs=1", "seek=100", "conv=notrunc", text="XXXX")


def checksum(cluster: Lab, n: int, path: str) -> str:
    return cluster.exec(n, "sha256sum", f"{BRICK}{path}").stdout.split()[0].lstrip("\\")


def run_scrub(app: App, cluster: Lab, section: BitrotSection) -> None:
    """Start a scrub from the window.

    Waits for the daemons first, because gluster silently skips disconnected scrubbers.
    """
    app.wait(lambda: daemons_ready(cluster), "the scrubbers")
    app.wait(section.action_set.button("ondemand").isEnabled, "the scrubber to be free", 60)
    section.action_set.button("ondemand").click()
    app.finish(app.agree(app.plan()))


def test_enable_configure_pause_and_resume(app: App, cluster: Lab, section: BitrotSection, output: Path) -> None:
    assert section.stack.current_view_name() == "empty"
    app.shot(output, "lab-bitrot-off")
    section.enable_button.click()
    app.finish(app.agree(app.plan()))
    app.wait(
        lambda: section.reading.value is not None and len(section.reading.value.nodes) == 3,
        "the scrubbers of all nodes",
    )
    section.action_set.button("settings").click()
    dialog = section.dialog
    assert isinstance(dialog, BitrotSettingsDialog)
    dialog.frequency.setCurrentIndex(dialog.frequency.findData("daily"))
    dialog.throttle.setCurrentIndex(dialog.throttle.findData("aggressive"))
    dialog.signing_delay.setValue(2)
    app.click(dialog.review_button)
    app.finish(app.agree(app.plan()))
    app.wait(
        lambda: section.reading.value is not None and section.reading.value.frequency == "daily", "the new frequency"
    )
    assert "features.expiry-time: 2" in cluster.sh(1, "gluster volume info data").stdout
    section.action_set.button("pause").click()
    app.finish(app.agree(app.plan()))
    app.wait(lambda: section.reading.value is not None and section.reading.value.paused, "the pause")
    section.action_set.button("resume").click()
    app.finish(app.agree(app.plan()))
    app.wait(lambda: section.reading.value is not None and not section.reading.value.paused, "the end of the pause")


def test_corruption_is_detected_and_healed_only_from_good_copies(
    app: App, cluster: Lab, section: BitrotSection, output: Path
) -> None:
    with Mount(cluster, "data", 3):
        cluster.exec(3, "mkdir", f"{POINT}/dir")
        for path in FILES:
            cluster.exec(3, "dd", "if=/dev/urandom", f"of={POINT}{path}", "bs=1k", "count=20")
        cluster.exec(3, "ln", f"{POINT}/dir/e", f"{POINT}/dir/e2")
        wait_until_signed(app, cluster)
    good = {path: checksum(cluster, 1, path) for path in FILES}
    for path in FILES[:3]:
        corrupt(cluster, 2, path)
    corrupt(cluster, 2, "/dir/e")
    run_scrub(app, cluster, section)
    found = lambda: {file.path for file in section.reading.value.corrupted_files} if section.reading.value else set()  # noqa: E731
    app.wait(lambda: len(found()) >= 4, "four corrupted files", 90)
    assert section.reading.value is not None
    assert set(FILES[:3]) <= found()
    assert found() - set(FILES[:3]) <= {"/dir/e", "/dir/e2"}
    assert {file.brick for file in section.reading.value.corrupted_files} == {f"node2:{BRICK}"}
    file = next(c for c in section.reading.value.corrupted_files if c.path == "/dir/a")
    section.tree.select_key(f"f/{file.gfid}/{file.brick}")
    app.wait(lambda: file.key in section.copies, "its replicas")
    assert section.action_set.button("heal").isEnabled()
    app.shot(output, "lab-bitrot")
    # The other copies become corrupted while the plan is under review, so it must not run.
    assert section.section_data is not None
    volume = app.volume("data")
    assert volume is not None
    outdated_plan = plan_heal_corrupted(volume, [file], section.copies, section.section_data.state, cluster.name)
    for n in (1, 3):
        corrupt(cluster, n, "/dir/a")
    assert isinstance(run_failing_plan(app, outdated_plan).error, PlanOutdated)
    section.action_set.trigger("check-copies")
    app.wait(lambda: not section.action_set.button("heal").isEnabled() and file.key in section.copies, "the refusal")
    assert "No other copy is good" in section.card.note.text()
    app.shot(output, "lab-bitrot-refused")
    assert cluster.exec(2, "test", "-f", f"{BRICK}/dir/a", check=False).returncode == 0
    # The remaining files can be healed.
    others = [c for c in section.reading.value.corrupted_files if c.path != "/dir/a"]
    heal(app, section, others)
    for path in FILES[1:]:
        assert [checksum(cluster, n, path) for n in (1, 2, 3)] == [good[path]] * 3, path
    app.wait(
        lambda: cluster.sh(2, f"stat -c %h {BRICK}/dir/e {BRICK}/dir/e2", check=False).stdout.split() == ["3", "3"],
        "both names",
    )
    app.wait(lambda: found() == {"/dir/a"}, "the healed files to leave the list", 60)
    title = "Volume data: 1 file is corrupted"
    app.wait(lambda: title in [problem.title for problem in app.controller.problems], "the alert", 90)
    check_audit("Heal 3 corrupted files in data")


def heal(app: App, section: BitrotSection, found: list[CorruptedFile]) -> None:
    """Heal the given files in the same way as the "Heal all" button."""
    volume = app.volume("data")
    assert volume is not None
    section.action_set.button("heal-all").click()  # rejected entirely, because /dir/a has no good copy
    app.wait(lambda: app.qt.activeModalWidget() is not None, "the refusal", 60)
    message_box = app.qt.activeModalWidget()
    assert message_box is not None
    message_box.close()
    app.wait(lambda: all(file.key in section.copies for file in found), "the replicas")
    assert section.section_data is not None
    plan = plan_heal_corrupted(volume, found, section.copies, section.section_data.state, app.session.profile.name)
    app.workspace.show_plan(plan)
    app.finish(app.agree(app.plan()))


def check_audit(*titles: str) -> None:
    """Assert that the audit log is intact and contains each change."""
    path = audit_file()
    assert verify_log(path).intact
    entries = [json.loads(line) for line in path.read_text().splitlines()]
    for title in titles:
        matching = [entry for entry in entries if entry.get("title") == title]
        assert any(entry.get("exit_code") == 0 for entry in matching), title


def test_command_line_and_disabling(app: App, cluster: Lab, section: BitrotSection, output: Path) -> None:
    code, out, err = cli(cluster, "scrub", "status", "--json")
    assert code == 0, err
    reported = json.loads(out)
    assert [file["path"] for file in reported["corrupted"]] == ["/dir/a"]
    code, _out, err = cli(cluster, "heal", "--yes", "--confirm", "data")
    assert code == 2
    assert "No other copy is good" in err
    code, _out, err = cli(cluster, "enable", "--yes")
    assert code == 2
    app.wait(lambda: "No other copy is good" in section.card.note.text(), "the replicas")
    app.shot(output, "lab-bitrot-no-good-copy")
    theme.apply_theme("dark")
    app.frame.resize(1280, 800)
    pause(300)
    app.shot(output, "lab-bitrot-dark")
    theme.apply_theme("light")
    volume = app.volume("data")
    assert volume is not None
    assert section.section_data is not None
    outdated_plan = plans.plan_disable(volume, section.section_data.state, cluster.name)
    code, _out, err = cli(cluster, "disable", "--yes")
    assert code == 0, err
    error = run_failing_plan(app, outdated_plan).error
    assert isinstance(error, PlanOutdated | CommandFailed)
    app.wait(lambda: section.stack.current_view_name() == "empty", "detection to be off")
