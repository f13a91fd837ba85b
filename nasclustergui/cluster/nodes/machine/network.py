"""The Network tab: interfaces, bonds and MTU mismatches."""

from collections.abc import Mapping

from nasclustergui.cluster.nodes.machine.health import machine_facts_by_node
from nasclustergui.cluster.nodes.machine.widgets import TableWithNote, as_stale, number_cell
from nasclustergui.core.i18n import _
from nasclustergui.core.units import DASH, NBSP, format_count, format_decimal
from nasclustergui.machines.details.model import Bond, MachineDetails, MachineFacts, NetworkInterface
from nasclustergui.machines.details.network import mtu_differences
from nasclustergui.machines.model import NodeState
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.columns import STRETCH


class NetworkView(TableWithNote):
    """The table of interfaces. Its note reports MTU mismatches."""

    def __init__(self) -> None:
        link = [(_("Interface"), STRETCH), (_("Status"), 180), (_("Speed"), 100), (_("MTU"), 70), (_("Addresses"), 220)]
        columns = [*link, (_("MAC address"), 160), (_("Errors"), 70), (_("Dropped"), 76)]
        super().__init__(
            columns, right_aligned=(3, 6, 7), hide_below_width={5: 1000, 2: 860}, name=_("Network interfaces")
        )

    def show_reading(self, state: ClusterState, node: NodeState, _reading: MachineDetails, facts: MachineFacts) -> None:
        mismatches = mtu_mismatches(state)
        rows = interface_rows(node.name, facts, mismatches)
        self.tree.update_rows(rows if node.online else list(map(as_stale, rows)))
        self.note.show_message(*_table_note(facts, mismatches))


def mtu_mismatches(state: ClusterState) -> Mapping[str, Mapping[int, tuple[str, ...]]]:
    """Return the networks in which the nodes read so far have different MTUs."""
    return mtu_differences({name: facts.interfaces or () for name, facts in machine_facts_by_node(state).items()})


def mtu_mismatch_text(mismatches: Mapping[str, Mapping[int, tuple[str, ...]]]) -> str:
    """Describe each mismatch and which node has which MTU, or return ""."""
    messages = []
    for network, by_mtu in mismatches.items():
        sides = "; ".join(f"{mtu}: {', '.join(names)}" for mtu, names in sorted(by_mtu.items()))
        text = _("MTU mismatch in {network} ({mtus}): large packets may be dropped.")
        messages.append(text.format(network=network, mtus=sides))
    return " ".join(messages)


def _table_note(facts: MachineFacts, mismatches: Mapping[str, Mapping[int, tuple[str, ...]]]) -> tuple[str, str]:
    if message := mtu_mismatch_text(mismatches):
        return message, "warn"
    if facts.interfaces is None:
        return _("The interfaces could not be listed."), "warn"
    if facts.gateways:
        return _("Default gateway: {gateways}").format(gateways=", ".join(facts.gateways)), "info"
    return "", "info"


def interface_rows(
    node: str, facts: MachineFacts, mismatches: Mapping[str, Mapping[int, tuple[str, ...]]]
) -> list[Row]:
    """Return the top-level interfaces, with the members of a bond or bridge as child rows."""
    bonds = {bond.name: bond for bond in facts.bonds}
    mismatched = {name for by_mtu in mismatches.values() for names in by_mtu.values() for name in names}
    interfaces = facts.interfaces or ()
    names = {interface.name for interface in interfaces}

    def build_row(interface: NetworkInterface) -> Row:
        children = tuple(build_row(other) for other in interfaces if other.master == interface.name != other.name)
        return _interface_row(interface, children, bonds, f"{node} {interface.name}" in mismatched)

    return [build_row(other) for other in interfaces if other.master not in names]


def _interface_row(
    interface: NetworkInterface, children: tuple[Row, ...], bonds: Mapping[str, Bond], has_mtu_mismatch: bool
) -> Row:
    bond = bonds.get(interface.name)
    secondary_text = (bond.mode if bond else "") or interface.kind or interface.driver
    cells = (
        Cell(interface.name, CellKind.NAME, "network", secondary_text, bold=True),
        _status_cell(interface, bond, bonds),
        Cell(speed_text(interface)),
        Cell(
            DASH if interface.mtu is None else str(interface.mtu),
            CellKind.NUMBER,
            color_role="warn" if has_mtu_mismatch else "",
        ),
        Cell(", ".join(interface.addresses) or DASH, CellKind.MONO, tip="\n".join(interface.addresses)),
        Cell(interface.mac or DASH, CellKind.MONO),
        number_cell(format_count(interface.errors), bool(interface.errors)),
        number_cell(format_count(interface.dropped)),
    )
    return Row(f"interface/{interface.name}", cells, children, initially_expanded=True)


def _status_cell(interface: NetworkInterface, bond: Bond | None, bonds: Mapping[str, Bond]) -> Cell:
    state = "ok" if interface.up else "stopped"
    secondary_text = ""
    if interface.up is False and (interface.addresses or interface.master):
        state = "warn"  # it is configured, so it should be up
    if interface.up is None:
        state = "unknown"
    if bond is not None:
        down = [name for name, link in bond.slaves.items() if link != "up"]
        secondary_text = _("{names} down").format(names=", ".join(down)) if down else bond.active_slave
        state = "warn" if down and interface.up else state
    master = bonds.get(interface.master)
    if master is not None and master.slaves.get(interface.name, "up") != "up":
        state = "warn"
    return Cell(link_status_label(interface), CellKind.STATE, secondary_text=secondary_text, state=state)


def link_status_label(interface: NetworkInterface) -> str:
    if interface.up is None:
        return _("Unknown")
    if interface.up:
        return _("Up")
    return _("No carrier") if interface.carrier is False else _("Down")


def speed_text(interface: NetworkInterface) -> str:
    """Format the link speed, such as "10 Gbit/s", and mention half duplex."""
    if interface.speed_mbps is None or interface.up is False:
        return DASH
    text = f"{interface.speed_mbps}{NBSP}Mbit/s"
    if interface.speed_mbps >= 1000:
        text = (
            format_decimal(interface.speed_mbps / 1000, 0 if interface.speed_mbps % 1000 == 0 else 1) + NBSP + "Gbit/s"
        )
    return _("{speed}, half duplex").format(speed=text) if interface.duplex == "half" else text
