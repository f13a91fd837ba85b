"""The base class of the storage page's sections, each about one volume (options, heal) or the pool (peers,
snapshots).
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from importlib import import_module
from typing import Any, cast

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.events import Problem
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.gluster.actions import ActionState
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.sections import SectionSpec
from nasclustergui.ui.dialogs.form import ProposalDialog
from nasclustergui.ui.pages.action_set import ActionSection
from nasclustergui.ui.pages.tabs import Tab


@dataclass(frozen=True)
class SectionData:
    """The data that a section displays.

    Attributes:
        state: The latest reading.
        volume: The selected volume; None in sections about the whole pool.
        stale_label: A label such as "Last seen 03:02:17" if the brick status is stale, or else "".
        read_only_reason: Why no changes are possible now, or "".
        problem: The volume's most urgent problem, if it has one.
    """

    state: GlusterState
    volume: Volume | None = None
    stale_label: str = ""
    read_only_reason: str = ""
    problem: Problem | None = None


class GlusterSection(ActionSection):
    """A section of the storage page.

    Attributes:
        section_data: The data set last, or None.

    Signals:
        filter_reset_requested: The filter hides a row that is to be selected.
    """

    filter_reset_requested = Signal()
    checks_plans = False

    reader: StorageContext

    def __init__(self, context: StorageContext, parent: QWidget | None = None) -> None:
        super().__init__(context, parent)
        self.reader = context
        self.section_data: SectionData | None = None

    def set_section_data(self, view: SectionData) -> None:
        """Update the section. This is called on every poll, so it must be cheap if nothing has changed."""
        self.section_data = view

    @property
    def volume(self) -> Volume | None:
        return self.section_data.volume if self.section_data is not None else None

    @property
    def state(self) -> GlusterState:
        return self.section_data.state if self.section_data is not None else GlusterState()

    def blocked_reason(self) -> str:
        return self.section_data.read_only_reason if self.section_data is not None else ""

    def action_state(self) -> Any:
        return ActionState(self.volume, self.state, self.action_reading()) if self.volume is not None else None

    def action_reading(self) -> object:
        """Return the section's own data for `ActionState.reading`."""
        return None

    def action_target(self) -> object:
        """Return the first argument of the actions' plan functions."""
        return self.volume

    def row_arguments(self, key: str) -> Sequence[object]:
        return ()

    def build_action_plan(self, plan_function: Callable[..., Plan], *arguments: object) -> Plan:
        return plan_function(self.action_target(), *arguments, self.state, self.reader.cluster_name)

    def open_form[*Arguments, D: ProposalDialog](
        self, dialog_class: Callable[[*Arguments, Profile | None, QWidget], D], *arguments: *Arguments
    ) -> D:
        """Open a plan dialog that takes these arguments, the profile and its parent."""
        dialog = dialog_class(*arguments, self.reader.profile, self.window())
        self.open_plan_dialog(dialog)
        return dialog

    def propose_with_state(self, planner: Callable[..., Plan], *args: object) -> None:
        """Propose the plan that the given function builds from `*args`, the latest pool state and the cluster name."""
        if self.section_data is not None:
            state = self.section_data.state
            self.propose(lambda: planner(*args, state, self.reader.cluster_name))


def section_tabs(specs: Sequence[SectionSpec], context: StorageContext) -> list[Tab]:
    """Return a tab for each section, which creates the section when it is first shown."""
    return [Tab(spec.id, spec.title, partial(_create_section, spec, context)) for spec in specs]


def _create_section(spec: SectionSpec, context: StorageContext) -> GlusterSection:
    module, _colon, name = spec.class_path.partition(":")
    return cast(GlusterSection, getattr(import_module(f"nasclustergui.subsystems.gluster.{module}"), name)(context))
