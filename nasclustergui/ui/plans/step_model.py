"""The rows of a plan's step list: steps whose commands expand, stages, and groups of bookkeeping steps.

A bookkeeping step only keeps the application's own records up to date, so it is of little interest in a review.
"""

from collections.abc import Iterator, Sequence
from enum import IntEnum
from itertools import groupby
from typing import Any

from PySide6.QtCore import QAbstractListModel, QModelIndex, QObject, QPersistentModelIndex, Qt

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Risk, Step
from nasclustergui.core.text import elide_scripts, printable_lines

Index = QModelIndex | QPersistentModelIndex
StepPosition = int  # The index of a step in the plan
StepGroup = range  # The positions of a group's steps
ListRow = StepPosition | StepGroup

MAX_PREVIEW_LENGTH = 1200  # Characters of a command and its input that are shown until the user asks for all
RISK_STATE = {Risk.SAFE: "ok", Risk.CAUTION: "warn", Risk.DESTRUCTIVE: "critical"}


class Detail(IntEnum):
    """How much of a step's command is shown."""

    FOLDED = 0
    PREVIEW = 1  # Without inline scripts and the end of long input
    FULL = 2


def risk_label(risk: Risk) -> str:
    return {Risk.SAFE: _("Safe"), Risk.CAUTION: _("Caution"), Risk.DESTRUCTIVE: _("Destructive")}[risk]


def undo_label(step: Step) -> str:
    return step.undo_text or (_("Cannot be undone") if step.risk is Risk.DESTRUCTIVE else "")


def command_preview(step: Step) -> str:
    """Return the command with scripts collapsed and long input truncated."""
    line = elide_scripts(step.command_text)
    return line if len(line) <= MAX_PREVIEW_LENGTH else line[:MAX_PREVIEW_LENGTH] + "…"


def group_steps(steps: Sequence[Step]) -> Iterator[ListRow]:
    """Yield the top-level rows.

    Consecutive steps of a stage form a group, as do bookkeeping steps, unless they are risky or the whole plan.
    """
    start = 0
    for group, run in groupby(steps, key=lambda step: step.risk is Risk.SAFE and (step.stage or step.is_bookkeeping)):
        positions = range(start, start + len(list(run)))
        if group and 1 < len(positions) < len(steps):
            yield positions
        else:
            yield from positions
        start = positions.stop


class StepModel(QAbstractListModel):
    """A flat list in which the steps of an open group follow the group's row.

    Attributes:
        steps: All steps of the plan.
        rows: The rows that are currently listed.
    """

    def __init__(self, steps: Sequence[Step], parent: QObject) -> None:
        super().__init__(parent)
        self.steps = steps
        self._top_level_rows = tuple(group_steps(steps))
        self._groups = [row for row in self._top_level_rows if isinstance(row, StepGroup)]
        self._grouped_steps = {position for group in self._groups for position in group}
        self._expanded_groups: set[range] = set()
        self._details = [Detail.FOLDED] * len(steps)
        self.rows: list[ListRow] = list(self._top_level_rows)

    @property
    def shows_all_commands(self) -> bool:
        return len(self._expanded_groups) == len(self._groups) and Detail.FOLDED not in self._details

    @property
    def stage_count(self) -> int:
        """The number of top-level rows if any of them is a stage, or else 0."""
        return len(self._top_level_rows) if any(self.steps[group.start].stage for group in self._groups) else 0

    def is_bookkeeping(self, row: ListRow) -> bool:
        return not self.steps[row.start].stage if isinstance(row, StepGroup) else self.steps[row].is_bookkeeping

    def is_grouped(self, position: int) -> bool:
        return position in self._grouped_steps

    def is_expanded(self, row: ListRow) -> bool:
        return row in self._expanded_groups if isinstance(row, StepGroup) else self._details[row] is not Detail.FOLDED

    def title(self, row: ListRow) -> str:
        if isinstance(row, StepGroup):
            count = ngettext("{n} bookkeeping step", "{n} bookkeeping steps", len(row)).format(n=len(row))
            return self.steps[row.start].stage or count
        return self.steps[row].title

    def command_text(self, position: int) -> str:
        """Return the command as currently shown, with control characters escaped, or "" while it is collapsed."""
        detail = self._details[position]
        if detail is Detail.FOLDED:
            return ""
        step = self.steps[position]
        return printable_lines(step.command_text if detail is Detail.FULL else command_preview(step))

    def link_text(self, position: int) -> str:
        """Return the text of the link that switches between preview and full command, or "" if they are the same."""
        step = self.steps[position]
        if command_preview(step) == step.command_text:
            return ""
        is_full = self._details[position] is Detail.FULL
        if elide_scripts(step.command_text) != step.command_text:
            return _("Hide script") if is_full else _("Show script")
        return _("Show less") if is_full else _("Show all")

    def set_expanded(self, index: Index, is_open: bool) -> None:
        """Expand or collapse a step's command, or a group's steps."""
        row = self.rows[index.row()]
        if is_open == self.is_expanded(row):
            return
        if isinstance(row, StepPosition):
            self._set_detail(row, Detail.PREVIEW if is_open else Detail.FOLDED)
            return
        first = index.row() + 1
        if is_open:
            self.beginInsertRows(QModelIndex(), first, first + len(row) - 1)
            self._expanded_groups.add(row)
            self.rows[first:first] = row
            self.endInsertRows()
        else:
            self.beginRemoveRows(QModelIndex(), first, first + len(row) - 1)
            self._expanded_groups.remove(row)
            del self.rows[first : first + len(row)]
            self.endRemoveRows()

    def toggle_full_command(self, index: Index) -> None:
        row = self.rows[index.row()]
        if isinstance(row, StepPosition):
            self._set_detail(row, Detail.PREVIEW if self._details[row] is Detail.FULL else Detail.FULL)

    def _set_detail(self, position: int, detail: Detail) -> None:
        self.layoutAboutToBeChanged.emit()
        self._details[position] = detail
        self.layoutChanged.emit()

    def set_all_expanded(self, is_open: bool) -> None:
        self.beginResetModel()
        self._expanded_groups = set(self._groups) if is_open else set()
        self._details = [max(detail, Detail.PREVIEW) if is_open else Detail.FOLDED for detail in self._details]
        self.rows = []
        for row in self._top_level_rows:
            self.rows.append(row)
            if is_open and isinstance(row, StepGroup):
                self.rows.extend(row)
        self.endResetModel()

    def rowCount(self, parent: Index = QModelIndex()) -> int:
        return 0 if parent.isValid() else len(self.rows)

    def data(self, index: Index, role: int = Qt.ItemDataRole.DisplayRole) -> Any:
        row = self.rows[index.row()]
        if role == Qt.ItemDataRole.DisplayRole:
            return self.title(row)
        if role == Qt.ItemDataRole.AccessibleTextRole:
            return self._accessible_text(row)
        return None

    def _accessible_text(self, row: ListRow) -> str:
        if isinstance(row, StepGroup):
            return f"{self.title(row)}: " + ", ".join(map(self.title, row))
        step = self.steps[row]
        return _("Step {number}: {title} on {node}, {risk}, {command}").format(
            number=row + 1,
            title=step.title,
            node=step.location,
            risk=risk_label(step.risk),
            command=self.command_text(row) or printable_lines(command_preview(step)),
        )
