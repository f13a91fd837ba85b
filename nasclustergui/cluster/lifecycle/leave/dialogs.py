"""The dialogs that ask before a node is drained or leaves pool and etcd, and where each of its bricks goes (Qt)."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from PySide6.QtCore import QSize, QTimer, Signal
from PySide6.QtWidgets import QComboBox, QGridLayout, QLineEdit, QWidget

from nasclustergui.cluster.lifecycle.leave.bricks import must_have_place, room_needed, suggest
from nasclustergui.cluster.lifecycle.leave.model import Draining, Held, Leaving, Part, Place, Targets
from nasclustergui.cluster.lifecycle.leave.plan import draft, phases, plan_drain, plan_remove
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import size
from nasclustergui.subsystems.etcd.features.roles.model import Finding
from nasclustergui.subsystems.gluster.model import VolumeType
from nasclustergui.ui import theme
from nasclustergui.ui.asking import AskingDialog
from nasclustergui.ui.errors import present
from nasclustergui.ui.parts import ElidedLabel, Field, Panel, Stack, box, button, clear, col, label
from nasclustergui.ui.plan_form import said
from nasclustergui.ui.scrolling import Scrolling

Done = Callable[[object], object]
Failed = Callable[[NasError], object]
Look = Callable[[Done, Failed], object]
MANY = 4  # bricks; more of them scroll, so that what is in the way stays in sight


class LeaveDialog(AskingDialog):
    """Looks in the background, shows what was found, ends in a plan. `found`: None while that is not known."""

    found: Any = None

    def __init__(
        self, title: str, about: str, look: Look, profile: Profile, size: QSize, parent: QWidget | None
    ) -> None:
        super().__init__(title, about, profile, size, parent)
        self._look, self._profile = look, profile
        self._lines = col(gap=9, margins=(6, 8, 6, 8))
        area = Scrolling(box(col(self._lines, None)))
        area.setAccessibleName(_("What was found out"))
        self.findings = Stack(area, _("Asking gluster, etcd and the nodes…"))
        self.findings.retry.connect(self.look)
        self.again_button = button(_("Look again"), icon="refresh-cw", on_click=self.look)

    def begin(self, *above: QWidget) -> None:
        """What `above` holds, then the findings; then look."""
        found = Panel(col(self.findings, margins=(8, 6, 8, 6)))
        self.put_together(*above, (found, 1), buttons=(self.again_button,))
        QTimer.singleShot(0, self, self.look)

    def look(self) -> None:
        self.forget()
        self.again_button.set_enabled(False)
        self.findings.show_loading_anew()
        self._look(self._on_found, self._on_failed)
        self.refresh()

    def forget(self) -> None:
        self.found = None

    def take(self, found: Any) -> None:
        raise NotImplementedError

    def show_findings(self, *findings: Finding) -> None:
        clear(self._lines)
        for finding in findings:
            style = "strong" if finding.severity >= Severity.WARN else "body"
            self._lines.addWidget(said(finding.severity, finding.text, finding.more, style))
        self.findings.show_content()

    def _on_found(self, found: object) -> None:
        self.again_button.set_enabled(True)
        self.take(found)
        self.refresh()

    def _on_failed(self, error: NasError) -> None:
        self.again_button.set_enabled(True)
        self.findings.show_failed(error)
        self.refresh()

    def waiting(self) -> str:
        """Why there is nothing to go on with yet."""
        asking = self.findings.showing() in ("loading", "empty")
        return _("Asking gluster, etcd and the nodes…") if asking else _("It could not be found out.")

    def refuse(self, error: NasError) -> None:
        present(self, error)


class DrainDialog(LeaveDialog):
    def __init__(self, node: str, who: str, look: Look, profile: Profile, parent: QWidget | None = None) -> None:
        title = _("Drain {node}").format(node=node)
        about = _("Nothing new is placed on it; what is there stays. Nothing is changed before the plan.")
        super().__init__(title, about, look, profile, QSize(720, 480), parent)
        self._who = who
        self.reason = QLineEdit()
        field = Field(_("Reason"), self.reason, _("For the others: they see it beside the node."))
        self.begin(field)

    def take(self, found: Draining) -> None:
        try:
            plan = plan_drain(found, "", self._who, self._profile.name)
        except NasError as error:
            self.show_findings(Finding(Severity.CRITICAL, str(error), error.hint))
            return
        self.found = found
        self.show_findings(*(Finding(m.severity, m.title, m.text) for m in plan.meaning))

    def missing(self) -> str:
        if self.found is not None:
            return ""
        return _("It cannot be drained now.") if self.findings.showing() == "content" else self.waiting()

    def make_plan(self) -> Plan:
        return plan_drain(self.found, self.reason.text(), self._who, self._profile.name)


class RemoveDialog(LeaveDialog):
    """Shows the order of the removal, lets places for the bricks be chosen, tells what is in the way."""

    def __init__(self, node: str, look: Look, profile: Profile, parent: QWidget | None = None) -> None:
        title = _("Remove {node} from the cluster").format(node=node)
        about = _("One step after the other; it can be stopped and taken up again. Nothing is changed before the plan.")
        super().__init__(title, about, look, profile, QSize(860, 640), parent)
        self.made = Part()
        self.bricks = BrickForm()
        self.bricks.changed.connect(self._on_chosen)
        self.order = label("", "body", "text2", wrap=True)
        self._order_title = label(_("In this order"), "heading")
        self._show_order(())
        self.begin(self._order_title, self.order, self.bricks)

    def forget(self) -> None:
        super().forget()
        self.made = Part()
        self.bricks.setVisible(False)
        self._show_order(())

    def take(self, found: Leaving) -> None:
        self.found = found
        self.bricks.show_bricks(found, suggest(found) | self._chosen_before(found))
        self._on_chosen()

    def _chosen_before(self, found: Leaving) -> dict[str, Place | None]:
        """What was chosen before it was looked again, as far as it is still offered."""
        before = {name: place.key for name, place in self.bricks.chosen().items() if place is not None}
        offered = ((held.brick.name, place) for held in found.held for place in held.places)
        return {name: place for name, place in offered if before.get(name) == place.key}

    def _on_chosen(self) -> None:
        if self.found is None:
            return
        chosen = self.bricks.chosen()
        self.made = draft(self.found, chosen, self._profile)
        self._show_order(tuple(phases(self.found, chosen)))
        means = (Finding(m.severity, m.title, m.text) for m in self.made.meaning)
        self.show_findings(*(self.obstacles or (Finding(Severity.OK, _("Nothing is in the way")), *means)))
        self.refresh()

    @property
    def obstacles(self) -> tuple[Finding, ...]:
        return tuple(finding for finding in self.made.findings if finding.severity is Severity.CRITICAL)

    def _show_order(self, lines: Sequence[str]) -> None:
        self.order.set_text("\n".join(f"{n}. {line}" for n, line in enumerate(lines, 1)))
        for each in (self._order_title, self.order):
            each.setVisible(bool(lines))

    def missing(self) -> str:
        if self.found is None:
            return self.waiting()
        return self.obstacles[0].text if self.obstacles else ""

    def make_plan(self) -> Plan:
        return plan_remove(self.found, self.bricks.chosen(), self._profile)


class BrickForm(QWidget):
    """A line per brick. `choices`: brick name → its list of places. Signal `changed`: another place was chosen."""

    changed = Signal()

    def __init__(self) -> None:
        super().__init__()
        self.choices: dict[str, QComboBox] = {}
        self._places: dict[str, tuple[Place | None, ...]] = {}
        self._lines = col(gap=6)
        self.setLayout(self._lines)
        self.setVisible(False)

    def show_bricks(self, found: Leaving, chosen: Targets) -> None:
        """Its bricks with the places that are offered; `chosen` is preselected."""
        clear(self._lines)
        self.choices, self._places = {}, {}
        self.setVisible(bool(found.held))
        if not found.held:
            return
        grid = QGridLayout()
        grid.setContentsMargins(0, 0, 0, 0)
        grid.setHorizontalSpacing(16)
        grid.setVerticalSpacing(6)
        grid.setColumnStretch(2, 1)
        for column, head in enumerate((_("Brick"), _("Volume"), _("Goes to"))):
            grid.addWidget(label(head, "label", "text3"), 0, column)
        for n, held in enumerate(found.held, 1):
            grid.addWidget(ElidedLabel(held.brick.name, "mono"), n, 0)
            grid.addWidget(label(held.volume.name, "body", "text2"), n, 1)
            grid.addWidget(self._choice(held, found, chosen.get(held.brick.name)), n, 2)
        lines: QWidget = box(grid)
        if len(found.held) > MANY:
            lines = Scrolling(lines)
            lines.setFixedHeight(theme.px(180))
        self._lines.addWidget(lines)

    def _choice(self, held: Held, found: Leaving, place: Place | None) -> QComboBox:
        name = held.brick.name
        options = _options(held, found)
        choice = QComboBox()
        choice.setAccessibleName(_("Where {brick} goes").format(brick=name))
        for text in options.values():
            choice.addItem(text)
        places = tuple(options)
        if not options:
            choice.addItem(_("No place"))
            choice.setEnabled(False)
            need = size(room_needed(held.volume, held.brick))
            text = _("It needs {size} on a node that has no other brick of its set.")
            choice.setToolTip(text.format(size=need))
        else:
            choice.setCurrentIndex(places.index(place) if place in places else 0)
        choice.currentIndexChanged.connect(lambda _index: self.changed.emit())
        self.choices[name], self._places[name] = choice, places
        return choice

    def chosen(self) -> dict[str, Place | None]:
        """Brick → its place; bricks without any are missing."""
        known = ((name, self._places[name], choice.currentIndex()) for name, choice in self.choices.items())
        return {name: places[index] for name, places, index in known if places}


def _options(held: Held, found: Leaving) -> Mapping[Place | None, str]:
    options: dict[Place | None, str] = {}
    if held.volume.type is VolumeType.DISTRIBUTE and not must_have_place(held, found):
        options[None] = _("The volume's other bricks: the files move there")
    for place in held.places:
        text = _("{node}: {path} · {size} free")
        text = text.format(node=place.spec.place, path=place.spec.path, size=size(place.ground.free))
        options[place] = f"{text} · {place.warning}" if place.warning else text
    return options
