"""Each machine's role, rack and address. An office sees this step only on request."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import replace

from PySide6.QtWidgets import QGridLayout, QLineEdit

from nasclustergui.cluster.nodes.rows import role_title
from nasclustergui.cluster.setup.checks.model import MachineSurvey
from nasclustergui.cluster.setup.checks.system import describe_hardware
from nasclustergui.cluster.setup.description import ClusterDescription, MachineDescription
from nasclustergui.cluster.setup.description_validation import machine_errors, role_errors
from nasclustergui.cluster.setup.workflow import SetupInspection
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.profile import NodeRole
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Banner,
    Label,
    Panel,
    as_widget,
    clear_layout,
    col,
    combo,
)
from nasclustergui.window.setup_wizard.step import WizardStep


class RoleEditors:
    """The editors of one machine."""

    def __init__(self, machine: MachineDescription, survey: MachineSurvey) -> None:
        self.role = combo(((role_title(role), role) for role in NodeRole), f"{machine.name}: {_('Role')}")
        self.role.setCurrentIndex(self.role.findData(machine.role))
        self.rack = QLineEdit(machine.rack)
        self.rack.setAccessibleName(f"{machine.name}: {_('Rack')}")
        self._default_address = "" if machine.address else survey.address
        addresses = {survey.address: survey.address}
        addresses |= {address.ip: f"{address.ip} ({address.interface})" for address in survey.interfaces}
        self.address = combo(((text, ip) for ip, text in addresses.items()), f"{machine.name}: {_('Address')}")
        self.address.setCurrentIndex(max(0, self.address.findData(machine.address)))

    def apply_to(self, machine: MachineDescription) -> MachineDescription:
        role = NodeRole(self.role.currentData())
        address = self.address.currentData()
        return replace(
            machine,
            role=role,
            rack=self.rack.text().strip(),
            address="" if address == self._default_address else address,
            disks=() if role is NodeRole.COMPUTE_ONLY else machine.disks,
        )


class RolesStep(WizardStep):
    def __init__(self) -> None:
        super().__init__(_("Roles"))
        self.editors: dict[str, RoleEditors] = {}
        self._grid = QGridLayout()
        self._grid.setContentsMargins(14, 12, 14, 12)
        self._grid.setHorizontalSpacing(14)
        self.tolerance = Banner(DisplayState.INFO, title="")
        introduction = _(
            "Managers run etcd, store data and run containers. Workers store data and run containers. "
            "Edge nodes only run containers. 3 managers and 2 workers are recommended."
        )
        self.build_layout(introduction, Panel(self._grid), self.tolerance, FLEXIBLE_SPACE)

    def on_enter(self, description: ClusterDescription, inspection: SetupInspection) -> None:
        surveys = inspection.report.machines
        clear_layout(self._grid)
        for column, title in enumerate((_("Machine"), _("Role"), _("Rack"), _("Address"))):
            self._grid.addWidget(Label(title, "label", "text_secondary"), 0, column)
            self._grid.setColumnStretch(column, 1)
        self.editors = {machine.name: RoleEditors(machine, surveys[machine.name]) for machine in description.machines}
        for row, (name, editors) in enumerate(self.editors.items(), 1):
            hardware = Label(describe_hardware(surveys[name]), "caption", "text_muted", wrap=True)
            heading = as_widget(col(Label(name, "strong"), hardware, gap=0))
            for column, widget in enumerate((heading, editors.role, editors.rack, editors.address)):
                self._grid.addWidget(widget, row, column)
            editors.role.currentIndexChanged.connect(self.edited)
            editors.rack.textChanged.connect(self.edited)

    def apply_to(self, description: ClusterDescription) -> ClusterDescription:
        machines = tuple(self.editors[machine.name].apply_to(machine) for machine in description.machines)
        return replace(description, machines=machines)

    def validate(self, description: ClusterDescription) -> Sequence[InvalidInput]:
        errors = [*role_errors(description), *machine_errors(description)]
        if errors:
            self.tolerance.set_message(DisplayState.CRITICAL, str(errors[0]), errors[0].hint)
        else:
            self._show_tolerance(description)
        return errors

    def _show_tolerance(self, description: ClusterDescription) -> None:
        managers = description.managers
        tolerated = (len(managers) - 1) // 2
        title = ngettext(
            "etcd survives the failure of {n} manager", "etcd survives the failure of {n} managers", tolerated
        )
        racks = Counter(manager.rack for manager in managers)
        rack, count = racks.most_common(1)[0]
        state = DisplayState.OK
        if rack and count > tolerated:
            state = DisplayState.WARNING
            text = _("etcd does not survive the failure of rack {rack}. Spread the managers over 3 racks if you can.")
        elif "" in racks:
            text = _("Enter racks, so that GlusterFS can place the copies of your data in different ones.")
        else:
            text = _("etcd also survives the failure of any one rack.")
        self.tolerance.set_message(state, title.format(n=tolerated), text.format(rack=rack))
