"""The K3s page: workloads with their pods, nodes, network, volume claims, configuration and events."""

import shlex
from collections.abc import Sequence
from functools import partial

from PySide6.QtCore import Qt
from PySide6.QtWidgets import QWidget

from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.k3s.actions import cluster_actions
from nasclustergui.subsystems.k3s.manager import K3sManager
from nasclustergui.subsystems.k3s.model import K3sState, Kind, KubeEvent, ObjectRef, Pod, Workload
from nasclustergui.subsystems.k3s.overview import health_summary, pod_count_text, workload_count_text
from nasclustergui.subsystems.k3s.page.detail import ObjectDetail
from nasclustergui.subsystems.k3s.page.table import K3sTable
from nasclustergui.subsystems.k3s.shell import running_containers, shell_command
from nasclustergui.subsystems.k3s.tables import TableKind, tab_titles
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.action_set import command_button
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.menus import ActionsButton, MenuEntry, MenuGroups, build_menu
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.tables.action_table import RowAction
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import ProblemBanner, Row

# All other kinds are in the tab of the workloads.
_TAB_OF_KIND: dict[str, TableKind] = {
    Kind.NODE: TableKind.NODES,
    Kind.SERVICE: TableKind.SERVICES,
    Kind.INGRESS: TableKind.SERVICES,
    Kind.VOLUME_CLAIM: TableKind.CLAIMS,
    Kind.CONFIG_MAP: TableKind.CONFIGS,
    Kind.SECRET: TableKind.CONFIGS,
}
_PROBLEMS_WITH_ROWS = ("k3s/object/", "k3s/node/", "k3s/read")


class K3sPage(ServicePage):
    """Receives states and emits plans.

    Attributes:
        tables: The tabs by ID.
        detail: The open detail page, if any.
    """

    page_id = "k3s"

    def __init__(self, profile: Profile, reader: BackgroundReader[K3sManager] | None = None) -> None:
        super().__init__()
        self._reader = reader or BackgroundReader()
        self._state: K3sState | None = None
        self._error: NasError | None = None
        self._namespace = ""
        self._cluster_actions = {action.id: action for action in cluster_actions()}
        self.detail: ObjectDetail | None = None
        self.tables: dict[str, K3sTable] = {tab: K3sTable(tab, self._reader, profile) for tab in tab_titles()}
        self.connect_sections(*self.tables.values())
        for table in self.tables.values():
            table.action_requested.connect(self._on_row_action)
            table.namespace_combo.currentIndexChanged.connect(self._on_namespace_changed)
        self.banner = ProblemBanner()
        self.banner.action_requested.connect(self.command_requested)
        tabs = [Tab(tab, title, self.tables[tab]) for tab, title in tab_titles().items()]
        self.set_page_layout(PageLayout(_("K3s views"), tabs, banners=[self.banner]))
        self.page_layout.detail_closed.connect(self._discard_detail)
        self.tabs = self.page_layout.tabs
        self.tabs.tab_changed.connect(self._update_view)
        self.cluster_button = ActionsButton(self._cluster_menu, _("Cluster"), small=False)
        self.apply_button = command_button(self._cluster_actions["apply"], self.command_requested.emit)
        self._update_view()

    @property
    def table(self) -> K3sTable:
        """The table of the current tab. Only this one is kept up to date."""
        return self.tables[self.tabs.current_id]

    # ---- Called by the window

    def header_actions(self) -> list[QWidget]:
        return [self.cluster_button, self.apply_button]

    def set_state(self, state: K3sState | None, error: NasError | None = None) -> None:
        if state is not self._state or error is not self._error:
            self._state = state
            self._error = error
            self.update_when_shown(self._update_view)

    def set_problems(self, problems: Sequence[Problem]) -> None:
        super().set_problems(problems)
        general = (problem for problem in problems if not problem.key.startswith(_PROBLEMS_WITH_ROWS))
        self.banner.show_problem(next(general, None))

    def create_new(self) -> None:
        self.command_requested.emit("k3s.apply")

    def reload_data(self) -> None:
        self._reader.invalidated.emit()

    def shut_down(self) -> None:
        self.page_layout.close_detail()

    def run_action(self, action: str) -> bool:
        """Run an action: "k3s.show:KEY" selects an object's row, and "k3s.scale:KEY" also presses its button."""
        action_id, _colon, subject = action.removeprefix("k3s.").partition(":")
        if not action.startswith("k3s."):
            return False
        if action_id in self._cluster_actions:
            self._start_cluster_action(self._cluster_actions[action_id])
        elif action_id == "tab" and subject in self.tables:
            self._show_tab(subject)
        elif "/" not in subject or self._state is None:
            return False
        elif self._select(ObjectRef.from_key(subject)) and action_id != "show":
            return self.table.trigger_action(action_id)
        return True

    # ---- Display

    def _update_view(self) -> None:
        state = self._state
        if state is None:
            self.page_layout.close_detail()
        else:
            self.table.set_namespace(state, self._namespace)
            totals = (health_summary(state), workload_count_text(state), pod_count_text(len(state.pods)))
            self.set_subtitle(" · ".join(totals) if self._error is None else _("API unavailable"))
        self.table.show_state(state, self._error)
        if state is not None and self.detail is not None:
            self.detail.show_state(state, self._error)
        reason = self._error.message_with_hint if self._error else _("Loading K3s data…")
        self.apply_button.set_enabled(state is not None and self._error is None, reason)

    def _on_namespace_changed(self) -> None:
        self._namespace = self.table.namespace_combo.currentData()
        self._update_view()

    def _show_tab(self, tab_id: str) -> None:
        self.page_layout.close_detail()
        self.tabs.show_tab(tab_id)
        self.tabs.filter_field.clear()
        self._update_view()

    def _select(self, ref: ObjectRef) -> bool:
        """Show the object's row, or that of its workload. Say so if there is none."""
        assert self._state is not None
        item = self._state.objects.get(ref)
        if isinstance(item, Workload) and item.owner and item.owner in self._state.objects:
            ref = item.owner
        if item is not None:
            if ref.namespace not in ("", self._namespace):
                self._namespace = ""
            self._show_tab(_TAB_OF_KIND.get(ref.kind, TableKind.WORKLOADS))
            if self.table.tree.select_key(ref.key):
                return True
        text = _("{name} no longer exists, or is of a kind that is not listed here.").format(name=ref.kind_and_name)
        self.toast_requested.emit(DisplayState.INFO, text)
        return False

    def _open_detail(self, ref: ObjectRef) -> ObjectDetail:
        if self.detail is None or self.detail.ref != ref:
            self.page_layout.close_detail()
            self.detail = ObjectDetail(ref, self.table)
            self.page_layout.open_detail(self.detail)
            self._update_view()
        return self.detail

    def _discard_detail(self) -> None:
        if self.detail is not None:
            self.detail.deleteLater()
            self.detail = None

    # ---- Actions

    def _cluster_menu(self) -> MenuGroups:
        entries = [
            MenuEntry(action.icon, action.text, partial(self.command_requested.emit, action.command))
            for action in self._cluster_actions.values()
            if action.id != "apply"
        ]
        return [entries]

    def _start_cluster_action(self, action: RowAction) -> None:
        assert action.plan_or_dialog_factory is not None
        self._update_view()
        self.table.start_action(action.plan_or_dialog_factory, *action.extra_args)

    def _on_row_action(self, action_id: str, row: Row) -> None:
        if isinstance(row.data, KubeEvent):
            self.run_action(f"k3s.open:{row.data.subject.key}")
        elif action_id == "shell" and isinstance(row.data, Pod):
            self._choose_shell(row.data)
        elif action_id == "logs":
            self._open_detail(ObjectRef.from_key(row.key)).tabs.show_tab("logs")
        else:
            self._open_detail(ObjectRef.from_key(row.key))

    def _choose_shell(self, pod: Pod) -> None:
        names = [container.name for container in running_containers(pod)]
        if len(names) == 1:
            self._open_shell(pod, names[0])
            return
        menu = build_menu([[MenuEntry("terminal", name, partial(self._open_shell, pod, name)) for name in names]], self)
        menu.setAttribute(Qt.WidgetAttribute.WA_DeleteOnClose)
        tree = self.table.tree
        menu.popup(tree.viewport().mapToGlobal(tree.visualRect(tree.currentIndex()).bottomLeft()))

    def _open_shell(self, pod: Pod, container: str) -> None:
        assert self._state is not None
        arguments = (self._state.queried_server, pod.name, *shell_command(pod, container))
        self.command_requested.emit(f"terminal.run:{shlex.join(arguments)}")
