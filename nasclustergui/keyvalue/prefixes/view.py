"""The view that counts, exports, imports and deletes all keys under a prefix."""

from collections.abc import Callable, Mapping
from pathlib import Path

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QCheckBox, QFileDialog, QWidget

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import N_, _, join_sentences, ngettext, pgettext
from nasclustergui.core.job import Job
from nasclustergui.core.units import format_count, format_size, short_time
from nasclustergui.keyvalue.actions import prefix_actions
from nasclustergui.keyvalue.changes.diff import summarize_value
from nasclustergui.keyvalue.changes.view.live import DEFAULT_PREFIX
from nasclustergui.keyvalue.changes.view.widgets import DiffView, input_field
from nasclustergui.keyvalue.keyspace import KeySpace, hidden_keys_warning
from nasclustergui.keyvalue.location import StoreIdentity
from nasclustergui.keyvalue.prefixes import archive as archive_files
from nasclustergui.keyvalue.prefixes import read as prefix_queries
from nasclustergui.keyvalue.prefixes.model import DifferenceKind, ImportPreview, KeyDifference, read_import_preview
from nasclustergui.keyvalue.prefixes.plans import PrefixStats, no_keys_text, plan_delete_prefix, plan_import
from nasclustergui.keyvalue.section import AnyKeyReader, KeyValueSection
from nasclustergui.remote.keyvalue.types import KeyValue, printable
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.section import build_splitter, build_table, tool_button
from nasclustergui.ui.tables.cell import Cell, CellKind
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind, build_rows
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Banner,
    ContentStack,
    ElidedLabel,
    Label,
    Panel,
    Separator,
    as_widget,
    button,
    col,
    row,
    state_column_width,
    stretched,
)

FILE_FILTER = "*.json *.yaml *.yml"


class PrefixView(KeyValueSection):
    """Export, import and deletion of a prefix. `stats` is the latest count, or None before the first."""

    filter_placeholder = N_("Filter keys")

    def __init__(self, reader: AnyKeyReader, parent: QWidget | None = None) -> None:
        super().__init__(reader, parent)
        self.stats: PrefixStats | None = None
        self.backup_folder = archive_files.backup_folder()
        self._file: Path | None = None
        self.prefix_edit = input_field(_("Prefix"), 260, self.count, DEFAULT_PREFIX)
        self.prefix_edit.textChanged.connect(self._on_prefix_edited)
        self.count_button = tool_button(pgettext("verb", "Count"), "search", self.count)
        handlers = {"export": self.export, "import": self.choose_import, "delete": self.delete}
        self.action_set = ActionSet(self, prefix_actions(), handlers=handlers)
        self.cancel_button = tool_button(_("Stop"), "x", self._cancel, "quiet")
        self.cancel_button.hide()
        self.status_label: Label = Label("", "body", "text", wrap=True)
        self.examples_label = ElidedLabel("", "caption", "text_muted")
        self.folder = ElidedLabel("", "caption", "text_muted", elide_middle=True)
        self.folder_button = button(_("Change…"), "link", small=True, on_click=self._choose_folder)
        self.import_view = ImportPreviewView(reader, self._backup_path)
        self.import_view.plan_proposed.connect(self.plan_proposed)
        self.import_view.refresh_requested.connect(self._refresh_preview)
        self.stack = ContentStack(
            self.import_view, _("Comparing the file with {store}…").format(store=self.location.label)
        )
        self.stack.retry_requested.connect(self._refresh_preview)
        text = _("Select an export file to preview its changes before importing.")
        self.stack.show_empty("upload", _("No import in progress"), text)
        self.action_bar = self.action_set.create_bar(
            left_widgets=[self.prefix_edit, self.count_button, self.cancel_button]
        )
        backups = row(
            Label(_("Backup folder"), "caption", "text_muted"), self.folder, self.folder_button, FLEXIBLE_SPACE, gap=6
        )
        facts = Panel(
            col(self.status_label, self.examples_label, backups, gap=4, margins=(14, 10, 14, 8)), fill="inset", radius=8
        )
        top = as_widget(col(facts, margins=(12, 8, 12, 8)))
        self.setLayout(col(self.action_bar, top, Separator(), stretched(self.stack), gap=0))
        self.setFocusProxy(self.prefix_edit)
        self._show()

    # ---- Called by the page

    def start_on_prefix(self, prefix: str, action: str) -> None:
        """Start the action "export", "import" or "delete" for a prefix."""
        self.prefix_edit.setText(prefix)
        self.action_set.handlers[action]()

    def read(self) -> None:
        """Refresh the count and the import preview after a change."""
        if self.stats is not None and self.query_job is None:  # a running query refreshes the count itself
            self.count()
        self._refresh_preview()

    def set_filter(self, text: str) -> None:
        self.import_view.set_filter(text)

    @property
    def prefix(self) -> bytes:
        return self.location.full_key(self.prefix_edit.text().strip())

    # ---- Counting

    def _run[T](self, text: str, work: Callable[[KeySpace, Job], T], done: Callable[[T], object]) -> None:
        """Run a query in the background, showing `text` until it finishes."""
        self.status_label.set_text(text)
        self.cancel_button.show()

        def ended(result: T) -> None:
            self.cancel_button.hide()
            done(result)

        self.run_query(work, ended, self._on_failed)

    def _cancel(self) -> None:
        self.cancel_query()
        self.cancel_button.hide()
        self._show()

    def _on_failed(self, error: NasError) -> None:
        self.cancel_button.hide()
        self.stats = None
        self.status_label.set_text(error.message_with_hint)
        self.examples_label.set_text("")
        self.action_set.update()

    def _on_prefix_edited(self, _text: str) -> None:
        if self.stats is not None and self.stats.prefix != self.prefix:
            self.stats = None
            self._show()

    def count(self) -> None:
        self._count(lambda _counted: None)

    def _count(self, on_counted: Callable[[PrefixStats], None]) -> None:
        prefix = self.prefix

        def done(stats: PrefixStats) -> None:
            self.stats = stats if stats.prefix == self.prefix else None
            self._show()
            on_counted(stats)

        self._run(_("Counting…"), lambda store, job: prefix_queries.read_prefix_stats(store, prefix, job), done)

    def _show(self) -> None:
        stats = self.stats
        self.folder.set_text(str(self.backup_folder))
        if stats is None:
            self.status_label.set_text(_("Not counted yet."))
            self.examples_label.set_text("")
        else:
            self.status_label.set_text(stats_summary(stats))
            names = ", ".join(stats.example_keys) + (" …" if stats.key_count > len(stats.example_keys) else "")
            self.examples_label.set_text(names)
        self.action_set.update()

    def blocked_reason(self) -> str:
        is_empty = self.stats is not None and not self.stats.key_count
        return _("There are no keys under this prefix.") if is_empty else ""

    # ---- Export

    def ask_export_file(self, suggested: str) -> str:
        """Ask for the export file. Return "" if cancelled."""
        return QFileDialog.getSaveFileName(self.window(), _("Export keys"), suggested, FILE_FILTER)[0]

    def export(self) -> None:
        prefix = self.prefix
        cluster = self.reader.cluster_name
        name = self.ask_export_file(str(Path.home() / archive_files.suggest_file_name(cluster, prefix)))
        if not name:
            return

        def work(store: KeySpace, job: Job) -> tuple[DisplayState, str]:
            archive = prefix_queries.export_prefix(store, prefix, cluster, revision=0, job=job)
            written = archive_files.save_archive(Path(name), archive)
            summary = export_summary(
                store.location, len(archive.unleased_keys), len(archive.leased_keys), written, name
            )
            if archive.may_be_filtered:
                return DisplayState.WARNING, join_sentences(summary, hidden_keys_warning())
            return DisplayState.OK, summary

        self._run(_("Exporting to {file}…").format(file=name), work, self._on_exported)

    def _on_exported(self, notice: tuple[DisplayState, str]) -> None:
        self.toast_requested.emit(*notice)
        self.count()

    # ---- Import

    def ask_import_file(self) -> str:
        """Ask for the file to import. Return "" if cancelled."""
        return QFileDialog.getOpenFileName(self.window(), _("Import keys"), str(Path.home()), FILE_FILTER)[0]

    def choose_import(self) -> None:
        if name := self.ask_import_file():
            self.preview(Path(name))

    def preview(self, file: Path) -> None:
        self._file = file
        self.import_view.clear()
        self._refresh_preview()

    def _refresh_preview(self) -> None:
        if (file := self._file) is None:
            return
        if self.import_view.preview is None:
            self.stack.show_loading(_("Waiting for {store}").format(store=self.location.label))

        def work(store: KeySpace, job: Job) -> ImportPreview:
            return read_import_preview(store, archive_files.load_archive(file), job)

        def done(result: ImportPreview) -> None:
            if file == self._file:
                self.import_view.show_preview(file.name, result)
                self.stack.show_content()

        self.reader.read(self, work, done, self.stack.show_failed)

    def _backup_path(self, prefix: bytes) -> Path:
        return self.backup_folder / archive_files.suggest_file_name(self.reader.cluster_name, prefix)

    def _choose_folder(self) -> None:
        name = QFileDialog.getExistingDirectory(self.window(), _("Select backup folder"), str(self.backup_folder))
        if name:
            self.backup_folder = Path(name)
            self._show()

    def delete(self) -> None:
        """Count the keys again and propose deleting them."""
        cluster = self.reader.cluster_name
        self._count(
            lambda stats: self.propose(lambda: plan_delete_prefix(stats, self._backup_path(stats.prefix), cluster))
        )


def stats_summary(stats: PrefixStats) -> str:
    prefix_text = printable(stats.prefix)
    if not stats.key_count:
        return no_keys_text(prefix_text)
    text = ngettext("{n} key in etcd, {size}", "{n} keys in etcd, {size}", stats.key_count)
    if prefix_text:
        text = ngettext("{n} key under {prefix}, {size}", "{n} keys under {prefix}, {size}", stats.key_count)
    summary = text.format(n=format_count(stats.key_count), prefix=prefix_text, size=format_size(stats.total_bytes))
    if stats.leased_count:
        leased = stats.store.choose_text(
            etcd=ngettext("{n} with a lease", "{n} with leases", stats.leased_count), consul=_("{n} locked")
        )
        summary += ", " + leased.format(n=format_count(stats.leased_count))
    return summary + ". " + _("Counted at revision {n}.").format(n=stats.revision)


def export_summary(store: StoreIdentity, keys: int, leased: int, written: int, file: str) -> str:
    text = ngettext("{n} key exported to {file}, {size}.", "{n} keys exported to {file}, {size}.", keys)
    summary = text.format(n=format_count(keys), file=file, size=format_size(written))
    if leased:
        leased_text = ngettext(
            "{n} key with a lease is listed but cannot be imported.",
            "{n} keys with leases are listed but cannot be imported.",
            leased,
        )
        leased_text = store.choose_text(
            etcd=leased_text,
            consul=ngettext(
                "{n} locked key is listed but cannot be imported.",
                "{n} locked keys are listed but cannot be imported.",
                leased,
            ),
        )
        summary += " " + leased_text.format(n=format_count(leased))
    return summary


MAX_LISTED = 5_000


class ImportPreviewView(KeyValueSection):
    """The preview of an import. Emits `refresh_requested` to have the file and the store read again."""

    refresh_requested = Signal()

    def __init__(
        self, reader: AnyKeyReader, backup_path: Callable[[bytes], Path], parent: QWidget | None = None
    ) -> None:
        """`backup_path` returns the file in which the plan saves a prefix before overwriting its keys."""
        super().__init__(reader, parent)
        self.preview: ImportPreview | None = None
        self._name = ""
        self._backup_path = backup_path
        self.title = ElidedLabel("", "strong", "text", elide_middle=True)
        self.status_label = ElidedLabel("", "caption", "text_secondary")
        self.delete_extra = QCheckBox(_("Delete extra keys"))
        self.delete_extra.toggled.connect(lambda _on: self._show())
        self.refresh_button = tool_button(_("Refresh"), "refresh-cw", self.refresh_requested.emit, "quiet")
        self.review_button = tool_button(_("Review import…"), "list-checks", self._review)
        self.banner = Banner(DisplayState.CRITICAL, title="", text="")
        self.banner.hide()
        self.tree = build_table(_("Import preview"), _preview_columns(self.location), flat=True, sort_by_severity=False)
        self.tree.current_row_changed.connect(lambda _key: self._show_detail())
        self.diff = DiffView()
        texts = col(self.title, self.status_label, gap=1)
        tools = row(
            stretched(texts, factor=100),
            FLEXIBLE_SPACE,
            self.delete_extra,
            self.refresh_button,
            self.review_button,
            gap=10,
            margins=(12, 8, 12, 6),
        )
        banner = row(self.banner, margins=(12, 0, 12, 6))
        self.setLayout(col(tools, banner, stretched(build_splitter({self.tree: 3, self.diff: 1})), gap=0))

    def clear(self) -> None:
        self.preview = None
        self.delete_extra.setChecked(False)
        self.tree.update_rows([])

    def show_preview(self, name: str, preview: ImportPreview) -> None:
        self.preview = preview
        self._name = name
        self._show()

    def _show(self) -> None:
        if (preview := self.preview) is None:
            return
        self.title.set_text(f"{self._name} · {printable(preview.archive.prefix) or _('all keys')}")
        self.status_label.set_text(preview_summary(preview))
        invalid = dict(preview.invalid_values)
        delete_extra = self.delete_extra.isChecked()
        self.tree.update_rows(
            build_rows(
                _preview_columns(self.location, delete_extra, invalid),
                preview.differences[:MAX_LISTED],
                lambda entry: entry.name,
            )
        )
        if not self.tree.current_key() and self.tree.tree_model.visible_row_count():
            self.tree.setCurrentIndex(self.tree.tree_model.index(0, 0))
        self._show_invalid(preview)
        reason = (
            ""
            if any(preview.edits(delete_extra))
            else preview.leased_keys_text()
            or _("{store} already contains everything in the file.").format(store=self.location.label)
        )
        if invalid:
            reason = _("The file contains invalid values.")
        self.review_button.set_enabled(not reason, reason)
        self.delete_extra.setEnabled(bool(preview.differences_of_kind(DifferenceKind.REMOVED)))
        self._show_detail()

    def _show_invalid(self, preview: ImportPreview) -> None:
        self.banner.setVisible(bool(preview.invalid_values))
        if not preview.invalid_values:
            return
        n = len(preview.invalid_values)
        key, reason = preview.invalid_values[0]
        title = ngettext("{n} value is invalid for its key", "{n} values are invalid for their keys", n)
        text = _("{key}: {reason} Correct the file, then refresh.").format(key=printable(key), reason=reason)
        self.banner.set_message(DisplayState.CRITICAL, title.format(n=format_count(n)), text)

    def _show_detail(self) -> None:
        if (entry := self.selected_item(KeyDifference)) is None:
            self.diff.clear()
            return
        before, after = (kv.value if kv else None for kv in (entry.before, entry.after))
        headings = (_("In {store}").format(store=self.location.label), _("In the file"))
        self.diff.show_values(before, after, headings, (_("The key is new."), _("The key is not in the file.")))

    def _review(self) -> None:
        if (preview := self.preview) is not None:
            name = self._name
            delete_extra = self.delete_extra.isChecked()
            backup = self._backup_path(preview.archive.prefix)
            self.propose(
                lambda: plan_import(preview, name, self.reader.cluster_name, delete_extra=delete_extra, backup=backup)
            )


def _preview_columns(
    store: StoreIdentity, delete_extra: bool = False, invalid: Mapping[bytes, str] | None = None
) -> list[Column[KeyDifference]]:
    """Return the preview's columns. `invalid` maps keys to their validation errors."""
    labels = {
        DifferenceKind.ADDED: _("New"),
        DifferenceKind.CHANGED: _("Changed"),
        DifferenceKind.REMOVED: _("Only in {store}").format(store=store.label),
    }
    states = {
        DifferenceKind.ADDED: "ok",
        DifferenceKind.CHANGED: "warn",
        DifferenceKind.REMOVED: "critical" if delete_extra else "stopped",
    }
    faults = invalid or {}

    def kind_cell(entry: KeyDifference) -> Cell:
        if reason := faults.get(entry.key, ""):
            return Cell(_("Rejected"), CellKind.STATE, state=DisplayState.CRITICAL, tip=reason)
        text = _("Deleted") if delete_extra and entry.kind is DifferenceKind.REMOVED else labels[entry.kind]
        return Cell(text, CellKind.STATE, state=states[entry.kind])

    def value(kv: KeyValue | None) -> Cell:
        text = summarize_value(kv.value if kv else None)
        if kv is not None and kv.flags:
            text += " · " + _("flags {n}").format(n=kv.flags)
        return Cell(text, CellKind.MONO, color_role="text_secondary")

    def file_value(entry: KeyDifference) -> Cell:
        reason = faults.get(entry.key, "")
        return Cell(reason, color_role="critical") if reason else value(entry.after)

    return [
        Column(_("Change"), kind_cell, width=state_column_width(labels.values())),
        Column(_("Key"), lambda entry: entry.name, ColumnKind.MONO, width=STRETCH),
        Column(_("In {store}").format(store=store.label), lambda entry: value(entry.before), width=280),
        Column(_("In the file"), file_value, width=280),
    ]


def preview_summary(preview: ImportPreview) -> str:
    added, changed, extra = (
        len(preview.differences_of_kind(kind))
        for kind in (DifferenceKind.ADDED, DifferenceKind.CHANGED, DifferenceKind.REMOVED)
    )
    parts = [
        ngettext("{n} new", "{n} new", added).format(n=format_count(added)),
        ngettext("{n} changed", "{n} changed", changed).format(n=format_count(changed)),
        ngettext("{n} unchanged", "{n} unchanged", preview.unchanged_count).format(
            n=format_count(preview.unchanged_count)
        ),
        ngettext("{n} only in {store}", "{n} only in {store}", extra).format(
            n=format_count(extra), store=preview.store.label
        ),
    ]
    if preview.archive.leased_keys:
        parts.append(_("{n} skipped (leased in the file)").format(n=format_count(len(preview.archive.leased_keys))))
    if preview.leased_keys:
        text = preview.store.choose_text(etcd=_("{n} skipped (leased in etcd)"), consul=_("{n} skipped (locked)"))
        parts.append(text.format(n=format_count(len(preview.leased_keys))))
    if preview.archive.exported_at:
        parts.append(_("exported {time}").format(time=short_time(preview.archive.exported_at)))
    if len(preview.differences) > MAX_LISTED:
        parts.append(_("the first {n} are listed").format(n=format_count(MAX_LISTED)))
    return " · ".join(parts)
