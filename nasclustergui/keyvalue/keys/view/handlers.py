"""Runs the actions on keys and folders."""

from collections.abc import Callable
from functools import partial
from pathlib import Path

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
from nasclustergui.ui.theme.states import DisplayState


class KeyActionHandlers:
    """Opens the dialogs of the Keys tab. `by_id` has the handlers, which get a key or a folder's prefix."""

    def __init__(self, section: KeyValueSection, editor: KeyEditor, reload_folder: Callable[[bytes], object]) -> None:
        self._section = section
        self._editor = editor
        self._reader = section.reader
        self._store = section.location
        self._editor.conflict_found.connect(self.merge)
        self.by_id: dict[str, Callable[[bytes], object]] = {
            "copy": lambda path: QGuiApplication.clipboard().setText(decode_escaping_invalid(path)),
            "create": self.open_new_key_dialog,
            "duplicate": self.duplicate_key,
            "rename": self.rename_key,
            "save": self.save_to_file,
            "load": self.load_from_file,
            "remove": editor.propose_delete,
            "reload": reload_folder,
            "watch-prefix": partial(self._run_on_other_tab, "watch"),
        }
        for verb in ("history", "watch", "compare", "export", "import", "delete"):
            self.by_id[verb] = partial(self._run_on_other_tab, verb)

    def _run_on_other_tab(self, verb: str, path: bytes) -> None:
        self._section.command_requested.emit(f"{self._reader.page_id}.changes:{verb}:{decode_escaping_invalid(path)}")

    # ---- Creating, renaming and duplicating keys

    def open_new_key_dialog(self, path: bytes) -> None:
        """Ask for a new key in this folder, or beside this key."""
        prefix = path[: path.rfind(b"/") + 1]
        subtitle = _("The key is created only if it does not exist yet.")
        self._ask_name(_("New key"), subtitle, plans.plan_create, decode_escaping_invalid(prefix))

    def rename_key(self, key: bytes) -> None:
        def on_read(kv: KeyValue) -> None:
            title = _("Rename {key}").format(key=kv.name)
            subtitle = _("The new key is written and the old one deleted in one transaction.")
            self._ask_name(title, subtitle, partial(plans.plan_rename, kv), kv.name, with_value=False)

        self._with_current_key(key, on_read)

    def duplicate_key(self, key: bytes) -> None:
        def on_read(kv: KeyValue) -> None:
            title = _("Duplicate {key}").format(key=kv.name)
            without_lease = self._store.choose_text(
                etcd=_("The copy has no lease."), consul=_("The copy is not locked.")
            )
            subtitle = without_lease if kv.lease else _("Copies the value to a new key.")
            plan_copy = partial(plans.plan_create, value=kv.value, flags=kv.flags)
            self._ask_name(title, subtitle, plan_copy, f"{kv.name}-copy", with_value=False)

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
                plan_factory=partial(plan_factory, cluster=self._reader.cluster_name, store=self._store),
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
