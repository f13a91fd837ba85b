"""The dialog that adds a peer, with the results of the preflight checks."""

from collections.abc import Callable, Sequence
from functools import partial

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QLineEdit, QWidget

from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.gluster.dialogs.base import PlanFactory
from nasclustergui.subsystems.gluster.peers.model import PeerPreflight, PreflightFinding
from nasclustergui.ui.dialogs.form import ValidatingDialog
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    ContentStack,
    Field,
    Label,
    Panel,
    as_widget,
    button,
    clear_layout,
    col,
    row,
    state_icon,
    stretched,
)
from nasclustergui.ui.widgets.scrolling import FormScrollArea

SIZE = QSize(720, 520)
DEBOUNCE_MS = 450  # delay after the last keystroke, since each check queries all nodes

HostChecker = Callable[[str, Callable[[PeerPreflight], object], Callable[[NasError], object]], object]


class AddPeerDialog(ValidatingDialog):
    """Asks for a host and checks it in the background with `check_host`.

    `plan_factory` builds the plan and may raise NasError.
    """

    def __init__(
        self,
        candidates: Sequence[str],
        check_host: HostChecker,
        plan_factory: PlanFactory,
        profile: Profile | None,
        parent: QWidget | None,
    ) -> None:
        """Create the dialog. `candidates` are the profile's nodes that are not in a pool."""
        subtitle = _("The new peer can then host bricks. Nothing is changed until you confirm the plan.")
        super().__init__(title=_("Add peer"), description=subtitle, profile=profile, size=SIZE, parent=parent)
        self._check_host = check_host
        self._plan = plan_factory
        self.preflight: PeerPreflight | None = None
        self.host = QLineEdit()
        hint = _("All nodes must be able to resolve this name. Prefer a host name to an IP address.")
        self.field = Field(_("Node or host name"), self.host, hint)
        nodes = [button(node, small=True, icon="server", on_click=partial(self.choose, node)) for node in candidates]
        names = as_widget(
            row(Label(_("Not in the pool yet:"), "caption", "text_secondary"), *nodes, FLEXIBLE_SPACE, gap=6)
        )
        names.setVisible(bool(candidates))
        self._lines = col(gap=10, margins=(6, 8, 6, 8))
        self._findings = ContentStack(
            FormScrollArea(as_widget(col(self._lines, FLEXIBLE_SPACE))), _("Querying the nodes…")
        )
        self._findings.retry_requested.connect(self._start_check)
        results_panel = Panel(col(self._findings, margins=(8, 6, 8, 6)))
        self._debounce = single_shot_timer(self, DEBOUNCE_MS, self._start_check)
        self.build_layout(self.field, names, stretched(results_panel))
        self.host.textChanged.connect(self._on_text)
        self._on_text()
        self.host.setFocus()

    def choose(self, host: str) -> None:
        self.host.setText(host)
        self._debounce.stop()
        self._start_check()

    def validation_error(self) -> str:
        if not self.host.text().strip():
            return _("Which host do you want to add?")
        if self.preflight is None:
            return (
                _("Querying the nodes…")
                if self._findings.current_view_name() == "loading"
                else _("The host must be checked first.")
            )
        if self.preflight.blockers:
            return self.preflight.blockers[0].text
        return _member_finding(self.preflight).text if _is_known_name(self.preflight) else ""

    def _on_text(self) -> None:
        self.preflight = None
        self.field.set_error_text("")
        text = _(
            "Name resolution, access to glusterd, versions and leftover configuration are checked before "
            "anything is changed."
        )
        self._findings.show_empty("network", _("Enter a host"), text)  # clear the previous host's results immediately
        if self.host.text().strip():
            self._findings.show_loading()
            self._debounce.start()
        else:
            self._debounce.stop()
        self.refresh()

    def _start_check(self) -> None:
        host = self.host.text().strip()
        self._findings.show_loading()
        self._check_host(
            host, lambda preflight: self._on_checked(host, preflight), lambda error: self._on_failed(host, error)
        )
        self.refresh()

    def _on_checked(self, host: str, preflight: PeerPreflight) -> None:
        if host != self.host.text().strip():
            return
        self.preflight = preflight
        clear_layout(self._lines)
        members = (_member_finding(preflight),) if preflight.existing_peer is not None else ()
        for finding in (*members, *preflight.findings):
            self._lines.addWidget(_finding_row(finding))
        self._findings.show_content()
        self.refresh()

    def _on_failed(self, host: str, error: NasError) -> None:
        if host == self.host.text().strip():
            self.field.set_error_text(str(error))
            self._findings.show_failed(error)
            self.refresh()

    def make_plan(self) -> Plan:
        assert self.preflight is not None
        return self._plan(self.preflight)


def _is_known_name(preflight: PeerPreflight) -> bool:
    """Return whether the pool already knows the host by this exact name, so that there is nothing to add."""
    return preflight.existing_peer is not None and preflight.host in preflight.existing_peer.hostnames


def _member_finding(preflight: PeerPreflight) -> PreflightFinding:
    assert preflight.existing_peer is not None
    names = ", ".join(preflight.existing_peer.hostnames)
    text = _("{host} is already in the pool as {names}: this adds another host name")
    severity = Severity.INFO
    if _is_known_name(preflight):
        severity = Severity.WARN
        text = _("{host} is already in the pool as {names}")
    return PreflightFinding(severity, text.format(host=preflight.host, names=names))


def _finding_row(finding: PreflightFinding) -> QWidget:
    icon = state_icon(finding.severity.name.lower())
    texts: list[QWidget] = [Label(finding.text, "strong" if finding.severity >= Severity.WARN else "body", wrap=True)]
    if finding.detail:
        texts.append(Label(finding.detail, "caption", "text_secondary", wrap=True))
    return as_widget(row(col(icon, FLEXIBLE_SPACE), stretched(col(*texts, gap=2)), gap=10))
