"""The dialog that creates or edits a virtual IP."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QLineEdit, QSpinBox, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.balancer.model import BalancerState
from nasclustergui.subsystems.balancer.presets import free_router_id
from nasclustergui.subsystems.balancer.specs import VirtualIpSpec
from nasclustergui.subsystems.balancer.vrrp_plans import plan_set_vip, read_vip_spec
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Field, Label, col, combo, row, side_by_side


class VirtualIpDialog(FormDialog):
    """Edit the virtual IP called `name`, or create one if `name` is ""."""

    def __init__(self, state: BalancerState, profile: Profile, parent: QWidget, name: str = "") -> None:
        title = _("Edit virtual IP {name}").format(name=name) if name else _("Create virtual IP")
        description = _("keepalived moves the address to another node if the one that holds it fails.")
        super().__init__(title=title, description=description, profile=profile, size=QSize(640, 0), parent=parent)
        self._state = state
        router_id = free_router_id(state)
        spec = (
            read_vip_spec(state, name)
            if name
            else VirtualIpSpec(f"VI_{router_id}", address="", router_id=router_id, nodes=profile.balancers)
        )
        self.name = QLineEdit(spec.name)
        self.address = QLineEdit(spec.address)
        self.interface = QLineEdit()
        self.name.setReadOnly(bool(name))
        self.address.setPlaceholderText("10.0.0.100/24")
        self.router_id = QSpinBox(minimum=1, maximum=255, value=spec.router_id)
        self.nodes = {node: QCheckBox(node) for node in dict.fromkeys((*spec.nodes, *profile.balancers))}
        for node, check in self.nodes.items():
            check.setChecked(node in spec.nodes)
        self.preferred = combo((node, node) for node in self.nodes)
        self._build_layout()

    def _build_layout(self) -> None:
        fields = (
            self.add_field("address", _("Address"), self.address, _("A free IP, with prefix length")),
            self.add_field("interface", _("Interface"), self.interface, _("Empty: detect from the address")),
            self.add_field("name", _("Name"), self.name),
            self.add_field("router_id", _("Router ID"), self.router_id, _("VRRP router ID, unique in the network")),
        )
        node_choices = col(
            Label(_("Eligible nodes"), "label", "text_secondary"),
            row(*self.nodes.values(), FLEXIBLE_SPACE, gap=16),
            gap=6,
        )
        self.revalidate_on_change(self.preferred, *self.nodes.values())
        self.build_layout(
            side_by_side(*fields[:2]),
            side_by_side(*fields[2:]),
            node_choices,
            Field(_("Preferred node"), self.preferred),
        )
        self.address.setFocus()

    def make_plan(self) -> Plan:
        return plan_set_vip(self._state, self.spec(), self._cluster_name)

    def spec(self) -> VirtualIpSpec:
        """Return the form's spec, with the preferred node first and the others in their previous order."""
        selected = [node for node, check in self.nodes.items() if check.isChecked()]
        nodes = tuple(sorted(selected, key=lambda node: node != self.preferred.currentData()))
        interface = self.interface.text().strip()
        links = dict.fromkeys(nodes, interface) if interface else {}
        return VirtualIpSpec(
            name=self.name.text().strip(),
            address=self.address.text().strip(),
            router_id=self.router_id.value(),
            nodes=nodes,
            interface_by_node=links,
        )
