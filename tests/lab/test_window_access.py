"""End-to-end tests of etcd access control in the window and the CLI: login, users, roles, authentication, TLS."""

import json
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from PySide6.QtWidgets import QApplication, QLabel

from nasclustergui.core.job import Job, JobState
from nasclustergui.core.plan import Risk
from nasclustergui.local.audit_reader import verify_log
from nasclustergui.local.paths import audit_file
from nasclustergui.subsystems.etcd.access.dialogs import AddUserDialog, EnableAuthDialog, RolePermissionDialog
from nasclustergui.subsystems.etcd.access.view.section import AccessSection
from nasclustergui.subsystems.etcd.members.plans import plan_defragment
from nasclustergui.ui.dialogs.errors import ErrorDialog
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import Button
from tests.lab import etcd_login
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.etcd_login import EtcdPassword
from tests.lab.services.etcd import etcdctl
from tests.lab.shell import Completed

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = dict(nodes=3, disks=1, disk_mb=300, etcd_auth=True, peer=False)

BACKUP_PASSWORD = "back-up-Of-17-keys"  # the password of the user that the tests create


@pytest.fixture(scope="module")
def profile(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The lab's profile, which logs in as nasadmin by password."""
    path = tmp_path_factory.mktemp("profile") / "window.toml"
    text = cluster.profile_path.read_text()
    # the name used in the manual's screenshots
    path.write_text(text.replace(f'name = "{cluster.name}"', 'name = "fra-storage"'))
    return path


@pytest.fixture(scope="module")
def passwords(cluster: Lab, profile: Path) -> dict[str, Path]:
    """Password files for the lab's etcd users and for the user that the tests create."""
    known = cluster.credentials["etcd"] | {"backup": BACKUP_PASSWORD, "wrong": "no"}
    for user, password in known.items():
        (profile.parent / user).write_text(f"{password}\n")
    return {user: profile.parent / user for user in known}


@pytest.fixture
def app(cluster: Lab, profile: Path) -> Iterator[App]:
    with App.on(cluster, profile, EtcdPassword(cluster)) as window:
        yield window


def cli(cluster: Lab, profile: Path, passwords: dict[str, Path], user: str, *words: str) -> tuple[int, str, str]:
    login = ("--as", user, "--as-password-file", str(passwords[user]))
    done = etcd_login.cli(cluster, profile, "etcd", *words, *login)
    return done.returncode, done.stdout, done.stderr


def open_access_tab(app: App) -> AccessSection:
    app.page("config")
    app.workspace.run_action("config.access:users")
    section = app.workspace.services["etcd"].current()
    assert isinstance(section, AccessSection)
    app.wait(lambda: section.access is not None, "a reading")
    return section


def log_in(app: App, section: AccessSection, password: str, user: str = "root") -> None:
    dialog = section.dialog
    if dialog is None or not dialog.isVisible():
        app.click(section.header.login_button)
        dialog = section.dialog
    assert dialog is not None
    app.type(dialog.user, user)
    app.type(dialog.password, password)
    app.click(dialog.login_button)


def log_in_as_root(app: App, cluster: Lab, section: AccessSection) -> None:
    log_in(app, section, cluster.credentials["etcd"]["root"])
    app.wait(lambda: section.access is not None and section.access.admin_user == "root", "root")
    app.wait(lambda: section.access is not None and section.access.error is None, "the users")


def user_names(section: AccessSection) -> set[str]:
    return {user.name for user in section.access.users} if section.access is not None else set()


def etcdctl_with_password(cluster: Lab, user: str, password: str, *words: str) -> Completed:
    """Run etcdctl with a password. Its client certificate does not belong to any etcd user."""
    return etcdctl(cluster.spec, f"--user={user}:{password}", *words, certificate="client", check=False)


def failure_message(app: App, job: Job) -> str:
    app.wait(lambda: is_finished(job), "the end of the job")
    assert job.state is JobState.FAILED
    return str(job.error)


def test_login_is_requested_and_wrong_password_is_reported(app: App, cluster: Lab, output: Path) -> None:
    section = open_access_tab(app)
    app.wait(lambda: section.access is not None and section.access.error is not None, "the refusal")
    assert section.access is not None
    assert section.access.error is not None
    assert section.access.error.permission_denied
    assert any("log in as root" in each.text() for each in section.users.findChildren(QLabel))
    assert not section.users.buttons["create"].isEnabled()
    app.shot(output, "lab-access-denied")
    app.workspace.run_action("config.access:sign-in")
    asked = section.dialog
    assert asked is not None
    app.wait(asked.isVisible, "the dialog")
    log_in(app, section, "wrong")
    app.wait(asked.banner.isVisible, "the refusal")
    assert "rejected the user root with this password" in asked.banner.title()
    app.shot(output, "lab-access-wrong-password", asked)
    log_in_as_root(app, cluster, section)
    assert section.dialog is None
    assert {"root", "nasadmin", "node1"} <= user_names(section)
    assert "Logged in as root for administration" in section.header.login_label.text()
    app.shot(output, "lab-access-users")
    section.select("roles")
    app.shot(output, "lab-access-roles")
    section.select("certificates")
    app.wait(lambda: section.tls is not None, "the certificates")
    assert section.tls is not None
    assert all(one.encrypted and one.requires_client_cert and not one.read_error for one in section.tls.endpoints)
    app.shot(output, "lab-access-certificates")
    app.click(section.header.logout_button)
    app.wait(lambda: section.access is not None and section.access.admin_user == "", "nobody")


def test_denied_plan_offers_login_and_then_succeeds(app: App, cluster: Lab) -> None:
    section = open_access_tab(app)
    app.wait(lambda: section.poll_result.state is not None, "the members")
    state = section.poll_result.state
    assert state is not None
    (member, *_others) = state.members
    upkeep = plan_defragment(state, "fra-storage", (member,))
    assert "user nasadmin does not have permission" in failure_message(app, app.agree(app.workspace.show_plan(upkeep)))
    app.wait(lambda: login_buttons(app), "the toast's button")
    login_buttons(app)[0].click()
    app.wait(lambda: section.dialog is not None, "the dialog")
    log_in_as_root(app, cluster, section)
    app.finish(app.agree(app.workspace.show_plan(upkeep)))


def login_buttons(app: App) -> list[Button]:
    return [b for b in app.frame.findChildren(Button) if b.text() == "Log in…" and b.isVisible()]


def test_user_and_role_are_created_used_and_deleted(app: App, cluster: Lab, output: Path) -> None:
    section = open_access_tab(app)
    log_in_as_root(app, cluster, section)
    section.select("roles")
    app.click(section.roles.buttons["create"])
    role = section.dialog
    assert isinstance(role, RolePermissionDialog)
    app.type(role.name, "backup")
    app.type(role.key, "/cluster/config/")
    role.kind.setCurrentIndex(1)
    app.shot(output, "lab-access-role", role)
    app.click(role.review_button)
    plan = app.plan()
    assert str(plan.plan.steps[1].command).endswith("--prefix=true backup read /cluster/config/")
    app.finish(app.agree(plan))
    app.wait(lambda: section.access is not None and section.access.role("backup") is not None, "the role")
    section.select("users")
    app.click(section.users.buttons["create"])
    user = section.dialog
    assert isinstance(user, AddUserDialog)
    app.type(user.name, "backup")
    app.type(user.password.first_edit, BACKUP_PASSWORD)
    app.type(user.password.repeat_edit, BACKUP_PASSWORD + "x")
    assert not user.review_button.isEnabled()
    assert "do not match" in user.validation_error()
    app.type(user.password.repeat_edit, BACKUP_PASSWORD)
    user.role.setCurrentIndex(user.role.findData("backup"))
    app.shot(output, "lab-access-user", user)
    app.click(user.review_button)
    plan = app.plan()
    app.shot(output, "lab-access-user-plan", plan)
    app.finish(app.agree(plan))
    assert etcdctl_with_password(
        cluster, "backup", BACKUP_PASSWORD, "get", "/cluster/config/smb/workgroup"
    ).stdout.endswith("WORKGROUP\n")
    assert (
        "permission denied"
        in etcdctl_with_password(cluster, "backup", BACKUP_PASSWORD, "put", "/cluster/config/x", "1").stderr
    )
    assert "permission denied" in etcdctl_with_password(cluster, "backup", BACKUP_PASSWORD, "get", "/other").stderr
    app.wait(lambda: "backup" in user_names(section), "the user")
    section.select("users:backup")
    app.click(section.users.buttons["remove"])
    app.finish(app.agree(app.plan()))
    assert "backup" not in etcdctl(cluster.spec, "user", "list").stdout
    section.select("users:nasadmin")
    app.click(section.users.buttons["remove"])
    app.wait(lambda: open_error_dialogs(app), "the refusal")
    (refused,) = open_error_dialogs(app)
    assert any("lock itself out" in each.text() for each in refused.findChildren(QLabel))
    refused.accept()
    assert app.workspace.plan_dialog is None
    assert BACKUP_PASSWORD not in audit_file().read_text()
    assert verify_log(audit_file()).intact


def open_error_dialogs(app: App) -> list[ErrorDialog]:
    return [d for d in QApplication.topLevelWidgets() if isinstance(d, ErrorDialog) and d.isVisible()]


def test_cli(cluster: Lab, profile: Path, passwords: dict[str, Path]) -> None:
    def as_user(user: str, *words: str) -> tuple[int, str, str]:
        return cli(cluster, profile, passwords, user, *words)

    looks = (
        lambda: as_user("nasadmin", "user", "list"),
        lambda: as_user("nasadmin", "auth", "status"),
        lambda: as_user("nasadmin", "certificate", "list", "--json"),
        lambda: run_with_wrong_password(cluster, profile, passwords),
    )
    with ThreadPoolExecutor(len(looks)) as pool:
        denied, status, certificates, refused = pool.map(lambda look: look(), looks)
    assert denied[0] != 0
    assert "--as root" in denied[2]
    assert (status[0], "Authentication is enabled." in status[1]) == (0, True), status[2]
    assert certificates[0] == 0, certificates[2]
    assert all(one["encrypted"] and one["client_certificate"] for one in json.loads(certificates[1])["endpoints"])
    assert refused[0] != 0
    assert "rejected the user root" in refused[2]
    file = ("--password-file", str(passwords["backup"]))
    assert as_user("root", "role", "create", "ops", "--yes")[0] == 0
    assert as_user("root", "role", "grant-permission", "ops", "readwrite", "/ops/", "--prefix", "--yes")[0] == 0
    assert as_user("root", "user", "create", "backup", "--role", "ops", *file, "--yes")[0] == 0
    assert etcdctl_with_password(cluster, "backup", BACKUP_PASSWORD, "put", "/ops/x", "1").returncode == 0
    code, out, err = as_user("root", "user", "list", "--json")
    assert code == 0, err
    assert {"user": "backup", "roles": ["ops"], "may": "read and write everything under /ops/"} in json.loads(out)
    code, out, err = as_user("root", "role", "revoke-permission", "ops", "/ops/", "--prefix", "--yes")
    assert code == 0, err
    assert "permission denied" in etcdctl_with_password(cluster, "backup", BACKUP_PASSWORD, "put", "/ops/x", "1").stderr


def run_with_wrong_password(cluster: Lab, profile: Path, passwords: dict[str, Path]) -> tuple[int, str, str]:
    """Run a command as root with a wrong password."""
    login = ("--as", "root", "--as-password-file", str(passwords["wrong"]))
    done = etcd_login.cli(cluster, profile, "etcd", "user", "list", *login)
    return done.returncode, done.stdout, done.stderr


def test_auth_is_disabled_and_enabled_without_lockout(app: App, cluster: Lab, output: Path) -> None:
    section = open_access_tab(app)
    log_in_as_root(app, cluster, section)
    app.click(section.header.toggle_button)
    plan = app.plan()
    assert (plan.plan.risk, plan.plan.confirmation_name) == (Risk.DESTRUCTIVE, "fra-storage")
    app.shot(output, "lab-access-disable", plan)
    app.finish(app.agree(plan))
    assert etcdctl(cluster.spec, "get", "/any", certificate="client").returncode == 0
    app.wait(lambda: section.access is not None and not section.access.auth_enabled, "off")
    app.shot(output, "lab-access-off")
    known = cluster.credentials["etcd"]
    set_password(cluster, "changed meanwhile")
    assert "could not read /cluster/" in failure_message(app, enable_auth(app, section, known["root"], output))
    assert etcdctl(cluster.spec, "get", "/any", certificate="client").returncode == 0
    set_password(cluster, known["nasadmin"])
    app.finish(enable_auth(app, section, known["root"], output))
    assert etcdctl(cluster.spec, "get", "/any", certificate="client", check=False).returncode != 0
    app.wait(lambda: section.access is not None and section.access.auth_enabled, "on")
    assert (
        etcdctl_with_password(cluster, "nasadmin", known["nasadmin"], "get", "/cluster/config/smb/workgroup").returncode
        == 0
    )
    assert verify_log(audit_file()).intact


def set_password(cluster: Lab, password: str) -> None:
    """Change nasadmin's password behind the application's back."""
    etcdctl(cluster.spec, "user", "delete", "nasadmin")
    etcdctl(cluster.spec, "user", "add", f"nasadmin:{password}")
    etcdctl(cluster.spec, "user", "grant-role", "nasadmin", "nas")


def enable_auth(app: App, section: AccessSection, password: str, output: Path) -> Job:
    app.wait(lambda: section.access is not None and not section.access.auth_enabled, "off")
    app.click(section.header.toggle_button)
    app.wait(lambda: isinstance(section.dialog, EnableAuthDialog) and section.dialog.isVisible(), "the dialog")
    dialog = section.dialog
    assert isinstance(dialog, EnableAuthDialog)
    app.type(dialog.root_password.first_edit, password)
    app.type(dialog.root_password.repeat_edit, password)
    app.wait(dialog.review_button.isEnabled, dialog.validation_error())
    app.shot(output, "lab-access-enable", dialog)
    app.click(dialog.review_button)
    return app.agree(app.plan())


def test_dark_theme_and_small_window(app: App, cluster: Lab, output: Path) -> None:
    section = open_access_tab(app)
    log_in_as_root(app, cluster, section)
    theme.apply_theme("dark")
    app.frame.resize(1280, 800)
    app.shot(output, "lab-access-dark")
    section.select("certificates")
    app.wait(lambda: section.tls is not None, "the certificates")
    app.shot(output, "lab-access-certificates-dark")
    theme.apply_theme("light")
