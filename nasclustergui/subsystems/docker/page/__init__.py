"""The Docker Swarm page: services, nodes, containers, networks and data, and logs."""

from __future__ import annotations

import shlex
from collections.abc import Callable, Sequence
from functools import partial

from PySide6.QtCore import QModelIndex, Qt
from PySide6.QtWidgets import QWidget

from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Event, Problem
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.profile import Profile
from nasclustergui.core.series import SeriesStore
from nasclustergui.local.files import save_text
from nasclustergui.machines.model import Link, NodesState
from nasclustergui.session.session import Session
from nasclustergui.subsystems.docker.commands import container_shell
from nasclustergui.subsystems.docker.dialogs.access import UnlockManagersDialog
from nasclustergui.subsystems.docker.dialogs.forms import CreateSwarmDialog, JoinSwarmDialog
from nasclustergui.subsystems.docker.dialogs.service import ServiceDialog
from nasclustergui.subsystems.docker.dialogs.stack import StackDialog, StackSourceFlow
from nasclustergui.subsystems.docker.logs import ContainerLogQuery
from nasclustergui.subsystems.docker.manager import DockerManager
from nasclustergui.subsystems.docker.model import DockerState, SwarmTask
from nasclustergui.subsystems.docker.page import actions, rows
from nasclustergui.subsystems.docker.plans.swarm import plan_force_new_cluster
from nasclustergui.subsystems.docker.subsystem import DOCKER, FAILURE_DETECTION_SECONDS
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import Jobs
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.section import build_splitter, build_table, build_tabs
from nasclustergui.ui.tables import columns
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.log_panel import LogFollowPanel
from nasclustergui.ui.widgets.parts import Panel, ProblemBanner, Row, SearchField, Separator, button, col, row

TAB_INDEXES = {"service": 0, "member": 1, "container": 2}  # "show" action → index of its tab
FLOW = StackSourceFlow


def make(session: Session, jobs: Jobs) -> DockerPage:
    """Create the page for a cluster's window."""
    return DockerPage(session.profile, BackgroundReader(jobs, lambda: session.of(DOCKER)))


class DockerPage(ServicePage):
    """The page does no I/O: it receives states and emits plans."""

    page_id = "docker"

    def __init__(self, profile: Profile, reader: BackgroundReader[DockerManager] | None = None) -> None:
        super().__init__()
        reader = reader or BackgroundReader()
        services = rows.service_tree()
        self._state: DockerState | None = None
        self._error: NasError | None = None
        self.filter = SearchField(_("Filter"), 200)
        self.logs = LogFollowPanel(reader, save_text)
        find = services.rows.find
        is_expanded = services.isExpanded
        self.service_rows = rows.ServiceRowBuilder(lambda name: bool(self.filter.text()) or is_expanded(find(name)))
        make_table = partial(actions.DockerTable, reader, profile, _("Loading Docker data…"))
        parts = {_("Services"): make_table(services, self.service_rows, actions.service_actions())}
        for title, listing, row_actions in (
            (_("Nodes"), rows.member_table, actions.member_actions()),
            (_("Containers"), rows.container_table, actions.container_actions()),
            (_("Networks and data"), rows.object_table, actions.object_actions()),
        ):
            tree = build_table(title, listing(DockerState(), False)[0], flat=True, severity_first=False)
            parts[title] = make_table(tree, partial(_table_rows, listing), row_actions)
        self.parts = tuple(parts.values())
        self.connect_sections(*self.parts)
        for part in self.parts:
            part.empty_button = button("", "primary", on_click=lambda: self._empty_state_action()[1]())
            part.action_requested.connect(self._on_row_action)
        self.body = self.parts[0]
        (self.tabs, pages) = build_tabs(_("Docker views"), parts)
        deploy = button(_("Deploy stack…"), icon="boxes", on_click=partial(self.body.start_action, StackDialog))
        self.header_buttons = [deploy, button(_("Create service…"), "primary", "plus", on_click=self.create_new)]
        self.banner = ProblemBanner()
        self.banner.action_requested.connect(self.command)
        tools = row(self.tabs, None, self.filter, gap=8, margins=(8, 8, 12, 6))
        tables = Panel(col(tools, Separator(), (pages, 1), gap=0, margins=(1, 1, 1, 8)))
        self._splitter = build_splitter({tables: 1, self.logs: 1})
        for pane in (tables, self.logs):
            # otherwise an empty pane's placeholder would take space from the other
            pane.setMinimumHeight(theme.px(150))
        self.setLayout(col(self.banner, (self._splitter, 1), gap=12, margins=(24, 4, 24, 12)))
        self.tabs.currentChanged.connect(lambda _index: self._update_view())
        self.filter.textChanged.connect(lambda _text: self._update_view())
        self.filter.down_pressed.connect(pages.setFocus)
        self.body.tree.expanded.connect(self._on_expanded)

    # ---- Called by the window

    def header_actions(self) -> list[QWidget]:
        return [*self.header_buttons]

    def set_state(self, state: DockerState | None, error: NasError | None = None) -> None:
        if state is not self._state or error is not self._error:  # called after every reading of any subsystem
            self._state = state
            self._error = error
            self._update_view()

    def set_cluster(self, nodes: NodesState, _series: SeriesStore, _events: Sequence[Event]) -> None:
        """Mark the tasks of an unreachable node as unknown until the swarm has had time to detect the failure."""
        read_at = self._state.swarm_read_at if self._state else 0.0
        lost = (node for node in nodes.nodes if node.link is Link.LOST)
        unreachable = frozenset(
            node.name for node in lost if read_at < (node.seen_at or 0.0) + FAILURE_DETECTION_SECONDS
        )
        if unreachable != self.service_rows.unreachable_nodes:
            self.service_rows.unreachable_nodes = unreachable
            self._update_view()

    def set_problems(self, problems: Sequence[Problem]) -> None:
        """Show swarm-wide problems in the banner. All others appear in their rows."""
        super().set_problems(problems)
        self.banner.show_problem(next((problem for problem in problems if problem.key == "docker/swarm"), None))

    def focus_filter(self) -> None:
        self.filter.setFocus(Qt.FocusReason.ShortcutFocusReason)

    def create_new(self) -> None:
        if self.header_buttons[1].isEnabled():
            self.body.start_action(ServiceDialog)

    def shut_down(self) -> None:
        self.logs.shut_down()

    def run_action(self, action: str) -> bool:
        """Run an action: "docker.service:web" selects a row, and "docker.drain:node3" also presses its button."""
        action_id, _colon, subject = action.removeprefix("docker.").partition(":")
        if not action.startswith("docker.") or self._state is None:
            return False
        handlers: dict[str, Callable[..., object]] = {
            "init": CreateSwarmDialog,
            "join": JoinSwarmDialog,
            "force_new_cluster": plan_force_new_cluster,
            "unlock": UnlockManagersDialog,
        }
        if action_id in handlers:
            self.body.start_action(handlers[action_id], *filter(None, (subject,)))
            return True
        matching_tabs = (
            n
            for n, part in enumerate(self.parts)
            if action_id in (row_action.id for row_action in part.row_actions.values())
        )
        tab_index = TAB_INDEXES[action_id] if action_id in TAB_INDEXES else next(matching_tabs, None)
        if tab_index is None:
            return False
        self.filter.clear()
        self.tabs.setCurrentIndex(tab_index)
        return self.parts[tab_index].tree.select_key(subject) and (
            action_id in TAB_INDEXES or self.parts[tab_index].press(action_id)
        )

    # ---- Display

    def _update_view(self) -> None:
        state = self._state
        table = self.parts[self.tabs.currentIndex()]
        table.show_state(state, self._error)
        table.set_filter(self.filter.text())
        disabled_reason = table.disabled_reason(ServiceDialog)
        for widget in self.header_buttons:
            widget.set_enabled(not disabled_reason, disabled_reason)
        if state is not None:
            self.body.state = state  # its dialogs can be opened from every tab
            table.empty_button.set_text(self._empty_state_action()[0])
            self.set_subtitle(subtitle_text(state))

    def _on_expanded(self, index: QModelIndex) -> None:
        if self.body.tree.rows.key(index) in self.service_rows.collapsed:
            self._update_view()

    def _empty_state_action(self) -> tuple[str, Callable[[], object]]:
        """Return the text and handler of the button that an empty table offers."""
        state = self.body.state
        if state.swarm_id and state.quorum and state.queried_manager:
            return _("Create service…"), self.create_new
        if not state.swarm_id and any(engine.is_usable for engine in state.engines):
            return _("Create swarm…"), partial(self.body.start_action, CreateSwarmDialog)
        return _("Refresh"), partial(self.command.emit, "docker.read")

    def _on_row_action(self, action_id: str, source_row: Row) -> None:
        if action_id == "shell" and isinstance(source_row.data, rows.NodeContainer | SwarmTask):
            self.open_shell(source_row.data)
        else:
            self.show_logs(action_id, source_row)

    def open_shell(self, target: rows.NodeContainer | SwarmTask) -> None:
        """Open a terminal with a shell in the container, or in the task's container."""
        if isinstance(target, SwarmTask):
            member = self.body.state.members_by_id.get(target.node_id)
            if member is None or not member.node:
                self.notice.emit(DisplayState.WARNING, _("The node of this task is not in the profile."))
                return
            node = member.node
            container_id = target.container
            name = next((service.name for service in self.body.state.services if target in service.tasks), "")
        else:
            node = target.node
            container_id = target.container.id
            name = target.container.service or target.container.name
        self.command.emit(f"terminal.run:{shlex.join((node, name, *container_shell(container_id[:12])))}")

    def show_logs(self, _action_id: str, source_row: Row) -> None:
        """Show the logs of the containers that the row represents."""
        item = source_row.data
        node = ""
        if isinstance(item, rows.NodeContainer):
            paths = [f"containers/{item.container.name}"]
            node = item.node
        elif isinstance(item, SwarmTask):
            paths = [f"tasks/{item.id}"]
        else:
            paths = [f"services/{service.name}" for service in (item if isinstance(item, tuple) else (item,))]
        query = ContainerLogQuery((*paths,), node, follow=True)
        was_hidden = self.logs.isHidden()
        self.logs.follow(source_row.cells[0].text, lambda manager, deliver, job: manager.logs(query, deliver, job))
        if was_hidden:
            self._splitter.setSizes([1, 1])
        tree = self.parts[self.tabs.currentIndex()].tree
        # the table has just become smaller
        single_shot_timer(self, 0, lambda: tree.scrollTo(tree.currentIndex())).start()


def _table_rows(
    listing: Callable[[DockerState, bool], rows.TableContent], state: DockerState, is_stale: bool
) -> list[Row]:
    return columns.build_rows(*listing(state, is_stale), is_stale)


def subtitle_text(state: DockerState) -> str:
    """Return the page's subtitle, such as "4 nodes · 3 managers · leader node1 · 12 services"."""
    if not state.swarm_id:
        n = sum(engine.is_usable for engine in state.engines)
        return ngettext("Docker on {n} node, no swarm", "Docker on {n} nodes, no swarm", n).format(n=n) if n else ""
    n = len(state.services)
    leader = state.leader if state.quorum else None
    parts = (
        ngettext("{n} node", "{n} nodes", len(state.members)).format(n=len(state.members)),
        ngettext("{n} manager", "{n} managers", state.manager_count).format(n=state.manager_count),
        _("leader: {node}").format(node=leader.name) if leader else _("no leader"),
        ngettext("{n} service", "{n} services", n).format(n=n) if state.swarm_read_at else _("services unknown"),
    )
    return " · ".join(parts)
