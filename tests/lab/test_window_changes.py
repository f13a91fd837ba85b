"""End-to-end tests of history, compare, restore, export, import and prefix deletion, on an etcd with TLS and users."""

import json
from collections.abc import Iterator
from pathlib import Path

import pytest

from nasclustergui.core.errors import OutcomeUnknown, PlanOutdated
from nasclustergui.core.job import JobState
from nasclustergui.keyvalue.changes.view.widgets import DiffView
from nasclustergui.local.paths import audit_file
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.keyvalue.types import Delete, Put
from nasclustergui.subsystems.etcd.changes.view.history import select_only
from nasclustergui.subsystems.etcd.changes.view.navigation import ChangeViews
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.ui.theme import manager as theme
from tests.lab.app import App, pause
from tests.lab.cluster import Lab
from tests.lab.etcd_login import EtcdPassword, certificate_profile, cli, client_of
from tests.lab.services.etcd import etcdctl
from tests.lab.shared_window import Lend

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=3, disks=1, disk_mb=300, etcd_auth=True)

LARGE_KEY_COUNT = 20_000


def diff_text(view: DiffView) -> str:
    """Return the text of both sides of the diff."""
    return "\n--\n".join(side.toPlainText() for side in view.sides)


@pytest.fixture
def app(cluster: Lab, lend: Lend) -> Iterator[App]:
    with lend(lambda: App.on(cluster, credentials=EtcdPassword(cluster))) as window:
        yield window


@pytest.fixture
def other(app: App, cluster: Lab) -> Iterator[EtcdClient]:
    """The client of another administrator."""
    client = client_of(cluster)
    yield client
    client.close()


@pytest.fixture
def section(app: App) -> ChangeViews:
    app.page("config")
    app.workspace.services["etcd"].run_action("config.changes:")
    out = app.workspace.services["etcd"].change_views
    assert isinstance(out, ChangeViews)
    app.wait(lambda: out.live.feed.status.is_live, "the live feed")
    return out


@pytest.fixture
def profile(cluster: Lab, tmp_path: Path) -> Path:
    return certificate_profile(cluster, tmp_path)


def get(cluster: Lab, key: str, *words: str) -> str:
    """Read a key's value with etcdctl."""
    return etcdctl(cluster.spec, "get", "--print-value-only", *words, "--", key).stdout


def fill(other: EtcdClient, prefix: str, count: int, value: str = "v") -> None:
    for start in range(0, count, 120):
        many = range(start, min(start + 120, count))
        other.txn([], [Put(f"{prefix}{n:05}", f"{value}{n}") for n in many])


def feed_rows(section: ChangeViews) -> list[tuple[str, ...]]:
    """Return (kind, key, values) for each row of the live feed, newest first."""
    model = section.live.tree.tree_model
    rows = [model.row(model.index(n, 0)) for n in range(model.rowCount())]
    return [tuple(cell.text.replace("\u00a0", " ") for cell in row.cells[1:4]) for row in rows if row is not None]


def take_screenshots(app: App, output: Path, name: str) -> None:
    """Take screenshots in two window sizes and in the dark theme."""
    for toast in app.frame.toasts.visible_toasts:
        toast.close_toast()
    app.workspace.dock.hide()
    for size in ((1280, 800), (1440, 900)):
        app.frame.resize(*size)
        app.shot(output, f"lab-{name}-{size[0]}")
    theme.apply_theme("dark")
    app.shot(output, f"lab-{name}-dark")
    theme.apply_theme("light")


def test_live_feed_pauses_and_hides_heartbeats(app: App, other: EtcdClient, section: ChangeViews, output: Path) -> None:
    live = section.live
    app.shot(output, "lab-changes-empty")
    other.put("/cluster/config/smb/workgroup", "OFFICE")
    other.put("/cluster/services/nginx", '{"replicas": 2, "image": "nginx:1.25", "ports": [80, 443]}')
    other.put("/cluster/services/nginx", '{"image": "nginx:1.27", "replicas": 3, "ports": [80, 443]}')
    other.txn([], [Put("/cluster/tmp/a", b"\xff\x00\x01"), Put("/cluster/tmp/b", "1")])
    other.txn([], [Delete("/cluster/tmp/", prefix=True)])
    app.wait(lambda: len(feed_rows(section)) == 7, "all changes")
    assert feed_rows(section)[0] == ("Deleted", "/cluster/tmp/b", "1 → —")
    assert feed_rows(section)[3] == ("Created", "/cluster/tmp/a", "binary, 3 B")
    assert feed_rows(section)[6] == ("Changed", "/cluster/config/smb/workgroup", "WORKGROUP → OFFICE")
    app.click(live.pause_button)
    other.put("/cluster/config/smb/workgroup", "WORKGROUP")
    app.wait(lambda: "1 new change" in live.status_label.text(), "the count of what waits")
    assert len(feed_rows(section)) == 7
    app.shot(output, "lab-changes-paused")
    app.click(live.pause_button)
    app.wait(lambda: len(feed_rows(section)) == 8, "what came meanwhile")
    app.wait(lambda: "heartbeats from 3 nodes" in live.summary_label.text(), "heartbeats")
    assert not any("last_heartbeat" in key for _what, key, _values in feed_rows(section))
    live.tree.select_key(next(row.key for row in _rows(section) if row.cells[2].text.endswith("nginx")))
    assert '~   "image": "nginx:1.25"' in diff_text(live.diff)
    take_screenshots(app, output, "changes-live")
    app.workspace.services["etcd"].tabs.filter_field.setText("workgroup")
    assert len(feed_rows(section)) == 2
    app.workspace.services["etcd"].tabs.filter_field.clear()


def _rows(section: ChangeViews) -> list:
    model = section.live.tree.tree_model
    return [row for n in range(model.rowCount()) if (row := model.row(model.index(n, 0))) is not None]


def test_lost_connection_is_shown_and_feed_resumes(
    app: App, cluster: Lab, other: EtcdClient, section: ChangeViews, output: Path
) -> None:
    other.put("/cluster/config/one", "1")
    for n in cluster.spec.etcd_numbers:
        cluster.sh(n, "systemctl kill -s STOP etcd.service")
    try:
        app.wait(lambda: section.live.badge.label == "Connection lost", "the loss to be told", 30)
        assert "The feed will resume at revision" in section.live.status_label.text()
        app.shot(output, "lab-changes-lost")
    finally:
        for n in cluster.spec.etcd_numbers:
            cluster.sh(n, "systemctl kill -s CONT etcd.service")
    other.put("/cluster/config/one", "2", timeout_seconds=60)
    app.wait(lambda: feed_rows(section)[0] == ("Changed", "/cluster/config/one", "1 → 2"), "the change after it")
    other.txn([], [Delete("/cluster/config/one")])


def test_history_restores_a_changed_and_a_deleted_key(
    app: App, cluster: Lab, other: EtcdClient, section: ChangeViews, output: Path
) -> None:
    key = "/cluster/config/web"
    for value in ('{"port": 80, "tls": false}', '{"tls": true, "port": 443}'):
        other.put(key, value)
    other.txn([], [Delete(key)])
    other.put(key, "again")
    app.workspace.services["etcd"].run_action(f"config.changes:history:{key}")
    view = section.history
    app.wait(lambda: view.history is not None, "the history")
    assert view.history is not None
    assert [(v.deleted, v.generation, v.number) for v in view.history.versions] == [
        (False, 1, 1),
        (True, 2, 0),
        (False, 2, 2),
        (False, 2, 1),
    ]
    second = view.history.versions[2]
    select_only(view.tree, str(second.revision))
    assert '~   "port": 443' in diff_text(view.diff)
    take_screenshots(app, output, "changes-history")
    app.click(view.action_set.button("restore"))
    app.finish(app.agree(app.plan()))
    assert get(cluster, key) == '{"tls": true, "port": 443}\n'
    app.wait(lambda: view.history is not None and len(view.history.versions) == 5, "the new version")
    other.txn([], [Delete(key)])
    view.read()
    app.wait(lambda: view.history is not None and not view.history.exists, "the deletion")
    assert view.history is not None
    select_only(view.tree, str(view.history.versions[-1].revision))
    app.click(view.action_set.button("restore"))
    app.finish(app.agree(app.plan()))
    assert get(cluster, key) == '{"port": 80, "tls": false}\n'


def test_concurrently_changed_key_is_not_restored(
    app: App, cluster: Lab, other: EtcdClient, section: ChangeViews
) -> None:
    key = "/cluster/config/raced"
    first = other.put(key, "1")
    other.put(key, "2")
    section.show_history(key.encode(), first)
    plan = app.plan()
    other.put(key, "3")
    job = app.agree(plan)
    app.wait(lambda: is_finished(job), "the end")
    assert isinstance(job.error, PlanOutdated)
    assert get(cluster, key) == "3\n"
    other.txn([], [Delete(key)])


def test_compare_prefix_and_restore_keys(
    app: App, cluster: Lab, other: EtcdClient, section: ChangeViews, output: Path
) -> None:
    prefix = "/cluster/compared/"
    other.put(f"{prefix}kept", "same")
    other.put(f"{prefix}changed", "old")
    then = other.put(f"{prefix}removed", "gone")
    other.put(f"{prefix}changed", "new")
    other.txn([], [Delete(f"{prefix}removed")])
    other.put(f"{prefix}added", "new")
    app.workspace.services["etcd"].run_action(f"config.changes:compare:{prefix}")
    view = section.compare
    view.from_edit.setText(str(then))
    app.click(view.compare_button)
    app.wait(lambda: view.comparison is not None, "the comparison")
    assert view.comparison is not None
    turns = {d.name.removeprefix(prefix): d.kind.value for d in view.comparison.differences}
    assert (turns, view.comparison.unchanged_count) == (
        {"added": "added", "changed": "changed", "removed": "removed"},
        1,
    )
    take_screenshots(app, output, "changes-compare")
    select_only(view.tree, f"{prefix}removed")
    app.click(view.action_set.button("restore"))
    app.finish(app.agree(app.plan()))
    assert get(cluster, f"{prefix}removed") == "gone\n"
    app.wait(lambda: view.comparison is not None and len(view.comparison.differences) == 2, "one difference less")
    view.tree.selectAll()
    app.click(view.action_set.button("restore"))
    app.finish(app.agree(app.plan()))
    assert get(cluster, f"{prefix}changed") == "old\n"
    assert get(cluster, f"{prefix}added") == ""


def test_compacted_history_is_reported(app: App, cluster: Lab, other: EtcdClient, section: ChangeViews) -> None:
    key = "/cluster/config/long"
    for n in range(4):
        revision = other.put(key, str(n))
    etcdctl(cluster.spec, "compact", str(revision - 1))
    section.show_history(key.encode())
    view = section.history
    app.wait(lambda: view.history is not None, "the history")
    assert view.history is not None
    assert [v.value for v in view.history.versions] == [b"3", b"2"]
    assert "compacted" in view.status_label.text()
    section.show_comparison(b"/cluster/config/", 2)
    app.wait(lambda: section.compare.stack.current_view_name() == "failed", "the refusal")


def test_export_delete_and_import_a_large_prefix(
    app: App, cluster: Lab, other: EtcdClient, section: ChangeViews, output: Path, tmp_path: Path
) -> None:
    """With 20,000 keys the window stays responsive, a cancel reports the deleted count, and the backup
    restores all.
    """
    prefix = "/cluster/large/"
    fill(other, prefix, LARGE_KEY_COUNT)
    other.put(f"{prefix}binary", b"\xff\xfe")
    view = section.prefixes
    app.workspace.run_action("config.prefixes")
    view.backup_folder = tmp_path / "backups"
    view.prefix_edit.setText(prefix)
    app.click(view.count_button)
    app.wait(lambda: view.stats is not None and view.stats.key_count == LARGE_KEY_COUNT + 1, "the count")
    file = tmp_path / "large.json"
    view.ask_export_file = lambda _suggested: str(file)  # type: ignore[method-assign]
    app.click(view.action_set.button("export"))
    app.wait(lambda: file.exists() and view.stats is not None, "the file")
    view.action_set.button("delete").click()
    dialog = app.plan()
    assert dialog.plan.confirmation_name == prefix
    take_screenshots(app, output, "changes-ranges")
    app.shot(output, "lab-changes-delete-plan", dialog)
    job = app.agree(dialog)
    app.wait(lambda: job.progress is not None and job.progress > 0.02, "the first keys to go")
    job.cancel()
    app.wait(lambda: is_finished(job), "the end")
    left = other.count_and_revision(prefix)[0]
    assert 0 < left < LARGE_KEY_COUNT
    told = [line for _at, _node, line in job.output if "keys deleted" in line]
    gone = f"{LARGE_KEY_COUNT + 1 - left:,} of {LARGE_KEY_COUNT + 1:,} keys deleted."
    assert any(gone in line for line in told), (gone, told)
    view.action_set.button("delete").click()
    app.finish(app.agree(app.plan()))
    assert other.count_and_revision(prefix)[0] == 0
    assert "20,001 keys" in audit_file().read_text()
    backups = sorted((tmp_path / "backups").iterdir())
    assert len(backups) == 2
    view.preview(backups[0])
    app.wait(lambda: view.import_view.preview is not None, "the preview")
    take_screenshots(app, output, "changes-import")
    app.click(view.import_view.review_button)
    job = app.agree(app.plan())
    app.wait(lambda: job.step_number > 20, "some transactions")
    job.cancel()
    app.wait(lambda: is_finished(job), "the end")
    app.wait(lambda: _pending_imports(section) < LARGE_KEY_COUNT, "what is left")
    assert _pending_imports(section) == LARGE_KEY_COUNT + 1 - other.count_and_revision(prefix)[0]
    app.click(view.import_view.review_button)
    job = app.agree(app.plan())
    app.wait(lambda: is_finished(job), "the end", 120)
    if isinstance(job.error, OutcomeUnknown):  # the cancelled transaction may be applied late
        pytest.fail(str(job.error))
    assert job.state is JobState.DONE, job.error
    app.wait(lambda: not view.import_view.review_button.isEnabled(), "nothing left")
    restored = other.get(f"{prefix}binary")
    assert restored is not None
    assert restored.value == b"\xff\xfe"
    assert other.count_and_revision(prefix)[0] == LARGE_KEY_COUNT + 1


def _pending_imports(section: ChangeViews) -> int:
    preview = section.prefixes.import_view.preview
    return len(preview.differences) if preview is not None else 0


def test_import_rejects_invalid_values_and_deletes_extra_keys(
    app: App, cluster: Lab, other: EtcdClient, section: ChangeViews, output: Path, tmp_path: Path
) -> None:
    view = section.prefixes
    view.backup_folder = tmp_path
    app.workspace.run_action("config.prefixes")
    file = tmp_path / "config.yaml"
    head = "format: nasclustergui-etcd-keys\nversion: 1\nprefix: /cluster/config/\nkeys:\n"
    file.write_text(head + "  /cluster/config/nfs/version: 17\n  /cluster/config/global/timezone: Europe/Paris\n")
    view.preview(file)
    app.wait(lambda: view.import_view.preview is not None, "the preview")
    assert not view.import_view.review_button.isEnabled()
    assert "is invalid for its key" in view.import_view.banner.title()
    app.shot(output, "lab-changes-import-refused")
    file.write_text(head + "  /cluster/config/nfs/version: '4.1'\n  /cluster/config/global/timezone: Europe/Paris\n")
    app.click(view.import_view.refresh_button)
    app.wait(view.import_view.review_button.isEnabled, "a file that fits")
    view.import_view.delete_extra.setChecked(True)
    app.click(view.import_view.review_button)
    dialog = app.plan()
    assert dialog.plan.confirmation_name == "/cluster/config/"
    app.finish(app.agree(dialog))
    keys = etcdctl(cluster.spec, "get", "--prefix", "--keys-only", "/cluster/config/").stdout.split()
    assert keys == ["/cluster/config/global/timezone", "/cluster/config/nfs/version"]
    backup = next(path for path in tmp_path.glob("*cluster-config*.json"))
    view.preview(backup)
    app.wait(lambda: view.import_view.preview is not None and view._file == backup, "the backup's preview")
    app.wait(view.import_view.review_button.isEnabled, "something to do")
    app.click(view.import_view.review_button)
    app.finish(app.agree(app.plan()))
    assert get(cluster, "/cluster/config/nfs/version") == "4.2\n"
    assert get(cluster, "/cluster/config/smb/workgroup") == "WORKGROUP\n"


def test_keys_changed_after_the_backup_are_kept(
    app: App, other: EtcdClient, section: ChangeViews, tmp_path: Path
) -> None:
    prefix = "/cluster/stays/"
    fill(other, prefix, 300)
    view = section.prefixes
    view.backup_folder = tmp_path
    app.workspace.run_action("config.prefixes")
    view.start_on_prefix(prefix, "delete")
    plan = app.plan()
    other.txn([], [Put(f"{prefix}00007", "mine"), Delete(f"{prefix}00008")])
    job = app.agree(plan)
    app.wait(lambda: is_finished(job), "the end")
    assert isinstance(job.error, PlanOutdated)
    assert "299 of 300 keys deleted. 1 has changed since the backup and is kept: /cluster/stays/00007" in str(job.error)
    assert other.count_and_revision(prefix)[0] == 1


def test_leader_fails_during_a_deletion(
    app: App, cluster: Lab, other: EtcdClient, section: ChangeViews, tmp_path: Path
) -> None:
    """Transactions with an unknown outcome are checked again, so that all keys are deleted and counted correctly."""
    prefix = "/cluster/storm/"
    fill(other, prefix, 6000)
    view = section.prefixes
    view.backup_folder = tmp_path
    app.workspace.run_action("config.prefixes")
    view.start_on_prefix(prefix, "delete")
    job = app.agree(app.plan())
    app.wait(lambda: job.progress is not None and job.progress > 0.02, "the first keys to go")
    told = json.loads(etcdctl(cluster.spec, "endpoint", "status", "-w", "json").stdout)
    leads = next(s["Endpoint"] for s in told if s["Status"]["leader"] == s["Status"]["header"]["member_id"])
    n = next(n for n in cluster.spec.etcd_numbers if cluster.address(n) in leads)
    cluster.sh(n, "kill -9 $(systemctl show -p MainPID --value etcd.service)")
    app.finish(job)
    assert any("6,000 of 6,000 keys deleted." in line for _at, _node, line in job.output), job.output
    cluster.sh(n, "systemctl reset-failed etcd.service; systemctl start etcd.service", timeout=60)
    assert other.count_and_revision(prefix)[0] == 0
    pause(10)


def test_cli(cluster: Lab, profile: Path, other: EtcdClient, tmp_path: Path) -> None:
    key = "/cluster/config/cli"
    first = other.put(key, "1")
    other.put(key, "2")
    done = cli(cluster, profile, "etcd", "history", key, "--json")
    assert [v["value"] for v in json.loads(done.stdout)["versions"]] == ["2", "1"], done.stderr
    done = cli(cluster, profile, "etcd", "restore", key, "--revision", str(first), "--yes")
    assert (done.returncode, get(cluster, key)) == (0, "1\n"), done.stderr
    done = cli(cluster, profile, "etcd", "restore", key, "--revision", "99999999", "--yes")
    assert done.returncode == 2
    watched = cli(
        cluster, profile, "etcd", "watch", "/cluster/config/", "--json", "--count", "2", "--from-revision", str(first)
    )
    changes = [json.loads(line) for line in watched.stdout.splitlines()]
    assert [(c["what"], c["value"]) for c in changes] == [("created", "1"), ("changed", "2")]
    assert changes[1]["old"] == "1"
    done = cli(cluster, profile, "etcd", "compare", "/cluster/config/", "--from-revision", str(first), "--json")
    assert json.loads(done.stdout)["differences"] == []
    file = tmp_path / "x.json"
    backup = tmp_path / "b.json"
    assert cli(cluster, profile, "etcd", "export", "/cluster/config/", str(file)).returncode == 0
    words = ("etcd", "delete-prefix", "/cluster/config/", "--backup", str(backup), "--yes")
    assert cli(cluster, profile, *words).returncode == 4
    done = cli(cluster, profile, *words, "--confirm", "/cluster/config/")
    assert (done.returncode, get(cluster, "/cluster/config/", "--prefix")) == (0, ""), done.stderr
    assert json.loads(backup.read_text())["keys"] == json.loads(file.read_text())["keys"]
    done = cli(cluster, profile, "etcd", "import", str(backup), "--dry-run")
    assert "keys are new" in done.stdout
    assert cli(cluster, profile, "etcd", "import", str(backup), "--yes").returncode == 0
    assert get(cluster, key) == "1\n"
    assert "already contains all" in cli(cluster, profile, "etcd", "import", str(backup), "--yes").stdout
    file.write_text("{}")
    assert cli(cluster, profile, "etcd", "import", str(file), "--yes").returncode == 2
    denied = cli(cluster, certificate_profile(cluster, tmp_path, "nasadmin"), "etcd", "export", "/other/", str(file))
    assert denied.returncode == 1
    assert "does not have permission" in denied.stderr


def test_etcdctl_json_output_can_be_imported(cluster: Lab, profile: Path, other: EtcdClient, tmp_path: Path) -> None:
    other.put("/cluster/config/own", b"\x00\x01")
    file = tmp_path / "etcdctl.json"
    file.write_text(etcdctl(cluster.spec, "get", "--prefix", "-w", "json", "/cluster/config/").stdout)
    other.txn([], [Delete("/cluster/config/own")])
    done = cli(cluster, profile, "etcd", "import", str(file), "--yes")
    assert done.returncode == 0, done.stderr
    restored = other.get("/cluster/config/own")
    assert restored is not None
    assert restored.value == b"\x00\x01"
