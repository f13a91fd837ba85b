"""Remove and add bricks through the real window and the command line, against real glusterd daemons.

Afterwards, every file is counted and compared through a mount.
"""

import json
import re
import sys
import threading
from collections.abc import Sequence
from contextlib import AbstractContextManager
from pathlib import Path

import pytest

from nasclustergui.core.job import Job, JobState
from nasclustergui.core.plan import Risk
from nasclustergui.local.audit_reader import verify_log
from nasclustergui.local.paths import audit_file
from nasclustergui.subsystems.gluster.actions import VolumeAction
from nasclustergui.subsystems.gluster.bricks.dialogs.add_bricks import IncreaseReplicasDialog
from nasclustergui.subsystems.gluster.bricks.dialogs.remove_bricks import RemoveBricksDialog
from nasclustergui.subsystems.gluster.bricks.replica_count import ReplicaSpec
from nasclustergui.subsystems.gluster.model import TaskState
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.ui.jobs.runner import is_finished
from tests.lab.app import App
from tests.lab.cluster import Completed, Lab
from tests.lab.files import POINT, Mount, suspended_brick
from tests.support.storage_page import describe_sets

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=4, disks=8, disk_mb=400, etcd=False, called="store")
ONE_WINDOW = True

CLI = "gluster --mode=script"
REAL_FILES = "find {brick} -path '{brick}/.glusterfs' -prune -o ! -type d ! '(' -perm 1000 -size 0 ')' -print | wc -l"
MIGRATED_BEFORE_PAUSE = 5  # enough migrated files to observe; GlusterFS counts a file only once it is complete
# Simulates another administrator. Each of these commands takes the volume's lock.
COMPETING_COMMANDS = (
    f"for i in $(seq 25); do {CLI} volume status wide >/dev/null && echo took || echo refused; sleep 0.2; done"
)


def brick(node: int, disk: int, volume: str) -> str:
    return f"store{node}:/bricks/d{disk}/{volume}"


def create_volume(
    cluster: Lab, app: App, name: str, disk: int, nodes: Sequence[int] = (1, 2, 3, 4), kind: str = ""
) -> None:
    """Create and start a volume with one brick on each of the nodes."""
    bricks = " ".join(brick(n, disk, name) for n in nodes)
    cluster.sh(1, f"{CLI} volume create {name} {kind} {bricks} force && {CLI} volume start {name}")
    app.wait_volume(name, lambda v: len(v.bricks) == len(nodes) and all(b.online and b.size for b in v.bricks), "up")


def delete_volume(cluster: Lab, name: str) -> None:
    cluster.sh(1, f"{CLI} volume stop {name} force; {CLI} volume delete {name}", check=False)


def write(cluster: Lab, number: int, size: int, prefix: str = "f") -> None:
    """Write files with distinct contents through the mount."""
    script = f"for i in $(seq {number}); do printf '%0{size}d' $i > {POINT}/{prefix}$i || exit 1; done"
    cluster.sh(1, script, timeout=120)


def contents(cluster: Lab) -> set[str]:
    """Return the names and checksums of all files that a client sees."""
    return set(cluster.sh(1, f"cd {POINT} && find . -type f | sort -u | xargs md5sum", timeout=120).stdout.splitlines())


def files_on_brick(cluster: Lab, node: int, disk: int, volume: str) -> int:
    """Return the number of files on a brick, excluding link files."""
    return int(cluster.sh(node, REAL_FILES.format(brick=f"/bricks/d{disk}/{volume}")).stdout)


def tasks(cluster: Lab, volume: str) -> str:
    return cluster.sh(1, f"{CLI} volume status {volume} tasks").stdout


def bricks_of(cluster: Lab, volume: str) -> list[str]:
    lines = cluster.sh(1, f"{CLI} volume info {volume}").stdout.splitlines()
    return [line.split(": ", 1)[1].split()[0] for line in lines if line.startswith("Brick") and ":/" in line]


def open_removal(app: App, volume: str) -> RemoveBricksDialog:
    app.choose_volume(volume)
    app.trigger(VolumeAction.REMOVE_BRICKS)
    dialog = app.workspace.services["gluster"].proposals.remove_bricks_dialog
    assert dialog is not None
    app.wait(dialog.isVisible, "the dialog", 10)
    return dialog


def select_bricks(app: App, dialog: RemoveBricksDialog, *names: str) -> None:
    """Click the check boxes of these bricks or their sets."""
    for one in dialog.set_selector.rows:
        for own, box in one.check_boxes.items():
            if set(names) & set(own):
                box.click()
    app.qt.processEvents()


def confirm_removal(app: App, dialog: RemoveBricksDialog) -> Job:
    app.wait(dialog.review_button.isEnabled, f"a choice that works: {dialog.hint.text()}", 20)
    app.click(dialog.review_button)
    return app.agree(app.plan())


def start_removal(app: App, volume: str, *names: str) -> Job:
    """Select the bricks, confirm the plan and return the running job."""
    dialog = open_removal(app, volume)
    select_bricks(app, dialog, *names)
    return confirm_removal(app, dialog)


def paused_migration(cluster: Lab, name: str) -> AbstractContextManager[None]:
    """Suspend the brick during the block, as soon as a few files have been migrated from it.

    Otherwise the migration could finish before the page, which polls every three seconds, sees it. The brick needs more
    than 60 files, because an idle machine migrates 50 before it is suspended.
    """
    host, _colon, path = name.partition(":")
    count = REAL_FILES.format(brick=path)
    enough = int(cluster.sh(int(host.removeprefix("store")), count).stdout) - MIGRATED_BEFORE_PAUSE
    return suspended_brick(cluster, name, f"[ $({count}) -le {enough} ]")


def wait_for_migration(app: App, job: Job, volume: str) -> None:
    """Wait until files are being migrated."""

    def begun() -> bool:
        found = app.volume(volume)
        return bool(found and any(sum(n.files for n in t.node_progress) for t in found.tasks)) or is_finished(job)

    app.wait(begun, "the first files to move", 60)
    assert not is_finished(job), (job.state, job.error, job.output)


def wait_for_failure(app: App, job: Job, seconds: float = 120) -> str:
    app.wait(lambda: is_finished(job), f"the end of {job.title}", seconds)
    assert job.state is JobState.FAILED, (job.state, job.output)
    return f"{job.error} {getattr(job.error, 'hint', '')}"


def audit_entries(title: str) -> list[dict[str, object]]:
    """Return the audit log entries of the latest plan with this title."""
    assert verify_log(audit_file()).intact
    found = [json.loads(line) for line in audit_file().read_text().splitlines()]
    matching = [entry for entry in found if entry.get("title") == title]
    return [entry for entry in matching if entry["plan"] == matching[-1]["plan"]] if matching else []


def cli(cluster: Lab, *args: str) -> Completed:
    argv = (sys.executable, "-m", "nasclustergui", "--cluster", str(cluster.profile_path), "gluster", "volume", *args)
    return cluster.hub(*argv, check=False, timeout=120)


def test_removed_brick_is_drained_and_no_file_is_lost(app: App, cluster: Lab, output: Path) -> None:
    create_volume(cluster, app, "wide", 1)
    with Mount(cluster, "wide") as mount:
        write(cluster, 320, 1024)
        before = contents(cluster)
        dialog = open_removal(app, "wide")
        assert not dialog.review_button.isEnabled()
        select_bricks(app, dialog, brick(4, 1, "wide"))
        app.shot(output, "lab-remove-bricks", dialog)
        with paused_migration(cluster, brick(4, 1, "wide")):
            job = confirm_removal(app, dialog)
            wait_for_migration(app, job, "wide")
            app.workspace.services["gluster"].tree.expand_key("wide")
            app.shot(output, "lab-remove-bricks-progress")
            assert any(b.name in t.bricks for t in app.volume("wide").tasks for b in app.volume("wide").bricks)  # type: ignore[union-attr]
            assert "Removing" in describe_sets(app.workspace.services["gluster"], "wide")
        app.finish(job)
        volume = app.wait_volume("wide", lambda v: len(v.bricks) == 3 and not v.tasks, "three bricks, no task")
        assert all(b.online for b in volume.bricks)
        assert mount.count() == 320
        assert contents(cluster) == before
        assert files_on_brick(cluster, 4, 1, "wide") == 0
    assert bricks_of(cluster, "wide") == [brick(n, 1, "wide") for n in (1, 2, 3)]
    commands = [str(e.get("command", "")) for e in audit_entries("Remove bricks from wide")]
    assert any("remove-brick wide store4:/bricks/d1/wide start" in c for c in commands)
    assert any("remove-brick wide store4:/bricks/d1/wide commit" in c for c in commands)


def test_cancelled_removal_is_stopped_and_keeps_brick(app: App, cluster: Lab) -> None:
    with Mount(cluster, "wide") as mount:
        write(cluster, 80, 512, "more")
        before = contents(cluster)
        with paused_migration(cluster, brick(3, 1, "wide")):
            job = start_removal(app, "wide", brick(3, 1, "wide"))
            wait_for_migration(app, job, "wide")
            job.cancel()
        app.wait(lambda: is_finished(job), "the cancel", 60)
        assert job.state is JobState.CANCELLED
        assert "no active volume tasks" in tasks(cluster, "wide")
        assert len(bricks_of(cluster, "wide")) == 3
        assert contents(cluster) == before
        assert mount.count() >= 400


def test_removal_started_elsewhere_is_followed_and_committed(app: App, cluster: Lab, output: Path) -> None:
    """The removal was started elsewhere or by a closed window, so only the volume's tasks show it."""
    name = brick(3, 1, "wide")
    with Mount(cluster, "wide"):
        before = contents(cluster)
        cluster.sh(1, f"{CLI} volume remove-brick wide {name} start")
        app.wait_volume("wide", lambda v: any(t.bricks == (name,) for t in v.tasks), "the removal")
        app.choose_volume("wide")
        shown = cli(cluster, "remove-brick", "wide", "status", "--json")
        assert json.loads(shown.stdout)["bricks"] == [name]
        dialog = app.ask(VolumeAction.REMOVAL_FINISH, "wide")
        app.shot(output, "lab-remove-bricks-finish", dialog)
        app.finish(app.agree(dialog))
        assert contents(cluster) == before
    assert bricks_of(cluster, "wide") == [brick(n, 1, "wide") for n in (1, 2)]
    assert files_on_brick(cluster, 3, 1, "wide") == 0
    delete_volume(cluster, "wide")


def test_replica_set_is_removed_while_another_client_takes_lock(app: App, cluster: Lab) -> None:
    create_volume(cluster, app, "wide", 2, kind="replica 2")
    with Mount(cluster, "wide") as mount:
        write(cluster, 180, 1024)
        before = contents(cluster)
        output_text: list[str] = []
        with paused_migration(cluster, brick(3, 2, "wide")):
            job = start_removal(app, "wide", brick(3, 2, "wide"))
            # GlusterFS itself holds the lock for the 5 seconds that the start takes
            wait_for_migration(app, job, "wide")
        other = threading.Thread(
            target=lambda: output_text.append(cluster.sh(2, COMPETING_COMMANDS, timeout=300).stdout)
        )
        other.start()
        app.finish(job)
        assert bricks_of(cluster, "wide") == [brick(1, 2, "wide"), brick(2, 2, "wide")]
        assert mount.count() == 180
        assert contents(cluster) == before
    assert files_on_brick(cluster, 3, 2, "wide") == files_on_brick(cluster, 4, 2, "wide") == 0
    app.wait(lambda: not other.is_alive(), "the other client", 120)
    met = output_text[0].split()
    # the refused ones collided with one of the window's polls
    assert met.count("took") > met.count("refused"), output_text
    delete_volume(cluster, "wide")


def test_replicas_are_added_healed_and_removed_again(app: App, cluster: Lab, output: Path) -> None:
    create_volume(cluster, app, "pairs", 3, kind="replica 2")
    with Mount(cluster, "pairs"):
        write(cluster, 40, 1024)
        before = contents(cluster)
        app.choose_volume("pairs")
        app.trigger(VolumeAction.INCREASE_REPLICAS)
        dialog = app.workspace.services["gluster"].proposals.add_replicas_dialog
        assert isinstance(dialog, IncreaseReplicasDialog)
        app.wait(dialog.isVisible, "the dialog", 10)
        assert dialog.selected_spec() == ReplicaSpec(3)
        app.assign(dialog, ["node3:/bricks/d4", "node1:/bricks/d4"])
        app.wait(dialog.review_button.isEnabled, dialog.missing_input_text(), 20)
        app.shot(output, "lab-more-copies", dialog)
        app.finish(app.agree(app.review(dialog)), 180)
        app.wait_volume("pairs", lambda v: v.replica == 3 and v.heal_pending == 0, "three healed copies")
        sets = [[brick(1, 3, "pairs"), brick(2, 3, "pairs"), brick(3, 4, "pairs")]]
        sets.append([brick(3, 3, "pairs"), brick(4, 3, "pairs"), brick(1, 4, "pairs")])
        assert bricks_of(cluster, "pairs") == [name for group in sets for name in group]
        assert files_on_brick(cluster, 3, 4, "pairs") == files_on_brick(cluster, 1, 3, "pairs") > 0
        assert files_on_brick(cluster, 1, 4, "pairs") == files_on_brick(cluster, 4, 3, "pairs") > 0
        fewer = open_removal(app, "pairs")
        app.click(fewer.replicas_radio)
        app.wait(lambda: not fewer._comparing, "the comparison", 30)
        app.click(fewer.suggest_button)
        app.shot(output, "lab-fewer-copies", fewer)
        assert sorted(fewer.set_selector.selected_bricks()) == sorted([brick(3, 4, "pairs"), brick(1, 4, "pairs")])
        app.click(fewer.review_button)
        plan = app.plan()
        assert plan.plan.risk is Risk.DESTRUCTIVE
        assert plan.confirm_field is not None
        app.finish(app.agree(plan))
        app.wait_volume("pairs", lambda v: v.replica == 2, "two replicas")
        assert contents(cluster) == before
    assert bricks_of(cluster, "pairs") == [name for group in sets for name in group[:2]]


def test_only_good_copy_is_not_removed(app: App, cluster: Lab, output: Path) -> None:
    """Brick 2 fails while clients keep writing, so that brick 1 holds the only copy of the new data."""
    volume = app.wait_volume("pairs", lambda v: all(b.pid for b in v.bricks), "brick processes")
    good = volume.bricks[0]
    behind = volume.bricks[1]
    with Mount(cluster, "pairs"):
        cluster.exec(2, "kill", "-9", str(behind.pid))
        app.wait_volume("pairs", lambda v: v.bricks[1].online is False, "its dead brick")
        write(cluster, 20, 2048, "g")
        app.wait_volume("pairs", lambda v: (v.bricks[0].heal_pending or 0) > 0, "a backlog")
        dialog = open_removal(app, "pairs")
        app.click(dialog.replicas_radio)
        app.wait(lambda: not dialog._comparing, "the comparison", 30)
        select_bricks(app, dialog, good.name, volume.bricks[2].name)
        assert not dialog.review_button.isEnabled()
        assert good.name in dialog.refusal
        assert dialog.force_box.isVisibleTo(dialog)
        app.shot(output, "lab-only-copy", dialog)
        dialog.set_selector.select_bricks([behind.name, volume.bricks[2].name])  # the outdated brick may be removed
        app.wait(dialog.review_button.isEnabled, dialog.hint.text(), 10)
        dialog.reject()
        args = ("remove-brick", "pairs", "replica", "1", good.name, volume.bricks[2].name, "force")
        refused = cli(cluster, *args, "--yes", "--confirm", "pairs")
        assert refused.returncode != 0
        assert good.name in refused.stderr
        insisted = cli(cluster, *args, "--lose-only-copy", "--dry-run", "--json")
        assert "not_only_copy" not in insisted.stdout
        assert json.loads(insisted.stdout)["plan"]["steps"][0]["risk"] == "destructive"
        assert len(bricks_of(cluster, "pairs")) == 4
    delete_volume(cluster, "pairs")


def recover_interrupted_migration(cluster: Lab, job: Job, before: set[str]) -> None:
    """Follow the error's hint for a file whose migration was interrupted by a power cut, which no retry migrates."""
    assert re.search(r"remains? on store3:/bricks/d5/deep", str(job.error)), job.error
    assert "copy each file through a client mount" in str(job.error)
    assert len(bricks_of(cluster, "deep")) == 3
    assert contents(cluster) == before
    names = cluster.sh(3, REAL_FILES.format(brick="/bricks/d5/deep").replace("| wc -l", "")).stdout.split()
    files = " ".join(name.rsplit("/", 1)[1] for name in names)
    cluster.sh(1, f"mkdir /root/saved && cd {POINT} && cp {files} /root/saved")
    done = cli(cluster, "remove-brick", "deep", brick(3, 5, "deep"), "force", "--yes", "--confirm", "deep")
    assert done.returncode == 0, done.stderr
    copy = f"for f in {files}; do cmp -s /root/saved/$f {POINT}/$f || cp /root/saved/$f {POINT}/$f || exit 1; done"
    cluster.sh(1, copy)


def test_node_is_powered_off_during_removal(app: App, cluster: Lab, output: Path) -> None:
    """No file is lost and no false success is reported. The removal and its job resume when the node is back."""
    create_volume(cluster, app, "deep", 5, (1, 2, 3))
    with Mount(cluster, "deep"):
        write(cluster, 240, 512)
        before = contents(cluster)
        with paused_migration(cluster, brick(3, 5, "deep")):
            job = start_removal(app, "deep", brick(3, 5, "deep"))
            wait_for_migration(app, job, "deep")
            cluster.poweroff(3)
        app.wait(lambda: "paused" in job.activity_text or is_finished(job), "the job to see it", 60)
        assert not is_finished(job), (job.error, job.output)
        assert len(bricks_of(cluster, "deep")) == 3
        assert job.progress is None or job.progress < 1
        app.shot(output, "lab-remove-bricks-node-off")
        cluster.poweron(3)
        cluster.wait_healthy()
        app.wait(lambda: is_finished(job), "the end", 180)
        if job.state is JobState.FAILED:  # files remained, so it was not committed; a retry empties the brick
            assert len(bricks_of(cluster, "deep")) == 3
            app.wait_volume("deep", lambda v: all(b.online for b in v.bricks) and bool(v.tasks), "all bricks")
            ended = lambda v: all(task.state is not TaskState.RUNNING for task in v.tasks)  # noqa: E731
            app.wait_volume("deep", ended, "what gluster began again by itself to end", 180)
            job = app.agree(app.ask(VolumeAction.REMOVAL_RETRY, "deep"))
            app.wait(lambda: is_finished(job), "the end of the retry", 180)
        if job.state is JobState.FAILED:
            recover_interrupted_migration(cluster, job, before)
        else:
            assert files_on_brick(cluster, 3, 5, "deep") == 0
        assert bricks_of(cluster, "deep") == [brick(1, 5, "deep"), brick(2, 5, "deep")]
        assert contents(cluster) == before
    delete_volume(cluster, "deep")


def test_lack_of_space_blocks_commit_until_space_is_freed(app: App, cluster: Lab, output: Path) -> None:
    create_volume(cluster, app, "full", 6, (1, 2))
    fill = "fallocate -l $(($(df --output=avail -k {d} | tail -1) - 6000))K {d}/fill"
    with Mount(cluster, "full"):
        write(cluster, 300, 4096)
        before = contents(cluster)
        name = brick(2, 6, "full")
        with paused_migration(cluster, name):
            job = start_removal(app, "full", name)
            wait_for_migration(app, job, "full")
            cluster.sh(1, fill.format(d="/bricks/d6"))
        output_text = wait_for_failure(app, job)
        assert "could not be migrated" in output_text
        assert "not committed" in output_text
        assert len(bricks_of(cluster, "full")) == 2
        assert contents(cluster) == before
        ended = TaskState.COMPLETED
        app.wait_volume(
            "full", lambda v: any(n.failures for t in v.tasks for n in t.node_progress if t.state is ended), "its end"
        )
        assert describe_sets(app.workspace.services["gluster"], "full").count("Removing") == 1
        app.shot(output, "lab-remove-bricks-failures")
        commit = cli(cluster, "remove-brick", "full", "commit", "--yes", "--confirm", "full")
        assert commit.returncode != 0
        assert "cannot be committed" in commit.stderr
        stop = cli(cluster, "remove-brick", "full", "stop", "--yes")
        assert stop.returncode == 0, stop.stderr
        app.wait_volume("full", lambda v: not v.tasks and (v.bricks[0].free or 1) < 40e6, "stopped, and the full disk")
        dialog = open_removal(app, "full")
        select_bricks(app, dialog, name)
        assert "do not have enough free space" in dialog.refusal
        assert not dialog.review_button.isEnabled()
        app.shot(output, "lab-remove-bricks-no-room", dialog)
        dialog.reject()
        cluster.exec(1, "rm", "/bricks/d6/fill")
        done = cli(cluster, "remove-brick", "full", name, "--yes")
        assert done.returncode == 0, done.stderr
        assert bricks_of(cluster, "full") == [brick(1, 6, "full")]
        assert contents(cluster) == before
    delete_volume(cluster, "full")


def test_forced_removal_leaves_files_and_requires_typed_confirmation(app: App, cluster: Lab) -> None:
    create_volume(cluster, app, "leave", 7, (1, 2))
    with Mount(cluster, "leave") as mount:
        write(cluster, 30, 512)
        dialog = open_removal(app, "leave")
        select_bricks(app, dialog, brick(2, 7, "leave"))
        app.click(dialog.force_box)
        app.click(dialog.review_button)
        plan = app.plan()
        assert plan.plan.risk is Risk.DESTRUCTIVE
        assert "disappear from the volume" in plan.plan.consequences[0].title
        assert any("will not migrate files" in prompt for prompt in plan.plan.auto_confirmed_prompts)
        stays = files_on_brick(cluster, 2, 7, "leave")
        app.finish(app.agree(plan))
        assert bricks_of(cluster, "leave") == [brick(1, 7, "leave")]
        assert mount.count() == 30 - stays
        assert files_on_brick(cluster, 2, 7, "leave") == stays > 0
    refused = cli(cluster, "add-brick", "leave", "replica", "2", brick(2, 7, "leave"), "force", "--yes")
    assert refused.returncode != 0
    assert "and still contains" in refused.stderr
    added = cli(cluster, "add-brick", "leave", "replica", "3", brick(2, 8, "leave"), brick(3, 8, "leave"), "--yes")
    assert added.returncode == 0, added.stderr
    assert files_on_brick(cluster, 3, 8, "leave") == 30 - stays
    delete_volume(cluster, "leave")


def test_no_task_is_running_at_the_end(app: App, cluster: Lab) -> None:
    found = [t.state for v in app.controller.state.state_of(GLUSTER).volumes for t in v.tasks]  # type: ignore[union-attr]
    assert TaskState.RUNNING not in found
