"""The panel next to the key tree with the value editor."""

import contextlib
from collections.abc import Callable

from PySide6.QtCore import Signal
from PySide6.QtGui import QKeySequence, QShortcut
from PySide6.QtWidgets import QComboBox, QPlainTextEdit, QStackedWidget, QWidget

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import DASH, format_count, format_duration, format_size
from nasclustergui.keyvalue.keys import schema, values
from nasclustergui.keyvalue.keys.dialogs import exact_text
from nasclustergui.keyvalue.keys.drafts import ValueDraft
from nasclustergui.keyvalue.keys.plans import session_lock_text
from nasclustergui.keyvalue.keys.values import ValueFormat
from nasclustergui.keyvalue.keys.view.editor import KeyEditor
from nasclustergui.keyvalue.keys.view.items import TreeItem
from nasclustergui.keyvalue.location import StoreIdentity
from nasclustergui.remote.keyvalue.types import KeyValue, printable
from nasclustergui.ui.dialogs.errors import describe_error
from nasclustergui.ui.pages.section import tool_button
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.buttons import OverflowButtonRow, button
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Badge,
    Banner,
    ElidedLabel,
    EmptyPlaceholder,
    Icon,
    Label,
    TextArea,
    as_widget,
    col,
    row,
    set_invalid,
    stretched,
)


class KeyPanel(QWidget):
    """Displays the KeyEditor's selected key, or the selected folder, and forwards the buttons to the editor."""

    def __init__(self, key_editor: KeyEditor, create_new: Callable[[], None]) -> None:
        """`create_new` opens the dialog for a new key in the displayed folder."""
        super().__init__()
        self.key_editor = key_editor
        self._folder: TreeItem | None = None
        self.title = ElidedLabel("", "heading", elide_middle=True)
        self.metadata_label = ElidedLabel("", "caption", "text_muted")
        self.node_badge = Badge(DisplayState.INFO, _("Written by the node"))
        self.lease_badge = Badge(DisplayState.INFO, label="")
        self._badges = as_widget(row(self.node_badge, self.lease_badge, FLEXIBLE_SPACE, gap=8))
        self.help_label = Label("", "caption", "text_secondary", wrap=True)
        self.merge_button = tool_button(_("Merge…"), "merge", key_editor.save)
        self.retry_button = tool_button(_("Try again"), icon="", callback=key_editor.refresh)
        self.banner = Banner(DisplayState.WARNING, title="", text="", buttons=[self.merge_button, self.retry_button])
        self.banner.hide()
        self.value_editor = ValueEditor()
        self.save_status_label = ElidedLabel("", "caption", "text_secondary")
        self._make_buttons()
        text = _("Select a key in the tree, or type part of its name above.")
        self._no_selection = EmptyPlaceholder("key-round", _("No key selected"), text)
        self._folder_page = EmptyPlaceholder(
            "folder", title="", text="", buttons=[button(_("New key here…"), icon="plus", on_click=create_new)]
        )
        header = row(Icon("key-round", "text_secondary", 18), stretched(self.title, factor=100), FLEXIBLE_SPACE, gap=8)
        editor_area = as_widget(col(stretched(self.value_editor), gap=0))  # keeps the space while the editor is hidden
        footer = row(stretched(self.save_status_label), self.buttons, gap=8)
        above = (header, self.metadata_label, self._badges, self.help_label, self.banner)
        self._key_page = as_widget(col(*above, stretched(editor_area), footer, gap=8, margins=(16, 12, 16, 8)))
        self._pages = QStackedWidget()
        for page in (self._no_selection, self._folder_page, self._key_page):
            self._pages.addWidget(page)
        self.setLayout(col(stretched(self._pages), gap=0))
        key_editor.changed.connect(self.refresh)
        self.value_editor.edited.connect(self._on_edited)
        shortcut = QShortcut(QKeySequence(QKeySequence.StandardKey.Save), self)
        shortcut.activated.connect(self.save_button.click)  # has no effect while the button is disabled
        self.refresh()

    def _make_buttons(self) -> None:
        self.save_button = tool_button(_("Save…"), "save", self.key_editor.save, "primary")
        self.discard_button = tool_button(_("Discard changes"), "undo-2", self.key_editor.discard, "quiet")
        self.buttons = OverflowButtonRow([self.discard_button, self.save_button])

    # ---- Display

    def show_folder(self, folder: TreeItem | None) -> None:
        """Show a folder, or with None the empty state."""
        self._folder = folder
        self.refresh()

    def refresh(self) -> None:
        key_editor = self.key_editor
        if key_editor.key is None:
            self._show_folder()
            return
        self._pages.setCurrentWidget(self._key_page)
        self.title.set_text(printable(key_editor.key))
        self._show_metadata()
        if (draft := key_editor.draft()) is not None:
            self._show_draft(draft)
        self.value_editor.setVisible(draft is not None)
        self._show_banner()
        self._show_buttons()

    def _show_draft(self, draft: ValueDraft) -> None:
        """Show the draft in the format that the user selected. Does nothing if it is unchanged."""
        before = self.value_editor.draft
        same = before is not None and before.key == draft.key
        if (
            same
            and before is not None
            and before.original.value_format is not draft.original.value_format
            and not draft.dirty
        ):
            with contextlib.suppress(InvalidInput):
                draft = draft.in_format(before.original.value_format)
        if before != draft:
            self.value_editor.show_draft(draft, keep_position=same)

    def _show_folder(self) -> None:
        if (folder := self._folder) is None:
            self._pages.setCurrentWidget(self._no_selection)
            return
        text = ngettext("{n} key has this prefix.", "{n} keys have this prefix.", folder.key_count or 0).format(
            n=format_count(folder.key_count)
        )
        self._folder_page.set_message("folder", "text_muted", printable(folder.path), text)
        self._pages.setCurrentWidget(self._folder_page)

    def _show_metadata(self) -> None:
        key_editor = self.key_editor
        kv, seconds = (
            (key_editor.details.kv, key_editor.details.remaining_ttl)
            if key_editor.details is not None
            else (None, None)
        )
        facts = [_("Reading…") if key_editor.details is None and key_editor.error is None else DASH]
        if kv is not None:
            facts = _key_facts(kv, key_editor.location)
        self.metadata_label.set_text(" · ".join(facts))
        definition = schema.definition_of(key_editor.key or b"")
        by_node = definition is not None and definition.written_by_node
        leased = kv is not None and bool(kv.lease)
        self.node_badge.setVisible(by_node)
        self.lease_badge.setVisible(leased)
        self._badges.setVisible(by_node or leased)
        if kv is not None and leased and key_editor.location.is_consul:
            self.lease_badge.set_state(DisplayState.INFO, _("Locked by a session"))
            self.lease_badge.setToolTip(session_lock_text(kv))
        elif kv is not None and leased:
            text = _("Lease {id}").format(id=f"{kv.lease:x}")
            left = ", " + _("{time} left").format(time=format_duration(seconds)) if seconds is not None else ""
            self.lease_badge.set_state(DisplayState.INFO, text + left)
            self.lease_badge.setToolTip(_("The key is deleted when its lease expires. Saving keeps the lease."))
        self.help_label.set_text(_help_text(definition))
        self.help_label.setVisible(definition is not None)

    def _show_banner(self) -> None:
        key_editor = self.key_editor
        edited = key_editor.key in key_editor.drafts
        deleted = key_editor.details is not None and key_editor.details.kv is None
        self.merge_button.setVisible(edited and key_editor.error is None and not deleted)
        self.retry_button.setVisible(key_editor.error is not None)
        if key_editor.error is not None:
            title, hint, _details = describe_error(key_editor.error)
            self.banner.set_message(DisplayState.CRITICAL, title, hint)
        elif deleted:
            text = _("Saving recreates it with your text.") if edited else ""
            self.banner.set_message(DisplayState.WARNING, _("This key no longer exists"), text)
        elif key_editor.is_outdated():
            text = _("Your changes are not saved. Merge the two versions, or discard yours.")
            self.banner.set_message(DisplayState.WARNING, _("Another client has changed this key"), text)
        self.banner.setVisible(key_editor.error is not None or deleted or key_editor.is_outdated())

    def _show_buttons(self) -> None:
        key_editor = self.key_editor
        edited = key_editor.key in key_editor.drafts
        problem = self.value_editor.validation_error if edited else _("Nothing to save")
        self.save_button.set_enabled(edited and not problem, problem)
        self.discard_button.set_enabled(edited, _("Nothing to save"))
        save_status = _("Cannot be saved") if problem else _("Unsaved changes")
        self.save_status_label.set_text(save_status if edited else "")

    def _on_edited(self) -> None:
        if self.value_editor.draft is not None:
            self.key_editor.store_draft(self.value_editor.draft)
            self._show_banner()
            self._show_buttons()


def _key_facts(kv: KeyValue, store: StoreIdentity) -> list[str]:
    facts = [format_size(len(kv.value))]
    if kv.flags:
        facts.append(_("flags {n}").format(n=kv.flags))
    facts.append(_("version {n}").format(n=format_count(kv.version)) if store.kind.has_history else _("no history"))
    facts.append(_("modified at revision {n}").format(n=format_count(kv.mod_revision)))
    facts.append(_("created at revision {n}").format(n=format_count(kv.create_revision)))
    return facts


def _help_text(definition: schema.KeyDefinition | None) -> str:
    if definition is None:
        return ""
    parts = [f"{definition.title}: {definition.help}"]
    if definition.choices:
        parts.append(_("Allowed values: {choices}.").format(choices=", ".join(definition.choices)))
    if definition.default:
        parts.append(_("Default: {default}.").format(default=definition.default))
    if definition.written_by_node:
        parts.append(_("The node overwrites it with its next heartbeat."))
    return " ".join(parts)


_VALIDATE_DELAY_MS = 250  # delay after the last keystroke
_MAX_WRAPPED_LINES = 40  # shorter plain texts are wrapped


class ValueEditor(QWidget):
    """Edits a ValueDraft. `edited` is emitted when the draft or its validation error changes."""

    edited = Signal()

    def __init__(self, parent: QWidget | None = None) -> None:
        super().__init__(parent)
        self.draft: ValueDraft | None = None
        self.validation_error = ""
        self._filling = False
        self.format_box = QComboBox()
        self.format_box.setAccessibleName(_("Show as"))
        for form, title in zip(ValueFormat, (_("Text"), "JSON", "YAML", _("Bytes (hex)")), strict=True):
            self.format_box.addItem(title, form)
        self.format_box.activated.connect(self._on_format_selected)
        self.format_button = tool_button(_("Format"), "list-tree", self.format, "quiet")
        self.note = Label("", "caption", "text_muted")
        self.text_area = TextArea("", mono=True)
        self.text_area.setAccessibleName(_("Value"))
        self.text_area.textChanged.connect(self._on_text)
        self._error_label = Label("", "caption", "critical", wrap=True)
        self._error_row = as_widget(row(Icon("octagon-x", "critical", 14), stretched(self._error_label), gap=6))
        self._error_row.hide()
        self._validate_timer = single_shot_timer(self, _VALIDATE_DELAY_MS, self._validate)
        self.tools = row(Label(_("Show as"), "caption", "text_secondary"), self.format_box, self.format_button, gap=8)
        self.tools.addWidget(self.note, 1)
        self.setLayout(col(self.tools, stretched(self.text_area), self._error_row, gap=6))
        self.setFocusProxy(self.text_area)

    def show_draft(self, draft: ValueDraft, keep_position: bool = False) -> None:
        """Show a draft. With `keep_position`, the cursor and scroll position are preserved."""
        self.draft = draft
        self.format_box.setCurrentIndex(self.format_box.findData(draft.original.value_format))
        if exact_text(self.text_area) != draft.text:
            position = self.text_area.textCursor().position()
            scroll = self.text_area.verticalScrollBar().value()
            self._filling = True
            self.text_area.setPlainText(draft.text)
            self._filling = False
            if keep_position:
                cursor = self.text_area.textCursor()
                cursor.setPosition(min(position, len(draft.text)))
                self.text_area.setTextCursor(cursor)
                self.text_area.verticalScrollBar().setValue(scroll)
        is_short = draft.text.count("\n") < _MAX_WRAPPED_LINES and draft.original.value_format is ValueFormat.TEXT
        mode = QPlainTextEdit.LineWrapMode
        self.text_area.setLineWrapMode(mode.WidgetWidth if is_short else mode.NoWrap)
        self.text_area.setReadOnly(draft.original.truncated or draft.imported_value is not None)
        self.format_button.setVisible(draft.original.value_format is ValueFormat.JSON)
        self.note.set_text(self._note(draft))
        self._validate()

    def _note(self, draft: ValueDraft) -> str:
        if draft.imported_value is not None:
            return _("Loaded from a file, {size}").format(size=format_size(len(draft.imported_value)))
        if draft.original.truncated:
            return _("Showing the first {size}; load a file to change it").format(
                size=format_size(values.MAX_HEX_BYTES)
            )
        if draft.original.json_separators is not None:
            return _("Stored as one line")
        if draft.original.value_format is ValueFormat.BINARY:
            return _("Hex digits; text after | is ignored")
        return _("CRLF line endings") if draft.original.newline == "\r\n" else ""

    def format(self) -> None:
        """Pretty-print the text if it is valid JSON."""
        draft = self.draft
        if draft is not None and draft.imported_value is None and not values.json_error(draft.text):
            self.text_area.selectAll()
            self.text_area.insertPlainText(values.json_pretty(draft.text))  # can be undone with Ctrl+Z

    def _on_format_selected(self) -> None:
        if (draft := self.draft) is None:
            return
        try:
            self.show_draft(draft.in_format(ValueFormat(self.format_box.currentData())))
        except InvalidInput as error:
            self.format_box.setCurrentIndex(self.format_box.findData(draft.original.value_format))
            self._show_error(str(error))
        else:
            self.edited.emit()

    def _on_text(self) -> None:
        if self._filling or self.draft is None:
            return
        self.draft = self.draft.with_text(exact_text(self.text_area))
        self.edited.emit()
        self._validate_timer.start()

    def _validate(self) -> None:
        self._validate_timer.stop()
        draft = self.draft
        problem = draft.validation_error() if draft is not None and draft.dirty else ""
        self._show_error(problem)
        if problem != self.validation_error:
            self.validation_error = problem
            self.edited.emit()

    def _show_error(self, problem: str) -> None:
        self._error_label.set_text(problem)
        self._error_row.setVisible(bool(problem))
        set_invalid(self.text_area, bool(problem))
        self.text_area.setAccessibleDescription(problem)
