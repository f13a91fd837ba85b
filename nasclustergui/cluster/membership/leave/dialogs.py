"""The dialogs for draining a node and for removing it, including the choice of brick destinations (Qt)."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from PySide6.QtCore import QSize, QTimer, Signal
from PySide6.QtWidgets import QCheckBox, QComboBox, QGridLayout, QLineEdit, QWidget

from nasclustergui.cluster.membership.leave.bricks import needs_destination, required_space, suggest_destinations
from nasclustergui.cluster.membership.leave.model import (
    BrickDestination,
    BrickDestinations,
    DrainFacts,
    HostedBrick,
    NodeRemovalFacts,
    RemovalPlanPart,
)
from nasclustergui.cluster.membership.leave.plans import draft_removal, plan_drain, plan_remove_node, removal_phases
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.etcd.node_roles.model import PreflightFinding
from nasclustergui.subsystems.gluster.model import VolumeType
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.dialogs.form import ValidatingDialog
from nasclustergui.ui.plans.form import message_row
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    ContentStack,
    ElidedLabel,
    Field,
    Label,
    Panel,
    as_widget,
    button,
    clear_layout,
    col,
    stretched,
)
from nasclustergui.ui.widgets.scrolling import FormScrollArea

ResultCallback = Callable[[object], object]
ErrorCallback = Callable[[NasError], object]
FactsReader = Callable[[ResultCallback, ErrorCallback], object]
MAX_VISIBLE_BRICKS = 4  # a longer list scrolls, so that blocking problems stay visible


class NodeCheckDialog(ValidatingDialog):
    """Base of the dialogs that read facts in the background, show the findings and produce a plan.

    `facts` is None until they have been read.
    """

    facts: Any = None

    def __init__(
        self,
        title: str,
        description: str,
        read_facts: FactsReader,
        profile: Profile,
        size: QSize,
        parent: QWidget | None,
    ) -> None:
        super().__init__(title=title, description=description, profile=profile, size=size, parent=parent)
        self._read_facts = read_facts
        self._profile = profile
        self._lines = col(gap=9, margins=(6, 8, 6, 8))
        area = FormScrollArea(as_widget(col(self._lines, FLEXIBLE_SPACE)))
        area.setAccessibleName(_("Check results"))
        self.findings = ContentStack(area, _("Checking the services and the nodes…"))
        self.findings.retry_requested.connect(self.run_check)
        self.recheck_button = button(_("Check again"), icon="refresh-cw", on_click=self.run_check)

    def lay_out_and_check(self, *above: QWidget) -> None:
        """Lay out the widgets `above` the findings, and start reading."""
        panel = Panel(col(self.findings, margins=(8, 6, 8, 6)))
        self.build_layout(*above, stretched(panel), buttons=(self.recheck_button,))
        QTimer.singleShot(0, self, self.run_check)

    def run_check(self) -> None:
        self.reset()
        self.recheck_button.set_enabled(False)
        self.findings.reset_to_loading()
        self._read_facts(self._on_facts, self._on_failed)
        self.refresh()

    def reset(self) -> None:
        self.facts = None

    def set_facts(self, facts: Any) -> None:
        raise NotImplementedError

    def show_findings(self, *findings: PreflightFinding) -> None:
        clear_layout(self._lines)
        for finding in findings:
            style = "strong" if finding.severity >= Severity.WARN else "body"
            self._lines.addWidget(message_row(finding.severity, finding.text, finding.details, style))
        self.findings.show_content()

    def _on_facts(self, facts: object) -> None:
        self.recheck_button.set_enabled(True)
        self.set_facts(facts)
        self.refresh()

    def _on_failed(self, error: NasError) -> None:
        self.recheck_button.set_enabled(True)
        self.findings.show_failed(error)
        self.refresh()

    def missing_facts_reason(self) -> str:
        """Return why the facts are not available."""
        is_loading = self.findings.current_view_name() in ("loading", "empty")
        return _("Checking the services and the nodes…") if is_loading else _("The check failed.")

    def report_planning_error(self, error: NasError) -> None:
        show_error(self, error)


class PlanCheckDialog(NodeCheckDialog):
    """Its findings are the consequences of its plan, or the reason why there is none."""

    def set_facts(self, facts: Any) -> None:
        self.facts = facts

    def validation_error(self) -> str:
        if self.facts is None:
            return self.missing_facts_reason()
        try:
            plan = self.make_plan()
        except NasError as error:
            self.show_findings(PreflightFinding(Severity.WARN, str(error), error.hint))
            return str(error)
        self.show_findings(*(PreflightFinding(line.severity, line.title, line.text) for line in plan.consequences))
        return ""


class DrainNodeDialog(NodeCheckDialog):
    def __init__(
        self, node: str, user: str, read_facts: FactsReader, profile: Profile, parent: QWidget | None = None
    ) -> None:
        title = _("Drain {node}").format(node=node)
        about = _(
            "Nothing new is placed on the node, and existing data stays. Nothing is changed until you confirm the plan."
        )
        super().__init__(
            title=title, description=about, read_facts=read_facts, profile=profile, size=QSize(720, 480), parent=parent
        )
        self._user = user
        self.reason = QLineEdit()
        field = Field(_("Reason"), self.reason, _("Shown to other administrators next to the node."))
        self.lay_out_and_check(field)

    def set_facts(self, facts: DrainFacts) -> None:
        try:
            plan = plan_drain(facts, reason="", user=self._user, cluster=self._profile.name)
        except NasError as error:
            self.show_findings(PreflightFinding(Severity.CRITICAL, str(error), error.hint))
            return
        self.facts = facts
        self.show_findings(*(PreflightFinding(line.severity, line.title, line.text) for line in plan.consequences))

    def validation_error(self) -> str:
        if self.facts is not None:
            return ""
        return (
            _("The node cannot be drained now.")
            if self.findings.current_view_name() == "content"
            else self.missing_facts_reason()
        )

    def make_plan(self) -> Plan:
        return plan_drain(self.facts, self.reason.text(), self._user, self._profile.name)


class RemoveNodeDialog(NodeCheckDialog):
    """Shows the phases of the removal and any blocking problems, and lets the user select brick destinations."""

    def __init__(self, node: str, read_facts: FactsReader, profile: Profile, parent: QWidget | None = None) -> None:
        title = _("Remove {node} from the cluster").format(node=node)
        about = _(
            "The removal runs step by step and can be stopped and resumed. "
            "Nothing is changed until you confirm the plan."
        )
        super().__init__(
            title=title, description=about, read_facts=read_facts, profile=profile, size=QSize(860, 640), parent=parent
        )
        self.draft = RemovalPlanPart()
        self.bricks = BrickDestinationForm()
        self.bricks.changed.connect(self._on_selected)
        self.phases_label = Label("", "body", "text_secondary", wrap=True)
        self._phases_title = Label(_("Phases"), "heading")
        self._show_phases(())
        self.snapshots_box = QCheckBox(_("Delete the snapshots"))
        self.snapshots_box.setToolTip(_("The previous versions of all files in these volumes are lost."))
        self.snapshots_box.toggled.connect(self._on_selected)
        self.lay_out_and_check(self._phases_title, self.phases_label, self.bricks, self.snapshots_box)
        self.snapshots_box.hide()

    def reset(self) -> None:
        super().reset()
        self.draft = RemovalPlanPart()
        self.bricks.setVisible(False)
        self.snapshots_box.hide()
        self._show_phases(())

    def set_facts(self, facts: NodeRemovalFacts) -> None:
        self.facts = facts
        self.snapshots_box.setVisible(facts.snapshots is not None)
        self.bricks.show_bricks(facts, suggest_destinations(facts) | self._previous_selection(facts))
        self._on_selected()

    def _previous_selection(self, facts: NodeRemovalFacts) -> dict[str, BrickDestination | None]:
        """Return the previous selection, as far as those destinations are still available."""
        before = {
            name: destination.key for name, destination in self.bricks.selection().items() if destination is not None
        }
        available = ((hosted.brick.name, destination) for hosted in facts.bricks for destination in hosted.destinations)
        return {name: destination for name, destination in available if before.get(name) == destination.key}

    def _on_selected(self) -> None:
        if self.facts is None:
            return
        self.facts = replace(self.facts, deletes_snapshots=self.snapshots_box.isChecked())
        selected = self.bricks.selection()
        self.draft = draft_removal(self.facts, selected, self._profile)
        self._show_phases(tuple(removal_phases(self.facts, selected)))
        consequences = (PreflightFinding(line.severity, line.title, line.text) for line in self.draft.consequences)
        self.show_findings(
            *(self.obstacles or (PreflightFinding(Severity.OK, _("No blocking problems")), *consequences))
        )
        self.refresh()

    @property
    def obstacles(self) -> tuple[PreflightFinding, ...]:
        return tuple(finding for finding in self.draft.findings if finding.severity is Severity.CRITICAL)

    def _show_phases(self, lines: Sequence[str]) -> None:
        self.phases_label.set_text("\n".join(f"{n}. {line}" for n, line in enumerate(lines, 1)))
        for widget in (self._phases_title, self.phases_label):
            widget.setVisible(bool(lines))

    def validation_error(self) -> str:
        if self.facts is None:
            return self.missing_facts_reason()
        return self.obstacles[0].text if self.obstacles else ""

    def make_plan(self) -> Plan:
        return plan_remove_node(self.facts, self.bricks.selection(), self._profile)


class BrickDestinationForm(QWidget):
    """One row per brick. `choices` holds each brick's combo box by name; `changed` is emitted on a new selection."""

    changed = Signal()

    def __init__(self) -> None:
        super().__init__()
        self.choices: dict[str, QComboBox] = {}
        self._destinations: dict[str, tuple[BrickDestination | None, ...]] = {}
        self._lines = col(gap=6)
        self.setLayout(self._lines)
        self.setVisible(False)

    def show_bricks(self, facts: NodeRemovalFacts, selected: BrickDestinations) -> None:
        """Show the bricks with their possible destinations, preselecting `selected`."""
        clear_layout(self._lines)
        self.choices = {}
        self._destinations = {}
        self.setVisible(bool(facts.bricks))
        if not facts.bricks:
            return
        grid = QGridLayout()
        grid.setContentsMargins(0, 0, 0, 0)
        grid.setHorizontalSpacing(16)
        grid.setVerticalSpacing(6)
        grid.setColumnStretch(2, 1)
        for column, head in enumerate((_("Brick"), _("Volume"), _("Destination"))):
            grid.addWidget(Label(head, "label", "text_muted"), 0, column)
        for n, hosted in enumerate(facts.bricks, 1):
            grid.addWidget(ElidedLabel(hosted.brick.name, "mono"), n, 0)
            grid.addWidget(Label(hosted.volume.name, "body", "text_secondary"), n, 1)
            grid.addWidget(self._combo_box(hosted, facts, selected.get(hosted.brick.name)), n, 2)
        lines: QWidget = as_widget(grid)
        if len(facts.bricks) > MAX_VISIBLE_BRICKS:
            lines = FormScrollArea(lines)
            lines.setFixedHeight(theme.px(180))
        self._lines.addWidget(lines)

    def _combo_box(
        self, hosted: HostedBrick, facts: NodeRemovalFacts, destination: BrickDestination | None
    ) -> QComboBox:
        name = hosted.brick.name
        options = _destination_options(hosted, facts)
        choice = QComboBox()
        choice.setAccessibleName(_("Destination of {brick}").format(brick=name))
        for text in options.values():
            choice.addItem(text)
        destinations = tuple(options)
        if not options:
            choice.addItem(_("No destination"))
            choice.setEnabled(False)
            required = format_size(required_space(hosted.volume, hosted.brick))
            text = _("The brick needs {size} on a node that has no other brick of its set.")
            choice.setToolTip(text.format(size=required))
        else:
            choice.setCurrentIndex(destinations.index(destination) if destination in destinations else 0)
        choice.currentIndexChanged.connect(lambda _index: self.changed.emit())
        self.choices[name] = choice
        self._destinations[name] = destinations
        return choice

    def selection(self) -> dict[str, BrickDestination | None]:
        """Return the selected destination of each brick, omitting bricks that have none to choose from."""
        known = ((name, self._destinations[name], choice.currentIndex()) for name, choice in self.choices.items())
        return {name: destinations[index] for name, destinations, index in known if destinations}


def _destination_options(hosted: HostedBrick, facts: NodeRemovalFacts) -> Mapping[BrickDestination | None, str]:
    options: dict[BrickDestination | None, str] = {}
    if hosted.volume.type is VolumeType.DISTRIBUTE and not needs_destination(hosted, facts):
        options[None] = _("Migrate the files to the volume's other bricks")
    for destination in hosted.destinations:
        text = _("{node}: {path} · {size} free")
        text = text.format(
            node=destination.spec.node_or_host, path=destination.spec.path, size=format_size(destination.storage.free)
        )
        options[destination] = f"{text} · {destination.warning}" if destination.warning else text
    return options
