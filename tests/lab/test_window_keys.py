"""End-to-end tests of browsing, editing, merging and watching keys, on an etcd with TLS and users."""

import base64
import json
import sys
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
from PySide6.QtCore import Qt
from PySide6.QtTest import QTest

from nasclustergui.core.command import Secret
from nasclustergui.keyvalue.keys.dialogs import KeyNameDialog, MergeDialog, exact_text
from nasclustergui.keyvalue.keys.values import MergeSide, ValueFormat
from nasclustergui.keyvalue.keys.view.items import ItemHighlight, ItemKind, TreeItem
from nasclustergui.keyvalue.keys.view.section import KeysSection
from nasclustergui.local.audit_reader import verify_log
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.paths import audit_file
from nasclustergui.local.profiles import load_profile
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.etcd.rpc import etcd_protos
from nasclustergui.remote.keyvalue.types import Delete, Put
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.ui.theme import manager as theme
from tests.lab.app import App, pause
from tests.lab.cluster import Lab
from tests.lab.netns import on_hub
from tests.lab.services.etcd import etcdctl
from tests.lab.shared_window import Lend

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = dict(nodes=3, disks=1, disk_mb=300, etcd_auth=True)

CONFIG = "/cluster/config/"
TREE = f"{CONFIG}app/tree/"


class LabCredentials(Credentials):
    """Credentials that supply the etcd users' passwords."""

    def __init__(self, lab: Lab) -> None:
        self._passwords = lab.credentials["etcd"]

    def etcd_password(self, user: str, _cluster: str) -> Secret:
        return Secret(self._passwords[user])


@pytest.fixture
def root(cluster: Lab) -> Iterator[EtcdClient]:
    """A separate client that is logged in as root."""
    with on_hub(cluster.name):
        profile = replace(load_profile(cluster.profile_path).etcd, user="root")
        client = EtcdClient(profile, Secret(cluster.credentials["etcd"]["root"]))
        yield client
        client.close()


@pytest.fixture
def app(cluster: Lab, lend: Lend) -> Iterator[App]:
    with lend(lambda: App.on(cluster, credentials=LabCredentials(cluster))) as window:
        yield window


@pytest.fixture
def keys(app: App) -> KeysSection:
    """The Keys tab with its first rows loaded."""
    app.page("config")
    section = app.workspace.services["etcd"].section("keys")
    assert isinstance(section, KeysSection)
    section.key_editor.drafts.clear()  # left over from the previous test
    app.wait(lambda: row(section, "/cluster/nodes/") is not None, "the first rows")
    app.wait(lambda: section.live_badge.label == "Live", "the watch")
    return section


def put(lab: Lab, key: str, value: str) -> None:
    """Write a key as another client."""
    etcdctl(lab.spec, "put", "--", key, value)


def stored_value(lab: Lab, key: str) -> bytes | None:
    """Read a key's value with etcdctl."""
    found = json.loads(etcdctl(lab.spec, "get", "-w", "json", "--", key).stdout).get("kvs", [])
    return base64.b64decode(found[0].get("value", "")) if found else None


def row(section: KeysSection, path: str) -> TreeItem | None:
    """Return the visible tree item of a key or folder."""
    return next((entry for entry in section.model.tree.rows if entry.path == path.encode()), None)


def select_key(app: App, section: KeysSection, key: str) -> None:
    """Navigate to a key, as a link would, and wait until it is read."""
    section.select(key)
    app.wait(
        lambda: section.key_editor.key == key.encode() and section.key_editor.details is not None, f"{key} to be read"
    )
    app.wait(lambda: section.panel.value_editor.draft is not None, "the editor")


def type_value(app: App, section: KeysSection, text: str) -> None:
    """Replace the editor's text."""
    area = section.panel.value_editor.text_area
    area.setFocus()
    area.selectAll()
    area.insertPlainText(text)
    app.wait(lambda: not section.panel.value_editor._validate_timer.isActive(), "the check", 5)


def save(app: App, section: KeysSection) -> None:
    """Click Save, confirm the plan and wait for the job."""
    app.wait(section.panel.save_button.isEnabled, f"Save: {section.panel.value_editor.validation_error}", 5)
    app.click(section.panel.save_button)
    app.finish(app.agree(app.plan()))
    app.wait(lambda: not section.key_editor.drafts, "the draft to be settled", 10)


def cli(lab: Lab, folder: Path, *words: str, text: str | None = None) -> tuple[int, str, str]:
    """Run the CLI with the user's client certificate, since it cannot prompt for a password."""
    pki = lab.spec.paths.pki
    profile = lab.profile_path.read_text().replace(f"{pki}/client.", f"{pki}/nasadmin.")
    path = folder / "certificate.toml"
    path.write_text(profile.replace('user = "nasadmin"', 'user = ""'))
    done = lab.hub(
        sys.executable,
        "-m",
        "nasclustergui",
        "etcd",
        *words,
        "--cluster",
        str(path),
        check=False,
        text=text,
        timeout=60,
    )
    return done.returncode, done.stdout, done.stderr


def test_tree_shows_readable_prefix_and_loads_level_by_level(app: App, keys: KeysSection, output: Path) -> None:
    assert [entry.path for entry in keys.model.tree.root.children or ()] == [b"/cluster/"]
    assert keys.action_bar.status() == "User nasadmin may read only /cluster/"
    nodes = row(keys, "/cluster/nodes/")
    assert nodes is not None
    app.wait(lambda: nodes.key_count == 12, "the count of keys")
    assert nodes.children is None  # collapsed folders are not loaded
    keys.table.select(nodes)
    QTest.keyClick(keys.table, Qt.Key.Key_Right)
    app.wait(lambda: row(keys, "/cluster/nodes/node1/") is not None, "the nodes")
    select_key(app, keys, f"{CONFIG}smb/workgroup")
    assert exact_text(keys.panel.value_editor.text_area) == "WORKGROUP"
    assert "At most 15 characters" in keys.panel.help_label.text()
    app.shot(output, "keys")


def test_invalid_values_are_rejected_with_a_reason(
    app: App, keys: KeysSection, cluster: Lab, output: Path, tmp_path: Path
) -> None:
    wrong = {
        "smb/netbios_name": ("MUCH-TOO-LONG-A-NAME", "has 20 characters; NetBIOS allows 15"),
        "smb/workgroup": ("MY GROUP", "must not contain: space"),
        "global/timezone": ("Europe/Berln", "Did you mean Europe/Berlin?"),
        "nfs/version": ("5", "must be one of 3, 4"),
    }
    for name, (value, why) in wrong.items():
        before = stored_value(cluster, CONFIG + name)
        select_key(app, keys, CONFIG + name)
        type_value(app, keys, value)
        assert why in keys.panel.value_editor.validation_error
        assert not keys.panel.save_button.isEnabled()
        assert stored_value(cluster, CONFIG + name) == before
    code, _out, err = cli(cluster, tmp_path, "put", f"{CONFIG}global/timezone", "Europe/Berln", "--yes")
    assert (code, "Did you mean Europe/Berlin?" in err) == (2, True), err
    assert stored_value(cluster, f"{CONFIG}global/timezone") == b"Europe/Berlin"
    app.shot(output, "keys-wrong")
    app.click(keys.panel.discard_button)
    assert not keys.panel.save_button.isEnabled()


def test_text_json_yaml_and_binary_values_are_saved_exactly(
    app: App, keys: KeysSection, cluster: Lab, output: Path, tmp_path: Path
) -> None:
    select_key(app, keys, f"{CONFIG}smb/workgroup")
    type_value(app, keys, "HOME")
    save(app, keys)
    assert stored_value(cluster, f"{CONFIG}smb/workgroup") == b"HOME"
    put(cluster, f"{CONFIG}app/settings", '{"limits":{"cpu":1.50,"names":["a","b"]},"on":true}')
    select_key(app, keys, f"{CONFIG}app/settings")
    editor = keys.panel.value_editor
    assert editor.draft is not None
    assert editor.draft.original.value_format is ValueFormat.JSON
    app.shot(output, "keys-json")
    type_value(app, keys, exact_text(editor.text_area).replace("true", "false,"))
    assert "Line" in editor.validation_error
    type_value(app, keys, exact_text(editor.text_area).replace("false,", "false"))
    save(app, keys)  # stored as one line again, and 1.50 is not reformatted
    assert stored_value(cluster, f"{CONFIG}app/settings") == b'{"limits":{"cpu":1.50,"names":["a","b"]},"on":false}'
    put(cluster, f"{CONFIG}app/rules.yaml", "rules:\n  - name: a\n")
    select_key(app, keys, f"{CONFIG}app/rules.yaml")
    type_value(app, keys, "rules:\n  - name: [a\n")
    assert "Line" in editor.validation_error
    type_value(app, keys, "rules:\n  - name: b\n")
    save(app, keys)
    assert stored_value(cluster, f"{CONFIG}app/rules.yaml") == b"rules:\n  - name: b\n"
    content = bytes(range(256)) + b"\xff\x00"
    file = tmp_path / "blob"
    file.write_bytes(content)
    put(cluster, f"{CONFIG}app/blob", "x")
    select_key(app, keys, f"{CONFIG}app/blob")
    keys.handlers.load_from_file(f"{CONFIG}app/blob".encode(), str(file))
    app.wait(lambda: keys.key_editor.drafts, "the file")
    save(app, keys)
    assert stored_value(cluster, f"{CONFIG}app/blob") == content
    app.wait(lambda: exact_text(editor.text_area).startswith("00 01 02"), "hex digits")
    app.shot(output, "keys-bytes")
    type_value(app, keys, exact_text(editor.text_area).replace("00 01 02", "aa 01 02", 1))
    save(app, keys)
    assert stored_value(cluster, f"{CONFIG}app/blob") == b"\xaa" + content[1:]
    code, out, _err = cli(cluster, tmp_path, "get", f"{CONFIG}app/blob", "--json")
    told = json.loads(out)
    assert (code, told["encoding"], base64.b64decode(told["value"])) == (0, "base64", b"\xaa" + content[1:])


def test_concurrent_change_is_merged_without_loss(app: App, keys: KeysSection, cluster: Lab, output: Path) -> None:
    key = f"{CONFIG}app/hosts"
    put(cluster, key, "one 1\ntwo 2\nthree 3\nfour 4\n")
    select_key(app, keys, key)
    type_value(app, keys, "one 1\ntwo 22\nthree 3\nfour 4\nfive 5\n")
    put(cluster, key, "one 1\ntwo 2x\nthree 3\nFOUR 4\n")
    app.wait(keys.key_editor.is_outdated, "the watch to tell of the other's change")
    assert keys.panel.banner.title() == "Another client has changed this key"
    app.click(keys.panel.save_button)
    app.wait(lambda: isinstance(keys.dialog, MergeDialog), "the merge dialog")
    dialog = keys.dialog
    assert isinstance(dialog, MergeDialog)
    assert dialog.unresolved_count() == 1 or exact_text(dialog.result_edit)
    assert not dialog.review_button.isEnabled()
    app.shot(output, "keys-merge", dialog)
    while dialog.unresolved_count():
        app.click(dialog.side_buttons[MergeSide.MINE])
    merged = exact_text(dialog.result_edit)
    app.click(dialog.review_button)
    plan = app.plan()
    assert stored_value(cluster, key) == b"one 1\ntwo 2x\nthree 3\nFOUR 4\n"  # nothing is written before the plan runs
    app.finish(app.agree(plan))
    assert stored_value(cluster, key) == merged.encode()
    assert "two 22" in merged
    assert "five 5" in merged


def test_change_after_planning_fails_the_step_and_keeps_the_draft(app: App, keys: KeysSection, cluster: Lab) -> None:
    key = f"{CONFIG}app/race"
    put(cluster, key, "old")
    select_key(app, keys, key)
    type_value(app, keys, "mine")
    app.click(keys.panel.save_button)
    plan = app.plan()
    put(cluster, key, "theirs")
    job = app.agree(plan)
    app.wait(lambda: job.error is not None, "the refusal")
    assert "Changed by another client" in str(job.error)
    assert stored_value(cluster, key) == b"theirs"
    app.wait(keys.key_editor.is_outdated, "the banner")
    assert exact_text(keys.panel.value_editor.text_area) == "mine"


def test_keys_are_created_renamed_and_deleted(app: App, keys: KeysSection, cluster: Lab) -> None:
    app.click(keys.new_button)
    dialog = keys.dialog
    assert isinstance(dialog, KeyNameDialog)
    app.type(dialog.key, f"{CONFIG}app/new")
    dialog.value_edit.setPlainText("1")
    app.click(dialog.review_button)
    app.finish(app.agree(app.plan()))
    assert stored_value(cluster, f"{CONFIG}app/new") == b"1"
    keys.handlers.rename_key(f"{CONFIG}app/new".encode())
    app.wait(lambda: isinstance(keys.dialog, KeyNameDialog) and keys.dialog.isVisible(), "the dialog")
    renaming = keys.dialog
    assert isinstance(renaming, KeyNameDialog)
    app.type(renaming.key, f"{CONFIG}app/newer")
    app.click(renaming.review_button)
    app.finish(app.agree(app.plan()))
    assert (stored_value(cluster, f"{CONFIG}app/new"), stored_value(cluster, f"{CONFIG}app/newer")) == (None, b"1")
    select_key(app, keys, f"{CONFIG}app/newer")
    keys.action_bar.actions_button.filled_menu().actions()[-1].trigger()
    app.finish(app.agree(app.plan()))
    assert stored_value(cluster, f"{CONFIG}app/newer") is None
    app.wait(lambda: keys.key_editor.details is not None and keys.key_editor.details.kv is None, "the panel to know")
    assert verify_log(audit_file()).intact
    titles = [json.loads(line).get("title") for line in audit_file().read_text().splitlines()]
    assert f"Delete {CONFIG}app/newer" in titles


def test_saving_keeps_the_lease_and_warns_about_node_keys(app: App, keys: KeysSection, cluster: Lab) -> None:
    lease = etcdctl(cluster.spec, "lease", "grant", "600").stdout.split()[1]
    etcdctl(cluster.spec, "put", f"--lease={lease}", "--", f"{CONFIG}app/leased", "a")
    select_key(app, keys, f"{CONFIG}app/leased")
    assert keys.panel.lease_badge.label.startswith(f"Lease {int(lease, 16):x}, ")
    type_value(app, keys, "b")
    save(app, keys)
    assert f"{CONFIG}app/leased" in etcdctl(cluster.spec, "lease", "timetolive", lease, "--keys").stdout
    select_key(app, keys, "/cluster/nodes/node1/status")
    assert keys.panel.node_badge.isVisible()
    type_value(app, keys, "holiday")
    app.click(keys.panel.save_button)
    dialog = app.plan()
    assert "Written by the node" in [meaning.title for meaning in dialog.plan.consequences]
    app.click(dialog.cancel_button)
    app.click(keys.panel.discard_button)


def test_watch_updates_rows_and_keeps_the_selection(app: App, keys: KeysSection, cluster: Lab, output: Path) -> None:
    for n in range(4):
        put(cluster, f"{TREE}k{n}", "0")
    select_key(app, keys, f"{TREE}k2")
    chosen = keys.table.current()
    put(cluster, f"{TREE}a-new", "1")
    put(cluster, f"{TREE}k1", "1")
    etcdctl(cluster.spec, "del", f"{TREE}k0")
    wanted = {"a-new": ItemHighlight.ADDED, "k1": ItemHighlight.CHANGED, "k0": ItemHighlight.DELETED}
    for name, mark in wanted.items():
        app.wait(
            lambda n=name, m=mark: (e := row(keys, TREE + n)) is not None and e.highlight is m, f"{name} {mark}", 10
        )
    app.shot(output, "keys-live")
    assert keys.table.current() is chosen
    app.wait(lambda: row(keys, f"{TREE}k0") is None, "the deleted row to go", 15)
    put(cluster, f"{TREE}k2", "seen at once")
    app.wait(lambda: exact_text(keys.panel.value_editor.text_area) == "seen at once", "the new value", 10)


def test_no_change_is_missed_when_the_leader_fails(app: App, keys: KeysSection, cluster: Lab, output: Path) -> None:
    folder = f"{CONFIG}app/kill/"
    put(cluster, f"{folder}first", "0")
    select_key(app, keys, f"{folder}first")
    state = app.controller.state.state_of(ETCD)
    assert state is not None
    assert state.leader is not None
    leader = int(state.leader.node.removeprefix("node"))
    broken: list[str] = []
    keys.watcher.state_changed.connect(lambda: broken.append(keys.live_badge.label))
    cluster.exec(leader, "systemctl", "kill", "--signal=KILL", "etcd", check=False)
    cluster.exec(leader, "systemctl", "stop", "etcd", check=False)
    for n in range(24):
        for _attempt in range(40):
            if etcdctl(cluster.spec, "put", "--", f"{folder}k{n:02}", "1", check=False).returncode == 0:
                break
            pause(100)
    names = [f"{folder}k{n:02}".encode() for n in range(24)]
    app.wait(lambda: {e.path for e in keys.model.tree.rows} >= set(names), "all keys written meanwhile")
    assert [e.path for e in keys.model.tree.rows if e.path in names] == names  # each once, in order
    app.wait(lambda: keys.live_badge.label == "Live", "the watch to be live again")
    others = [n for n in (1, 2, 3) if n != leader]
    try:
        cluster.exec(others[0], "systemctl", "stop", "etcd")
        app.wait(lambda: keys.live_badge.label.startswith("No updates since "), "the watch to say that it is broken")
        keys.select(f"{CONFIG}nfs/version")
        app.wait(lambda: keys.key_editor.error is not None, "the reading to fail", 30)
        assert "no leader" in str(keys.key_editor.error)
        app.shot(output, "keys-broken")
    finally:
        for n in (leader, others[0]):
            cluster.exec(n, "systemctl", "start", "--no-block", "etcd")
    app.wait(lambda: keys.live_badge.label == "Live", "the watch after the outage")
    app.wait(lambda: etcdctl(cluster.spec, "endpoint", "health", check=False).returncode == 0, "all members")
    put(cluster, f"{folder}last", "1")
    app.wait(lambda: row(keys, f"{folder}last") is not None, "the key written afterwards")


def test_search_by_name_and_by_value(app: App, keys: KeysSection, cluster: Lab, output: Path, tmp_path: Path) -> None:
    put(cluster, f"{CONFIG}app/deep/er/needle-key", "plain")
    put(cluster, f"{CONFIG}app/other", "has a Needle inside")
    field = app.workspace.services["etcd"].tabs.filter_field
    app.type(field, "needle")
    app.wait(lambda: keys.search.progress.done and keys.search.progress.hits, "hits")
    assert [hit.kv.key for hit in keys.search.progress.hits] == [f"{CONFIG}app/deep/er/needle-key".encode()]
    keys.search.values_box.setChecked(True)
    app.wait(lambda: keys.search.progress.done and len(keys.search.progress.hits) == 2, "hits in values")
    app.shot(output, "keys-search")
    keys.search.tree.setCurrentIndex(keys.search.tree.tree_model.index(1, 0))
    app.wait(lambda: keys.key_editor.key == f"{CONFIG}app/other".encode(), "the chosen hit")
    field.clear()
    app.wait(lambda: keys.left_pane.currentWidget() is keys.table, "the tree")
    code, out, _err = cli(cluster, tmp_path, "find", "needle", "--values", "--json")
    assert (code, [hit["key"] for hit in json.loads(out)["hits"]]) == (
        0,
        [f"{CONFIG}app/deep/er/needle-key", f"{CONFIG}app/other"],
    )


def test_large_folder_is_loaded_while_scrolling(app: App, keys: KeysSection, root: EtcdClient) -> None:
    names = [f"{TREE}flat/k{n:05}" for n in range(12_800)]
    for at in range(0, len(names), 128):
        root.txn([], [Put(name, "x") for name in names[at : at + 128]])
    keys.select(f"{TREE}flat/")
    app.wait(lambda: (e := keys.table.current()) is not None and e.path == f"{TREE}flat/".encode(), "the folder")
    folder = keys.table.current()
    assert folder is not None
    app.wait(lambda: folder.key_count == len(names), "the count")
    QTest.keyClick(keys.table, Qt.Key.Key_Right)
    app.wait(lambda: folder.children, "the first page")
    assert len(folder.children or ()) < len(names)
    assert any(entry.kind is ItemKind.PLACEHOLDER for entry in keys.model.tree.rows)
    bar = keys.table.verticalScrollBar()

    def all_read() -> bool:
        bar.setValue(bar.maximum())
        return folder.next_page_start is None

    app.wait(all_read, "the last page")
    assert [entry.path for entry in folder.children or ()] == [name.encode() for name in names]
    root.txn([], [Delete(f"{TREE}flat/", prefix=True)])
    app.wait(lambda: row(keys, f"{TREE}flat/") is None, "the deleted rows to go", 30)


def test_dark_theme_and_small_window(app: App, keys: KeysSection, output: Path) -> None:
    select_key(app, keys, "/cluster/nodes/node1/last_heartbeat")
    app.frame.resize(1280, 800)
    theme.apply_theme("dark")
    try:
        app.shot(output, "keys-dark-1280")
    finally:
        theme.apply_theme("light")
    assert keys.panel.save_button.isVisible()


def test_cli_reads_writes_and_deletes(app: App, keys: KeysSection, cluster: Lab, tmp_path: Path) -> None:
    key = f"{CONFIG}app/cli"
    code, out, err = cli(cluster, tmp_path, "put", key, "v1", "--dry-run")
    assert code == 0, err
    assert stored_value(cluster, key) is None
    assert f'put -- "{key}" "v1"' in out
    assert cli(cluster, tmp_path, "put", key, "v1", "--yes")[0] == 0
    assert cli(cluster, tmp_path, "get", key)[1] == "v1"
    app.wait(lambda: keys.model.tree.find_nearest(key.encode()) is not None, "the tree to hear of it")
    assert cli(cluster, tmp_path, "put", key, "-", "--yes", text="from the input")[0] == 0
    assert stored_value(cluster, key) == b"from the input"
    listed = json.loads(cli(cluster, tmp_path, "list", f"{CONFIG}app/c", "--values", "--json")[1])
    assert [(each["key"], each["value"]) for each in listed["keys"]] == [(key, "from the input")]
    assert cli(cluster, tmp_path, "delete", key, "--yes")[0] == 0
    assert stored_value(cluster, key) is None
    assert cli(cluster, tmp_path, "get", key)[0] == 2
    code, _out, err = cli(cluster, tmp_path, "get", "/elsewhere")
    assert (code, "does not have permission to read /elsewhere" in err) == (1, True)


def test_full_database_gives_a_clear_error(app: App, keys: KeysSection, cluster: Lab, root: EtcdClient) -> None:
    """The NOSPACE alarm is raised manually, as a member would when it reaches its quota."""
    member = root.members()[0].id
    select_key(app, keys, f"{CONFIG}smb/workgroup")
    type_value(app, keys, "FULL")
    before = stored_value(cluster, f"{CONFIG}smb/workgroup")
    root._call("Maintenance.Alarm", etcd_protos().AlarmRequest(action=1, memberID=member, alarm=1))
    try:
        app.click(keys.panel.save_button)
        job = app.agree(app.plan())
        app.wait(lambda: job.error is not None, "the refusal")
        assert "database is full" in str(job.error)
        assert exact_text(keys.panel.value_editor.text_area) == "FULL"  # the draft is kept
    finally:
        root._call("Maintenance.Alarm", etcd_protos().AlarmRequest(action=2, memberID=member, alarm=1))
    assert stored_value(cluster, f"{CONFIG}smb/workgroup") == before
