"""The form that registers a service."""

from collections.abc import Sequence

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QLineEdit, QSpinBox, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.core.services import (
    MAX_CHECK_SECONDS,
    MAX_PORT,
    SERVICE_PRESETS,
    CheckDefinition,
    CheckProtocol,
    ServiceDefinition,
    split_tags,
)
from nasclustergui.ui.plans.form import PlanForm
from nasclustergui.ui.widgets.check_box_grid import check_box_grid
from nasclustergui.ui.widgets.fields import combo, side_by_side


class ServiceRegistrationForm(PlanForm):
    """A subclass for each store implements `make_plan` with `definition`, `selected_nodes` and `replace_existing`.

    The constructor calls `make_plan`, so a subclass sets its own attributes first.
    """

    def __init__(self, description: str, profile: Profile, nodes: Sequence[str], parent: QWidget) -> None:
        super().__init__(_("Register a service"), description, profile, QSize(760, 560), parent=parent)
        self.preset = combo([(_("Custom"), ""), (_("Web UI"), "web"), ("API", "api"), ("SMB", "smb"), ("NFS", "nfs")])
        self.name = QLineEdit()
        self.port = QSpinBox(minimum=1, maximum=MAX_PORT, value=80)
        self.address = QLineEdit(placeholderText=_("Each node's address"))
        self.instance_id = QLineEdit(placeholderText=_("Same as the name"))
        self.tags = QLineEdit(placeholderText=_("Separated by commas"))
        self.protocol = combo([*((protocol.name, protocol.value) for protocol in CheckProtocol), (_("No check"), "")])
        self.path = QLineEdit(CheckDefinition.path)
        self.interval = _seconds_box(CheckDefinition.interval_seconds)
        self.timeout = _seconds_box(CheckDefinition.timeout_seconds)
        self.tls_skip_verify = QCheckBox(_("Accept any certificate"))
        self.replace_existing = QCheckBox(_("Replace existing registrations and their checks"))
        self.nodes = {node: QCheckBox(node) for node in nodes}
        for check_box in self.nodes.values():
            check_box.setChecked(True)
        self.preset.currentIndexChanged.connect(self._apply_preset)
        self.revalidate_on_change(self.tls_skip_verify, self.replace_existing, *self.nodes.values())
        self._lay_out()

    def _lay_out(self) -> None:
        self.build_form(
            side_by_side(
                self.add_field("preset", _("Preset"), self.preset),
                self.add_field("name", _("Name"), self.name),
                self.add_field("port", _("Port"), self.port),
            ),
            side_by_side(
                self.add_field("address", _("Address"), self.address),
                self.add_field("id", _("Instance ID"), self.instance_id),
                self.add_field("tags", _("Tags"), self.tags),
            ),
            side_by_side(
                self.add_field("check", _("Health check"), self.protocol),
                self.add_field("path", _("Path"), self.path),
                self.add_field("interval", _("Interval"), self.interval),
                self.add_field("timeout", _("Timeout"), self.timeout),
            ),
            self.tls_skip_verify,
            self.add_field("nodes", _("Nodes"), check_box_grid(self.nodes.values())),
            self.replace_existing,
        )

    def definition(self) -> ServiceDefinition:
        return ServiceDefinition(
            name=self.name.text().strip(),
            port=self.port.value(),
            address=self.address.text().strip(),
            tags=split_tags(self.tags.text()),
            check=self._check(),
            custom_id=self.instance_id.text().strip(),
        )

    def selected_nodes(self) -> tuple[str, ...]:
        return tuple(node for node, check_box in self.nodes.items() if check_box.isChecked())

    def refresh(self) -> None:
        protocol = self.protocol.currentData()
        self.path.setEnabled(protocol in (CheckProtocol.HTTP, CheckProtocol.HTTPS))
        self.interval.setEnabled(bool(protocol))
        self.timeout.setEnabled(bool(protocol))
        self.tls_skip_verify.setVisible(protocol == CheckProtocol.HTTPS)
        super().refresh()

    def _check(self) -> CheckDefinition | None:
        if not self.protocol.currentData():
            return None
        return CheckDefinition(
            protocol=CheckProtocol(self.protocol.currentData()),
            path=self.path.text().strip(),
            interval_seconds=self.interval.value(),
            timeout_seconds=self.timeout.value(),
            tls_skip_verify=self.tls_skip_verify.isChecked(),
        )

    def _apply_preset(self) -> None:
        preset = SERVICE_PRESETS.get(self.preset.currentData())
        if preset is None or preset.check is None:
            return
        self.name.setText(preset.name)
        self.port.setValue(preset.port)
        self.tags.setText(", ".join(preset.tags))
        self.protocol.setCurrentIndex(self.protocol.findData(preset.check.protocol.value))
        self.path.setText(preset.check.path)


def _seconds_box(seconds: int) -> QSpinBox:
    return QSpinBox(minimum=1, maximum=MAX_CHECK_SECONDS, value=seconds, suffix=" s")
