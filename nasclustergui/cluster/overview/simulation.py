"""The Overview's failure simulation card, and the line that states the cluster's fault tolerance."""

import time
from collections.abc import Collection
from typing import Any

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.impact.effect_list import EffectList, format_read_time
from nasclustergui.cluster.impact.engine import impact_cache_key
from nasclustergui.cluster.impact.simulation import (
    HARM_DISPLAY_STATES,
    FailureSimulation,
    FaultTolerance,
    fault_tolerance,
    simulate_failure,
)
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.impact import format_node_sets
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    ElidedLabel,
    Label,
    Panel,
    as_widget,
    button,
    col,
    row,
    state_icon,
    stretched,
)

COOLDOWN_FACTOR = 20  # after computing the fault tolerance, wait this many times its duration before the next run
MAX_EXAMPLES = 6  # critical node sets offered as examples


class FaultToleranceLine(QWidget):
    """Shows the fault tolerance, computed in the background. `changed` is emitted when the critical sets change."""

    changed = Signal()

    def __init__(self, jobs: JobRunner | None) -> None:
        super().__init__()
        self.tolerance = FaultTolerance()
        self._jobs = jobs
        self._state: ClusterState | None = None
        self._cache_key: tuple[Any, ...] = ()
        self._cooldown = single_shot_timer(self, 0, self._compute)
        self._busy = False
        self._icon = state_icon(DisplayState.OK)
        self.text = ElidedLabel("", "body", "text_secondary")
        self.setLayout(row(self._icon, stretched(self.text, factor=100), FLEXIBLE_SPACE, gap=6))
        self.hide()

    def set_state(self, state: ClusterState) -> None:
        self._state = state
        if not self._cooldown.isActive():
            self._compute()

    def _compute(self) -> None:
        state = self._state
        if state is None or self._jobs is None or self._busy:
            return
        cache_key = (state.profile, impact_cache_key(state))
        if cache_key != self._cache_key:
            self._cache_key = cache_key
            self._busy = True
            self._jobs.submit_unlisted(
                self,
                lambda: _timed_fault_tolerance(state),
                self._on_result,
                lambda _error: self._on_result((FaultTolerance(), 1.0)),
            )

    def _on_result(self, outcome: tuple[FaultTolerance, float]) -> None:
        tolerance, elapsed = outcome
        self._busy = False
        self._cooldown.start(round(1000 * COOLDOWN_FACTOR * elapsed))
        self.setVisible(bool(tolerance.text))
        self._icon.set_state(tolerance.display_state)
        self.text.set_text(tolerance.text)
        self.text.setToolTip(join_sentences(tolerance.text, tolerance.undetermined_text))
        before = self.tolerance
        self.tolerance = tolerance
        if tolerance.critical_node_sets != before.critical_node_sets:
            self.changed.emit()


def _timed_fault_tolerance(state: ClusterState) -> tuple[FaultTolerance, float]:
    began = time.monotonic()
    return fault_tolerance(state), time.monotonic() - began


class FailureSimulationCard(Panel):
    """Shows the simulated failure, its effects (most severe first) and the age of the data.

    Attributes:
        nodes: The nodes marked as failed.
        disks: The disks marked as failed.
        simulation: The result, or None while nothing is marked.

    Signals:
        changed: The selection has changed.
        closed: The user clicked Done.
    """

    changed = Signal()
    closed = Signal()

    def __init__(self) -> None:
        self.nodes: frozenset[str] = frozenset()
        self.disks: frozenset[tuple[str, str]] = frozenset()
        self.simulation: FailureSimulation | None = None
        self._cache_key: tuple[Any, ...] = ()
        self._title = Label("", "heading", wrap=True)
        self._age = Label("", "caption", "text_muted")
        done = button(_("Done"), "normal", small=True, on_click=lambda: self.closed.emit())
        self._hint = Label(
            _("Click nodes or racks to simulate their failure. Right-click a node to select a disk."), wrap=True
        )
        self._examples_title = Label(_("Failures that cause an outage:"), "label", "text_muted")
        self._example_links = [button("", "link", small=True) for _n in range(MAX_EXAMPLES)]
        for n, link in enumerate(self._example_links):
            link.clicked.connect(lambda _on=False, n=n: self.select(self._critical_sets[n]))
        self._critical_sets: tuple[frozenset[str], ...] = ()
        self._effects = EffectList()
        links = col(*(row(link, FLEXIBLE_SPACE) for link in self._example_links), gap=0, margins=(0, 0, 0, 0))
        self._intro = as_widget(
            col(self._hint, self._examples_title, links, FLEXIBLE_SPACE, gap=8, margins=(16, 8, 16, 8))
        )
        head = row(
            stretched(col(self._title, self._age, gap=2)), as_widget(col(done, FLEXIBLE_SPACE)), margins=(16, 10, 10, 0)
        )
        super().__init__(col(head, stretched(self._intro), stretched(self._effects), gap=4, margins=(1, 0, 1, 8)))
        self.setAccessibleName(_("Simulate failure"))
        self._show()

    def select(self, nodes: Collection[str] = (), disks: Collection[tuple[str, str]] = ()) -> None:
        """Mark exactly these nodes and disks as failed."""
        self.nodes = frozenset(nodes)
        self.disks = frozenset(disks)
        self.changed.emit()

    def toggle(self, nodes: Collection[str]) -> None:
        """Mark all of the nodes as failed, or unmark them if they all are already."""
        toggled = frozenset(nodes)
        self.select(self.nodes - toggled if toggled <= self.nodes else self.nodes | toggled, self.disks)

    def toggle_disk(self, node: str, device: str) -> None:
        self.select(self.nodes, self.disks ^ {(node, device)})

    def show_examples(self, critical_sets: tuple[frozenset[str], ...]) -> None:
        """Offer failures that cause an outage as starting points."""
        self._critical_sets = critical_sets[:MAX_EXAMPLES]
        for index, link in enumerate(self._example_links):
            nodes = self._critical_sets[index] if index < len(self._critical_sets) else frozenset()
            link.set_text(format_node_sets(nodes))
            link.setVisible(bool(nodes))
        self._examples_title.setVisible(bool(critical_sets))

    def set_state(self, state: ClusterState) -> None:
        """Run the simulation again if the selection has changed or a reading is new or has aged."""
        cache_key = (self.nodes, self.disks, impact_cache_key(state))
        if cache_key != self._cache_key:
            self._cache_key = cache_key
            self.simulation = simulate_failure(state, self.nodes, self.disks) if self.nodes or self.disks else None
            self._show()

    def _show(self) -> None:
        simulation = self.simulation
        self._intro.setVisible(simulation is None)
        self._effects.setVisible(simulation is not None)
        self._title.set_text(simulation.title if simulation else _("Simulate failure"))
        self._age.setVisible(simulation is not None)
        if simulation is not None:
            self._age.set_text(format_read_time(simulation.read_at))
            self._effects.show_effects(
                [
                    (HARM_DISPLAY_STATES.get(effect.harm, "critical"), effect)
                    for _subsystem_id, effect in simulation.effects
                ]
            )
