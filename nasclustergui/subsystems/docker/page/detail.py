"""The detail page of a service: its summary and tasks, its logs, its configuration, and tabs of other subsystems."""

from collections.abc import Callable
from itertools import count

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.objects import (
    swarm_service_path,
)
from nasclustergui.core.profile import Profile
from nasclustergui.local.files import save_text
from nasclustergui.subsystems.docker import actions
from nasclustergui.subsystems.docker.commands import masked_value
from nasclustergui.subsystems.docker.flags import SERVICE_FLAGS, short_syntax
from nasclustergui.subsystems.docker.logs import ContainerLogQuery
from nasclustergui.subsystems.docker.model import DockerState, ServiceSpec, SwarmTask
from nasclustergui.subsystems.docker.page import rows
from nasclustergui.subsystems.docker.page.summary import ServiceSummary
from nasclustergui.subsystems.docker.page.tables import DockerTable, TasksTable
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.detail_page import SUMMARY_TAB, DetailPage
from nasclustergui.ui.pages.embedded_page import ObjectTab
from nasclustergui.ui.pages.related_objects import RelatedObjects
from nasclustergui.ui.pages.section import Section, build_table
from nasclustergui.ui.pages.tabs import Tab, TableTab
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind, build_rows
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.log_panel import LogFollowPanel
from nasclustergui.ui.widgets.parts import Panel, Row, Tree, col

_MIN_TASKS_HEIGHT = 190


class LogsTab(Section):
    """Follows the log of a service or task, but only while it is visible."""

    filter_placeholder = N_("Filter lines")

    def __init__(self, services: DockerTable) -> None:
        super().__init__(services.reader)
        self._title = ""
        self._query = ContainerLogQuery()
        self.panel = LogFollowPanel(services.reader, save_text, embedded=True)
        self.setLayout(col(self.panel))

    def show_log(self, title: str, path: str) -> None:
        """`path` is such as "services/web" or "tasks/ID"."""
        self._title = title
        self._query = ContainerLogQuery((path,), follow=True)
        if self.isVisible():
            self.on_shown()

    def set_filter(self, text: str) -> None:
        self.panel.filter_field.setText(text)

    def on_shown(self) -> None:
        query = self._query
        self.panel.follow(self._title, lambda manager, deliver, job: manager.stream_logs(query, deliver, job))

    def on_hidden(self) -> None:
        self.panel.stop()


class ServiceDetail(DetailPage):
    """Shows the service named by `show_service`, and is updated through `show_state`.

    Attributes:
        name: The name of the service.
        tasks_table: The table of tasks in the summary.
    """

    def __init__(self, profile: Profile, services: DockerTable, open_shell: Callable[[SwarmTask], object]) -> None:
        """`services` is the table of the Services tab, which proposes the plans and opens the dialogs."""
        self.name = ""
        self._row: Row | None = None
        self._open_shell = open_shell
        self._object_tabs: list[ObjectTab] = []
        self._spec: ServiceSpec | None = None
        self.tasks_table = TasksTable(
            reader=services.reader,
            profile=profile,
            loading_text=_("Loading Docker data…"),
            tree=rows.task_tree(),
            rows_factory=lambda state, stale: rows.task_rows(state, state.services_by_name[self.name], stale),
            actions=actions.task_actions(),
            title=_("Tasks"),
        )
        self.tasks_table.tree.set_placeholder(_("This service has no tasks."))
        tasks_card = Panel(col(self.tasks_table, margins=(1, 1, 1, 8)))
        tasks_card.setMinimumHeight(theme.px(_MIN_TASKS_HEIGHT))
        self.related = RelatedObjects()
        self.summary = ServiceSummary(footer_widgets=[tasks_card, self.related])
        self.logs_tab = LogsTab(services)
        self.settings = build_table(_("Service settings"), _setting_columns(), flat=True, sort_by_severity=False)
        tabs = [
            Tab("logs", _("Logs"), self.logs_tab),
            Tab("configuration", _("Configuration"), TableTab(self.settings, N_("Filter settings"))),
        ]
        changes = [action for action in actions.service_actions() if action.plan_or_dialog_factory is not None]
        self.action_set = ActionSet(services, changes, current_row=lambda: self._row, view=self.summary)
        buttons = self.action_set.bar_buttons()
        super().__init__(_("Services"), self.summary, tabs, buttons=buttons, menu=self.action_set.menu_groups)
        self.tasks_table.action_requested.connect(self._on_task_action)
        self.tabs.tab_changed.connect(self._on_tab_changed)

    def add_object_tab(self, tab_id: str, title: str, content: ObjectTab) -> None:
        self._object_tabs.append(content)
        self.tabs.add_tab(Tab(tab_id, title, content))

    def show_service(self, name: str) -> None:
        """Switch to the summary of a service. Call `show_state` next."""
        self.name = name
        self.tabs.show_tab(SUMMARY_TAB)
        self._select_service_log()
        self.related.show_object(swarm_service_path(name))
        for content in self._object_tabs:
            content.show_object(name)

    def show_state(self, state: DockerState, service_row: Row, error: NasError | None) -> None:
        """Show the service's row of the Services tab, and any error that prevents a newer state."""
        service = state.services_by_name[self.name]
        status = service_row.cells[rows.STATUS_COLUMN]
        self.set_title(
            self.name, status.state, status.text, subtitle=service.spec.image, path=swarm_service_path(self.name)
        )
        self.show_freshness(exists=True, error=error, read_at=state.read_at)
        self.summary.show_service(state, service_row)
        self.tasks_table.show_state(state, error)
        if service.spec is not self._spec:
            self._spec = service.spec
            _show_settings(self.settings, service.spec)
        self._row = service_row
        self.action_set.update()
        if service.spec.is_global:
            self.action_set.button("scale").set_enabled(False, _("A global service runs one task on every node."))

    def show_missing(self, error: NasError | None) -> None:
        """Keep the last values of a service that the state no longer has, greyed out."""
        if self._row is not None:
            cells = [cell._replace(state=DisplayState.STALE) if cell.state else cell for cell in self._row.cells]
            self.summary.show_service(self.tasks_table.state, self._row._replace(cells=tuple(cells)))
            self.tasks_table.tree.update_rows([])
        self.show_freshness(exists=False, error=error)

    def show_logs(self, source_row: Row) -> None:
        """Switch to the log of the row's task, or else of the whole service."""
        if isinstance(source_row.data, SwarmTask):
            self.logs_tab.show_log(source_row.cells[0].text, f"tasks/{source_row.data.id}")
        self.tabs.show_tab("logs")

    def _select_service_log(self) -> None:
        self.logs_tab.show_log(self.name, f"services/{self.name}")

    def _on_tab_changed(self, tab_id: str) -> None:
        if tab_id != "logs":  # the tab may have shown the log of a single task
            self._select_service_log()

    def _on_task_action(self, action_id: str, task_row: Row) -> None:
        if action_id == "shell":
            assert isinstance(task_row.data, SwarmTask)
            self._open_shell(task_row.data)
        else:
            self.show_logs(task_row)


def _setting_columns() -> tuple[Column[tuple[str, str]], ...]:
    """Return the columns for (flag, value) pairs. Values that may be secret are masked."""

    def title(setting: tuple[str, str]) -> tuple[str, str]:
        name, _value = setting
        flag = SERVICE_FLAGS.get(name)
        if flag is None or not flag.title:
            return name, ""
        return _(flag.title), _(flag.subtitle) if flag.subtitle else ""

    def option(setting: tuple[str, str]) -> str | None:
        name, _value = setting
        return None if name in ("image", "args") else f"--{name}"

    def value(setting: tuple[str, str]) -> str:
        name, text = setting
        return masked_value(short_syntax(text), name)

    return (
        Column(_("Setting"), title, width=260),
        Column(_("Option"), option, ColumnKind.MONO, width=220),
        Column(_("Value"), value, ColumnKind.MONO, width=STRETCH),
    )


def _show_settings(tree: Tree, spec: ServiceSpec) -> None:
    positions = count()  # a flag can be repeated, and values must stay out of the keys
    tree.update_rows(build_rows(_setting_columns(), spec.settings, lambda _setting: str(next(positions))))
