"""The context menus of keys and prefixes.

To add an action, add a line to `key_actions`. It then appears in the row's menu and under "Actions".
Choosing it emits the section's `command_requested` signal with "PAGE.ACTION_ID:KEY". For example,
"config.changes:history:/a/b" opens the key's history. Prefixes end in "/".
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import NamedTuple

from PySide6.QtGui import QGuiApplication
from PySide6.QtWidgets import QFileDialog

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.keyvalue.keys import plans, values
from nasclustergui.keyvalue.keys.dialogs import KeyNameDialog, MergeDialog
from nasclustergui.keyvalue.keys.drafts import EditConflict, ValueDraft, start_draft
from nasclustergui.keyvalue.keys.read import read_value_file, require_key, write_value_file
from nasclustergui.keyvalue.keys.view.editor import KeyEditor
from nasclustergui.keyvalue.keyspace import KeySpace
from nasclustergui.keyvalue.section import KeyValueSection
from nasclustergui.remote.keyvalue.types import KeyValue, decode_escaping_invalid, printable
from nasclustergui.ui.pages.menus import MenuEntry
from nasclustergui.ui.theme.states import DisplayState


class KeyAction(NamedTuple):
    """A menu entry. `id` is the command without its page and key. A `danger` entry is shown last, in red."""

    id: str
    icon: str
    title: str
    for_keys: bool = False
    for_prefixes: bool = False
    danger: bool = False
    needs_history: bool = False


def key_actions() -> tuple[KeyAction, ...]:
    """Return the actions in menu order, with translated titles."""
    return (
        KeyAction("changes:history", "history", _("History…"), for_keys=True, needs_history=True),
        KeyAction("changes:watch", "eye", _("Watch changes"), for_keys=True, for_prefixes=True),
        KeyAction("changes:compare", "git-compare", _("Compare revisions…"), for_prefixes=True, needs_history=True),
        KeyAction("changes:export", "download", _("Export…"), for_prefixes=True),
        KeyAction("changes:import", "upload", _("Import…"), for_prefixes=True),
        KeyAction("changes:delete", "trash-2", _("Delete prefix…"), for_prefixes=True, danger=True),
    )


class KeyMenus:
    """Describes the menus of the Keys tab and opens the dialogs of their entries."""

    def __init__(self, section: KeyValueSection, editor: KeyEditor, reload_folder: Callable[[bytes], object]) -> None:
        self._section = section
        self._editor = editor
        self._reload_folder = reload_folder
        self._reader = section.reader
        self._store = section.location
        self._editor.conflict_found.connect(self.merge)

    # ---- Menus

    def key_menu_groups(self, key: bytes) -> list[list[MenuEntry]]:
        folder = key[: key.rfind(b"/") + 1]
        return [
            [
                MenuEntry(
                    "copy", _("Copy key"), partial(QGuiApplication.clipboard().setText, decode_escaping_invalid(key))
                ),
                MenuEntry("plus", _("New sibling key…"), partial(self.open_new_key_dialog, folder)),
                MenuEntry("copy", _("Duplicate…"), partial(self.duplicate_key, key)),
                MenuEntry("pencil", _("Rename…"), partial(self.rename_key, key)),
            ],
            [
                MenuEntry("download", _("Save value to file…"), partial(self.save_to_file, key)),
                MenuEntry("upload", _("Load value from file…"), partial(self.load_from_file, key)),
            ],
            [self._entry(action, key) for action in key_actions() if action.for_keys],
            [MenuEntry("trash-2", _("Delete…"), partial(self._editor.propose_delete, key), destructive=True)],
        ]

    def folder_menu_groups(self, prefix: bytes) -> list[list[MenuEntry]]:
        return [
            [
                MenuEntry(
                    "copy",
                    _("Copy prefix"),
                    partial(QGuiApplication.clipboard().setText, decode_escaping_invalid(prefix)),
                ),
                MenuEntry("plus", _("New key here…"), partial(self.open_new_key_dialog, prefix)),
                MenuEntry("refresh-cw", _("Refresh"), partial(self._reload_folder, prefix)),
            ],
            [self._entry(action, prefix) for action in key_actions() if action.for_prefixes],
        ]

    def _entry(self, action: KeyAction, path: bytes) -> MenuEntry:
        run = partial(
            self._section.command_requested.emit, f"{self._reader.page_id}.{action.id}:{decode_escaping_invalid(path)}"
        )
        reason = self._store.no_history_reason() if action.needs_history else ""
        return MenuEntry(action.icon, action.title, run, disabled_reason=reason, destructive=action.danger)

    # ---- Creating, renaming and duplicating keys

    def open_new_key_dialog(self, prefix: bytes) -> None:
        subtitle = _("The key is created only if it does not exist yet.")

        def make_plan(key: bytes, value: bytes) -> Plan:
            return plans.plan_create(key, value, self._reader.cluster_name, store=self._store)

        self._ask_name(_("New key"), subtitle, make_plan, decode_escaping_invalid(prefix))

    def rename_key(self, key: bytes) -> None:
        subtitle = _("The new key is written and the old one deleted in one transaction.")

        def on_read(kv: KeyValue) -> None:
            title = _("Rename {key}").format(key=kv.name)
            self._ask_name(
                title,
                subtitle,
                plan_factory=lambda name: plans.plan_rename(kv, name, self._reader.cluster_name, store=self._store),
                name=kv.name,
                with_value=False,
            )

        self._with_current_key(key, on_read)

    def duplicate_key(self, key: bytes) -> None:
        def on_read(kv: KeyValue) -> None:
            title = _("Duplicate {key}").format(key=kv.name)
            name = kv.name + "-copy"
            without_lease = self._store.choose_text(
                etcd=_("The copy has no lease."), consul=_("The copy is not locked.")
            )
            subtitle = without_lease if kv.lease else _("Copies the value to a new key.")
            self._ask_name(
                title,
                subtitle,
                plan_factory=lambda name: plans.plan_create(
                    name, kv.value, self._reader.cluster_name, store=self._store, flags=kv.flags
                ),
                name=name,
                with_value=False,
            )

        self._with_current_key(key, on_read)

    def _with_current_key(self, key: bytes, on_read: Callable[[KeyValue], object]) -> None:
        self._reader.read(
            self._section, lambda store, job: require_key(store, key, job), on_read, self._section.report_error
        )

    def _ask_name(
        self, title: str, subtitle: str, plan_factory: Callable[..., Plan], name: str, with_value: bool = True
    ) -> None:
        window = self._section.window()
        self._section.open_plan_dialog(
            KeyNameDialog(
                title=title,
                subtitle=subtitle,
                plan_factory=plan_factory,
                name=name,
                profile=self._reader.profile,
                with_value=with_value,
                parent=window,
                store=self._store,
            )
        )

    def merge(self, conflict: EditConflict) -> None:
        if conflict.theirs is None:  # the key was deleted, so the draft recreates it
            self._editor.resolve_conflict(conflict, None, take_mine=True)
            return
        dialog = MergeDialog(conflict, self._reader.profile, self._section.window())
        dialog.conflict_resolved.connect(
            lambda text, mine: self._editor.resolve_conflict(conflict, text, take_mine=mine)
        )
        self._section.show_dialog(dialog)

    def save_to_file(self, key: bytes) -> None:
        proposed = printable(key).rpartition("/")[2] or "value"
        name, _kind = QFileDialog.getSaveFileName(self._section, _("Save value to file"), proposed)
        if not name:
            return

        def work(store: KeySpace, job: Job) -> str:
            write_value_file(Path(name), require_key(store, key, job).value)
            return _("Saved to {file}").format(file=name)

        section = self._section
        self._reader.read(
            section, work, lambda message: section.toast_requested.emit(DisplayState.OK, message), section.report_error
        )

    def load_from_file(self, key: bytes, name: str = "") -> None:
        """Load a file as the key's draft value. Nothing is written until the draft is saved."""
        if not name:
            name, _kind = QFileDialog.getOpenFileName(self._section, _("Load value from file"))
        if not name:
            return

        def work(store: KeySpace, job: Job) -> ValueDraft:
            kv = store.client.get(key, job=job)
            content = read_value_file(Path(name))
            form = values.detect_format(key, content)
            original = values.to_editable_text(content, form)
            return ValueDraft(
                key=key,
                base_kv=kv,
                original=start_draft(kv, form).original if kv is not None else original,
                text=original.text,
                imported_value=content,
            )

        self._reader.read(self._section, work, self._editor.load_draft, self._section.report_error)
