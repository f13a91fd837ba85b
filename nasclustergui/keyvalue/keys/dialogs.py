"""The dialogs for naming a key and for merging conflicting edits."""

from collections.abc import Callable
from functools import partial

from PySide6.QtCore import QSize, Signal
from PySide6.QtGui import QTextCursor
from PySide6.QtWidgets import QLineEdit, QPlainTextEdit, QWidget

from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.keyvalue.changes.view.widgets import highlight_line
from nasclustergui.keyvalue.keys import schema, values
from nasclustergui.keyvalue.keys.drafts import EditConflict
from nasclustergui.keyvalue.keys.values import MergeSide
from nasclustergui.keyvalue.location import StoreIdentity
from nasclustergui.remote.keyvalue.types import printable, to_bytes
from nasclustergui.ui.dialogs.form import ValidatingDialog
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    ElidedLabel,
    Field,
    Label,
    OutputView,
    TextArea,
    as_widget,
    button,
    col,
    row,
    stretched,
)

PlanFactory = Callable[..., Plan]


def exact_text(area: QPlainTextEdit) -> str:
    """Return the editor's exact text. Qt's toPlainText would turn no-break spaces into normal ones."""
    return area.document().toRawText().replace("\u2029", "\n")


class KeyNameDialog(ValidatingDialog):
    """Asks for a key name and, if `with_value`, a value."""

    def __init__(
        self,
        title: str,
        subtitle: str,
        plan_factory: PlanFactory,
        name: str,
        profile: Profile | None,
        with_value: bool,
        parent: QWidget,
        store: StoreIdentity,
    ) -> None:
        """`plan_factory` is called with the key and, if requested, the value."""
        super().__init__(
            title=title,
            description=subtitle,
            profile=profile,
            size=QSize(640, 460 if with_value else 260),
            parent=parent,
        )
        self._plan_factory = plan_factory
        self._store = store
        self._with_value = with_value
        self.key = QLineEdit(name)
        self.key.setFont(theme.font("mono"))
        self.value_edit = TextArea("", mono=True)
        self.key_field = Field(_("Key"), self.key, _("“/” separates folders, as in /cluster/config/smb/workgroup"))
        self.value_field = Field(_("Value"), self.value_edit)
        self.help_label = Label("", "caption", "text_secondary", wrap=True)
        self.build_layout(
            self.key_field, self.help_label, stretched(self.value_field) if with_value else FLEXIBLE_SPACE
        )
        self.key.textChanged.connect(self.refresh)
        self.value_edit.textChanged.connect(self.refresh)
        self.key.setFocus()
        self.key.end(False)

    def validation_error(self) -> str:
        """Validate the input. An invalid value is also flagged on its field."""
        key = self._store.full_key(self.key.text())
        value = to_bytes(exact_text(self.value_edit))
        field = schema.definition_of(key)
        self.help_label.set_text(f"{field.title}: {field.help}" if field is not None else "")
        self.help_label.setVisible(field is not None)
        self.key_field.set_error_text(_key_name_warning(self.key.text()))
        self.value_field.set_error_text(schema.validation_error(key, value) if value else "")
        if not key or key.endswith(b"/"):
            return _("Enter the key name.")
        return self.value_field.error_text or self._store.rejection_reason(key, value, is_new_name=True)

    def make_plan(self) -> Plan:
        key = self._store.full_key(self.key.text())
        if self._with_value:
            return self._plan_factory(key, to_bytes(exact_text(self.value_edit)))
        return self._plan_factory(key)

    def report_planning_error(self, error: NasError) -> None:
        if isinstance(error, InvalidInput):
            field = self.value_field if error.field == "value" and self._with_value else self.key_field
            field.set_error_text(str(error))
        else:
            super().report_planning_error(error)


def _key_name_warning(key: str) -> str:
    """Return a warning for a key name that is probably a typo."""
    if key != key.strip():
        return _("The key begins or ends with a space.")
    return _("The key contains “//”, which creates a folder without a name.") if "//" in key else ""


MERGE_DIALOG_SIZE = QSize(1120, 780)
_SIDES = (MergeSide.BASE, MergeSide.MINE, MergeSide.THEIRS)


class MergeDialog(DialogFrame):
    """Resolves an edit conflict.

    Emits `conflict_resolved` with (merged text, False), (None, True) to use my value, or (None, False) to keep theirs.
    """

    conflict_resolved = Signal(object, bool)

    def __init__(self, conflict: EditConflict, profile: Profile | None = None, parent: QWidget | None = None) -> None:
        title = _("Merge {key}").format(key=printable(conflict.draft.key))
        subtitle = _(
            "Another client changed the key while you were editing it. Nothing is written until you run the plan."
        )
        if conflict.theirs is None:
            subtitle = _(
                "Another client deleted the key while you were editing it. Nothing is written until you run the plan."
            )
        super().__init__(title, subtitle, profile, MERGE_DIALOG_SIZE, parent=parent)
        self.conflict = conflict
        self.merged = conflict.merged
        self.choices: dict[int, MergeSide] = {}
        self._current = 0
        self._conflicts = self.merged.conflicts if self.merged is not None else ()
        self.version_views = {side: OutputView(_side_title(side), fill="inset") for side in _SIDES}
        for side, text in zip(_SIDES, conflict.texts, strict=True):
            self.version_views[side].set_text(text)
        self.result_edit = TextArea("", mono=True)
        self.result_edit.setAccessibleName(_("Merged text"))
        self._make_buttons()
        panes = [
            col(Label(_side_title(side), "label", "text_secondary"), stretched(self.version_views[side]), gap=4)
            for side in _SIDES
        ]
        columns = row(*(stretched(pane) for pane in panes), gap=12)
        self._status = Label("", "strong")
        below = as_widget(
            col(row(self._status, FLEXIBLE_SPACE, self._conflict_tools, gap=10), stretched(self.result_edit), gap=6)
        )
        below.setVisible(self.merged is not None)
        body = col(stretched(columns), stretched(below), gap=12, margins=(24, 16, 24, 16))
        self.reason_label = ElidedLabel("", "caption", "text_secondary")
        buttons = (self.cancel_button, self.theirs_button, self.mine_button, self.review_button)
        self.set_body_and_footer(
            body,
            row(stretched(self.reason_label, factor=100), FLEXIBLE_SPACE, *buttons, gap=8, margins=(24, 12, 24, 12)),
        )
        self.result_edit.textChanged.connect(self._show_reason)
        self._show()

    def _make_buttons(self) -> None:
        is_unmergeable = self.merged is None
        self.cancel_button = button(_("Cancel"), on_click=self.reject)
        self.theirs_button = button(_("Keep theirs"), on_click=partial(self._decide, None, False))
        self.mine_button = button(_("Save mine…"), "normal", on_click=partial(self._decide, None, True))
        self.mine_button.setVisible(is_unmergeable)
        self.review_button = button(_("Review plan…"), "primary", "list-checks", on_click=self.accept)
        self.submit_on_enter(self.review_button)
        self.review_button.setVisible(not is_unmergeable)
        texts = (_("Use mine"), _("Use theirs"), _("Use both"), _("Use base"))
        self.side_buttons = {
            side: button(text, small=True, on_click=partial(self.resolve, side))
            for side, text in zip(MergeSide, texts, strict=True)
        }
        go_back = partial(self.move_to_conflict, -1)
        go_forward = partial(self.move_to_conflict, 1)
        before = button("", "quiet", "chevron-up", small=True, tip=_("Previous conflict"), on_click=go_back)
        after = button("", "quiet", "chevron-down", small=True, tip=_("Next conflict"), on_click=go_forward)
        self._conflict_tools = as_widget(row(before, after, *self.side_buttons.values(), gap=6))

    # ---- Conflicts

    def move_to_conflict(self, step: int) -> None:
        if self._conflicts:
            self._current = (self._current + step) % len(self._conflicts)
            self._show()

    def resolve(self, side: MergeSide) -> None:
        """Resolve the current conflict and go to the next unresolved one."""
        if not self._conflicts:
            return
        self.choices[self._conflicts[self._current]] = side
        unresolved = [n for n, chunk in enumerate(self._conflicts) if chunk not in self.choices]
        if unresolved:
            self._current = next((n for n in unresolved if n > self._current), unresolved[0])
        self._show()

    def unresolved_count(self) -> int:
        return len(set(self._conflicts) - self.choices.keys())

    def _show(self) -> None:
        if self.merged is None:
            self._show_reason()
            return
        unresolved = self.unresolved_count()
        self.result_edit.setPlainText(self.merged.text(self.choices))
        # conflict markers are removed by choosing a side, not by editing
        self.result_edit.setReadOnly(bool(unresolved))
        total = len(self._conflicts)
        if not total:
            self._status.set_text(_("No conflicts: both changes were merged"))
        elif unresolved:
            text = ngettext(
                "{remaining} of {n} conflict unresolved", "{remaining} of {n} conflicts unresolved", unresolved
            )
            self._status.set_text(text.format(remaining=unresolved, n=total))
        else:
            self._status.set_text(_("All conflicts are resolved; you can still edit the text"))
        self._conflict_tools.setVisible(bool(total))
        self._highlight_conflicts()
        self._show_reason()

    def _highlight_conflicts(self) -> None:
        """Highlight the conflicting lines in the three texts, emphasizing the current conflict."""
        assert self.merged is not None
        for side in _SIDES:
            view = self.version_views[side]
            line = 0
            marks = []
            for n, chunk in enumerate(self.merged.chunks):
                lines = len(chunk.lines(side) if side is not MergeSide.BASE else chunk.base)
                if n in self._conflicts:
                    current = bool(self._conflicts) and n == self._conflicts[self._current]
                    fill = "warn_bg" if current else "selected"
                    marks += [highlight_line(view, line + k, fill) for k in range(lines)]
                    if current:
                        view.setTextCursor(QTextCursor(view.document().findBlockByNumber(max(0, line - 2))))
                        view.ensureCursorVisible()
                line += lines
            view.setExtraSelections(marks)

    # ---- Finishing

    def blocking_reason(self) -> str:
        """Return why the merge cannot be accepted yet, or ""."""
        if unresolved := self.unresolved_count():
            return ngettext("Resolve {n} conflict.", "Resolve {n} conflicts.", unresolved).format(n=unresolved)
        if self.merged is None:
            return ""
        draft = self.conflict.draft
        text = exact_text(self.result_edit)
        return values.syntax_error(text, draft.original.value_format) or schema.validation_error(
            draft.key, values.to_value(text, draft.original)
        )

    def _show_reason(self) -> None:
        blocker = self.blocking_reason()
        self.review_button.set_enabled(not blocker, blocker)
        binary = _("One version is binary, so the values cannot be merged line by line.")
        self.reason_label.set_text(
            blocker or (binary if self.merged is None and self.conflict.theirs is not None else "")
        )

    def accept(self) -> None:
        if not self.blocking_reason():
            self._decide(exact_text(self.result_edit), mine=False)

    def _decide(self, text: str | None, mine: bool) -> None:
        super().accept()
        self.conflict_resolved.emit(text, mine)


def _side_title(side: MergeSide) -> str:
    titles = (_("Mine (your edit)"), _("Theirs (now stored)"), _("Both"), _("Base (before your edit)"))
    return dict(zip(MergeSide, titles, strict=True))[side]
