"""The dialogs that edit a folder's ACL, and that explain a user's access."""

import posixpath
from collections.abc import Callable
from dataclasses import replace
from functools import partial

from PySide6.QtCore import QSignalBlocker, QSize, Qt
from PySide6.QtGui import QKeyEvent
from PySide6.QtWidgets import QCheckBox, QComboBox, QLineEdit

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.text import printable
from nasclustergui.subsystem.volume_snapshots import VolumeSnapshots
from nasclustergui.subsystems.share.config.accounts import smb_groups, smb_users
from nasclustergui.subsystems.share.config.acl_texts import level_labels, level_of, scope_text, summary_text
from nasclustergui.subsystems.share.domain.search_dialog import add_domain_search
from nasclustergui.subsystems.share.model.permissions import (
    LEVELS,
    MASK,
    PROTECTED,
    SCOPES,
    SPECIAL_NAMES,
    Acl,
    AclEntry,
    AclKind,
    BindingsMissing,
    EffectiveAccess,
    Permissions,
)
from nasclustergui.subsystems.share.permissions import editing
from nasclustergui.subsystems.share.permissions.columns import AclRow, acl_columns, acl_rows, decision_title
from nasclustergui.subsystems.share.permissions.plans import plan_install_bindings, plan_set_permissions
from nasclustergui.subsystems.share.permissions.precaution import read_volume_snapshots
from nasclustergui.subsystems.share.permissions.read import (
    find_trustees,
    read_effective_access,
    read_permissions,
    with_group_prefix,
)
from nasclustergui.subsystems.share.storage.acl_storage import normalize_path, storage_nodes
from nasclustergui.subsystems.share.table import ShareDialogContext
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.jobs.background_reader import LatestQuery
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.plans.form import message_row
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Field,
    Label,
    as_widget,
    button,
    clear_layout,
    col,
    combo,
    row,
    side_by_side,
    stretched,
)


def _editable_combo() -> QComboBox:
    widget = QComboBox(editable=True, insertPolicy=QComboBox.InsertPolicy.NoInsert, minimumContentsLength=14)
    widget.setSizeAdjustPolicy(QComboBox.SizeAdjustPolicy.AdjustToMinimumContentsLengthWithIcon)
    widget.setCompleter(None)  # type: ignore[arg-type]  # It would turn "ann" into "anna".
    return widget


class PermissionsDialog(FormDialog):
    """`folder` is what was read, and `acl` has the user's changes."""

    def __init__(self, context: ShareDialogContext, name: str) -> None:
        storage_nodes(context.state, context.state.require_share(name))
        title = _("Permissions in {name}").format(name=name)
        description = _("The share's user lists apply in addition to these permissions.")
        super().__init__(title, description, context.profile, QSize(900, 760), context.parent)
        self._state = context.state
        self._share = name
        self._query = LatestQuery(context.reader, self)
        self._read_error: NasError = InvalidInput(_("Reading the permissions…"))
        self.folder: Permissions | None = None
        self.acl: Acl | None = None
        self._requested_path = ""
        self.path = _editable_combo()
        self.open_button = button(_("Open folder"), icon="folder-open", on_click=self._open_folder)
        self.summary = Label("", "body", "text_secondary", wrap=True)
        self.table = build_table(_("ACL entries"), acl_columns(), flat=True, sort_by_severity=False)
        self.name = _editable_combo()
        self.entry_type = combo(((_("Allow"), False), (_("Deny"), True)))
        self.level = combo((label, level) for level, label in level_labels().items())
        self.scope = combo((scope_text(flags), flags) for flags in SCOPES.values())
        self.set_button = button(_("Set entry"), icon="plus", on_click=self._set_entry)
        self.remove_button = button(_("Remove entry"), icon="minus", on_click=self._remove_entry)
        self.owner_button = button(_("Make owner"), on_click=lambda: self._edit_for_name(editing.with_owner))
        self.mode = QLineEdit(maxLength=4)
        self.inheritance = QCheckBox(_("Inherit from the parent folder"))
        self.recursive = QCheckBox(_("Replace the permissions of all subfolders and files"))
        self.opens_narrower = QCheckBox(_("Also open those with narrower permissions"))
        self.takes_snapshot = QCheckBox(_("Take a snapshot first"))
        self._snapshot_query = LatestQuery(context.reader, self)
        self._snapshots: VolumeSnapshots | None = None
        self._is_reading_snapshots = False
        self.name_field = Field(_("User or group"), self.name, _("Write a group as @NAME."))
        add_domain_search(self.name_field, context, self.name.setEditText)
        self._build()
        self._open_folder()

    def _build(self) -> None:
        entry_fields = (Field(_("Type"), self.entry_type), Field(_("Access"), self.level))
        tree_options = row(self.opens_narrower, self.takes_snapshot, FLEXIBLE_SPACE, gap=16)
        switches = col(self.inheritance, self.recursive, tree_options, gap=2)
        self._editor = as_widget(
            col(
                self.name_field,
                side_by_side(*entry_fields, Field(_("Applies to"), self.scope)),
                row(self.set_button, self.remove_button, self.owner_button, FLEXIBLE_SPACE, gap=8),
                row(self.add_field("mode", _("Mode"), self.mode), switches, FLEXIBLE_SPACE, gap=16),
                gap=10,
            )
        )
        self.path.activated.connect(lambda _index: self._open_folder())
        self.path.editTextChanged.connect(lambda _text: self.refresh())
        self.table.current_row_changed.connect(lambda _key: self._show_selected_entry())
        self.mode.textEdited.connect(self._set_mode)
        self.inheritance.clicked.connect(self._set_inheritance)
        self.recursive.toggled.connect(self._offer_tree_options)
        self._offer_tree_options(is_recursive=False)
        self.revalidate_on_change(self.recursive, self.opens_narrower, self.takes_snapshot)
        location = row(stretched(Field(_("Folder"), self.path)), col(FLEXIBLE_SPACE, self.open_button), gap=8)
        self.build_layout(as_widget(location), self.summary, stretched(self.table), self._editor)

    def _offer_tree_options(self, is_recursive: bool) -> None:
        self.opens_narrower.setEnabled(is_recursive)
        self.opens_narrower.setChecked(False)
        self.takes_snapshot.setEnabled(is_recursive)
        self._is_reading_snapshots = is_recursive
        self.takes_snapshot.setChecked(is_recursive)
        if is_recursive:
            share = self._state.require_share(self._share)
            self._snapshot_query.start(
                lambda manager, job: read_volume_snapshots(manager.cluster, share, job),
                on_done=self._store_snapshots,
                on_failed=lambda _error: self._store_snapshots(None),
            )

    def _store_snapshots(self, snapshots: VolumeSnapshots | None) -> None:
        self._snapshots = snapshots
        self._is_reading_snapshots = False
        self.refresh()

    def keyPressEvent(self, event: QKeyEvent) -> None:
        is_enter = event.key() in (Qt.Key.Key_Return, Qt.Key.Key_Enter)
        if is_enter and self.path.hasFocus():
            self._open_folder()
        elif is_enter and self.name.hasFocus():
            self._set_entry()
        else:
            super().keyPressEvent(event)

    def _open_folder(self) -> None:
        path = self._requested_path = self.path.currentText()
        self.show_read_error(InvalidInput(_("Reading the permissions…")))
        self._query.start(
            lambda manager, job: read_permissions(manager.nodes, self._state, self._share, path, job),
            on_done=self.show_folder,
            on_failed=self.show_read_error,
        )

    def show_read_error(self, error: NasError) -> None:
        self._read_error = error
        self.folder = None
        self.acl = None
        offer = _("Windows ACLs need the package python3-samba. Review the plan to install it.")
        self.summary.set_text(offer if isinstance(error, BindingsMissing) else "")
        self.table.update_rows([])
        self._editor.setEnabled(False)
        self.refresh()

    def show_folder(self, folder: Permissions) -> None:
        self.folder = folder
        kind = folder.acl.kind
        path = f"/{folder.path}"
        subfolders = (posixpath.join(path, name) for name in folder.subfolders if name.isprintable())
        typed = self.path.currentText()
        self.path.clear()
        self.path.addItems(list(dict.fromkeys((posixpath.dirname(path), path, *subfolders))))
        self.path.setCurrentIndex(self.path.findText(path))
        if typed != self._requested_path:  # It was typed during the reading, and must not turn into this folder.
            self.path.setEditText(typed)
        self.name.clear()
        self.name.addItems([account.samba_name for account in (*smb_groups(self._state), *smb_users(self._state))])
        self.name.addItems([name for trustee, name in SPECIAL_NAMES[kind].items() if trustee != MASK])
        self.name.setCurrentIndex(-1)
        self.level.clear()
        for level in LEVELS[kind]:
            self.level.addItem(level_labels()[level], level)
        self.level.setCurrentIndex(self.level.findData("read"))
        self.entry_type.setEnabled(kind is AclKind.WINDOWS)
        self.inheritance.setVisible(kind is AclKind.WINDOWS and bool(folder.path))
        self.owner_button.setVisible(kind is AclKind.POSIX)
        self.fields["mode"].setVisible(kind is AclKind.POSIX)
        self.recursive.setChecked(False)
        self._editor.setEnabled(folder.is_folder)
        self._show_acl(folder.acl)

    def _show_acl(self, acl: Acl) -> None:
        assert self.folder is not None
        self.acl = acl
        rows = acl_rows(acl, self.folder.names, is_folder=self.folder.is_folder)
        self.table.update_rows(build_rows(acl_columns(), rows, key=lambda item: str(item.position)))
        self.summary.set_text(summary_text(acl, self.folder.names))
        self.name_field.set_error_text("")
        self.inheritance.setChecked(not acl.control & PROTECTED)
        if acl.kind is AclKind.POSIX:
            self.mode.setText(f"{acl.mode:04o}")
        self.refresh()

    def _show_selected_entry(self) -> None:
        selected = self.table.current_item(AclRow)
        if selected is None or self.folder is None:
            return
        entry = selected.entry
        self.name.setEditText(self.folder.names.get(entry.trustee, entry.trustee))
        self.entry_type.setCurrentIndex(int(entry.is_denial))
        self.scope.setCurrentText(scope_text(entry.flags))
        if level := level_of(self.folder.acl.kind, entry.rights):
            self.level.setCurrentIndex(self.level.findData(level))

    def _edit(self, change: Callable[[Acl], Acl]) -> None:
        assert self.acl is not None
        try:
            self._show_acl(change(self.acl))
        except InvalidInput as error:
            self._show_edit_error(error)

    def _reveal_entry(self, trustee: str) -> None:
        """Select the trustee's last entry, which may be out of view. The fields keep what was entered."""
        assert self.acl is not None
        positions = [position for position, entry in enumerate(self.acl.entries) if entry.trustee == trustee]
        if positions:
            with QSignalBlocker(self.table):
                self.table.select_key(str(positions[-1]))

    def _show_edit_error(self, error: NasError) -> None:
        self.name_field.set_error_text(error.message_with_hint)

    def _edit_for_name(self, change: Callable[[Acl, str], Acl]) -> None:
        """Look up the entered name, and then make the change for its trustee."""
        folder = self.folder
        name = self.name.currentText().strip()
        if folder is None or not name:
            self._show_edit_error(InvalidInput(_("Enter the name of a user or group.")))
            return

        def finish(result: dict[str, str] | NasError) -> None:
            self._editor.setEnabled(True)
            self.name.setFocus()
            if isinstance(result, NasError):
                self._show_edit_error(result)
            else:
                self.folder = replace(
                    folder, names={result[name]: with_group_prefix(self._state, folder, name), **folder.names}
                )
                self._edit(lambda acl: change(acl, result[name]))
                self._reveal_entry(result[name])
            self.refresh()

        self._editor.setEnabled(False)
        self.refresh()
        self._query.start(
            lambda manager, job: find_trustees(manager.nodes, self._state, folder, [name], job),
            finish,
            on_failed=finish,
        )

    def _set_entry(self) -> None:
        self._edit_for_name(self._with_entered_entry)

    def _with_entered_entry(self, acl: Acl, trustee: str) -> Acl:
        rights = LEVELS[acl.kind][self.level.currentData()]
        entry = AclEntry(trustee, rights, self.scope.currentData(), is_denial=self.entry_type.currentData())
        return editing.with_entry(acl, entry)

    def _remove_entry(self) -> None:
        if selected := self.table.current_item(AclRow):
            self._edit(partial(editing.without_entries, entries=[selected.entry]))

    def _set_mode(self, text: str) -> None:
        if len(text) == self.mode.maxLength() and set(text) <= set("01234567"):
            self._edit(partial(editing.with_mode, text=text))

    def _set_inheritance(self, enabled: bool) -> None:
        assert self.folder is not None
        self._edit(partial(editing.with_inheritance, parent=self.folder.parent_acl, enabled=enabled))

    def make_plan(self) -> Plan:
        if self.folder is None or self.acl is None:
            if isinstance(self._read_error, BindingsMissing):
                return plan_install_bindings(self._state, self._cluster_name)
            raise self._read_error
        if normalize_path(self.path.currentText(), is_whole_volume=False) != self.folder.path:
            raise InvalidInput(_("Open the folder to see its permissions."))
        if self.folder.is_folder and not self._editor.isEnabled():
            raise InvalidInput(_("Looking up the name…"))
        if self.acl.kind is AclKind.POSIX and self.mode.text() != f"{self.acl.mode:04o}":
            raise InvalidInput(_("Enter four octal digits, such as 2770."), field="mode")
        if self._is_reading_snapshots and self.takes_snapshot.isChecked():
            raise InvalidInput(_("Loading snapshots…"))
        return plan_set_permissions(
            self._state,
            self.folder,
            self.acl,
            self._cluster_name,
            recursive=self.recursive.isChecked(),
            opens_narrower=self.opens_narrower.isChecked(),
            takes_snapshot=self.takes_snapshot.isChecked(),
            snapshots=self._snapshots if self.takes_snapshot.isChecked() else None,
        )


class EffectiveAccessDialog(DialogFrame):
    def __init__(self, context: ShareDialogContext, name: str) -> None:
        title = _("Effective access in {name}").format(name=name)
        description = _("Calculated from the share's settings, the ACLs and the user's groups. Nothing is changed.")
        super().__init__(title, description, context.profile, QSize(760, 560), parent=context.parent)
        self._state = context.state
        self._share = name
        self._query = LatestQuery(context.reader, self)
        self.user = _editable_combo()
        self.user.addItems([account.name for account in smb_users(context.state)])
        self.path = QLineEdit(placeholderText="/")
        self.check_button = button(_("Show access"), "primary", "search", on_click=self._check)
        self.check_button.setDefault(True)
        self.results = col(gap=10)
        self.user.editTextChanged.connect(self._clear)
        self.path.textChanged.connect(self._clear)
        user_field = Field(_("User"), self.user)
        add_domain_search(user_field, context, self.user.setEditText, with_groups=False)
        fields = as_widget(side_by_side(user_field, Field(_("Folder or file"), self.path)))
        body = col(fields, stretched(col(self.results, FLEXIBLE_SPACE)), gap=16, margins=(24, 16, 24, 16))
        close_button = button(_("Close"), on_click=self.reject)
        footer = row(FLEXIBLE_SPACE, close_button, self.check_button, gap=8, margins=(24, 12, 24, 12))
        self.set_body_and_footer(body, footer)

    def _clear(self) -> None:
        self._query.cancel()
        clear_layout(self.results)

    def _check(self) -> None:
        user = self.user.currentText().strip()
        path = self.path.text()
        self._clear()
        self._add_note(_("Reading the permissions…"))
        self._query.start(
            lambda manager, job: read_effective_access(
                manager.nodes, self._state, job, share_name=self._share, user=user, path=path
            ),
            on_done=self.show_access,
            on_failed=self._show_error,
        )

    def show_access(self, access: EffectiveAccess) -> None:
        clear_layout(self.results)
        for operation, decision in access.decisions.items():
            severity = Severity.OK if decision.is_allowed else Severity.WARN
            title = decision_title(operation, decision)
            self.results.addWidget(message_row(severity, title, printable(decision.reason)))
        for note in (_("Groups: {names}").format(names=", ".join(access.groups)), *access.notes):
            self._add_note(printable(note))

    def _add_note(self, text: str) -> None:
        self.results.addWidget(Label(text, "body", "text_secondary", wrap=True))

    def _show_error(self, error: NasError) -> None:
        clear_layout(self.results)
        self.results.addWidget(message_row(Severity.CRITICAL, str(error), error.hint))
