"""The tab with the settings of an import."""

from __future__ import annotations

from PySide6.QtWidgets import QLineEdit, QSpinBox, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.secret import Secret
from nasclustergui.local.files import read_credential_file
from nasclustergui.subsystems.share.file_import.model import (
    DEFAULT_ENCODING,
    REQUIRED_CREDENTIALS,
    FileImport,
    ImportCredential,
    ImportCredentials,
    ImportPermissions,
    ImportSourceKind,
    ImportSpec,
)
from nasclustergui.subsystems.share.file_import.texts import permissions_label
from nasclustergui.subsystems.share.file_import.validation import (
    SOURCE_FORMS,
    default_permissions,
    parse_source,
    source_address,
)
from nasclustergui.subsystems.share.model import SmbShare
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.widgets.list_fields import LinesEdit, PathField
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, as_widget, col, combo, side_by_side
from nasclustergui.ui.widgets.password_fields import password_edit


class ImportSettingsFields:
    """Adds its fields to a form, which shows `widget`."""

    def __init__(self, form: FormDialog, share: SmbShare) -> None:
        self._fields = form.fields
        self._share = share
        self.source = QLineEdit()
        self.password = password_edit()
        self.node = combo(((_("Automatic"), ""), *((name, name) for name in share.nodes)))
        self.folder = QLineEdit(placeholderText="/")
        choices = ((permissions_label(choice), choice.value) for choice in ImportPermissions)
        self.permissions = combo(((_("Automatic"), ""), *choices))
        self.excludes = LinesEdit(rows=2)
        self.encoding = QLineEdit(DEFAULT_ENCODING)
        self.limit = QSpinBox(maximum=2**31 - 1, singleStep=1024, suffix=" KiB/s")
        self.limit.setSpecialValueText(_("No limit"))
        titles = {ImportCredential.SSH_KEY: _("Private SSH key"), ImportCredential.KNOWN_HOSTS: _("known_hosts file")}
        self.files = {name: PathField(title, title) for name, title in titles.items()}
        for name, field in self.files.items():
            form.fields[name] = field
            form.revalidate_on_change(field.edit)
        self.widget = self._build(form)
        self.show_fields_of_kind(ImportSourceKind.SSH)

    def _build(self, form: FormDialog) -> QWidget:
        examples = _("For example {example}").format(example=SOURCE_FORMS)
        source = form.add_field("source", _("Source"), self.source, examples)
        password = form.add_field(ImportCredential.PASSWORD, _("Password for the source"), self.password)
        folder = form.add_field("folder", _("Folder in the share"), self.folder)
        permissions = form.add_field("permissions", _("Permissions"), self.permissions)
        node = form.add_field("node", _("Node"), self.node)
        limit = form.add_field("limit", _("Bandwidth limit"), self.limit)
        encoding = form.add_field("encoding", _("Encoding of old names"), self.encoding)
        excludes = form.add_field("exclude", _("Names to leave out, one pattern per line"), self.excludes)
        layout = col(
            source,
            side_by_side(*self.files.values()),
            password,
            side_by_side(folder, permissions),
            side_by_side(node, limit, encoding),
            excludes,
            FLEXIBLE_SPACE,
            gap=12,
        )
        return as_widget(layout)

    def show_import(self, item: FileImport) -> None:
        spec = item.settings
        self.source.setText(source_address(spec.source))
        self.node.setCurrentIndex(self.node.findData(item.node))
        self.node.setEnabled(False)
        self.folder.setText(spec.folder)
        self.permissions.setCurrentIndex(self.permissions.findData(spec.permissions.value))
        self.excludes.set_lines(spec.excludes)
        self.encoding.setText(spec.encoding)
        self.limit.setValue(min(spec.limit_kib, self.limit.maximum()))
        for edit in (self.password, *(field.edit for field in self.files.values())):
            edit.setPlaceholderText(_("Unchanged"))
        self.show_fields_of_kind(spec.source.kind)

    def show_fields_of_kind(self, kind: ImportSourceKind) -> None:
        for name in ImportCredential:
            self._fields[name].setVisible(name in REQUIRED_CREDENTIALS[kind])

    def spec(self) -> ImportSpec:
        """Raises InvalidInput."""
        source = parse_source(self.source.text())
        return ImportSpec(
            share=self._share.name,
            source=source,
            permissions=ImportPermissions(self.permissions.currentData() or default_permissions(self._share, source)),
            folder=self.folder.text().strip(),
            excludes=self.excludes.lines(),
            encoding=self.encoding.text().strip(),
            limit_kib=self.limit.value(),
        )

    def credentials(self, kind: ImportSourceKind) -> ImportCredentials:
        """Return what has been entered. Raises InvalidInput."""
        if kind is ImportSourceKind.SMB and self.password.text():
            return {ImportCredential.PASSWORD: Secret(self.password.text())}
        paths = {name: field.edit.text() for name, field in self.files.items() if name in REQUIRED_CREDENTIALS[kind]}
        return {name: read_credential_file(path, field=name) for name, path in paths.items() if path}
