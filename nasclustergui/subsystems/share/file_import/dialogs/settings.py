"""The tab with the source and the settings of an import."""

from PySide6.QtWidgets import QCheckBox, QLineEdit, QSpinBox, QWidget

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.secret import Secret
from nasclustergui.local.files import read_credential_file
from nasclustergui.subsystems.share.file_import.model import (
    DEFAULT_ENCODING,
    REQUIRED_CREDENTIALS,
    SYSTEM_FOLDERS,
    FileImport,
    ImportCredential,
    ImportCredentials,
    ImportPermissions,
    ImportSource,
    ImportSourceKind,
    ImportSpec,
)
from nasclustergui.subsystems.share.file_import.texts import permissions_label
from nasclustergui.subsystems.share.file_import.validation import (
    address_without_smb_user,
    parse_source,
    suggested_permissions,
)
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.widgets.list_fields import LinesEdit, PathField
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Field, as_widget, col, combo, side_by_side
from nasclustergui.ui.widgets.password_fields import password_edit
from nasclustergui.ui.widgets.scrolling import FormScrollArea

_SOURCE_CAUSES = ("source-unreachable", "source-dialect", "source-not-found", "source-lacks-program", "source-empty")


class ImportSettingsFields:
    """Adds its fields to a form, which shows `widget`."""

    def __init__(self, form: FormDialog, share: SmbShare) -> None:
        self._fields = form.fields
        self._share = share
        self.source = QLineEdit(placeholderText=_("\\\\server\\share"))
        self.user = QLineEdit()
        self.password = password_edit()
        self.node = combo(((_("Automatic"), ""), *((name, name) for name in share.nodes)))
        self.folder = QLineEdit(placeholderText="/")
        choices = ((permissions_label(choice), choice.value) for choice in ImportPermissions)
        self.permissions = combo(((_("Automatic"), ""), *choices))
        self.excludes = LinesEdit(rows=2)
        self.skips_system_folders = QCheckBox(_("Leave out snapshots, recycle bins and indexes"))
        self.skips_system_folders.setChecked(True)
        self.skips_system_folders.setToolTip(_("Leaves out {names}").format(names=", ".join(SYSTEM_FOLDERS)))
        form.revalidate_on_change(self.skips_system_folders)
        self.allows_wider_access = QCheckBox(_("Allow wider access than at the source"))
        self.allows_wider_access.setToolTip(
            _("Files and folders that are private at the source become as open as the folder that receives them.")
        )
        form.revalidate_on_change(self.allows_wider_access)
        self.encoding = QLineEdit(DEFAULT_ENCODING)
        self.limit = QSpinBox(maximum=2**31 - 1, singleStep=1024, suffix=" KiB/s")
        self.limit.setSpecialValueText(_("No limit"))
        titles = {ImportCredential.SSH_KEY: _("Private SSH key"), ImportCredential.KNOWN_HOSTS: _("known_hosts file")}
        self.files = {name: PathField(title, title) for name, title in titles.items()}
        for name, field in self.files.items():
            form.fields[name] = field
            form.revalidate_on_change(field.edit)
        self.widget = self._build(form)

    def _build(self, form: FormDialog) -> QWidget:
        examples = _("A share or one of its folders, ssh://root@HOST/PATH, or a path on a node")
        source = form.add_field("source", _("Source"), self.source, examples)
        user = form.add_field(
            "user", _("User"), self.user, _("NAME, DOMAIN\\NAME or NAME@DOMAIN, who can read everything")
        )
        password = form.add_field(ImportCredential.PASSWORD, _("Password for the source"), self.password)
        folder = form.add_field("folder", _("Folder in the share"), self.folder)
        permissions = form.add_field("permissions", _("Permissions"), self.permissions)
        node = form.add_field("node", _("Node"), self.node)
        limit = form.add_field("limit", _("Bandwidth limit"), self.limit)
        encoding = form.add_field("encoding", _("Encoding of old names"), self.encoding)
        excludes = form.add_field("exclude", _("Other names to leave out, one pattern per line"), self.excludes)
        layout = col(
            source,
            side_by_side(*self.files.values()),
            side_by_side(user, password),
            side_by_side(folder, permissions),
            side_by_side(node, limit, encoding),
            self.allows_wider_access,
            self.skips_system_folders,
            excludes,
            FLEXIBLE_SPACE,
            gap=12,
        )
        return FormScrollArea(as_widget(layout))

    def show_import(self, item: FileImport) -> None:
        spec = item.settings
        self.source.setText(address_without_smb_user(spec.source))
        self.user.setText(spec.source.user if spec.source.kind is ImportSourceKind.SMB else "")
        self.node.setCurrentIndex(self.node.findData(item.node))
        self.node.setEnabled(False)
        self.folder.setText(spec.folder)
        self.permissions.setCurrentIndex(self.permissions.findData(spec.permissions.value))
        skipped = SYSTEM_FOLDERS if set(SYSTEM_FOLDERS).issubset(spec.excludes) else ()
        self.skips_system_folders.setChecked(bool(skipped))
        self.excludes.set_lines(pattern for pattern in spec.excludes if pattern not in skipped)
        self.allows_wider_access.setChecked(spec.allows_wider_access)
        self.encoding.setText(spec.encoding)
        self.limit.setValue(min(spec.limit_kib, self.limit.maximum()))
        self._clear_credentials(placeholder=_("Unchanged"))

    def begin_another(self) -> None:
        """Keep the entries that a further import from the same server is likely to share."""
        self.node.setEnabled(True)
        self._clear_credentials(placeholder="")

    def _clear_credentials(self, placeholder: str) -> None:
        for edit in (self.password, *(field.edit for field in self.files.values())):
            edit.clear()
            edit.setPlaceholderText(placeholder)

    def adapt_to_source(self) -> None:
        """Show the fields that the source needs, and name the default for its permissions."""
        try:
            source = parse_source(self.source.text())
        except InvalidInput:
            source = ImportSource(
                ImportSourceKind.SSH if self.source.text().startswith("ssh") else ImportSourceKind.SMB, ""
            )
        for name in ImportCredential:
            self._fields[name].setVisible(name in REQUIRED_CREDENTIALS[source.kind])
        self._fields["user"].setVisible(source.kind is ImportSourceKind.SMB and not source.user)
        default = permissions_label(suggested_permissions(self._share, source))
        self.permissions.setItemText(0, _("{choice} (default)").format(choice=default))

    def login_entries(self) -> list[str]:
        """Return the entries on which it depends whether the source can be opened."""
        edits = (self.source, self.user, self.password, *(field.edit for field in self.files.values()))
        return [self.node.currentData(), *(edit.text() for edit in edits)]

    def field_of_cause(self, cause: str) -> Field | None:
        """Return the field in which such a failure is corrected."""
        names = {
            "source-denied": (ImportCredential.PASSWORD, ImportCredential.SSH_KEY),
            "source-untrusted": (ImportCredential.KNOWN_HOSTS,),
            "source-forbidden": ("user", "source"),
            **dict.fromkeys(_SOURCE_CAUSES, ("source",)),
        }.get(cause, ())
        return next((self._fields[name] for name in names if not self._fields[name].isHidden()), None)

    def spec(self) -> ImportSpec:
        """Raises InvalidInput."""
        source = parse_source(self.source.text(), self.user.text())
        skipped = SYSTEM_FOLDERS if self.skips_system_folders.isChecked() else ()
        return ImportSpec(
            share=self._share.name,
            source=source,
            permissions=ImportPermissions(self.permissions.currentData() or suggested_permissions(self._share, source)),
            folder=self.folder.text().strip(),
            excludes=tuple(dict.fromkeys((*self.excludes.lines(), *skipped))),
            encoding=self.encoding.text().strip(),
            limit_kib=self.limit.value(),
            allows_wider_access=self.allows_wider_access.isChecked(),
        )

    def credentials(self, kind: ImportSourceKind) -> ImportCredentials:
        """Return what has been entered. Raises InvalidInput."""
        if kind is ImportSourceKind.SMB and self.password.text():
            return {ImportCredential.PASSWORD: Secret(self.password.text())}
        paths = {name: field.edit.text() for name, field in self.files.items() if name in REQUIRED_CREDENTIALS[kind]}
        return {name: read_credential_file(path, field=name) for name, path in paths.items() if path}
