"""Invalid names, paths and profiles entered in the real GUI are explained and cause no harm."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from PySide6.QtCore import Qt
from PySide6.QtGui import QGuiApplication
from PySide6.QtTest import QTest
from PySide6.QtWidgets import QLineEdit

from nasclustergui.local.paths import audit_file, clusters_dir
from nasclustergui.subsystems.gluster.actions import VolumeAction
from nasclustergui.subsystems.gluster.model import VolumeType
from nasclustergui.subsystems.gluster.volumes.dialogs import CreateVolumeDialog
from nasclustergui.ui.dialogs.errors import ErrorDialog
from nasclustergui.window.connect.dialog import ConnectDialog
from nasclustergui.window.profile_dialog import ProfileDialog
from tests.lab.cluster import Lab
from tests.lab.full_window import FullWindow
from tests.lab.monitored_app import MonitoredApp, visible_texts
from tests.lab.netns import on_hub

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = dict(nodes=3, disks=2, disk_mb=400)

CANARY = "/tmp/nasclustergui-canary"
NASTY = (
    f"a; touch {CANARY}",
    f"$(touch {CANARY})",
    f"`touch {CANARY}`",
    f"a\ntouch {CANARY}",
    f"a' ; touch {CANARY} ; '",
    f'a" && touch {CANARY} && "',
    "two words",
    "tab\tbed",
    "nul\0",
    "bell\a",
    "a/../../../../etc",
    "../up",
    "*",
    "-rf",
    "--help",
    "\u202eevil",
    "not-utf-8-\udcff",
    "x" * 300,
)
BAD_NAMES = (*NASTY, "größe", "数据", "a.b", "a/b", "all", "a%b", "a\\b")
BAD_DIRECTORIES = (
    *[text for text in NASTY if text not in ("-rf", "--help")],
    ".",
    "..",
    "a//b",
    "a:b",
    "a%b",
    "a\\b",
    "a|b",
)


@pytest.fixture
def app(cluster: Lab) -> Iterator[MonitoredApp]:
    with on_hub(cluster.name):
        window = MonitoredApp(cluster.profile_path)
        try:
            window.wait_ready()
            yield window
        finally:
            window.close()


@contextmanager
def opened(cluster: Lab, path: Path | None = None) -> Iterator[FullWindow]:
    with on_hub(cluster.name):
        window = FullWindow(path)
        try:
            yield window
        finally:
            window.close()


def footprint(cluster: Lab) -> list[str]:
    """Return each node's files under /bricks and /tmp, and its volume list."""
    look = "find /bricks /tmp -mindepth 1 -maxdepth 4 -not -path '*/.glusterfs*' | sort; gluster volume list 2>&1"
    return [cluster.sh(n, look, check=False).stdout for n in cluster.spec.numbers]


def paste(field: QLineEdit, text: str) -> None:
    """Paste the text, since some of it cannot be typed."""
    field.setFocus()
    field.selectAll()
    QGuiApplication.clipboard().setText(text.encode("utf-8", "replace").decode() if "\udcff" in text else text)
    field.paste()
    if not field.text():
        field.setText(text)


def assert_rejected(app: MonitoredApp, dialog: CreateVolumeDialog, text: str) -> None:
    """Assert that the dialog shows a reason and that neither the button nor the shortcut proceeds."""
    app.qt.processEvents()
    assert not dialog.review_button.isEnabled(), repr(text)
    assert dialog.hint.text(), repr(text)
    assert dialog.hint.text() == dialog.missing_input_text(), repr(text)
    QTest.keyClick(dialog, Qt.Key.Key_Return, Qt.KeyboardModifier.ControlModifier)
    assert dialog.isVisible()
    assert app.workspace.plan_dialog is None


def test_invalid_volume_names_and_directories_are_rejected(app: MonitoredApp, cluster: Lab, output: Path) -> None:
    before = footprint(cluster)
    dialog = app.open_create()
    app.fill_volume_form(dialog, "fine", VolumeType.REPLICATE, replicas=3)
    app.assign(dialog, [f"node{n}:/bricks/d1" for n in (1, 2, 3)])
    app.wait(dialog.review_button.isEnabled, "the directories to be inspected", 20)
    for name in BAD_NAMES:
        paste(dialog.form.name, name)
        assert_rejected(app, dialog, name)
    app.shot(output, "bad-name", dialog)
    app.type(dialog.form.name, "fine")
    for directory in BAD_DIRECTORIES:
        paste(dialog.form.directory, directory)
        assert_rejected(app, dialog, directory)
    app.shot(output, "bad-directory", dialog)
    dialog.reject()
    app.click(dialog.discard_button)
    assert footprint(cluster) == before
    assert not audit_file().exists()
    assert not Path(CANARY).exists()
    app.assert_honest()


def test_unusual_valid_names_work(app: MonitoredApp, cluster: Lab) -> None:
    """Long names and non-ASCII paths that the dialog accepts must work end to end."""
    dialog = app.open_create()
    name = "V_" + "9-x" * 20
    app.fill_volume_form(dialog, name, VolumeType.DISTRIBUTE)
    app.assign(dialog, ["node1:/bricks/d1"])
    paste(dialog.form.directory, "größe_数据@1,2=3")
    app.finish(app.agree(app.review(dialog)))
    volume = app.wait_volume(name, lambda v: all(b.online for b in v.bricks), "created and started")
    assert volume.bricks[0].path == "/bricks/d1/größe_数据@1,2=3"
    app.wait(app.is_healthy, "all well")
    app.do(VolumeAction.DELETE, name)
    app.wait(lambda: app.volume(name) is None, "it to be gone")
    assert app.false_claims <= {"volumes vanished: empty"}  # it was the only volume


def test_non_utf8_brick_path_does_not_hide_other_volumes(app: MonitoredApp, cluster: Lab, output: Path) -> None:
    """A manually created volume of this kind empties GlusterFS's XML output for all volumes."""
    app.create("good", VolumeType.DISTRIBUTE, ["node2:/bricks/d1"])
    cluster.sh(1, "p=$(printf '/bricks/d2/br\\377ck'); gluster --mode=script volume create odd node1:\"$p\" force")
    cluster.exec(1, "gluster", "--mode=script", "volume", "start", "odd", check=False)
    app.wait_volume("odd", lambda v: len(v.bricks) == 1, "the odd volume beside the others", 90)
    app.wait_volume("good", lambda v: all(b.online for b in v.bricks), "the good one, still read", 90)
    odd = app.alert("Volume odd: status of all bricks is unknown")
    assert "/bricks/d2/br\\xffck" in odd
    assert "GlusterFS reports no status for a path that is not valid UTF-8" in odd
    app.page("gluster")
    app.shot(output, "bad-path-outside")
    said = "\n".join([app.verdict_text(), app.banner_text(), visible_texts(app.workspace.services["gluster"])])
    assert "This is a bug" not in said
    assert app.controller.verdict.label != "Healthy" or all(b.online for b in app.volume("odd").bricks)  # type: ignore[union-attr]
    cluster.exec(1, "gluster", "--mode=script", "volume", "stop", "odd", "force", check=False)
    cluster.exec(1, "gluster", "--mode=script", "volume", "delete", "odd")
    app.wait_healthy()
    app.wait(lambda: app.volume("odd") is None, "it to be gone")
    app.assert_honest()
    app.do(VolumeAction.DELETE, "good")


def modified_profile(cluster: Lab, **changes: str) -> str:
    """Return the lab's profile with some values replaced by the given TOML text."""
    lines = cluster.profile_path.read_text().splitlines()
    for key, value in changes.items():
        found = next(i for i, line in enumerate(lines) if line.startswith(f"{key} = "))
        lines[found] = f"{key} = {value}"
    return "\n".join(lines) + "\n"


UNREADABLE = {
    "no-toml": b"name = \n[[[",
    "not-utf8": b'name = "caf\xe9"\n',
    "empty": b"",
    "binary": bytes(range(256)) * 8,
    "wrong-kind": b'name = 7\n[[nodes]]\nname = "a"\nhost = "b"\n',
    "unknown-key": b'name = "a"\ncolor = "red"\n[[nodes]]\nname = "a"\nhost = "b"\n',
    "no-nodes": b'name = "a"\n',
    "nodes-no-list": b'name = "a"\nnodes = "b"\n',
}
IMPOSSIBLE = {
    "host": (f'"10.77.0.11; touch {CANARY}"', "“10.77.0.11; touch"),
    "host ": (f'"$(touch {CANARY})"', "is not a valid host"),
    "host  ": (f'"10.77.0.11\\ntouch {CANARY}"', "is not a valid host"),
    "host   ": ('"it\'s"', "is not a valid host"),
    "host    ": ('"-oProxyCommand=touch"', "is not a valid host"),
    "user": (f'"root; touch {CANARY}"', "is not a valid user name"),
    "identity_files": ('["relative/key"]', "is a relative path"),
    "identity_files ": ('["/tmp/a\\nb"]', "is not a valid file name"),
    "endpoints": ('["https://10.77.0.11:notaport"]', "is not a valid etcd endpoint"),
    "endpoints ": (f'["10.77.0.11;touch {CANARY}:2379"]', "is not a valid etcd endpoint"),
    "endpoints  ": ('["file:///etc/passwd"]', "is not a valid etcd endpoint"),
    "name": ('"line\\nbreak"', "is not valid"),
    "environment": ('"moon"', "must be prod, test or lab"),
}


def test_invalid_profile_files_are_explained(cluster: Lab, tmp_path: Path, output: Path) -> None:
    cases: dict[str, str] = {}
    for name, data in UNREADABLE.items():
        (tmp_path / f"{name}.toml").write_bytes(data)
        cases[f"{name}.toml"] = ""
    for number, (key, (value, said)) in enumerate(IMPOSSIBLE.items()):
        (tmp_path / f"{number}.toml").write_text(modified_profile(cluster, **{key.strip(): value}))
        cases[f"{number}.toml"] = said
    (tmp_path / "folder.toml").mkdir()
    cases |= {"folder.toml": "", "missing.toml": ""}
    with opened(cluster) as window:
        window.wait(lambda: window.opener.welcome is not None, "the welcome page")
        for name, said in cases.items():
            window.opener.open_file(tmp_path / name)
            dialog = window.dialog(ErrorDialog, 20)
            texts = visible_texts(dialog)
            assert name.removesuffix(".toml") in texts, texts  # the error names the file
            assert said in texts, (name, texts)
            assert "This is a bug" not in texts, texts
            if name == "0.toml":
                window.shot(output, "bad-profile", dialog)
            dialog.accept()
            window.wait(lambda: not window.open_dialogs(), "the dialog to be gone")
            assert window.opener.workspace is None
    assert not Path(CANARY).exists()


def test_profile_dialog_rejects_invalid_hosts(cluster: Lab, output: Path) -> None:
    with opened(cluster) as window:
        window.wait(lambda: window.opener.welcome is not None, "the welcome page")
        window.opener.new_cluster()
        window.click(window.dialog(ConnectDialog).settings_button)
        dialog = window.dialog(ProfileDialog)
        window.type(dialog.form.cluster_form.name, "typed")
        window.click(dialog.form.nodes_form.add_button)
        table = dialog.form.nodes_form.table
        for host in (f"10.77.0.11; touch {CANARY}", "a b", "it's", '"', "$(id)", "-oProxyCommand=x", "x" * 300):
            model = table.model()
            table.select_cell(0, "host")
            assert model.setData(table.currentIndex(), host, Qt.ItemDataRole.EditRole) in (True, False)
            window.qt.processEvents()
            assert not dialog.save_button.isEnabled(), host
            assert dialog.hint.text(), host
            QTest.keyClick(dialog, Qt.Key.Key_Return)
            assert dialog.isVisible()
        window.shot(output, "bad-profile-typed", dialog)
        dialog.reject()
        window.click(dialog.discard_button)
    assert not list(clusters_dir().glob("*.toml"))
    assert not Path(CANARY).exists()


def test_valid_but_unusable_profiles_raise_alerts(cluster: Lab, tmp_path: Path, output: Path) -> None:
    """Missing or corrupt files and endpoints without etcd each raise an alert with advice."""
    garbage = tmp_path / "garbage"
    garbage.write_bytes(b"-----BEGIN OPENSSH PRIVATE KEY-----\nAAAA\n-----END OPENSSH PRIVATE KEY-----\n")
    broken = tmp_path / "broken"
    broken.write_bytes(garbage.read_bytes())
    broken.chmod(0o600)
    folder = tmp_path / "folder"
    folder.mkdir()
    missing = tmp_path / "missing"
    keys = "Login to node1 was refused"
    trust = "is not trusted"
    etcd = "etcd"
    cases = {
        "key-missing": ({"identity_files": f'["{missing}"]'}, keys, str(missing)),
        "key-garbage": ({"identity_files": f'["{garbage}"]'}, keys, str(garbage)),
        "key-broken": ({"identity_files": f'["{broken}"]'}, keys, str(broken)),
        "key-folder": ({"identity_files": f'["{folder}"]'}, keys, str(folder)),
        # the user is asked; the key is never trusted silently
        "known-hosts-folder": ({"known_hosts": f'"{folder}"'}, trust, "is unknown"),
        "etcd-elsewhere": ({"endpoints": '["https://10.77.0.11:22"]'}, etcd, ""),
        "etcd-closed": ({"endpoints": '["https://10.77.0.11:9"]'}, etcd, ""),
        "etcd-nowhere": ({"endpoints": '["https://10.99.0.1:2379"]'}, etcd, ""),
        "etcd-plain": ({"endpoints": '["http://10.77.0.11:2379"]'}, etcd, ""),
        "etcd-ca-missing": ({"ca": f'"{missing}"'}, etcd, str(missing)),
        "etcd-ca-garbage": ({"ca": f'"{garbage}"'}, etcd, str(garbage)),
        "etcd-key-garbage": ({"key": f'"{garbage}"'}, etcd, str(garbage)),
    }
    for name, (changes, title, mentioned) in cases.items():
        path = tmp_path / f"{name}.toml"
        path.write_text(modified_profile(cluster, **changes))
        with opened(cluster, path) as window:
            window.wait(lambda: window.opener.workspace is not None, "the cluster's pages")
            said = dismiss_until_alert(window, title)
            assert mentioned in said, (name, said)
            assert "This is a bug" not in said, (name, said)
            assert window.controller.verdict.label != "Healthy"
            if name in ("key-missing", "etcd-elsewhere"):
                window.shot(output, f"bad-{name}")


def dismiss_until_alert(window: FullWindow, title: str) -> str:
    """Dismiss any dialogs until the alert appears, then return its text."""

    def told() -> bool:
        for dialog in window.open_dialogs():
            dialog.reject()
        return any(title in p.title for p in window.controller.problems)

    window.wait(told, f"the alert “{title}”")
    return window.wait_alert(title)
