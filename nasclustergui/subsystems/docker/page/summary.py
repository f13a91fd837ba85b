"""The summary of a service, and the details of the selected row of the Services tab."""

from collections.abc import Iterator, Sequence

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.units import format_percent, format_size
from nasclustergui.subsystems.docker.health import service_problems
from nasclustergui.subsystems.docker.model import DockerState, SwarmService
from nasclustergui.subsystems.docker.page.rows import STATUS_COLUMN, format_date_time
from nasclustergui.ui.pages.detail_page import ObjectTitle
from nasclustergui.ui.pages.summary import SummaryCard, SummaryCardGrid
from nasclustergui.ui.tables.cell import Row, natural_sort_key
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.facts import Fact
from nasclustergui.ui.widgets.log_panel import LogFollowPanel
from nasclustergui.ui.widgets.parts import Banner, Panel, col, row, stretched

_PREFERRED_DETAILS_HEIGHT = 290


class ServiceSummary(SummaryCardGrid):
    """Why a service is not healthy, its settings, its replicas and its last update, followed by `footer_widgets`."""

    def __init__(self, footer_widgets: Sequence[QWidget] = ()) -> None:
        self.banner = Banner(DisplayState.WARNING, title="")
        self.service_card = SummaryCard(_("Service"))
        self.replicas_card = SummaryCard(_("Replicas"))
        self.update_card = SummaryCard(_("Last update"))
        super().__init__(
            [self.service_card, self.replicas_card, self.update_card], above=[self.banner], below=footer_widgets
        )

    def show_service(self, state: DockerState, service_row: Row) -> None:
        """Show the service of a row of the Services tab."""
        service = service_row.data
        assert isinstance(service, SwarmService)
        stale = service_row.cells[STATUS_COLUMN].state == DisplayState.STALE
        problem = next(service_problems(state, service), None)
        self.banner.setVisible(problem is not None)
        if problem is not None:
            banner_state = DisplayState.STALE if stale else problem.severity.name.lower()
            self.banner.set_message(banner_state, problem.title, join_sentences(problem.text, *problem.advice))
        self.service_card.show_facts(list(_service_facts(service)), stale)
        self.replicas_card.show_facts(list(_replica_facts(state, service, service_row)), stale)
        self.update_card.show_facts(list(_update_facts(service)), stale)


class StackSummary(SummaryCardGrid):
    """The services of a stack, where they run and what they use."""

    def __init__(self) -> None:
        self.services_card = SummaryCard(_("Services"))
        self.usage_card = SummaryCard(_("Replicas"))
        self.objects_card = SummaryCard(_("Networks and data"))
        super().__init__([self.services_card, self.usage_card, self.objects_card])

    def show_stack(self, state: DockerState, stack_row: Row) -> None:
        """Show the stack of a row of the Services tab."""
        services = state.stacks[stack_row.cells[0].text]
        stale = stack_row.cells[STATUS_COLUMN].state == DisplayState.STALE
        ports = [str(port) for service in services for port in service.published_ports]
        self.services_card.show_facts([_status_fact(child.key, child) for child in stack_row.children], stale)
        self.usage_card.show_facts(list(_usage_facts(state, services)), stale)
        self.objects_card.show_facts([Fact(_("Ports"), "\n".join(ports)), *_object_facts(services)], stale)


class ServiceSidePane(QWidget):
    """The details next to the Services tab: logs while they are open, or else the selected service or stack."""

    def __init__(self, logs: LogFollowPanel) -> None:
        super().__init__()
        self._logs = logs
        self._has_selection = False
        self.title = ObjectTitle()
        self.summary = ServiceSummary()
        self.stack_summary = StackSummary()
        heading = row(self.title, margins=(15, 0, 15, 0))
        self._pane = Panel(
            col(heading, stretched(self.summary), stretched(self.stack_summary), gap=0, margins=(1, 12, 1, 8))
        )
        self.setLayout(col(self._pane, logs, gap=0))
        logs.visibility_changed.connect(self._update_visibility)
        self._update_visibility()

    def show_row(self, state: DockerState, selected: Row | None) -> None:
        """Show the row of a service or stack; None for neither."""
        self._has_selection = selected is not None
        if selected is not None:
            is_service = isinstance(selected.data, SwarmService)
            status = selected.cells[STATUS_COLUMN]
            self.title.set_title(selected.cells[0].text, status.state, status.text, "" if is_service else _("Stack"))
            self.summary.setVisible(is_service)
            self.stack_summary.setVisible(not is_service)
            if is_service:
                self.summary.show_service(state, selected)
            else:
                self.stack_summary.show_stack(state, selected)
        self._update_visibility()

    def sizeHint(self) -> QSize:
        return QSize(super().sizeHint().width(), theme.px(_PREFERRED_DETAILS_HEIGHT))

    def _update_visibility(self) -> None:
        has_logs = not self._logs.isHidden()
        self._pane.setVisible(not has_logs)
        self.setVisible(has_logs or self._has_selection)


def _status_fact(name: str, service_row: Row) -> Fact:
    """Return the task count of a service, with a remark if some of its tasks are unknown."""
    status = service_row.cells[STATUS_COLUMN]
    remark = status.secondary_text if status.state == DisplayState.UNKNOWN else ""
    return Fact(name, " · ".join(filter(None, (status.text, remark))), status.state, tip=status.tip)


def _service_facts(service: SwarmService) -> Iterator[Fact]:
    spec = service.spec
    yield Fact(_("Image"), spec.image, tip=spec.pinned_image)
    yield Fact(_("Mode"), spec.mode)
    yield Fact(_("Ports"), "\n".join(map(str, service.published_ports)))
    if spec.stack:
        yield Fact(_("Stack"), spec.stack)
    yield from _object_facts([service])


def _object_facts(services: Sequence[SwarmService]) -> Iterator[Fact]:
    used = dict.fromkeys(entry for service in services for entry in service.spec.used_objects)
    titles = {
        "network": _("Networks"),
        "volume": _("Volumes"),
        "bind": _("Bind mounts"),
        "secret": _("Secrets"),
        "config": _("Configs"),
    }
    for kind, title in titles.items():
        if names := [name for used_kind, name in used if used_kind == kind]:
            yield Fact(title, summarize_names(names), tip="\n".join(names))


def _replica_facts(state: DockerState, service: SwarmService, service_row: Row) -> Iterator[Fact]:
    yield _status_fact(_("Completed") if service.spec.is_job else _("Running"), service_row)
    yield from _usage_facts(state, [service])
    if constraints := service.spec["constraint"]:
        yield Fact(_("Placement"), "\n".join(constraints))


def _usage_facts(state: DockerState, services: Sequence[SwarmService]) -> Iterator[Fact]:
    """Yield the nodes that the running tasks are on, and the sum of their CPU and memory usage."""
    names = {service.name for service in services}
    running = [task for service in services for task in service.running_tasks]
    members = (state.members_by_id.get(task.node_id) for task in running)
    nodes = sorted({member.name for member in members if member is not None}, key=natural_sort_key)
    yield Fact(_("Nodes"), summarize_names(nodes, limit=8))
    measured = [
        container
        for engine in state.engines
        if engine.is_usable
        for container in engine.containers
        if container.service in names and container.cpu is not None and container.memory is not None
    ]
    is_complete = 0 < len(running) <= len(measured)  # a sum of only some tasks would be too low
    cpu = format_percent(sum(container.cpu or 0 for container in measured))
    memory = format_size(sum(container.memory or 0 for container in measured))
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
    yield Fact(_("Changed"), format_date_time(service.updated_at) if service.updated_at else "")
    if service.previous_spec is not None and service.previous_spec.image != service.spec.image:
        yield Fact(_("Previous image"), service.previous_spec.image)
    yield Fact(_("On failure"), service.spec.value("update-failure-action"))
