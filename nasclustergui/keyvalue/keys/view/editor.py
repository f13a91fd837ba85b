"""The editing state of the Keys tab: reads the selected key, keeps unsaved drafts, and detects conflicts on saving."""

from dataclasses import replace
from functools import partial

from PySide6.QtCore import QObject, Signal

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.job import Job
from nasclustergui.keyvalue.keys import plans, values
from nasclustergui.keyvalue.keys.drafts import EditConflict, ValueDraft, build_conflict, start_draft
from nasclustergui.keyvalue.keys.read import KeyDetails, read_key, require_key
from nasclustergui.keyvalue.keyspace import KeySpace
from nasclustergui.keyvalue.section import KeyValueSection
from nasclustergui.remote.keyvalue.types import KeyValue
from nasclustergui.ui.timers import single_shot_timer

_DEBOUNCE_MS = 60  # avoids reading every row that the arrow keys pass over


class KeyEditor(QObject):
    """Controls the editing of keys.

    `drafts` holds unsaved edits by key, and `conflict_found` carries an EditConflict.
    """

    changed = Signal()
    conflict_found = Signal(object)

    def __init__(self, section: KeyValueSection) -> None:
        super().__init__(section)
        self._section = section
        self._reader = section.reader
        self.location = section.location
        self.key: bytes | None = None
        self.details: KeyDetails | None = None
        self.error: NasError | None = None
        self.drafts: dict[bytes, ValueDraft] = {}
        self.saving = False
        self._debounce = single_shot_timer(self, _DEBOUNCE_MS, self.refresh)
        self._reader.invalidated.connect(self.refresh_soon)

    # ---- Reading

    def select(self, key: bytes | None) -> None:
        """Select a key and schedule reading it."""
        if key != self.key:
            self.key = key
            self.details = None
            self.error = None
            self.changed.emit()
        self.refresh_soon()

    def refresh_soon(self) -> None:
        if self.key is not None:
            self._debounce.start()

    def refresh(self) -> None:
        if (key := self.key) is not None:
            failed = partial(self._on_failed, key)
            self._reader.read(self, lambda store, job: read_key(store, key, job), self._on_read, failed)

    def _on_read(self, details: KeyDetails) -> None:
        if details.key != self.key:
            return
        self.details = details
        self.error = None
        draft = self.drafts.get(details.key)
        if draft is not None and details.kv is not None and _value_or_none(draft) == details.kv.value:
            del self.drafts[details.key]  # the store now has the draft's value
        self.changed.emit()

    def _on_failed(self, key: bytes, error: NasError) -> None:
        if key == self.key:
            self.error = error
            self.changed.emit()

    # ---- Editing

    def draft(self) -> ValueDraft | None:
        """Return the selected key's draft, a fresh one if it is unedited, or None if it has not been read."""
        if self.key is None:
            return None
        if (stored_draft := self.drafts.get(self.key)) is not None:
            return stored_draft
        return start_draft(self.details.kv) if self.details is not None and self.details.kv is not None else None

    def store_draft(self, draft: ValueDraft) -> None:
        """Store the draft, or drop it if it has no changes."""
        if draft.dirty:
            self.drafts[draft.key] = draft
        else:
            self.drafts.pop(draft.key, None)

    def load_draft(self, draft: ValueDraft) -> None:
        """Store a draft that was created elsewhere, and notify the view."""
        self.store_draft(draft)
        self.changed.emit()

    def discard(self) -> None:
        if self.key is not None and self.drafts.pop(self.key, None) is not None:
            self.changed.emit()

    def is_outdated(self) -> bool:
        """Return whether another client has changed the key since the draft was started."""
        draft = self.drafts.get(self.key or b"")
        if draft is None or self.details is None:
            return False
        base_revision = draft.base_kv.mod_revision if draft.base_kv is not None else 0
        return base_revision != (self.details.kv.mod_revision if self.details.kv is not None else 0)

    # ---- Saving

    def save(self) -> None:
        """Read the key again, then propose the plan or report a conflict."""
        draft = self.drafts.get(self.key or b"")
        if draft is not None and not self.saving:
            self.saving = True
            self._reader.read(
                self, partial(_check_before_save, draft), partial(self._on_checked, draft), self._on_check_failed
            )

    def _on_checked(self, draft: ValueDraft, result: tuple[KeyDetails, str, EditConflict | None]) -> None:
        self.saving = False
        details, problem, conflict = result
        if details.key == self.key:
            self.details = details
            self.changed.emit()
        if problem:
            self._section.report_error(InvalidInput(problem, field="value"))
        elif conflict is not None:
            self.conflict_found.emit(conflict)
        else:
            self._propose_save(draft)

    def _on_check_failed(self, error: NasError) -> None:
        self.saving = False
        self._section.report_error(error)

    def resolve_conflict(self, conflict: EditConflict, text: str | None, take_mine: bool = False) -> None:
        """Resolve a conflict with the merged text, with my value (`take_mine`), or else by keeping theirs."""
        if text is None and not take_mine:
            self.drafts.pop(conflict.draft.key, None)
            self.changed.emit()
            return
        draft = conflict.draft.rebased_on(conflict.theirs)
        if text is not None:
            draft = replace(draft, imported_value=None, text=text)
        self.drafts[draft.key] = draft
        self.changed.emit()
        self._propose_save(draft)

    def _propose_save(self, draft: ValueDraft) -> None:
        left = self.details.remaining_ttl if self.details is not None and self.details.key == draft.key else None
        cluster = self._reader.cluster_name
        self._section.propose(
            lambda: plans.plan_save(
                draft.key,
                before=draft.base_kv,
                value=draft.value,
                cluster=cluster,
                remaining_ttl=left,
                store=self._reader.location,
            )
        )

    def propose_delete(self, key: bytes) -> None:
        """Read the key and propose deleting it."""

        def on_read(kv: KeyValue) -> None:
            self._section.propose(lambda: plans.plan_delete(kv, self._reader.cluster_name, store=self._reader.location))

        self._reader.read(self, lambda store, job: require_key(store, key, job), on_read, self._section.report_error)


def _value_or_none(draft: ValueDraft) -> bytes | None:
    try:
        return draft.value
    except InvalidInput:
        return None


def _check_before_save(draft: ValueDraft, store: KeySpace, job: Job) -> tuple[KeyDetails, str, EditConflict | None]:
    """Return the current key, the draft's validation error, and the conflict if the key has changed."""
    details = read_key(store, draft.key, job)
    problem = (
        values.syntax_error(draft.text, draft.original.value_format) if draft.imported_value is None else ""
    ) or draft.validation_error()
    current_revision = details.kv.mod_revision if details.kv is not None else 0
    if current_revision == (draft.base_kv.mod_revision if draft.base_kv is not None else 0):
        return details, problem, None
    return details, problem, build_conflict(draft, details.kv)
