"""Inspect and resolve real split-brains through the window and the command line.

The tests run in order, and each resolves different entries of one volume. It has at least two of each kind (data,
metadata, GFID, directory entries), and names with a space, a newline, quotes and a non-UTF-8 byte.
"""

import json
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from PySide6.QtWidgets import QApplication

from nasclustergui.core.job import Job, JobState
from nasclustergui.local.audit_reader import verify_log
from nasclustergui.local.paths import audit_file
from nasclustergui.subsystems.gluster.split_brain.model import SplitBrainEntry, SplitBrainKind
from nasclustergui.subsystems.gluster.split_brain.policy import ResolutionPolicy
from nasclustergui.subsystems.gluster.split_brain.view.copies import DifferenceDialog
from nasclustergui.subsystems.gluster.split_brain.view.section import SplitBrainSection
from nasclustergui.ui.dialogs.errors import ErrorDialog
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.ui.tables.cell import Row
from tests.lab.app import App, pause
from tests.lab.cluster import Lab
from tests.lab.shared_window import Lend
from tests.lab.split_brains import GLUSTER, SplitBrainVolume

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = dict(nodes=2, disks=2, disk_mb=300, etcd=False)

BACKUP_DIR = "/var/lib/nasclustergui/split-brain/data"
BEFORE = """mkdir big late owner names merge keep mid
for f in big/f1 big/f2 late/f1 late/f2 owner/f1 owner/f2 owner/both keep/f1 keep/f2 mid/f1 mid/f2 mid/f3; do
  echo before > $f
done
mkdir owner/dir merge/d1 merge/d2"""
# $t is the side, "one" or "two". The larger copy of big/f1 is on node1, and that of big/f2 on node2.
ONE = """t=one mode=600 owner=1000
echo one, which is longer > big/f1; echo one > big/f2
mkdir names/type"""
TWO = """t=two mode=640 owner=2000
echo two > big/f1; echo two, which is longer > big/f2
echo file > names/type"""
BOTH = """for f in late/f1 late/f2 keep/f1 keep/f2 mid/f1 mid/f2 mid/f3; do echo $t > $f; done
chmod $mode owner/f1 owner/dir; chown $owner owner/f2
echo $t > owner/both; chmod $mode owner/both
for f in plain 'with blank' "$(printf 'new\\nline')" "$(printf 'lat\\351n')" "quo\\"te's"; do echo $t > "names/$f"; done
ln -s $t names/link
mkdir names/tree; echo $t > names/tree/$t
echo $t > merge/d1/$t; echo $t > merge/d2/$t"""


def select_policy(section: SplitBrainSection, policy: ResolutionPolicy, brick: str = "") -> None:
    """Select a policy, and optionally a source brick, in the combo boxes."""
    bar = section.policy_bar
    bar.policy_combo.setCurrentIndex(bar.policy_combo.findData(policy))
    if brick:
        bar.bricks.setCurrentIndex(bar.bricks.findData(brick))


@pytest.fixture(scope="module")
def data(cluster: Lab) -> SplitBrainVolume:
    made = SplitBrainVolume(cluster, "data", 1)
    made.write(BEFORE)
    made.split(f"{ONE}\n{BOTH}", f"{TWO}\n{BOTH}")
    return made


@pytest.fixture
def app(cluster: Lab, data: SplitBrainVolume, lend: Lend) -> Iterator[App]:
    with lend(lambda: App.on(cluster, size=(1280, 800))) as window:
        yield window


def open_section(app: App, volume: str = "data") -> SplitBrainSection:
    app.page("gluster")
    app.wait(lambda: app.workspace.services["gluster"].run_action(f"gluster.split-brain:{volume}"), "volume name")
    section = app.workspace.services["gluster"].findChild(SplitBrainSection)
    assert section is not None
    app.wait(lambda: section.split_brains is not None, "the split-brains to be read")
    refresh(app, section)
    section.policy_bar.backup_checkbox.setChecked(True)
    return section


def select_entries(section: SplitBrainSection, *paths: str) -> None:
    """Select these entries and make the first one current."""
    tree = section.tree
    items = [entry.heal_id for path in paths for entry in entries(section) if entry.path == path]
    assert len(items) == len(paths), [entry.path for entry in entries(section)]
    assert tree.select_key(items[0])
    flags = tree.selectionModel().SelectionFlag
    tree.clearSelection()
    for item in items:
        tree.selectionModel().select(tree.tree_model.find(item), flags.Select | flags.Rows)


def entries(section: SplitBrainSection) -> tuple[SplitBrainEntry, ...]:
    assert section.split_brains is not None
    return section.split_brains.entries


def paths(section: SplitBrainSection) -> set[str]:
    return {entry.path for entry in entries(section)}


def wait_for_failure(app: App, job: Job) -> Job:
    app.wait(lambda: is_finished(job), "the end of the job")
    assert job.state is JobState.FAILED, (job.state, job.output)
    return job


def refresh(app: App, section: SplitBrainSection) -> None:
    assert section.split_brains is not None
    before = section.split_brains.read_at
    section.read()
    app.wait(lambda: section.split_brains is not None and section.split_brains.read_at > before, "a new reading")


def close_errors(app: App) -> None:
    """Close the error dialogs of failed jobs."""
    for widget in QApplication.topLevelWidgets():
        if isinstance(widget, ErrorDialog):
            widget.close()


def audited_commands() -> list[str]:
    """Return the commands of the latest plan from the audit log, after verifying it."""
    assert verify_log(audit_file()).intact
    lines = [json.loads(line) for line in audit_file().read_text().splitlines()]
    return [
        str(line["command"]) for line in lines if line["kind"] == "begin" and line.get("plan") == lines[-1].get("plan")
    ]


def test_status_check_reports_split_brain_in_a_single_run(cluster: Lab, data: SplitBrainVolume) -> None:
    words = ("--cluster", str(cluster.profile_path), "status", "--check", "--json", "--timeout", "120")
    result = cluster.hub(sys.executable, "-m", "nasclustergui", *words, check=False)
    assert result.returncode == 2, result.stdout
    titles = [problem["title"] for problem in json.loads(result.stdout)["problems"]]
    assert any("in split-brain" in title for title in titles), titles


def test_every_kind_is_listed_with_path_and_copies(app: App, data: SplitBrainVolume, output: Path) -> None:
    section = open_section(app)
    kinds = {entry.path: entry.kind for entry in entries(section)}
    content = {f"/{d}/f{n}" for d in ("big", "late", "keep", "mid") for n in (1, 2)} | {"/mid/f3"}
    assert {path for path, kind in kinds.items() if kind is SplitBrainKind.DATA} == content
    assert {p for p, k in kinds.items() if k is SplitBrainKind.METADATA} == {"/owner/f1", "/owner/f2", "/owner/dir"}
    assert {p for p, k in kinds.items() if k is SplitBrainKind.DATA_AND_METADATA} == {"/owner/both"}
    assert {p for p, k in kinds.items() if k is SplitBrainKind.ENTRY} == {"/names", "/merge/d1", "/merge/d2"}
    names = {"plain", "with blank", "new\nline", "lat\udce9n", "quo\"te's", "link", "tree"}
    assert {p for p, k in kinds.items() if k is SplitBrainKind.GFID} == {f"/names/{name}" for name in names}
    assert {p for p, k in kinds.items() if k is SplitBrainKind.TYPE} == {"/names/type"}
    assert section.split_brains is not None
    assert section.split_brains.total == data.split_brain_count()
    app.shot(output, "split-brain-list")

    select_entries(section, "/big/f1")
    copies = section.copies_panel.entry
    assert copies is not None
    assert [copy.size for copy in copies.copies] == [21, 4]
    assert section.copies_panel.tree is not None
    rows = {row.key: [cell.text for cell in row.cells] for row in _all_rows(section)}
    assert rows["size"][-1] == "differs"
    assert rows["mode"][-1] == ""
    assert rows["blames"][1:3] == ["node2: data 2", "node1: data 2"]
    app.click(section.copies_panel.checksums_button)
    app.wait(lambda: any(r.key == "sha256" for r in _all_rows(section)), "the checksums")
    app.shot(output, "split-brain-copies")
    app.click(section.copies_panel.difference_button)
    app.wait(lambda: app.frame.findChild(DifferenceDialog), "the difference")
    dialog = app.frame.findChild(DifferenceDialog)
    assert dialog is not None
    assert "-one, which is longer\n+two" in dialog.diff_view.toPlainText()
    app.shot(output, "split-brain-difference", dialog)
    dialog.close()


def _all_rows(section: SplitBrainSection) -> list[Row]:
    tree = section.copies_panel.tree
    assert tree is not None
    model = tree.tree_model
    found = [model.row(model.index(n, 0)) for n in range(model.rowCount())]
    return [row for row in found if row is not None]


def test_directories_merge_with_self_heal_disabled(app: App, data: SplitBrainVolume) -> None:
    section = open_section(app)
    select_policy(section, ResolutionPolicy.LATEST_MTIME)
    select_entries(section, "/merge/d1", "/merge/d2", "/names")
    assert section.decisions["gfid:" + _gfid(section, "/names")].winner is None  # it contains a file type mismatch
    app.click(section.policy_bar.resolve_selected_button)
    app.finish(app.agree(app.plan()))
    for n in (1, 2):
        assert data.lab.sh(n, f"ls {data.path}/merge/d1 {data.path}/merge/d2").stdout.split().count("two") == 2
    refresh(app, section)
    assert {"/merge/d1", "/merge/d2"} & paths(section) == set()
    data.daemon(True)


def _gfid(section: SplitBrainSection, path: str) -> str:
    return next(str(entry.copies[0].gfid) for entry in entries(section) if entry.path == path)


def test_larger_files_win_and_losing_copies_are_backed_up(app: App, data: SplitBrainVolume, output: Path) -> None:
    section = open_section(app)
    select_policy(section, ResolutionPolicy.BIGGER_FILE)
    stays = {e.path: section.decisions[e.heal_id].unresolved_reason for e in entries(section)}
    assert "source brick" in stays["/owner/f1"]
    assert "the same size" in stays["/late/f1"]
    assert "different file types" in stays["/names/type"]
    assert not stays["/big/f1"]
    select_entries(section, "/big/f1", "/big/f2", "/owner/f1", "/late/f1")
    app.shot(output, "split-brain-preview")
    app.click(section.policy_bar.resolve_selected_button)
    dialog = app.plan()
    dialog.resize(1000, 780)
    pause(200)
    app.shot(output, "split-brain-plan", dialog)
    app.finish(app.agree(dialog))
    assert data.content("big/f1") == [b"one, which is longer\n"] * 2
    assert data.content("big/f2") == [b"two, which is longer\n"] * 2
    assert data.client_content("big/f1") == b"one, which is longer\n"
    kept = [data.lab.sh(n, f"cat {BACKUP_DIR}/*/*/*/f*").stdout for n in (1, 2)]
    assert kept == ["one\n", "two\n"]
    assert "/big/f2" in data.lab.sh(1, f"cat {BACKUP_DIR}/*/*/LIST").stdout
    refresh(app, section)
    assert not {"/big/f1", "/big/f2"} & paths(section)
    steps = audited_commands()
    assert sum(f"split-brain source-brick {data.bricks[0]} gfid:" in step for step in steps) == 1
    assert sum(f"split-brain source-brick {data.bricks[1]} gfid:" in step for step in steps) == 1
    assert {"/owner/f1", "/late/f1"} <= paths(section)


def test_latest_copies_win_where_glusterfs_policy_would_fail(app: App, data: SplitBrainVolume) -> None:
    section = open_section(app)
    select_policy(section, ResolutionPolicy.LATEST_MTIME)
    section.policy_bar.backup_checkbox.setChecked(False)
    names = ["plain", "with blank", "new\nline", "lat\udce9n", "quo\"te's", "link"]
    chosen = ["/late/f1", "/late/f2", *(f"/names/{name}" for name in names)]
    select_entries(section, *chosen)
    app.click(section.policy_bar.resolve_selected_button)
    app.finish(app.agree(app.plan()))
    assert data.content("late/f1") == data.content("late/f2") == [b"two\n"] * 2
    for n in (1, 2):
        contents = data.lab.exec(
            n, "sh", "-c", 'cd "$1" && for f in * ; do [ -L "$f" ] || [ -d "$f" ] || cat -- "$f"; done; readlink link',
            "sh", f"{data.path}/names",
        ).stdout  # fmt: skip
        assert contents.split().count("two") == len(names), contents
        assert "one" not in contents.split()
    assert data.client_content("names/with blank") == b"two\n"
    refresh(app, section)
    assert not set(chosen) & paths(section)
    assert any("names/with blank" in step for step in audited_commands())


def test_owner_and_permissions_come_from_source_brick(app: App, data: SplitBrainVolume, output: Path) -> None:
    section = open_section(app)
    select_policy(section, ResolutionPolicy.LATEST_MTIME)
    select_entries(section, "/owner/f1", "/owner/f2")
    assert not section.policy_bar.resolve_selected_button.isEnabled()
    select_policy(section, ResolutionPolicy.SOURCE_BRICK, data.bricks[1])
    select_entries(section, "/owner/f1", "/owner/f2", "/owner/dir", "/owner/both")
    app.shot(output, "split-brain-brick")
    app.click(section.policy_bar.resolve_selected_button)
    dialog = app.plan()
    # the overwritten mode is shown so that it can be restored
    assert any("0600" in meaning.text for meaning in dialog.plan.consequences)
    app.finish(app.agree(dialog))
    assert data.modes("owner/f1") == data.modes("owner/dir") == ["640 0:0"] * 2
    assert data.modes("owner/f2") == ["644 2000:0"] * 2
    assert data.modes("owner/both") == ["640 0:0"] * 2
    assert data.content("owner/both") == [b"two\n"] * 2


def test_directory_with_gfid_mismatch_is_resolved_and_backed_up(app: App, data: SplitBrainVolume) -> None:
    section = open_section(app)
    select_entries(section, "/names/tree")
    button = section.copies_panel.keep_buttons[data.bricks[0]]
    app.click(button) if button.isVisible() else button.click()
    dialog = app.plan()
    assert any("directory" in meaning.text for meaning in dialog.plan.consequences)
    app.finish(app.agree(dialog))
    for n in (1, 2):
        assert data.lab.sh(n, f"cd {data.path}/names/tree && ls && cat one").stdout == "one\none\n"
    assert data.lab.sh(2, f"cat {BACKUP_DIR}/*/*/*/tree/two").stdout == "two\n"


def test_copies_changed_since_display_are_not_overwritten(app: App, data: SplitBrainVolume) -> None:
    section = open_section(app)
    select_policy(section, ResolutionPolicy.SOURCE_BRICK, data.bricks[0])
    select_entries(section, "/keep/f1")
    app.click(section.policy_bar.resolve_selected_button)
    dialog = app.plan()
    data.lab.sh(2, f"chmod 604 {data.path}/keep/f1")
    job = wait_for_failure(app, app.agree(dialog))
    assert "changed since it was displayed" in str(job.error)
    assert data.content("keep/f1") == [b"one\n", b"two\n"]
    close_errors(app)
    data.lab.sh(2, f"chmod 644 {data.path}/keep/f1")


def test_entry_resolved_by_someone_else_is_refused(app: App, data: SplitBrainVolume) -> None:
    section = open_section(app)
    select_policy(section, ResolutionPolicy.SOURCE_BRICK, data.bricks[0])
    select_entries(section, "/keep/f2")
    app.click(section.policy_bar.resolve_selected_button)
    dialog = app.plan()
    data.lab.sh(1, f"{GLUSTER} heal data split-brain source-brick {data.bricks[1]} /keep/f2")
    job = wait_for_failure(app, app.agree(dialog))
    assert "/keep/f2" in str(job.error)
    assert data.content("keep/f2") == [b"two\n"] * 2
    close_errors(app)


def test_brick_failure_stops_plan_and_keeps_remaining_entries(app: App, data: SplitBrainVolume, output: Path) -> None:
    section = open_section(app)
    select_policy(section, ResolutionPolicy.SOURCE_BRICK, data.bricks[0])
    select_entries(section, "/mid/f1", "/mid/f2", "/mid/f3")
    app.click(section.policy_bar.resolve_selected_button)
    job = app.agree(app.plan())
    app.wait(lambda: data.content("mid/f1")[1] == b"one\n" or is_finished(job), "the first of them")
    data.kill(2)
    app.wait(lambda: is_finished(job), "the end of the job")
    after = [data.content(f"mid/f{n}") for n in (1, 2, 3)]
    assert [copies[0] for copies in after] == [b"one\n"] * 3
    assert job.state is JobState.FAILED, "it was over before the brick died"
    assert [b"one\n", b"two\n"] in after or "heal" in str(job.error), (job.error, after)
    close_errors(app)
    app.wait(lambda: section.split_brains is not None, "a new reading")
    refresh(app, section)
    app.shot(output, "split-brain-brick-down")
    assert section.split_brains is not None
    assert data.bricks[1] in section.split_brains.unreadable_bricks
    assert all("is offline" in decision.unresolved_reason for decision in section.decisions.values())
    data.revive()
    app.wait_volume("data", lambda v: all(b.online for b in v.bricks), "both bricks")


def cli(cluster: Lab, *words: str) -> tuple[int, str, str]:
    profile = str(cluster.profile_path)
    result = cluster.hub(
        sys.executable, "-m", "nasclustergui", "--cluster", profile, "gluster", "volume", *words, check=False
    )
    return result.returncode, result.stdout, result.stderr


def test_command_line_lists_shows_and_resolves(cluster: Lab, data: SplitBrainVolume) -> None:
    code, stdout, _err = cli(cluster, "split-brain", "data", "list", "--json")
    assert code == 0
    found = {entry["path"]: entry for entry in json.loads(stdout)["entries"]}
    assert found["/keep/f1"]["kind"] == "data"
    assert found["/names/type"]["kind"] == "type"
    code, stdout, _err = cli(cluster, "split-brain", "data", "show", "/keep/f1", "--checksums")
    assert code == 0
    assert "SHA-256" in stdout
    assert "differs" in stdout
    code, _stdout, err = cli(cluster, "split-brain", "data", "resolve", "/keep/f1", "--policy", "bigger-file", "--yes")
    assert code != 0
    assert "the same size" in err
    words = ("split-brain", "data", "resolve", "/keep/f1", "--policy", "source-brick", "--brick", data.bricks[0])
    code, stdout, _err = cli(cluster, *words, "--dry-run")
    assert code == 0
    assert "source-brick" in stdout
    assert data.content("keep/f1") == [b"one\n", b"two\n"]
    code, stdout, err = cli(cluster, *words, "--yes", "--confirm", "data")
    assert code == 0, (stdout, err)
    assert data.content("keep/f1") == [b"one\n"] * 2
