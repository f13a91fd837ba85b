"""The base class of the storage page's sections, each about one volume (options, heal) or the pool (peers,
snapshots).
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from importlib import import_module
from typing import cast

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.events import Problem
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.sections import SectionSpec
from nasclustergui.ui.pages import section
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


class GlusterSection(section.Section):
    """A section of the storage page.

    Attributes:
        section_data: The data set last, or None.

    Signals:
        filter_reset_requested: The filter hides a row that is to be selected.
    """

    filter_reset_requested = Signal()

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

    def read_only_reason(self) -> str:
        """Return why no changes are possible now, or ""."""
        return self.section_data.read_only_reason if self.section_data is not None else ""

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
