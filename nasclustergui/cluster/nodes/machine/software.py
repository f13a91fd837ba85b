"""The Software tab: this node's updates, pending restarts and clock, and the versions on all nodes."""

from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.nodes.machine import status_text
from nasclustergui.cluster.nodes.machine.health import clock_offsets_by_node, machine_facts_by_node
from nasclustergui.cluster.nodes.machine.widgets import as_stale
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import DASH
from nasclustergui.machines.details.compare import (
    MAX_SKEW_SECONDS,
    VersionComparison,
    clock_skews,
    compare_versions,
    largest_clock_difference,
    newer_kernel,
)
from nasclustergui.machines.details.model import AvailableUpdates, MachineDetails, MachineFacts
from nasclustergui.machines.joining.model import ClockOffset
from nasclustergui.machines.model import NodeState
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.facts import Fact, FactCard
from nasclustergui.ui.widgets.labels import ElidedLabel
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label, Panel, Separator, Tree, col, row, stretched


class SoftwareView(QWidget):
    def __init__(self) -> None:
        super().__init__()
        self.card = FactCard(_("This node"))
        columns = [(_("Program"), 150), (_("This node"), 176), (_("All nodes"), 112), (_("Other versions"), STRETCH)]
        self.tree = Tree(columns, flat=True, accessible_name=_("Versions on all nodes"))
        self._coverage = ElidedLabel("", "caption", "text_muted")
        head = row(
            Label(_("Versions on all nodes"), "label", "text_muted"),
            FLEXIBLE_SPACE,
            self._coverage,
            margins=(14, 10, 14, 6),
        )
        table = Panel(col(head, Separator(), stretched(self.tree), gap=0, margins=(1, 1, 1, 8)))
        self.setLayout(row(stretched(self.card, factor=5), stretched(table, factor=7), gap=12, margins=(12, 12, 12, 4)))

    def show_reading(self, state: ClusterState, node: NodeState, reading: MachineDetails, facts: MachineFacts) -> None:
        self.card.show_facts(software_facts(state, node.name, reading, facts), stale=not node.online)
        known = machine_facts_by_node(state)
        rows = [version_row(item, node.name, len(known)) for item in compare_versions(known)]
        self.tree.update_rows(rows if node.online else list(map(as_stale, rows)))
        n = len(state.nodes.nodes)
        text = ngettext("{known} of {n} node read", "{known} of {n} nodes read", n).format(known=len(known), n=n)
        self._coverage.set_text(text)


def short_version(version: str) -> str:
    """Shorten "Debian GNU/Linux 12 (bookworm)" to fit its column. Other versions are unchanged."""
    return version.replace("GNU/Linux ", "")


def software_facts(state: ClusterState, name: str, reading: MachineDetails, facts: MachineFacts) -> list[Fact]:
    """Return the facts about the node's system, updates, services and clock."""
    software = facts.software
    updates = reading.updates
    pending, pending_state = status_text.updates_text_and_state(updates)
    newer = newer_kernel(software)
    kernel = _("{running} ({newer} is installed)") if newer else "{running}"
    tip = "" if updates is None or not updates.updates else _updates_tooltip(updates)
    return [
        Fact(_("System"), software.os_name),
        Fact(_("Kernel"), kernel.format(running=software.kernel, newer=newer) if software.kernel else ""),
        Fact(_("Reboot"), *status_text.reboot_text_and_state(facts)),
        Fact(_("Updates"), pending, pending_state, tip),
        Fact(_("Package lists"), status_text.package_lists_text(updates)),
        _outdated_services_fact(facts, updates),
        _failed_units_fact(facts),
        *_clock_facts(state, name, reading, facts),
    ]


def _updates_tooltip(updates: AvailableUpdates) -> str:
    """List the pending updates for the tooltip, security updates first."""
    ordered = sorted(updates.updates or (), key=lambda item: (not item.security, item.package))
    lines = [f"{item.package} {item.installed_version} → {item.available_version}" for item in ordered[:30]]
    return "\n".join([*lines, "…"] if len(ordered) > 30 else lines)


def _outdated_services_fact(facts: MachineFacts, updates: AvailableUpdates | None) -> Fact:
    """Return the services that still run a replaced executable. needrestart, if installed, finds more of them."""
    names = [*facts.software.outdated_programs, *((updates.services_to_restart or ()) if updates else ())]
    names = list(dict.fromkeys(name.removesuffix(".service") for name in names))
    if not facts.software.kernel:
        return Fact(_("Outdated processes"), DASH)
    if not names and updates and updates.needrestart_failed:
        return Fact(_("Outdated processes"), _("Unknown: needrestart failed or timed out"), "unknown")
    text = ", ".join(names[:8]) + (" …" if len(names) > 8 else "")
    return Fact(_("Outdated processes"), text or _("None found"), "warn" if names else "", "\n".join(names))


def _failed_units_fact(facts: MachineFacts) -> Fact:
    failed = facts.software.failed_units
    if failed is None:
        return Fact(_("Failed units"), DASH)
    return Fact(_("Failed units"), ", ".join(failed) or _("None"), "warn" if failed else "", "\n".join(failed))


def _clock_facts(state: ClusterState, name: str, reading: MachineDetails, facts: MachineFacts) -> list[Fact]:
    clocks = clock_offsets_by_node(state)
    is_skewed = {skew.name: skew.is_excessive for skew in clock_skews(clocks)} if clocks else {}
    skew = (
        _("{skew} relative to this workstation").format(skew=status_text.clock_offset_text(reading.clock))
        if reading.clock
        else DASH
    )
    tip = _("Estimated from the connection's round-trip time. The true value is within the ± range.")
    own_clock = Fact(_("Clock"), skew, "warn" if is_skewed.get(name) else "", tip)
    time_service = status_text.time_service_text(facts.time_sync) if facts.software.kernel else DASH
    return [
        own_clock,
        _clock_spread_fact(clocks),
        Fact(_("Time service"), time_service, "warn" if facts.time_sync.synchronised is False else ""),
    ]


def _clock_spread_fact(clocks: dict[str, ClockOffset]) -> Fact:
    largest = largest_clock_difference(clocks)
    if largest is None:
        return Fact(_("Between nodes"), DASH)
    seconds, error, ahead, behind = largest
    text = _("At most {seconds} ({ahead} ahead of {behind})")
    text = text.format(seconds=status_text.offset_text(seconds, error).lstrip("+"), ahead=ahead, behind=behind)
    return Fact(_("Between nodes"), text, "warn" if seconds - error > MAX_SKEW_SECONDS else "")


def version_row(item: VersionComparison, node: str, node_count: int) -> Row:
    """Return the row of one program: its version here, whether all nodes agree, and which nodes differ."""
    own_version = next((version for version, nodes in item.nodes_by_version.items() if node in nodes), "")
    others = (
        f"{short_version(version) or _('not installed')}: {', '.join(nodes)}"
        for version, nodes in item.nodes_by_version.items()
        if version != own_version
    )
    elsewhere = " · ".join(others)
    if item.differs:
        agreement = Cell(_("Mismatch"), CellKind.STATE, state=DisplayState.WARNING)
    else:
        installed_count = sum(len(nodes) for version, nodes in item.nodes_by_version.items() if version)
        text = (
            _("Same on all {n}").format(n=node_count)
            if installed_count == node_count
            else _("Same on {count} of {n}").format(count=installed_count, n=node_count)
        )
        agreement = Cell(text, color_role="text_secondary")
    cells = (
        Cell(status_text.program_label(item.name), CellKind.NAME, bold=item.differs),
        Cell(short_version(own_version) or DASH, CellKind.MONO, color_role="" if own_version else "text_muted"),
        agreement,
        Cell(elsewhere, color_role="text_secondary", tip=elsewhere.replace(" · ", "\n")),
    )
    return Row(f"version/{item.name}", cells)
