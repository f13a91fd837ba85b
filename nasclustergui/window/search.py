"""The search (Ctrl+K): fills an index when the palette opens, answers its queries, and runs the chosen item."""

from collections.abc import Callable, Iterator, Sequence
from functools import cached_property, partial

from PySide6.QtCore import QObject, QTimer, Signal

from nasclustergui.cluster.add_service.search import page_keywords
from nasclustergui.cluster.search.index import SearchIndex, SearchResults
from nasclustergui.cluster.search.manual import MANUAL_ACTION_PREFIX, with_manual_sections
from nasclustergui.cluster.search.sources import index_source, remote_sources, sources_from_state
from nasclustergui.core.bugs import as_nas_error
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.pacing import Pacer
from nasclustergui.core.search import SearchItem, SearchKind, SearchSource
from nasclustergui.core.units import format_count
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.qt_translations import native_shortcut_text
from nasclustergui.ui.search.action_launcher import ActionLauncher
from nasclustergui.ui.search.palette import SearchPalette
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.timers import repeating_timer, single_shot_timer
from nasclustergui.window.commands import WindowCommand
from nasclustergui.window.main_window import MainWindow
from nasclustergui.window.workspace import Workspace

UPDATE_INTERVAL_MS = 250  # How often newly loaded items are searched
REPAINT_DELAY_MS = 30  # Opening and closing the palette repaints the whole window, which workers would slow down
MAX_RECENT = 5


class IndexLoader(QObject):
    """Fills one index: first from the window's commands and the cluster's state, then from queries to the cluster.

    Attributes:
        state: The state that it was started with, or None if no cluster is open.
        has_state_items: Whether everything but the queries is in the index.
        loading: The titles of the queries that are still running.
        warnings: Sentences on what is missing from the index.

    Signals:
        progressed: A source has finished.
    """

    progressed = Signal()

    def __init__(
        self, window_items: Sequence[SearchItem], workspace: Workspace | None, jobs: JobRunner, parent: QObject
    ) -> None:
        super().__init__(parent)
        self.index = SearchIndex()
        self.state: ClusterState | None = None
        self.has_state_items = False
        self.loading: list[str] = []
        self.warnings: list[str] = []
        self._jobs = jobs
        self._running: list[Job] = []
        self._is_discarded = False
        self._find_queries: Callable[[], list[SearchSource]] = list
        sources = [SearchSource(_("Pages"), lambda _job: window_items)]
        if workspace is not None:
            self.state = workspace.controller.state
            self._find_queries = partial(remote_sources, self.state, workspace.session.managers())
            sources += sources_from_state(self.state)
            if unread := [subsystem.name for subsystem in self.state.never_read_subsystems]:
                self.warnings.append(
                    _("Not searched, as there is no data yet: {names}").format(names=", ".join(unread))
                )
        self._submit(partial(self._index_sources, sources), self._on_state_items)

    @property
    def is_complete(self) -> bool:
        return self.has_state_items and not self.loading

    def _submit(self, work: Callable[[Job], object], done: Callable[..., object]) -> None:
        if not self._is_discarded:
            self._running.append(self._jobs.submit(self, Job("search", unlisted=True), work, done, self._on_failed))

    def _index_sources(self, sources: Sequence[SearchSource], job: Job) -> list[str]:
        return [warning for source in sources if (warning := index_source(self.index, source, job))]

    def _on_state_items(self, warnings: Sequence[str]) -> None:
        self.warnings += warnings
        self._submit(lambda _job: self._find_queries(), self._start_queries)

    def _start_queries(self, sources: Sequence[SearchSource]) -> None:
        self.has_state_items = True
        for source in sources:
            self.loading.append(source.title)
            self._submit(partial(self._index_sources, [source]), partial(self._on_query_done, source))
        self.progressed.emit()

    def _on_query_done(self, source: SearchSource, warnings: Sequence[str]) -> None:
        self.loading.remove(source.title)
        self.warnings += warnings
        self.progressed.emit()

    def _on_failed(self, error: Exception) -> None:
        self.has_state_items = True
        self.warnings.append(str(as_nas_error(error)))
        self.progressed.emit()

    def discard(self) -> None:
        """Stop loading, and free the index in the background."""
        self._is_discarded = True
        for job in self._running:
            job.cancel()
        QTimer.singleShot(REPAINT_DELAY_MS, self, self._free_index)

    def _free_index(self) -> None:
        index = self.index
        self._jobs.submit(self, Job("search", unlisted=True), lambda job: index.clear(Pacer(job)))
        self.deleteLater()


class SearchController(QObject):
    """One per window. Everything slow runs in worker threads, and nothing is kept while the palette is closed."""

    def __init__(
        self,
        window: MainWindow,
        commands: Sequence[WindowCommand],
        current_workspace: Callable[[], Workspace | None],
        jobs: JobRunner,
    ) -> None:
        super().__init__(window)
        self._window = window
        self._commands = {f"window:{command.english_title}": command for command in commands if command.is_searchable}
        self._current_workspace = current_workspace
        self._jobs = jobs
        self._loader: IndexLoader | None = None
        self._search_job: Job | None = None
        self._searched: tuple[int, bool] | None = None  # The index revision and completeness at the last search
        self._recent: list[str] = []
        self._load_timer = single_shot_timer(self, REPAINT_DELAY_MS, self._load)
        self._update_timer = repeating_timer(self, UPDATE_INTERVAL_MS, self._update)
        window.search_requested.connect(self.toggle)

    @cached_property
    def palette(self) -> SearchPalette:
        palette = SearchPalette(self._window)
        palette.field.textChanged.connect(self._search)
        palette.chosen.connect(self._run)
        palette.closed.connect(self._stop)
        self._window.page_changed.connect(palette.dismiss)
        self._window.cluster_closed.connect(palette.dismiss)
        return palette

    @cached_property
    def launcher(self) -> ActionLauncher:
        launcher = ActionLauncher(self._window)
        launcher.refused.connect(lambda reason: self._window.toasts.show(DisplayState.WARNING, reason))
        self._window.search_requested.connect(launcher.cancel)
        self._window.page_changed.connect(launcher.cancel)
        self._window.cluster_closed.connect(launcher.cancel)
        return launcher

    @property
    def is_idle(self) -> bool:
        """Whether everything is loaded and the results are final."""
        return self._search_job is None and self._searched is not None and self._searched[1]

    def toggle(self) -> None:
        if self.palette.isVisible():
            self.palette.dismiss()
            return
        self.palette.open()
        self.palette.set_status(_("Loading…"))
        self._load_timer.start()

    def _load(self) -> None:
        self._stop()
        self._loader = IndexLoader(list(self._window_items()), self._current_workspace(), self._jobs, self)
        self._loader.progressed.connect(self._update)
        self._update_timer.start()

    def _stop(self) -> None:
        self._load_timer.stop()
        self._update_timer.stop()
        self._cancel_search()
        self._searched = None
        if self._loader is not None:
            self._loader.discard()
            self._loader = None

    def _window_items(self) -> Iterator[SearchItem]:
        """Yield the pages that the cluster has, followed by the other commands of the menu bar."""
        workspace = self._current_workspace()
        for name, command in sorted(self._commands.items(), key=lambda pair: not pair[1].page_id):
            has_page = not command.page_id or command.page_id in self._window.pages
            if has_page and command.applies_to(self._window):
                more_keywords = page_keywords(command.page_id, workspace.controller.state) if workspace else ""
                yield SearchItem(
                    title=command.title,
                    action_id=name,
                    kind=SearchKind.PAGE if command.page_id else SearchKind.ACTION,
                    icon=command.icon or "chevron-right",
                    category=native_shortcut_text(command.shortcuts[0]) if command.shortcuts else "",
                    keywords=f"{command.english_title} {command.keywords} {more_keywords}",
                    unavailable_reason=command.unavailable_reason(self._window),
                )

    def _update(self) -> None:
        """Search again if more items have been loaded, and start over if another subsystem has been read."""
        loader = self._loader
        workspace = self._current_workspace()
        if loader is None:
            return
        state = workspace.controller.state if workspace is not None else None
        if state is not None and (
            loader.state is None or state.states_by_subsystem.keys() != loader.state.states_by_subsystem.keys()
        ):
            self._load()
        elif self._search_job is None and self._searched != (loader.index.revision, loader.is_complete):
            self._search()

    def _cancel_search(self) -> None:
        if self._search_job is not None:
            self._search_job.cancel()
            self._search_job = None

    def _search(self) -> None:
        self._cancel_search()
        loader = self._loader
        if loader is None or not loader.has_state_items:
            return
        text = self.palette.field.text()
        recent = tuple(self._recent)
        job = Job("search", unlisted=True)
        self._search_job = job
        self._searched = (loader.index.revision, loader.is_complete)
        show = partial(self._show_results, job, text, tuple(loader.loading))
        is_complete = loader.is_complete

        def find(_job: Job) -> SearchResults:
            results = loader.index.search(text, Pacer(job), recent)
            # An early Enter must not open the manual in place of an item that is still loading.
            return with_manual_sections(results, text) if is_complete else results

        self._jobs.submit(self, job, find, show)

    def _show_results(self, job: Job, text: str, loading: Sequence[str], results: SearchResults) -> None:
        """Show the results unless they are outdated. `loading` are the queries that were running at the start."""
        if job is not self._search_job or self._loader is None:
            return
        self._search_job = None
        notes = [*self._loader.warnings]
        if loading:
            notes.insert(0, _("Still loading: {names}").format(names=", ".join(loading)))
        elif not results.items:
            notes.insert(0, _("Nothing was found."))
        if results.total > len(results.items):
            more = _("Showing the best {shown} of {total} matches.")
            notes.append(more.format(shown=len(results.items), total=format_count(results.total)))
        self.palette.set_status(join_sentences(*notes))
        is_tentative = bool(loading) and (results.has_spelling_correction or not results.items)
        self.palette.show_results(text, results.items, is_tentative)

    def _run(self, item: SearchItem) -> None:
        if item.kind is not SearchKind.SETTING and not item.destructive:
            self._recent = list(dict.fromkeys([item.key, *self._recent]))[:MAX_RECENT]
        self.open_item(item)

    def open_item(self, item: SearchItem) -> None:
        if item.action_id in self._commands:
            self._commands[item.action_id].run()
        elif item.action_id.startswith(MANUAL_ACTION_PREFIX):
            self._window.manual_requested.emit(item.action_id.removeprefix(MANUAL_ACTION_PREFIX))
        elif not item.row_action_id:
            self._window.action_requested.emit(item.action_id)
        elif (workspace := self._current_workspace()) is not None and workspace.run_action(item.action_id):
            self.launcher.launch(item)
