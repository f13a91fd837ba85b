"""The Docker Swarm page: services, nodes, containers, networks and data, and embedded pages."""

import shlex
from collections.abc import Callable, Sequence
from functools import partial
from typing import NamedTuple

from PySide6.QtCore import QModelIndex
from PySide6.QtWidgets import QWidget

from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Event, Problem
from nasclustergui.core.i18n import N_, _, ngettext
from nasclustergui.core.profile import Profile
from nasclustergui.core.series import SeriesStore
from nasclustergui.local.files import save_text
from nasclustergui.machines.model import NodesState
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.session import Session
from nasclustergui.subsystems.docker import actions
from nasclustergui.subsystems.docker.commands import container_shell_argv
from nasclustergui.subsystems.docker.dialogs.access import UnlockManagersDialog
from nasclustergui.subsystems.docker.dialogs.forms import CreateSwarmDialog, JoinSwarmDialog
from nasclustergui.subsystems.docker.dialogs.service import ServiceDialog
from nasclustergui.subsystems.docker.dialogs.stack import StackSourceFlow
from nasclustergui.subsystems.docker.logs import ContainerLogQuery
from nasclustergui.subsystems.docker.manager import DockerManager
from nasclustergui.subsystems.docker.model import DockerState, SwarmService, SwarmTask
from nasclustergui.subsystems.docker.page import rows
from nasclustergui.subsystems.docker.page.detail import ServiceDetail
from nasclustergui.subsystems.docker.page.summary import ServiceSidePane
from nasclustergui.subsystems.docker.page.tables import DockerTable, ServicesTable
from nasclustergui.subsystems.docker.plans.swarm import plan_force_new_cluster
from nasclustergui.subsystems.docker.row_data import NodeContainer, stack_key
from nasclustergui.subsystems.docker.subsystem import DOCKER, FAILURE_DETECTION_SECONDS
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.action_set import command_button
from nasclustergui.ui.pages.embedded_page import EmbeddedPage
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.page import Page, ServicePage
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.tables import columns
from nasclustergui.ui.tables.action_table import RowAction
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.log_panel import LogFollowPanel
from nasclustergui.ui.widgets.parts import ProblemBanner, Row, button, combo

# action → the tab that it shows; its subject, if any, is the row to select
_SHOW_ACTIONS = {"service": "services", "member": "nodes", "open-nodes": "nodes", "container": "containers"}

FLOW = StackSourceFlow  # the window creates this helper and tells it when a plan has ended


def make(session: Session, jobs: JobRunner) -> DockerPage:
    """Create the page for a cluster's window."""
    return DockerPage(session.profile, BackgroundReader(jobs, lambda: session.require_manager(DOCKER)))


class _ButtonAction(NamedTuple):
    text: str
    run: Callable[[], object]


class DockerPage(ServicePage):
    """The page does no I/O: it receives states and emits plans.

    Attributes:
        tables: The page's own tabs by ID. Other subsystems can add their pages as further, "embedded" tabs.
        body: The table of services.
        logs: The log panel of the Services tab, for the logs of a stack.
        detail: The detail page of a service, once one has been opened.
    """

    page_id = "docker"

    def __init__(self, profile: Profile, reader: BackgroundReader[DockerManager] | None = None) -> None:
        super().__init__()
        reader = reader or BackgroundReader()
        self._profile = profile
        self._state: DockerState | None = None
        self._error: NasError | None = None
        self._embedded_pages: dict[EmbeddedPage, str] = {}  # page → title of its tab
        self.detail: ServiceDetail | None = None
        self.logs = LogFollowPanel(reader, save_text)
        self.container_logs = LogFollowPanel(reader, save_text)
        for panel in (self.logs, self.container_logs):
            panel.setMinimumHeight(theme.px(200))
        self.details = ServiceSidePane(self.logs)
        kinds = {"network": _("Networks"), "volume": _("Volumes"), "secret": _("Secrets"), "config": _("Configs")}
        choices = [(_("All types"), ""), *((title, kind) for kind, title in kinds.items())]
        self.type_filter = combo(choices, _("Type"))
        self.service_rows = rows.ServiceRowBuilder(self._shows_tasks_of)
        tabs = self._build_tabs(reader)
        self.banner = ProblemBanner()
        self.banner.action_requested.connect(self.command_requested)
        self.set_page_layout(PageLayout(_("Docker views"), tabs, banners=[self.banner]))
        self.tabs = self.page_layout.tabs
        self._swarm_actions = actions.swarm_actions()
        deploy = command_button(self._swarm_actions["deploy"], self.run_action)
        self._create_button = command_button(self._swarm_actions["create"], self.run_action)
        self.header_buttons = [deploy, self._create_button]
        self.tabs.tab_changed.connect(lambda _tab_id: self._update_view())
        self.tabs.filter_field.textChanged.connect(
            lambda _text: self._update_view()
        )  # a filter also searches the tasks
        self.type_filter.currentIndexChanged.connect(lambda _index: self._update_view())
        self.body.tree.expanded.connect(self._on_expanded)
        self.body.tree.current_row_changed.connect(lambda _key: self._update_details())
        self.page_layout.detail_closed.connect(self._update_details)

    def _build_tabs(self, reader: BackgroundReader[DockerManager]) -> list[Tab]:
        common = (reader, self._profile, _("Loading Docker data…"))

        def flat_table(
            title: str, content: Callable[[DockerState, bool], rows.TableContent], row_actions: Sequence[RowAction]
        ) -> DockerTable:
            tree = build_table(title, content(DockerState(), False).columns, flat=True, sort_by_severity=False)
            return DockerTable(*common, tree, partial(_table_rows, content), row_actions)

        def filtered_objects(state: DockerState, is_stale: bool) -> rows.TableContent:
            return rows.object_table(state, is_stale, only_kind=self.type_filter.currentData())

        self.body = ServicesTable(*common, rows.service_tree(), self.service_rows, actions.service_actions())
        self.body.filter_placeholder = N_("Filter services")
        self.body.details_pane = self.details
        self.body.empty_message = (
            _("No services yet"),
            _("A service runs containers on several nodes and reschedules them when a node fails."),
        )
        nodes = flat_table(_("Nodes"), rows.member_table, actions.member_actions())
        nodes.filter_placeholder = N_("Filter nodes")
        containers = flat_table(_("Containers"), rows.container_table, actions.container_actions())
        containers.filter_placeholder = N_("Filter containers")
        containers.details_pane = self.container_logs
        containers.empty_message = (_("No containers"), _("No node has reported a container."))
        objects = flat_table(_("Networks and data"), filtered_objects, actions.object_actions())
        objects.filter_controls = [self.type_filter]
        objects.empty_message = (_("Nothing of this type"), _("Select another type, or create an object of this type."))
        self.tables = {"services": self.body, "nodes": nodes, "containers": containers, "objects": objects}
        self.connect_sections(*self.tables.values())
        for table in self.tables.values():
            table.empty_button = button("", "primary", on_click=lambda: self._empty_state_action().run())
            table.action_requested.connect(self._on_row_action)
        titles = (_("Services"), _("Nodes"), _("Containers"), _("Networks and data"))
        return [Tab(tab_id, title, table) for (tab_id, table), title in zip(self.tables.items(), titles, strict=True)]

    # ---- Called by the window

    def header_actions(self) -> list[QWidget]:
        return [*self.header_buttons]

    def set_state(self, state: DockerState | None, error: NasError | None = None) -> None:
        if state is not self._state or error is not self._error:  # called after every poll of any subsystem
            self._state = state
            self._error = error
            self._update_view()

    def set_cluster(self, nodes: NodesState, _series: SeriesStore, _events: Sequence[Event]) -> None:
        """Mark the tasks of an unreachable node as unknown until the swarm has had time to detect the failure."""
        read_at = self._state.swarm_read_at if self._state else 0.0
        lost = (node for node in nodes.nodes if node.connection_state is LinkState.LOST)
        unreachable = frozenset(
            node.name for node in lost if read_at < (node.last_seen_at or 0.0) + FAILURE_DETECTION_SECONDS
        )
        if unreachable != self.service_rows.unreachable_nodes:
            self.service_rows.unreachable_nodes = unreachable
            self._update_view()

    def set_problems(self, problems: Sequence[Problem]) -> None:
        """Show swarm-wide problems in the banner. All others appear in their rows."""
        super().set_problems(problems)
        self.banner.show_problem(next((problem for problem in problems if problem.key == "docker/swarm"), None))

    def embed_page(self, page: Page, title: str) -> None:
        assert isinstance(page, EmbeddedPage)
        self._embedded_pages[page] = title
        self.tabs.add_tab(Tab(page.page_id, title, page))
        page.subtitle_changed.connect(lambda _text: self._update_subtitle())

    def show_embedded_page(self, page: Page) -> None:
        self._show_tab(page.page_id)

    def create_new(self) -> None:
        content = self.tabs.current_content()
        if isinstance(content, EmbeddedPage):
            content.create_new()
        else:
            self._create_service()

    def shut_down(self) -> None:
        self.logs.shut_down()
        self.container_logs.shut_down()
        if self.detail is not None:
            self.detail.logs_tab.panel.stop()

    def run_action(self, action: str) -> bool:
        """Run an action: "docker.service:web" selects a row, and "docker.drain:node3" also presses its button."""
        action_id, _colon, subject = action.removeprefix("docker.").partition(":")
        if not action.startswith("docker.") or self._state is None:
            return False
        factories: dict[str, Callable[..., object] | None] = {
            **{action.id: action.plan_or_dialog_factory for action in self._swarm_actions.values()},
            "join": JoinSwarmDialog,
            "force_new_cluster": plan_force_new_cluster,
            "unlock": UnlockManagersDialog,
        }
        if factory := factories.get(action_id):
            self.body.start_action(factory, *filter(None, (subject,)))
            return True
        if action_id == "tab" and subject in self.tables:
            self._show_tab(subject)
            self.type_filter.setCurrentIndex(0)
            return True
        if action_id == "open-stack":
            return self._run_row_action("service", stack_key(subject))
        return self._run_row_action(action_id, subject)

    def open_service(self, name: str) -> ServiceDetail:
        """Show the detail page of a service of the Services tab."""
        if self.detail is None:
            self.detail = ServiceDetail(self._profile, self.body, self.open_shell)
            self.connect_sections(self.detail.tasks_table)
            for page, title in self._embedded_pages.items():
                if (content := page.create_object_tab()) is not None:
                    self.detail.add_object_tab(page.page_id, title, content)
        self.logs.shut_down()
        self.detail.show_service(name)
        self.page_layout.open_detail(self.detail)
        self._update_details()
        return self.detail

    # ---- Display

    def _show_tab(self, tab_id: str) -> None:
        self.page_layout.close_detail()
        self.tabs.show_tab(tab_id)
        self.tabs.filter_field.clear()

    def _update_view(self) -> None:
        """Update the visible table. While an embedded page is shown, update the table of services instead."""
        state = self._state
        table = self.tables.get(self.tabs.current_id, self.body)
        table.show_state(state, self._error)
        if self.tabs.current_id in self.tables:
            table.set_filter(self.tabs.filter_field.text())
        disabled_reason = table.disabled_reason(ServiceDialog)
        for widget in self.header_buttons:
            widget.set_enabled(not disabled_reason, disabled_reason)
        if state is None:  # before the first poll, or during playback at a time that was not recorded
            self.page_layout.close_detail()
            self.details.show_row(DockerState(), None)
            return
        self.body.state = state  # its dialogs can be opened from every tab
        table.empty_button.set_text(self._empty_state_action().text)
        self._update_subtitle()
        for page in self._embedded_pages:
            page.set_host_objects([service.name for service in state.services if service.spec.mode == "replicated"])
        if self.tabs.current_id == "services":
            self._update_details()

    def _update_subtitle(self) -> None:
        content = self.tabs.current_content()
        if isinstance(content, EmbeddedPage):
            self.set_subtitle(content.subtitle)
        elif self._state is not None:
            self.set_subtitle(subtitle_text(self._state))

    def _update_details(self) -> None:
        """Update the open page of a service, or else the details pane."""
        state = self.service_rows.state
        rows_by_key = self.service_rows.rows_by_key
        if self.detail is None or self.page_layout.detail is None:
            self.details.show_row(state, rows_by_key.get(self._selected_service()))
        elif self.detail.name in rows_by_key:
            self.detail.show_state(state, rows_by_key[self.detail.name], self._error)
        else:
            self.detail.show_missing(self._error)

    def _selected_service(self) -> str:
        """Return the row key of the selected stack or service, or of the selected task's service."""
        return self.body.tree.current_key().partition("/")[0]

    def _shows_tasks_of(self, service: str) -> bool:
        tree = self.body.tree
        return bool(self.tabs.filter_field.text()) or tree.isExpanded(tree.tree_model.find(service))

    def _on_expanded(self, index: QModelIndex) -> None:
        if self.body.tree.tree_model.key(index) in self.service_rows.collapsed:
            self._update_view()

    def _empty_state_action(self) -> _ButtonAction:
        """Return the text and handler of the button that an empty table offers."""
        state = self.body.state
        is_working = state.swarm_id and state.has_quorum and state.queried_manager
        if is_working and self.tabs.current_id != "objects":
            return _ButtonAction(_("Create service…"), self._create_service)
        objects = self.tables["objects"]
        kind = self.type_filter.currentData() or "network"
        create = next((action for action in objects.actions_by_button.values() if action.id == kind), None)
        if is_working and create is not None:
            return _ButtonAction(create.text, partial(objects.trigger_action, kind))
        if not state.swarm_id and any(engine.is_usable for engine in state.engines):
            return _ButtonAction(_("Create swarm…"), partial(self.body.start_action, CreateSwarmDialog))
        if not any(engine.is_usable or engine.error for engine in state.engines):
            return _ButtonAction(_("Install Docker…"), partial(self.command_requested.emit, "service.install:docker"))
        return _ButtonAction(_("Refresh"), partial(self.command_requested.emit, "docker.read"))

    # ---- Actions

    def _create_service(self) -> None:
        if self._create_button.isEnabled():
            self.body.start_action(ServiceDialog)

    def _run_row_action(self, action_id: str, key: str) -> bool:
        """Select a row in the first table that has the action, and trigger it unless it only shows the row."""
        tabs_with_action = (
            tab_id
            for tab_id, table in self.tables.items()
            if any(row_action.id == action_id for row_action in table.actions_by_button.values())
        )
        tab_id = _SHOW_ACTIONS.get(action_id) or next(tabs_with_action, None)
        if tab_id is None:
            return False
        self._show_tab(tab_id)
        table = self.tables[tab_id]
        if action_id in _SHOW_ACTIONS:
            return not key or table.tree.select_key(key)
        return table.tree.select_key(key) and table.trigger_action(action_id)

    def _on_row_action(self, action_id: str, source_row: Row) -> None:
        if action_id == "open" and isinstance(source_row.data, SwarmService):
            self.open_service(source_row.key)
        elif action_id == "open":
            self.body.activate_row()
        elif action_id == "shell" and isinstance(source_row.data, NodeContainer | SwarmTask):
            self.open_shell(source_row.data)
        elif isinstance(source_row.data, SwarmService | SwarmTask):
            self.open_service(self._selected_service()).show_logs(source_row)
        else:
            self._show_log_panel(source_row)

    def open_shell(self, target: NodeContainer | SwarmTask) -> None:
        """Open a terminal with a shell in the container, or in the task's container."""
        if isinstance(target, SwarmTask):
            member = self.body.state.members_by_id.get(target.node_id)
            if member is None or not member.profile_node:
                self.toast_requested.emit(DisplayState.WARNING, _("The node of this task is not in the profile."))
                return
            node = member.profile_node
            container_id = target.container_id
            name = next((service.name for service in self.body.state.services if target in service.tasks), "")
        else:
            node = target.node
            container_id = target.container.id
            name = target.container.service or target.container.name
        self.command_requested.emit(
            f"terminal.run:{shlex.join((node, name, *container_shell_argv(container_id[:12])))}"
        )

    def _show_log_panel(self, source_row: Row) -> None:
        """Show the logs of a container or a stack next to its table."""
        self.page_layout.close_detail()
        item = source_row.data
        if isinstance(item, NodeContainer):
            panel = self.container_logs
            query = ContainerLogQuery((f"containers/{item.container.name}",), item.node, follow=True)
        else:
            assert isinstance(item, tuple)
            panel = self.logs
            query = ContainerLogQuery(tuple(f"services/{service.name}" for service in item), follow=True)
        panel.follow(source_row.cells[0].text, lambda manager, deliver, job: manager.stream_logs(query, deliver, job))
        tree = self.tables[self.tabs.current_id].tree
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
    leader = state.leader if state.has_quorum else None
    parts = (
        ngettext("{n} node", "{n} nodes", len(state.members)).format(n=len(state.members)),
        ngettext("{n} manager", "{n} managers", state.manager_count).format(n=state.manager_count),
        _("leader: {node}").format(node=leader.name) if leader else _("no leader"),
        ngettext("{n} service", "{n} services", n).format(n=n) if state.swarm_read_at else _("services unknown"),
    )
    return " · ".join(parts)
