"""The summary of a service, and the details of the selected row of the Services tab."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.units import exact_time, percent, size
from nasclustergui.subsystems.docker.health import service_problems
from nasclustergui.subsystems.docker.model import DockerState, SwarmService
from nasclustergui.subsystems.docker.page.rows import STATUS_COLUMN
from nasclustergui.ui.pages.detail_page import DetailsPane, ObjectTitle
from nasclustergui.ui.pages.summary import Summary, SummaryCard
from nasclustergui.ui.tables.cell import Row, natural_sort_key
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.facts import Fact, FactGrid
from nasclustergui.ui.widgets.log_panel import LogFollowPanel
from nasclustergui.ui.widgets.parts import Banner, Panel, col, row

_PREFERRED_DETAILS_HEIGHT = 290


class ServiceSummary(Summary):
    """Why a service is not healthy, its settings, its replicas and its last update, followed by `below`."""

    def __init__(self, below: Sequence[QWidget] = ()) -> None:
        self.banner = Banner(DisplayState.WARNING, title="")
        self.service_card = SummaryCard(_("Service"))
        self.replicas_card = SummaryCard(_("Replicas"))
        self.update_card = SummaryCard(_("Last update"))
        super().__init__([self.service_card, self.replicas_card, self.update_card], above=[self.banner], below=below)

    def show_service(self, state: DockerState, service_row: Row) -> None:
        """Show the service of a row of the Services tab."""
        service = service_row.data
        assert isinstance(service, SwarmService)
        stale = service_row.cells[STATUS_COLUMN].state == DisplayState.STALE
        problem = next(service_problems(state, service), None)
        self.banner.setVisible(problem is not None)
        if problem is not None:
            banner_state = DisplayState.STALE if stale else problem.severity.name.lower()
            self.banner.set_message(banner_state, problem.title, join_sentences(problem.text, *problem.todo))
        self.service_card.show_facts(list(_service_facts(service)), stale)
        self.replicas_card.show_facts(list(_replica_facts(state, service, service_row)), stale)
        self.update_card.show_facts(list(_update_facts(service)), stale)


class ServiceDetails(QWidget):
    """The details next to the Services tab: logs while they are open, or else the selected service or stack."""

    def __init__(self, logs: LogFollowPanel) -> None:
        super().__init__()
        self._logs = logs
        self._selected: Row | None = None
        self.title = ObjectTitle()
        self.summary = ServiceSummary()
        heading = row(self.title, margins=(15, 0, 15, 0))
        self._service_pane = Panel(col(heading, (self.summary, 1), gap=0, margins=(1, 12, 1, 8)))
        self.stack_facts = FactGrid()
        self._stack_pane = DetailsPane(col(self.stack_facts, None))
        self.setLayout(col(self._service_pane, self._stack_pane, logs, gap=0))
        logs.visibility_changed.connect(self._update_visibility)
        self._update_visibility()

    def show_row(self, state: DockerState, selected: Row | None) -> None:
        """Show the row of a service or stack; None for neither."""
        self._selected = selected
        if selected is not None:
            name = selected.cells[0].text
            status = selected.cells[STATUS_COLUMN]
            if isinstance(selected.data, SwarmService):
                self.title.set_title(name, status.state, status.text)
                self.summary.show_service(state, selected)
            else:
                self._stack_pane.set_title(name, status.state, status.text, subtitle=_("Stack"))
                facts = [_stack_fact(child) for child in selected.children]
                self.stack_facts.show_facts(facts, stale=status.state == DisplayState.STALE)
        self._update_visibility()

    def sizeHint(self) -> QSize:
        return QSize(super().sizeHint().width(), theme.px(_PREFERRED_DETAILS_HEIGHT))

    def _update_visibility(self) -> None:
        has_logs = not self._logs.isHidden()
        selected = None if has_logs else self._selected
        is_service = selected is not None and isinstance(selected.data, SwarmService)
        self._service_pane.setVisible(is_service)
        self._stack_pane.setVisible(selected is not None and not is_service)
        self.setVisible(has_logs or selected is not None)


def _stack_fact(service_row: Row) -> Fact:
    service = service_row.data
    assert isinstance(service, SwarmService)
    status = service_row.cells[STATUS_COLUMN]
    return Fact(service.name, " · ".join(filter(None, (status.text, service.spec.image, status.sub))), status.state)


def _service_facts(service: SwarmService) -> Iterator[Fact]:
    spec = service.spec
    yield Fact(_("Image"), spec.image, tip=spec.pinned_image)
    yield Fact(_("Mode"), spec.mode)
    yield Fact(_("Ports"), "\n".join(map(str, service.published_ports)))
    if spec.stack:
        yield Fact(_("Stack"), spec.stack)
    titles = {
        "network": _("Networks"),
        "volume": _("Volumes"),
        "bind": _("Bind mounts"),
        "secret": _("Secrets"),
        "config": _("Configs"),
    }
    for kind, title in titles.items():
        if names := [name for used_kind, name in spec.used_objects if used_kind == kind]:
            yield Fact(title, summarize_names(names), tip="\n".join(names))


def _replica_facts(state: DockerState, service: SwarmService, service_row: Row) -> Iterator[Fact]:
    status = service_row.cells[STATUS_COLUMN]
    remark = status.sub if status.state == DisplayState.UNKNOWN else ""
    tasks = " · ".join(filter(None, (status.text, remark)))
    yield Fact(_("Completed") if service.spec.is_job else _("Running"), tasks, status.state)
    members = (state.members_by_id.get(task.node_id) for task in service.running)
    nodes = sorted({member.name for member in members if member is not None}, key=natural_sort_key)
    yield Fact(_("Nodes"), summarize_names(nodes, limit=8))
    if constraints := service.spec["constraint"]:
        yield Fact(_("Placement"), "\n".join(constraints))
    measured = [
        container
        for engine in state.engines
        if engine.is_usable
        for container in engine.containers
        if container.service == service.name and container.cpu is not None and container.memory is not None
    ]
    is_complete = 0 < len(service.running) <= len(measured)  # a sum of only some tasks would be too low
    cpu = percent(sum(container.cpu or 0 for container in measured))
    memory = size(sum(container.memory or 0 for container in measured))
    yield Fact(_("CPU"), cpu if is_complete else "", tip=_("All tasks together, in percent of one CPU"))
    yield Fact(_("Memory"), memory if is_complete else "")


def _update_facts(service: SwarmService) -> Iterator[Fact]:
    update = service.update_status
    states = {
        "": _("No rolling update"),
        "updating": _("In progress"),
        "paused": _("Paused"),
        "completed": _("Completed"),
        "rollback_started": _("Rolling back"),
        "rollback_paused": _("Rollback paused"),
        "rollback_completed": _("Rolled back"),
    }
    is_paused = update.state.endswith("paused")
    yield Fact(_("Status"), states.get(update.state, update.state), DisplayState.WARNING if is_paused else "")
    if update.message and update.state != "completed":
        yield Fact(_("Message"), update.message)
    yield Fact(_("Changed"), exact_time(service.updated) if service.updated else "")
    if service.previous_spec is not None and service.previous_spec.image != service.spec.image:
        yield Fact(_("Previous image"), service.previous_spec.image)
    yield Fact(_("On failure"), service.spec.value("update-failure-action"))
