"""The last step of the connect dialog: the nodes and services that were found, and what they still need."""

from collections.abc import Sequence

from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.discovery.crawl import DiscoveredMachine
from nasclustergui.cluster.discovery.survey import DiscoveryResult
from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.ui.plans.form import message_row
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Badge,
    ElidedLabel,
    Icon,
    Label,
    Panel,
    as_widget,
    col,
    row,
)
from nasclustergui.window.connect.host_keys import UnknownKeyList
from nasclustergui.window.connection_test import failure_result
from nasclustergui.window.host_key_dialog import changed_key_layout

_PANEL_MARGINS = (14, 10, 14, 10)


class ResultStep(QWidget):
    """Shows a discovery result. The machines with `unknown_keys` appear in `key_list`, which is None without any."""

    def __init__(self, result: DiscoveryResult, unknown_keys: Sequence[HostKeyUnknown]) -> None:
        super().__init__()
        self.key_list = UnknownKeyList(unknown_keys) if unknown_keys else None
        machine_rows = [
            _machine_row(machine, result) for machine in result.machines if machine.error not in unknown_keys
        ]
        parts: list[QWidget] = [Panel(col(*machine_rows, gap=10, margins=_PANEL_MARGINS), radius=8)]
        if result.service_notes:
            parts.append(_notes_panel(result.service_notes))
        if self.key_list is not None:
            parts.append(self.key_list)
        self.setLayout(col(*parts, FLEXIBLE_SPACE, gap=12))


def _machine_row(machine: DiscoveredMachine, result: DiscoveryResult) -> QWidget:
    """Build the row of one machine, with its services or the reason why they are unknown."""
    node = machine.node
    if machine.error is None:
        badge = Badge(DisplayState.OK, _("Reachable"))
        services = ", ".join(service.name for service, nodes in result.services() if node.name in nodes)
        text = services or _("No cluster services found")
    else:
        failure = failure_result(machine.name_in_error, machine.error)
        badge = Badge(failure.state, failure.label)
        is_member = node in result.profile.nodes
        outcome = _("The node is added anyway.") if is_member else _("It may be a former member, and is left out.")
        text = join_sentences(failure.text, outcome)
    address = ElidedLabel("" if node.host == node.name else node.host, "caption", "text_muted")
    head = row(Icon("server"), ElidedLabel(node.name, "strong"), address, FLEXIBLE_SPACE, badge)
    layout = col(head, Label(text, "caption", "text_secondary", wrap=True, selectable=True), gap=2)
    if isinstance(machine.error, HostKeyChanged):
        layout.addLayout(changed_key_layout(machine.error))
    return as_widget(layout)


def _notes_panel(notes: Sequence[str]) -> Panel:
    rows = [message_row(Severity.WARN, note, text="", style="body") for note in notes]
    advice = _("You can open the cluster now, and add what is missing later under Cluster → Cluster settings.")
    advice_label = Label(advice, "caption", "text_secondary", wrap=True)
    return Panel(col(*rows, advice_label, margins=_PANEL_MARGINS), fill="inset", radius=8)
