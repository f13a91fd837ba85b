"""The Access tab: the authentication and login status, and tables of users, roles and certificates."""

from collections.abc import Callable

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QLineEdit, QWidget

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystems.etcd.access import dialogs, plans
from nasclustergui.subsystems.etcd.access.actions import authentication_actions, role_actions, user_actions
from nasclustergui.subsystems.etcd.access.model import ROOT, AccessState, RoleRow
from nasclustergui.subsystems.etcd.access.plans import plan_disable_auth
from nasclustergui.subsystems.etcd.access.read import TlsState, read_access
from nasclustergui.subsystems.etcd.access.view import rows
from nasclustergui.subsystems.etcd.access.view.certificates import CertificatesPane
from nasclustergui.subsystems.etcd.page.section import EtcdReader, refresh_error_text
from nasclustergui.subsystems.etcd.page.table_pane import MultiTableSection, TablePane
from nasclustergui.subsystems.etcd.sections import access_titles
from nasclustergui.subsystems.etcd.store import EtcdHandle
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Badge,
    Banner,
    ContentStack,
    ElidedLabel,
    Field,
    Label,
    Separator,
    as_widget,
    button,
    col,
    row,
    stretched,
)
from nasclustergui.ui.widgets.password_fields import password_edit

REFRESH_INTERVAL_MS = 10_000


class AccessSection(MultiTableSection):
    def __init__(self, reader: EtcdReader, parent: QWidget | None = None) -> None:
        super().__init__(reader, parent)
        self.header = AccessHeader(self)
        self._make_views()
        self.stack = ContentStack(
            as_widget(col(self.header, Separator(), stretched(self._switcher), gap=0)), _("Reading etcd…")
        )
        self.setLayout(col(self.stack, gap=0))
        self.access_query = self.add_polled_query(read_access, self._show, self.stack, REFRESH_INTERVAL_MS)
        self.stack.show_loading(_("Waiting for etcd"))

    def _make_views(self) -> None:
        empty_state = AccessState(auth_enabled=False)
        no_data_text = _("No data yet")
        tree = build_table(_("etcd users"), rows.user_columns(empty_state), flat=True, sort_by_severity=False)
        self.users = TablePane(self.reader, tree, ("users", no_data_text, ""))
        self.users.set_actions(self, user_actions())
        tree = build_table(_("etcd roles"), rows.role_columns(empty_state), sort_by_severity=False)
        self.roles = TablePane(self.reader, tree, ("shield", no_data_text, ""))
        self.roles.set_actions(self, role_actions(), grant=self._grant_permission, remove=self._remove_role_row)
        self.certificates = CertificatesPane(self.reader)
        self.certificates.action_set.view = self  # so that the search waits while this tab is loading
        self.certificates.plan_proposed.connect(self.plan_proposed)
        self.certificates.toast_requested.connect(self.toast_requested)
        self.create_switcher(_("Access views"), access_titles(), (self.users, self.roles, self.certificates))

    @property
    def access(self) -> AccessState | None:
        """The users and roles as last read, or None before the first read."""
        return self.access_query.value

    @property
    def tls(self) -> TlsState | None:
        return self.certificates.tls

    # ---- Called by the page

    def on_shown(self) -> None:
        self.certificates.read_endpoints_if_outdated()

    def select(self, key: str) -> None:
        """Handle "sign-in", "users", "roles", "certificates" or "users:NAME"."""
        if key == "sign-in":
            self.log_in()
        else:
            super().select(key)

    # ---- Display

    def _show(self) -> None:
        access = self.access
        stale = self.access_query.error is not None
        if access is None:
            if self.reader.profile.etcd.ca:  # An expired certificate has to be renewed while etcd is unavailable.
                self.header.hide()
                self.users.show_rows([])
                self.roles.show_rows([])
                self.stack.show_content()
            return
        self.header.show()
        if not stale:
            self.stack.show_content()
        self.header.show_access(access, refresh_error_text(self.access_query.error))
        if denied := denied_text(access):
            self.users.set_empty_message("lock", _("The users cannot be listed"), denied)
            self.roles.set_empty_message("lock", _("The roles cannot be listed"), denied)
        else:
            self.users.set_empty_message(
                "users", _("etcd has no users"), _("None are needed while authentication is disabled.")
            )
            self.roles.set_empty_message(
                "shield", _("etcd has no roles"), _("A role is a set of permissions that can be granted to users.")
            )
        self.users.show_rows(build_rows(rows.user_columns(access), access.users, lambda user: user.name, stale))
        self.roles.show_rows(rows.role_rows(access, stale=stale))

    # ---- Actions

    def action_state(self) -> AccessState | None:
        return self.access

    def blocked_reason(self) -> str:
        reason = _("Reading etcd.") if self.access is None else denied_text(self.access)
        return refresh_error_text(self.access_query.error) or reason

    def log_in(self) -> None:
        def logged_in(user: str) -> None:
            self.toast_requested.emit(DisplayState.OK, _("Logged in to etcd as {user}").format(user=user))
            self.reader.invalidated.emit()  # the permissions have changed for all sections

        self.show_dialog(AdminLoginDialog(self.reader, self.window(), logged_in))

    def log_out(self) -> None:
        """End the admin login, so that the profile's user applies again."""

        def work(store: EtcdHandle, _job: Job) -> None:
            store.admin_login.log_out()

        self.reader.read(self, work, lambda _nothing: self.reader.invalidated.emit(), self.report_error)

    def toggle_auth(self) -> None:
        self.reader.read(self, read_access, self._toggle_auth, self.report_error)

    def _toggle_auth(self, access: AccessState) -> None:
        """Enable or disable authentication based on fresh data, since an earlier attempt may have been partly
        applied.
        """
        self.access_query.refresh()
        if not access.auth_enabled:
            self.open_plan_dialog(dialogs.EnableAuthDialog(access, self.reader.profile, self.window()))
            return
        endpoints = self.tls.endpoints if self.tls is not None else ()
        requires_client_cert = all(endpoint.requires_client_cert for endpoint in endpoints) if endpoints else None
        self.propose(
            lambda: plan_disable_auth(access, self.reader.cluster_name, requires_client_cert=requires_client_cert)
        )

    def _grant_permission(self, entry: RoleRow) -> None:
        self.start_action(dialogs.RolePermissionDialog, entry.role)

    def _remove_role_row(self, entry: RoleRow) -> None:
        if entry.permission is None:
            self.start_action(plans.plan_delete_role, entry.role)
        else:
            self.start_action(plans.plan_revoke_permission, entry.role, entry.permission)


class AdminLoginDialog(DialogFrame):
    """Asks for an admin login. Stays open until etcd accepts it."""

    def __init__(self, reader: EtcdReader, parent: QWidget, logged_in: Callable[[str], None]) -> None:
        subtitle = _("This login is used for members, maintenance, users and roles, but not to access keys.")
        super().__init__(_("Log in to etcd"), subtitle, reader.profile, QSize(560, 380), parent=parent)
        self._reader = reader
        self._busy = False
        self._logged_in = logged_in
        self.user = QLineEdit(ROOT)
        self.password = password_edit()
        self.banner = Banner(DisplayState.CRITICAL, title="")
        self.banner.hide()
        hint = _("Kept in memory only, until you log out or close the cluster.")
        user = Field(_("User"), self.user)
        password = Field(_("Password"), self.password, hint)
        self._note = ElidedLabel("", "body", "text_secondary")
        self.cancel_button = button(_("Cancel"), on_click=self.reject)
        self.login_button = button(_("Log in"), "primary", "log-in", on_click=self.accept)
        self.login_button.setDefault(True)
        body = col(self.banner, user, password, FLEXIBLE_SPACE, gap=12, margins=(24, 16, 24, 16))
        footer = row(
            stretched(self._note, factor=100),
            FLEXIBLE_SPACE,
            self.cancel_button,
            self.login_button,
            gap=8,
            margins=(24, 12, 24, 12),
        )
        self.set_body_and_footer(body, footer)
        for edit in (self.user, self.password):
            edit.textChanged.connect(self._refresh)
        self.password.setFocus()
        self._refresh()

    def _refresh(self) -> None:
        blocker = "" if self.user.text().strip() else _("Enter the user name.")
        blocker = blocker or ("" if self.password.text() else _("Enter the password."))
        self._note.set_text(_("Logging in…") if self._busy else blocker)
        self.login_button.set_enabled(not (blocker or self._busy), blocker)

    def accept(self) -> None:
        user = self.user.text().strip()
        password = Secret(self.password.text())
        if self._busy or not user or not password:
            return
        self._busy = True
        self._refresh()

        def work(store: EtcdHandle, job: Job) -> None:
            store.log_in(user, password, job)

        self._reader.read(self, work, lambda _nothing: self._done(user), self._failed)

    def _done(self, user: str) -> None:
        self.password.clear()
        super().accept()
        self._logged_in(user)

    def _failed(self, error: NasError) -> None:
        self._busy = False
        self.banner.set_message(DisplayState.CRITICAL, str(error), error.hint)
        self.banner.show()
        self.password.clear()
        self.password.setFocus()
        self._refresh()


class AccessHeader(QWidget):
    """Shows whether authentication is enabled and who is logged in."""

    def __init__(self, section: AccessSection) -> None:
        super().__init__()
        self.login_label: Label = Label("", wrap=True)
        self.badge = Badge(DisplayState.STALE, _("Unknown"))
        self.auth_label: Label = Label("", "body", "text_secondary", wrap=True)
        self.login_button = button(_("Log in as…"), "normal", "log-in", small=True, on_click=section.log_in)
        self._action_set = ActionSet(
            section,
            authentication_actions(),
            handlers={"toggle": lambda _access: section.toggle_auth(), "logout": section.log_out},
            current_row=lambda: None if section.access is None else Row("access", cells=(), data=section.access),
        )
        self.logout_button = self._action_set.create_button("logout", small=True)
        self.toggle_button = self._action_set.create_button("toggle", small=True)
        self.logout_button.hide()
        login_row = row(stretched(self.login_label), self.logout_button, self.login_button, gap=8)
        auth_row = row(self.badge, stretched(self.auth_label), self.toggle_button, gap=8)
        self.setLayout(col(auth_row, login_row, gap=8, margins=(16, 8, 12, 8)))

    def show_access(self, access: AccessState, error: str = "") -> None:
        """Update the header. `error` is why the data could not be refreshed."""
        self.login_label.set_text(login_text(access))
        state = DisplayState.OK
        status_text = _("Authentication enabled")
        text = _("etcd requires a login and enforces role permissions.")
        if not access.auth_enabled:
            state = DisplayState.WARNING
            status_text = _("Authentication disabled")
            text = _("Anyone who can reach etcd can read and change every key.")
        self.badge.set_state(DisplayState.STALE if error else state, status_text)
        self.auth_label.set_text(text)
        self.login_button.set_enabled(
            access.auth_enabled and not error, error or _("Authentication is disabled, so there is no need to log in.")
        )
        self.logout_button.setVisible(bool(access.admin_user))
        self._action_set.update()


def login_text(access: AccessState) -> str:
    if not access.auth_enabled and access.admin_user:
        return _("{admin} remains logged in, but etcd currently requires no login.").format(admin=access.admin_user)
    if not access.auth_enabled:
        return _("Not logged in: etcd requires no login.")
    profile_user = access.profile_user or _("nobody")
    method = _("by certificate") if access.uses_certificate_login else _("by password")
    if access.admin_user:
        text = _(
            "Logged in as {admin} for administration, until you log out or close the cluster. "
            "Keys are accessed as {user} ({method})."
        )
        return text.format(admin=access.admin_user, user=profile_user, method=method)
    return _("The application logs in as {user} ({method}).").format(user=profile_user, method=method)


def denied_text(access: AccessState) -> str:
    if (error := access.error) is None:
        return ""
    if error.permission_denied:
        return _("{user} is not allowed to administer etcd: log in as root.").format(
            user=access.acting_user or _("This user")
        )
    return error.message_with_hint
