"""The third step: each machine's role, rack and address, and the storage network."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from PySide6.QtWidgets import QComboBox, QGridLayout, QLineEdit

from nasclustergui.cluster.nodes.rows import role_title
from nasclustergui.cluster.setup.checks.failover import check_holder
from nasclustergui.cluster.setup.checks.model import MachineSurvey
from nasclustergui.cluster.setup.checks.system import describe_hardware
from nasclustergui.cluster.setup.description import ClusterDescription, MachineDescription
from nasclustergui.cluster.setup.description_validation import machine_errors, role_errors
from nasclustergui.cluster.setup.workflow import SetupInspection
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.profile import NodeRole
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Banner,
    Field,
    Label,
    Panel,
    as_widget,
    clear_layout,
    col,
    combo,
)
from nasclustergui.window.setup_wizard.step import WizardStep
from nasclustergui.window.setup_wizard.storage_choice import StorageChoice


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
        self.network = QComboBox()
        hint = _("GlusterFS then uses only this network, so the clients that mount volumes need access to it too.")
        network_field = Field(_("Storage network"), self.network, hint)
        self._surveys: Mapping[str, MachineSurvey] = {}
        self.storage = StorageChoice()
        self.storage.gluster.toggled.connect(network_field.setVisible)
        self.storage.gluster.toggled.connect(self.edited)
        introduction = _(
            "Managers run etcd, store data and run containers. Workers store data and run containers. "
            "Edge nodes only run containers. 3 managers and 2 workers are recommended."
        )
        self.build_layout(
            introduction,
            Panel(self._grid),
            self.tolerance,
            self.storage,
            network_field,
            FLEXIBLE_SPACE,
        )

    def on_enter(self, description: ClusterDescription, inspection: SetupInspection) -> None:
        surveys = self._surveys = inspection.report.machines
        self.storage.show_description(description)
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
        self.network.clear()
        self.network.addItem(_("No separate network"), "")
        for network in dict.fromkeys(
            filter(None, (*_further_networks(list(surveys.values())), description.storage.network))
        ):
            self.network.addItem(network, network)
        self.network.setCurrentIndex(self.network.findData(description.storage.network))

    def apply_to(self, description: ClusterDescription) -> ClusterDescription:
        machines = tuple(self.editors[machine.name].apply_to(machine) for machine in description.machines)
        description = self.storage.apply_to(replace(description, machines=machines))
        network = self.network.currentData() if description.uses_gluster else ""
        return replace(description, storage=replace(description.storage, network=network))

    def validate(self, description: ClusterDescription) -> Sequence[InvalidInput]:
        errors = [*role_errors(description), *machine_errors(description)]
        if errors:
            self.tolerance.set_message(DisplayState.CRITICAL, str(errors[0]), errors[0].hint)
        else:
            self._show_tolerance(description)
        obstacles = list(self._holder_errors(description))
        self.storage.show_obstacle(join_sentences(str(obstacles[0]), obstacles[0].hint) if obstacles else "")
        return [*errors, *obstacles]

    def _holder_errors(self, description: ClusterDescription) -> Iterator[InvalidInput]:
        for machine in description.machines:
            for result in check_holder(description, self._surveys[machine.name]):
                yield InvalidInput(f"{machine.name}: {result.text}.", hint=result.remedy)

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
            text = _("Enter racks, so that the copies of your data can be placed in different ones.")
            if not description.uses_gluster:
                text = ""
        else:
            text = _("etcd also survives the failure of any one rack.")
        self.tolerance.set_message(state, title.format(n=tolerated), text.format(rack=rack))


def _further_networks(machines: Sequence[MachineSurvey]) -> list[str]:
    """Return the networks, besides the main one, in which machines have different addresses (unlike docker0)."""
    addresses: dict[str, set[str]] = {}
    for machine in machines:
        for address in machine.interfaces:
            addresses.setdefault(address.network, set()).add(address.ip)
    main = {machine.address for machine in machines}
    return [network for network, ips in addresses.items() if len(ips) > 1 and ips.isdisjoint(main)]
