"""The dialog for choosing a service and the nodes to install it on."""

from collections.abc import Collection

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QComboBox, QLineEdit, QWidget

from nasclustergui.cluster.add_service.plans import plan_add_service
from nasclustergui.cluster.add_service.read import read_service_facts
from nasclustergui.cluster.add_service.services import INSTALLERS
from nasclustergui.core.command import LocalFile
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.session.session import Session
from nasclustergui.ui.dialogs.form import ValidatingDialog
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.widgets.list_fields import PathField
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Field, Label, as_widget, col, stretched
from nasclustergui.ui.widgets.scrolling import FormScrollArea

_SIZE = QSize(600, 600)


class InstallServiceDialog(ValidatingDialog):
    """Reads the nodes when it is accepted, and stays open with the reason if no plan is possible."""

    def __init__(
        self, profile: Profile, reader: BackgroundReader[Session], parent: QWidget, *, service: str = "", node: str = ""
    ) -> None:
        about = _("Installs the service on the nodes and opens its ports if a firewall is active.")
        super().__init__(title=_("Install a service"), description=about, profile=profile, size=_SIZE, parent=parent)
        self._cluster_profile = profile
        self._reader = reader
        self._reading: Job | None = None
        self._plan: Plan | None = None
        self.service = QComboBox()
        for key, installer in INSTALLERS.items():
            self.service.addItem(installer.service.title, key)
        self.service.setCurrentIndex(max(0, self.service.findData(service)))
        self._summary = Label("", "caption", "text_secondary", wrap=True)
        self.error = Label("", "body", "critical", wrap=True)
        self.nodes = {entry.name: QCheckBox(entry.name.replace("&", "&&")) for entry in profile.nodes}
        self._node_list = FormScrollArea(as_widget(col(*self.nodes.values(), FLEXIBLE_SPACE, gap=6)))
        self.binary = PathField(_("Binary"), _("Select the binary"), _("From the release, for the nodes' architecture"))
        self.checksum = QLineEdit()
        self._binary_fields = as_widget(col(self.binary, Field(_("SHA-256 checksum"), self.checksum), gap=12))
        self.binary.edit.textChanged.connect(self._on_edited)
        self.checksum.textChanged.connect(self._on_edited)
        heading = Label(_("Nodes"), "strong")
        self.build_layout(
            Field(_("Service"), self.service),
            self._summary,
            self._binary_fields,
            heading,
            stretched(self._node_list),
            self.error,
        )
        self.service.currentIndexChanged.connect(self._on_service_changed)
        for choice in self.nodes.values():
            choice.toggled.connect(self._on_edited)
        self._on_service_changed()
        if node:
            self._select_nodes([node])

    def validation_error(self) -> str:
        if self._reading is not None:
            return _("Checking the nodes…")
        if not self._selected_nodes():
            return _("Select at least one node.")
        return self._cluster_profile.playback_mode_message

    def make_plan(self) -> Plan:
        assert self._plan is not None
        return self._plan

    def accept(self) -> None:
        if self.validation_error():
            return
        service = self.service.currentData()
        nodes = self._selected_nodes()
        entered = LocalFile(self.binary.edit.text().strip(), self.checksum.text())
        binary = entered if INSTALLERS[service].needs_binary else None

        def read_and_plan(session: Session, job: Job) -> Plan:
            return plan_add_service(read_service_facts(session, service, nodes, job, binary))

        self.error.set_text("")
        self._set_reading(self._reader.read(self, read_and_plan, self._on_planned, self._on_failed))

    def reject(self) -> None:
        if self._reading is not None:
            self._reading.cancel()
        super().reject()

    def _on_planned(self, plan: Plan) -> None:
        self._plan = plan
        self._set_reading(None)
        if self.isVisible():
            super().accept()

    def _on_failed(self, error: NasError) -> None:
        self._set_reading(None)
        self.error.set_text(error.message_with_hint)

    def _set_reading(self, job: Job | None) -> None:
        self._reading = job
        self.service.setEnabled(job is None)
        self._binary_fields.setEnabled(job is None)
        self._node_list.setEnabled(job is None)
        self.refresh()

    def _on_service_changed(self) -> None:
        installer = INSTALLERS[self.service.currentData()]
        self._summary.set_text(_(installer.summary))
        self._binary_fields.setVisible(installer.needs_binary)
        self._select_nodes(installer.default_nodes(self._cluster_profile))
        self._on_edited()

    def _on_edited(self) -> None:
        self.error.set_text("")
        self.refresh()

    def _select_nodes(self, names: Collection[str]) -> None:
        for name, choice in self.nodes.items():
            choice.setChecked(name in names)

    def _selected_nodes(self) -> list[str]:
        return [name for name, choice in self.nodes.items() if choice.isChecked()]
