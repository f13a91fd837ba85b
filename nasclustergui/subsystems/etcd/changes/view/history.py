"""The views for the history of a key and for comparing a prefix at two revisions."""

from PySide6.QtCore import QItemSelectionModel, QRegularExpression, Signal
from PySide6.QtGui import QRegularExpressionValidator
from PySide6.QtWidgets import QLineEdit, QWidget

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import N_, _, ngettext
from nasclustergui.core.units import format_count
from nasclustergui.keyvalue.changes.view import widgets
from nasclustergui.keyvalue.changes.view.live import DEFAULT_PREFIX
from nasclustergui.keyvalue.changes.view.widgets import DiffView, input_field
from nasclustergui.keyvalue.prefixes.model import KeyDifference
from nasclustergui.remote.keyvalue.types import decode_escaping_invalid, to_bytes
from nasclustergui.subsystems.etcd.changes.actions import comparison_actions, history_actions
from nasclustergui.subsystems.etcd.changes.model import KeyHistory, KeyVersion, PrefixComparison
from nasclustergui.subsystems.etcd.changes.plans import plan_restore, plan_restore_keys
from nasclustergui.subsystems.etcd.changes.read import DEFAULT_VERSION_LIMIT, read_comparison, read_history
from nasclustergui.subsystems.etcd.changes.view.columns import change_kind_of, difference_columns, version_columns
from nasclustergui.subsystems.etcd.page.section import EtcdReader, EtcdSection
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.section import build_splitter, build_table, tool_button
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.fields import set_invalid
from nasclustergui.ui.widgets.parts import ContentStack, ElidedLabel, Label, Tree, button, col, stretched


class KeyHistoryView(EtcdSection):
    """Lists a key's versions. One selected version is compared with its predecessor, two with each other."""

    filter_placeholder = N_("Filter versions")

    def __init__(self, reader: EtcdReader, parent: QWidget | None = None) -> None:
        super().__init__(reader, parent)
        self.key = b""
        self.history: KeyHistory | None = None
        self._version_limit = DEFAULT_VERSION_LIMIT
        self._revision_to_restore = 0  # once the history is read, propose restoring this revision
        self.key_edit = input_field(_("Key"), 320, self._on_key)
        self.key_edit.setPlaceholderText("/cluster/config/smb/workgroup")
        self.status_label = ElidedLabel("", "caption", "text_secondary")
        self.older_versions_button = button(
            _("Older versions"), "quiet", small=True, on_click=self._load_older_versions
        )
        self.action_set = ActionSet(self, history_actions(), handlers={"restore": self.restore})
        columns = version_columns(None)
        self.tree = build_table(_("Key versions"), columns, flat=True, sort_by_severity=False, multi_select=True)
        self.tree.selectionModel().selectionChanged.connect(lambda *_selections: self._show_detail())
        self.diff = DiffView(with_title=True)
        show = tool_button(_("Show"), "history", self._on_key)
        leading = [self.key_edit, show, self.status_label, self.older_versions_button]
        self.action_bar = self.action_set.create_bar(left_widgets=leading)
        self.stack = ContentStack(
            build_splitter({self.tree: 3, self.diff: 4}, horizontal=True), _("Reading the history…")
        )
        self.stack.retry_requested.connect(self.read)
        self.setLayout(col(self.action_bar, stretched(self.stack), gap=0))
        self.setFocusProxy(self.key_edit)
        self._show()

    def show_key(self, key: bytes, restore_revision: int = 0) -> None:
        """Read and show a key's history. With `restore_revision`, then propose restoring that revision."""
        self.key = key
        self._version_limit = DEFAULT_VERSION_LIMIT
        self._revision_to_restore = restore_revision
        self.key_edit.setText(decode_escaping_invalid(key))
        self.history = None
        self.read()

    def read(self) -> None:
        """Read the history again."""
        if not self.key:
            return
        if self.history is None:
            self.stack.show_loading(_("Waiting for etcd"))
        key = self.key
        limit = self._version_limit
        self.run_query(
            lambda store, job: read_history(store, key, job, limit), self._on_history, self.stack.show_failed
        )

    # ---- Reading

    def _on_key(self) -> None:
        if text := self.key_edit.text().strip():
            self.show_key(to_bytes(text))

    def _load_older_versions(self) -> None:
        self._version_limit *= 5
        self.read()

    def _on_history(self, history: KeyHistory) -> None:
        self.history = history
        self._show()
        revision = self._revision_to_restore
        self._revision_to_restore = 0
        if revision and (version := history.version_at(revision)) is not None:
            select_only(self.tree, str(version.revision))
            self.restore()

    # ---- Display

    def _show(self) -> None:
        history = self.history
        self.older_versions_button.setVisible(history is not None and history.has_older_versions)
        if history is None:
            text = _("Enter a key, or choose “History…” on a key or a change.")
            self.status_label.set_text("")
            self.stack.show_empty("history", _("Key history"), text)
            self._show_detail()
            return
        self.status_label.set_text(history_summary(history))
        if not history.versions:
            text = _("The key never existed, or its history was compacted.")
            self.stack.show_empty("history", _("No history for {key}").format(key=history.name), text)
            return
        columns = version_columns(history.current)
        self.tree.update_rows(build_rows(columns, history.versions, lambda version: str(version.revision)))
        self.stack.show_content()
        if not self.tree.selected_rows():
            select_only(self.tree, str(history.versions[0].revision))
        self._show_detail()

    def _selected(self) -> list[KeyVersion]:
        """Return the selected versions, oldest first."""
        selected = [row.data for row in self.tree.selected_rows() if isinstance(row.data, KeyVersion)]
        return sorted(selected, key=lambda version: version.revision) if self.history is not None else []

    def _show_detail(self) -> None:
        selected = self._selected()
        history = self.history
        newer = selected[-1] if selected else None
        older = history.version_before(newer) if history and newer else None
        if len(selected) > 1:
            older = selected[0]
        self.action_set.update()
        if newer is None:
            self.diff.title.set_text("")
            self.diff.clear()
            return
        state = widgets.change_kind_label(change_kind_of(newer))
        self.diff.title.set_text(_("{change} at revision {n}").format(change=state, n=newer.revision))
        before = _("Revision {n}").format(n=older.revision) if older else _("Before")
        headings = (before, _("Revision {n}").format(n=newer.revision))
        absent_text = _("The key did not exist.")
        unknown = absent_text if newer.number == 1 or older is not None else _("Unknown: compacted or not loaded.")
        self.diff.show_values(
            older.value if older else None, newer.value, headings, (unknown, _("The key was deleted."))
        )

    def blocked_reason(self) -> str:
        selected = self._selected()
        current = self.history.current if self.history is not None else None
        if len(selected) != 1:
            return _("Select one version.")
        if selected[0].deleted:
            return _("This version is a deletion: select the one before it.")
        return (
            _("This is the key's current value.") if current is not None and current.value == selected[0].value else ""
        )

    def restore(self) -> None:
        selected = self._selected()
        history = self.history
        if len(selected) == 1 and history is not None:
            self.propose(lambda: plan_restore(history, selected[0], self.reader.cluster_name))


def select_only(tree: Tree, key: str) -> None:
    """Select only this row, regardless of modifier keys."""
    index = tree.tree_model.find(key)
    flags = QItemSelectionModel.SelectionFlag
    tree.selectionModel().setCurrentIndex(index, flags.ClearAndSelect | flags.Rows)
    tree.scrollTo(index)


def history_summary(history: KeyHistory) -> str:
    n = len(history.versions)
    generations = len({version.generation for version in history.versions})
    parts = [ngettext("{n} version", "{n} versions", n).format(n=format_count(n))]
    if not history.exists and history.versions:
        parts.append(_("currently deleted"))
    if generations > 1:
        parts.append(_("created {n} times").format(n=format_count(generations)))
    if history.compact_revision:
        parts.append(_("compacted before revision {n}").format(n=history.compact_revision))
    elif history.has_older_versions:
        parts.append(_("older versions not loaded"))
    elif history.versions:
        parts.append(_("complete history"))
    return " · ".join(parts)


MAX_LISTED = 5_000  # rows in the table; the count includes all differences


class CompareView(EtcdSection):
    """Compares the keys under a prefix at two revisions."""

    filter_placeholder = N_("Filter keys")

    history_requested = Signal(object)

    def __init__(self, reader: EtcdReader, parent: QWidget | None = None) -> None:
        super().__init__(reader, parent)
        self.comparison: PrefixComparison | None = None
        self._query: tuple[bytes, int, int] | None = None
        self.prefix_edit = input_field(_("Prefix"), 200, self._on_compare, DEFAULT_PREFIX)
        self.from_edit = self._revision_field(_("Earlier revision"))
        self.to_edit = self._revision_field(_("Later revision"))
        self.to_edit.setPlaceholderText(_("now"))
        self.compare_button = tool_button(_("Compare"), "git-compare", self._on_compare)
        self.status_label = ElidedLabel("", "caption", "text_secondary")
        columns = difference_columns()
        self.tree = build_table(_("Differences"), columns, flat=True, sort_by_severity=False, multi_select=True)
        self.tree.selectionModel().selectionChanged.connect(lambda *_selections: self._show_detail())
        self.tree.row_activated.connect(lambda _key: self._on_history())
        self.diff = DiffView(with_title=True)
        since = Label(_("from revision"), "body", "text_secondary")
        until = Label(_("to"), "body", "text_secondary")
        inputs = [self.prefix_edit, since, self.from_edit, until, self.to_edit, self.compare_button, self.status_label]
        handlers = {"history": self._on_history, "restore": self.restore}
        self.action_set = ActionSet(self, comparison_actions(), self.tree, handlers=handlers)
        self.action_bar = self.action_set.create_bar(left_widgets=inputs)
        self.stack = ContentStack(build_splitter({self.tree: 3, self.diff: 1}), _("Comparing…"))
        self.stack.retry_requested.connect(self.read)
        self.setLayout(col(self.action_bar, stretched(self.stack), gap=0))
        self.setFocusProxy(self.from_edit)
        text = _("Enter the revision to compare with. You can find revisions on the Changes and History tabs.")
        self.stack.show_empty("git-compare", _("Compare two revisions"), text)
        self._show_detail()

    def _revision_field(self, name: str) -> QLineEdit:
        edit = input_field(name, 0, self._on_compare)
        edit.setValidator(QRegularExpressionValidator(QRegularExpression("[1-9][0-9]{0,17}"), edit))
        edit.setFixedWidth(theme.px(96))
        return edit

    def compare(self, prefix: bytes, first: int, last: int = 0) -> None:
        """Compare the prefix at two revisions. If `first` is 0, let the user enter it."""
        self.prefix_edit.setText(decode_escaping_invalid(prefix))
        self.from_edit.setText(str(first) if first else "")
        self.to_edit.setText(str(last) if last else "")
        if first:
            self._on_compare()
        else:
            self.from_edit.setFocus()

    def read(self) -> None:
        """Read the comparison again."""
        if self._query is None:
            return
        if self.comparison is None:
            self.stack.show_loading(_("Waiting for etcd"))
        query = self._query
        self.run_query(lambda store, job: read_comparison(store, *query, job), self._on_read, self._on_failed)

    # ---- Reading

    def _on_compare(self) -> None:
        first, last = (int(edit.text() or 0) for edit in (self.from_edit, self.to_edit))
        set_invalid(self.from_edit, not first)
        if not first:
            self.status_label.set_text(_("Enter the revision to compare with."))
            return
        self._query = (to_bytes(self.prefix_edit.text().strip()), first, last)
        self.comparison = None
        self.read()

    def _on_read(self, comparison: PrefixComparison) -> None:
        self.comparison = comparison
        self.status_label.set_text(comparison_summary(comparison))
        if not comparison.differences:
            self.stack.show_empty("check", _("No differences"), comparison_summary(comparison))
            return
        listed = comparison.differences[:MAX_LISTED]
        self.tree.update_rows(build_rows(difference_columns(), listed, lambda difference: difference.name))
        self.stack.show_content()
        if not self.tree.selected_rows() and self.tree.tree_model.visible_row_count():
            select_only(self.tree, self.tree.tree_model.key(self.tree.tree_model.index(0, 0)))
        self._show_detail()

    def _on_failed(self, error: NasError) -> None:
        self.status_label.set_text("")
        self.stack.show_failed(error)

    # ---- Display

    def _selected(self) -> list[KeyDifference]:
        return [row.data for row in self.tree.selected_rows() if isinstance(row.data, KeyDifference)]

    def action_state(self) -> list[KeyDifference]:
        return self._selected()

    def blocked_reason(self) -> str:
        if self.comparison is not None and not self.comparison.is_current:
            return _("Restoring requires a comparison with the current state: leave “to” empty.")
        return _("Select one or more keys.") if self.comparison is None or not self._selected() else ""

    def _show_detail(self) -> None:
        selected = self._selected()
        comparison = self.comparison
        self.action_set.update()
        if len(selected) != 1 or comparison is None:
            text = ngettext("{n} key selected", "{n} keys selected", len(selected)).format(
                n=format_count(len(selected))
            )
            self.diff.title.set_text(text if selected else "")
            self.diff.clear()
            return
        difference = selected[0]
        self.diff.title.set_text(difference.name)
        headings = (
            _("Revision {n}").format(n=comparison.from_revision),
            _("Revision {n}").format(n=comparison.to_revision),
        )
        if comparison.is_current:
            headings = (headings[0], _("Now"))
        before, after = (kv.value if kv else None for kv in (difference.before, difference.after))
        self.diff.show_values(before, after, headings, (_("The key did not exist."), _("The key was deleted.")))

    def _on_history(self) -> None:
        selected = self._selected()
        if len(selected) == 1:
            self.history_requested.emit(selected[0].key)

    def restore(self) -> None:
        """Propose restoring the selected keys."""
        if (comparison := self.comparison) is not None:
            self.propose(lambda: plan_restore_keys(comparison, self._selected(), self.reader.cluster_name))


def comparison_summary(comparison: PrefixComparison) -> str:
    n = len(comparison.differences)
    same = comparison.unchanged_count
    text = ngettext("{n} key differs", "{n} keys differ", n).format(n=format_count(n))
    parts = [text, ngettext("{n} is unchanged", "{n} are unchanged", same).format(n=format_count(same))]
    if n > MAX_LISTED:
        parts.append(_("the first {n} are listed").format(n=format_count(MAX_LISTED)))
    return " · ".join(parts)
