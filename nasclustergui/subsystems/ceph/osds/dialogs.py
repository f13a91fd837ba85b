"""The dialogs for adding, reweighting and restarting OSDs."""

from collections.abc import Mapping
from functools import partial

from PySide6.QtWidgets import QCheckBox, QSpinBox

from nasclustergui.core import units
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.plan import Plan
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.machines.block_devices.read import read_disk_survey
from nasclustergui.machines.block_devices.text import describe_device
from nasclustergui.subsystems.ceph.form import CephDialogContext, CephForm
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.osds.disk_plans import MIN_OSD_BYTES, check_can_add_osds, plan_add_osds
from nasclustergui.subsystems.ceph.osds.plans import plan_restart_osd, plan_reweight
from nasclustergui.subsystems.ceph.osds.safety import require_osd
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label, as_widget, col
from nasclustergui.ui.widgets.scrolling import FormScrollArea

_DISK_LIST_HEIGHT = 180


def _survey_nodes(manager: CephManager, job: Job) -> Mapping[str, DiskSurvey | NasError]:
    return gather_outcomes({name: partial(read_disk_survey, manager.nodes[name]) for name in manager.nodes}, job)


class AddOsdsDialog(CephForm):
    """Offers the blank disks of all nodes. `disks` has their check boxes, by node and device path."""

    def __init__(self, context: CephDialogContext) -> None:
        check_can_add_osds(context.state)
        description = _("Each OSD takes a whole blank disk of at least {size}.").format(
            size=units.format_size(MIN_OSD_BYTES)
        )
        super().__init__(context, _("Add OSDs"), description)
        self.disks: dict[tuple[str, str], QCheckBox] = {}
        self._surveys: dict[str, DiskSurvey] = {}
        self._status = Label(_("Checking the nodes…"), "body", "text_secondary", wrap=True)
        self._disk_list = col(self._status, gap=6)
        scroll_area = FormScrollArea(as_widget(col(self._disk_list, FLEXIBLE_SPACE)))
        scroll_area.setFixedHeight(_DISK_LIST_HEIGHT)
        self.build_form(scroll_area)
        reading = context.reader.read(
            self, _survey_nodes, self.show_surveys, lambda error: self._status.set_text(error.message_with_hint)
        )
        self.rejected.connect(lambda: reading.cancel())

    def show_surveys(self, surveys: Mapping[str, DiskSurvey | NasError]) -> None:
        self._status.hide()
        for node, survey in surveys.items():
            self._disk_list.addWidget(Label(node, "strong"))
            if isinstance(survey, NasError):
                self._disk_list.addWidget(Label(str(survey), "caption", "critical", wrap=True))
                continue
            self._surveys[node] = survey
            if not survey.blank_devices:
                self._disk_list.addWidget(Label(_("No blank disks"), "caption", "text_secondary"))
            for device in survey.blank_devices:
                choice = QCheckBox(describe_device(device).replace("&", "&&"))
                self.disks[node, device.path] = choice
                self.revalidate_on_change(choice)
                self._disk_list.addWidget(choice)

    def make_plan(self) -> Plan:
        selected: dict[str, list[str]] = {}
        for (node, path), choice in self.disks.items():
            if choice.isChecked():
                selected.setdefault(node, []).append(path)
        surveys = tuple(self._surveys[node] for node in selected)
        return plan_add_osds(self._state, surveys, selected, self._cluster_name)


class ReweightOsdDialog(CephForm):
    def __init__(self, context: CephDialogContext, name: str) -> None:
        osd = require_osd(context.state, name)
        super().__init__(
            context,
            _("Reweight {osd}").format(osd=osd.name),
            _("A lower weight moves part of its data to other OSDs. The CRUSH weight stays the same."),
        )
        self._name = name
        self.percent = QSpinBox(minimum=1, maximum=100, value=round(100 * osd.reweight))
        self.percent.setSuffix(" %")
        self.build_form(self.add_field("weight", _("Weight"), self.percent))

    def make_plan(self) -> Plan:
        return plan_reweight(self._state, self._name, self.percent.value() / 100, self._cluster_name)


class RestartOsdDialog(CephForm):
    def __init__(self, context: CephDialogContext, name: str) -> None:
        osd = require_osd(context.state, name)
        super().__init__(context, _("Restart {osd}").format(osd=osd.name), _("An OSD that is stopped is started."))
        self._name = name
        self.force = QCheckBox(_("Force the restart even if I/O stops"))
        self.revalidate_on_change(self.force)
        self.build_form(self.force)

    def make_plan(self) -> Plan:
        return plan_restart_osd(self._state, self._name, self._cluster_name, force=self.force.isChecked())
