"""The detail page of an object: its summary, its logs and its YAML."""

from PySide6.QtWidgets import QCheckBox

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.job import Job
from nasclustergui.local.files import save_text
from nasclustergui.subsystems.k3s.actions import row_actions
from nasclustergui.subsystems.k3s.logs import PodLogQuery, read_logs
from nasclustergui.subsystems.k3s.manager import K3sManager
from nasclustergui.subsystems.k3s.model import K3sState, ObjectRef
from nasclustergui.subsystems.k3s.objects import kube_object_path
from nasclustergui.subsystems.k3s.page.summary import ObjectSummary
from nasclustergui.subsystems.k3s.page.table import K3sTable
from nasclustergui.subsystems.k3s.recording import RecordedDetailKind, read_recorded_detail
from nasclustergui.subsystems.k3s.redaction import format_yaml, redact
from nasclustergui.subsystems.k3s.tables import TableKind, tab_titles, table_entry
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.detail_page import DetailPage
from nasclustergui.ui.pages.section import Section
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.log_panel import LogFollowPanel
from nasclustergui.ui.widgets.parts import ContentStack, OutputView, col

YAML_INTERVAL_MS = 5000


class PodLogsTab(Section):
    """Follows the logs of a workload or pod while it is visible."""

    filter_placeholder = N_("Filter lines")

    def __init__(self, reader: BackgroundReader[K3sManager], ref: ObjectRef) -> None:
        super().__init__(reader)
        self._ref = ref
        self.previous = QCheckBox(_("Before the last restart"))
        self.previous.toggled.connect(self.on_shown)
        self.filter_controls = [self.previous]
        self.panel = LogFollowPanel(reader, save_text, embedded=True)
        self.setLayout(col(self.panel))

    def set_filter(self, text: str) -> None:
        self.panel.filter_field.setText(text)

    def on_shown(self) -> None:
        previous = self.previous.isChecked()
        query = PodLogQuery(self._ref, follow=not previous, previous=previous)
        self.panel.follow(self._ref.name, lambda manager, deliver, job: read_logs(manager, query, deliver, job))

    def on_hidden(self) -> None:
        self.panel.stop()


class YamlTab(Section):
    """Shows an object as the API server has it, with secret values hidden."""

    def __init__(self, reader: BackgroundReader[K3sManager], ref: ObjectRef) -> None:
        super().__init__(reader)
        self._ref = ref
        self.view = OutputView("YAML")
        self.view.setMaximumBlockCount(0)
        self.stack = ContentStack(self.view, _("Loading K3s data…"))
        self.setLayout(col(self.stack))
        self._query = self.add_polled_query(self._read, self._show, self.stack, interval_ms=YAML_INTERVAL_MS)

    def _read(self, manager: K3sManager, job: Job) -> str:
        if (playback := manager.cluster.playback) is not None:
            return format_yaml(read_recorded_detail(playback, RecordedDetailKind.YAML, self._ref, dict))
        return format_yaml(redact(manager.find_ready_client(job).get(self._ref.api_path, job)))

    def _show(self) -> None:
        if self._query.value is not None and self._query.error is None:
            scroll_bar = self.view.verticalScrollBar()
            position = scroll_bar.value()
            self.view.set_text(self._query.value)
            scroll_bar.setValue(position)
            self.stack.show_content()


class ObjectDetail(DetailPage):
    """The page of one object. It stays open when the object is deleted, so that the last log lines can be read."""

    def __init__(self, ref: ObjectRef, table: K3sTable) -> None:
        """`table` lists the object, and starts its actions."""
        listing = table.listing
        reader = table.reader
        self.ref = ref
        self.summary = ObjectSummary()
        self.yaml = YamlTab(reader, ref)
        self.logs = PodLogsTab(reader, ref) if listing is TableKind.WORKLOADS else None
        self._listing = listing
        self._last_state: K3sState | None = None  # The last one that had the object.
        tabs = [Tab("logs", _("Logs"), self.logs)] if self.logs is not None else []
        self._row: Row | None = None
        actions = [action for action in row_actions(listing) if action.id not in ("open", "logs")]
        self.action_set = ActionSet(table, actions, current_row=lambda: self._row, view=self.summary)
        tabs.append(Tab("yaml", "YAML", self.yaml))
        buttons = self.action_set.bar_buttons()
        super().__init__(tab_titles()[listing], self.summary, tabs, buttons, menu=self.action_set.menu_groups)

    def show_state(self, state: K3sState, error: NasError | None) -> None:
        exists = self.ref in state.objects
        if exists:
            self._last_state = state
        if (known := self._last_state) is None:
            return
        entry = table_entry(known, known.objects[self.ref])
        stale = error is not None or not exists
        self.set_title(
            self.ref.full_name,
            state=DisplayState.STALE if stale else entry.diagnosis.display_state,
            status=entry.diagnosis.status_label,
            subtitle=self.ref.kind,
            path=kube_object_path(self.ref),
        )
        self.show_freshness(exists, error, known.read_at)
        self.summary.show_entry(known, entry, self._listing, stale=stale)
        self._row = Row(self.ref.key, cells=(), data=entry.kube_object) if exists else None
        self.action_set.update()
