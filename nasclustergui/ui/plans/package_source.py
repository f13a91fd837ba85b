"""The part of a form that selects where Grafana's packages come from."""

from collections.abc import Mapping

from PySide6.QtWidgets import QCheckBox, QLineEdit, QWidget

from nasclustergui.core.home_paths import expand_home
from nasclustergui.core.i18n import _
from nasclustergui.core.package_file import PackageFile
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.widgets.list_fields import PathField
from nasclustergui.ui.widgets.parts import as_widget, col, side_by_side


class PackageSourceFields(QWidget):
    """Asks for the consent to add the repository, or else for a file of each package."""

    def __init__(self, form: FormDialog, files: Mapping[str, PackageFile], *, add_repository: bool) -> None:
        super().__init__()
        self.add_repository = QCheckBox(_("Add Grafana's package repository"))
        self.add_repository.setChecked(add_repository)
        self.upload = QCheckBox(_("Upload from this workstation"))
        self.upload.setToolTip(_("If this is not selected, the path refers to a file on the nodes."))
        self.upload.setChecked(any(file.upload for file in files.values()))
        self.paths: dict[str, QLineEdit] = {}
        self.checksums = {package: QLineEdit(file.sha256) for package, file in files.items()}
        rows = []
        for package, file in files.items():
            title = _("{name}'s .deb file").format(name=package.capitalize())
            path = PathField(title, title)
            path.edit.setText(file.path)
            path.browse_button.setEnabled(self.upload.isChecked())
            self.upload.toggled.connect(path.browse_button.setEnabled)
            self.paths[package] = path.edit
            form.fields[f"{package}-file"] = path
            rows.append(side_by_side(path, form.add_field(f"{package}-sha256", "SHA-256", self.checksums[package])))
        file_fields = as_widget(col(self.upload, *rows, gap=12))
        self.setLayout(col(self.add_repository, file_fields, gap=12))
        file_fields.setHidden(add_repository)
        self.add_repository.toggled.connect(file_fields.setHidden)
        form.revalidate_on_change(self.add_repository, self.upload, *self.paths.values())

    def package_file(self, package: str) -> PackageFile:
        if self.add_repository.isChecked():
            return PackageFile()
        path = self.paths[package].text().strip()
        if self.upload.isChecked():
            path = expand_home(path)
        return PackageFile(path, self.checksums[package].text().strip(), upload=self.upload.isChecked())
