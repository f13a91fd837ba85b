"""Unsaved edits of key values, and their conflicts with changes by other clients."""

from dataclasses import dataclass, replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.keyvalue.keys import schema, values
from nasclustergui.keyvalue.keys.values import EditableText, MergeResult, ValueFormat, merge
from nasclustergui.remote.keyvalue.types import KeyValue


@dataclass(frozen=True)
class ValueDraft:
    """An unsaved edit of a key's value."""

    key: bytes
    base_kv: KeyValue | None  # the key when editing began, None if it did not exist
    original: EditableText  # the value as it was loaded into the editor
    text: str  # the current text in the editor
    imported_value: bytes | None = None  # the contents of a loaded file, which replace the text

    @property
    def value(self) -> bytes:
        """The bytes that saving would write. Raises InvalidInput for an invalid hex dump."""
        if self.imported_value is not None:
            return self.imported_value
        if self.base_kv is not None and self.text == self.original.text:
            return self.base_kv.value
        return values.to_value(self.text, self.original)

    @property
    def dirty(self) -> bool:
        if self.imported_value is None and self.base_kv is not None:
            return self.text != self.original.text
        return self.base_kv is None or self.imported_value != self.base_kv.value

    def validation_error(self) -> str:
        """Return why the draft cannot be saved, or "". The syntax of long JSON and YAML is not checked here."""
        is_short_text = self.imported_value is None and len(self.text) <= values.MAX_LIVE_CHECK_LENGTH
        check_syntax = is_short_text and self.original.value_format in (ValueFormat.JSON, ValueFormat.YAML)
        try:
            return (
                values.syntax_error(self.text, self.original.value_format) if check_syntax else ""
            ) or schema.validation_error(self.key, self.value)
        except InvalidInput as error:
            return str(error)

    def with_text(self, text: str) -> ValueDraft:
        return replace(self, text=text)

    def in_format(self, value_format: ValueFormat) -> ValueDraft:
        """Convert the draft to another format. Raises InvalidInput if the text cannot be converted."""
        value = self.value
        editable = values.to_editable_text(value, value_format)
        if editable.value_format is not value_format:
            text = _("This value cannot be edited as text without altering it, so it is shown in hexadecimal.")
            raise InvalidInput(text, field="form")
        if self.base_kv is None:
            return replace(self, original=editable, text=editable.text)
        stored = values.to_editable_text(self.base_kv.value, value_format)
        unchanged = value == self.base_kv.value and self.imported_value is None
        return replace(self, original=stored if unchanged else replace(editable, text=stored.text), text=editable.text)

    def rebased_on(self, base: KeyValue | None) -> ValueDraft:
        """Return the draft with the same text, based on a newer version of the key."""
        stored = values.to_editable_text(base.value, self.original.value_format).text if base is not None else ""
        return replace(self, base_kv=base, original=replace(self.original, text=stored))


def start_draft(kv: KeyValue, value_format: ValueFormat | None = None) -> ValueDraft:
    """Start an unedited draft of a key."""
    editable = values.to_editable_text(kv.value, value_format or values.detect_format(kv.key, kv.value))
    return ValueDraft(kv.key, kv, editable, editable.text)


@dataclass(frozen=True)
class EditConflict:
    """A draft and the newer value that another client has written."""

    draft: ValueDraft
    theirs: KeyValue | None  # None if the key was deleted
    merged: MergeResult | None  # None if the values cannot be merged as text
    texts: tuple[str, str, str]  # base, mine and theirs, as displayed


def build_conflict(draft: ValueDraft, theirs: KeyValue | None) -> EditConflict:
    """Merge base, mine and theirs. This takes seconds for 10,000 lines, so call it in a worker thread."""
    value_format = draft.original.value_format
    base = values.to_editable_text(draft.base_kv.value if draft.base_kv is not None else b"", value_format)
    other = values.to_editable_text(theirs.value if theirs is not None else b"", value_format)
    mine = values.to_editable_text(draft.imported_value, value_format) if draft.imported_value is not None else None
    text = mine.text if mine is not None else draft.text
    texts = (base.text, text, other.text)
    binary = ValueFormat.BINARY in (
        value_format,
        base.value_format,
        other.value_format,
        mine.value_format if mine is not None else value_format,
    )
    return EditConflict(draft, theirs, None if binary or theirs is None else merge(*texts), texts)
