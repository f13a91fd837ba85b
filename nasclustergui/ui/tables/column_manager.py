"""Sizes the columns of a view to their content, and lets the user resize and choose them."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from PySide6.QtCore import QObject
from PySide6.QtWidgets import QAbstractItemView, QHeaderView

from nasclustergui.core.column_choices import ColumnChoices
from nasclustergui.core.i18n import untranslated_text
from nasclustergui.ui.tables.cell import NUMERIC_KINDS, Cell, CellKind
from nasclustergui.ui.tables.column_widths import ColumnWidthHints, distribute_width
from nasclustergui.ui.tables.delegate import essential_width, needed_width
from nasclustergui.ui.tables.storage import storage_for
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.style import TITLE_PADDING, size_columns
from nasclustergui.ui.timers import single_shot_timer

# Widths of the stretching column, in pixels
_MIN_STRETCH_WIDTH = 80
_DEFAULT_STRETCH_WIDTH = 140
_RESERVED_STRETCH_WIDTH = 220  # Optional columns give way to this much of its text, even in a narrow view
_ROUNDING_MARGIN = 6  # Pixels after the longest text
_SORT_ARROW_WIDTH = 14
_SAVE_DELAY_MS = 300  # Dragging a border changes the width many times


class SampledRow(NamedTuple):
    """A row to measure.

    Attributes:
        indent: The pixels before its first cell.
        is_folded: Whether it is hidden below its parent. No column is dropped for the texts of such a row.
    """

    cells: Sequence[Cell]
    indent: int = 0
    is_folded: bool = False


@dataclass
class _MeasuredWidths:
    """The widest cells seen in a column.

    Attributes:
        content: Whole cells.
        important: Cells of rows that are not folded; in the stretching column without their secondary text.
        essential: The parts of cells that cannot be shortened, such as numbers and status badges.
    """

    content: int = 0
    important: int = 0
    essential: int = 0


class ColumnManager(QObject):
    """The columns of one view. The view calls `restyle`, `fit`, `measure` and `on_shown` as events arrive.

    Columns only grow with their content, and only when it would be cut off, so that polls do not move them about.

    Attributes:
        titles: The column titles.
        table_id: Identifies the table in every language; empty for a table without a name, which is not remembered.
        user_choices: What the user has changed.
        stretch_width_fraction: How much of the width the stretching column may take from optional columns.
        reserve_secondary_text_width: Whether optional columns also give way to the stretching column's secondary text.
    """

    def __init__(
        self,
        view: QAbstractItemView,
        header: QHeaderView,
        headers: Sequence[tuple[str, int]],
        sample_rows: Callable[[], Iterable[SampledRow]],
        right_aligned: Iterable[int] = (),
        hide_below_width: Mapping[int, int] | None = None,
    ) -> None:
        """Manage the columns in `headers`, given as (title, suggested width); a negative width stretches.

        `sample_rows` returns the rows to measure. `hide_below_width` maps each optional column to the view width that
        it needs; the highest is hidden first.
        """
        super().__init__(view)
        self._view = view
        self._header = header
        self._sample_rows = sample_rows
        self._right_aligned = frozenset(right_aligned)
        self._hide_below = dict(hide_below_width or {})
        self._suggested_widths = [width for _title, width in headers]
        self.titles = [title for title, _width in headers]
        name = view.accessibleName()
        self.table_id = f"{untranslated_text(name)}: {', '.join(map(untranslated_text, self.titles))}" if name else ""
        self.user_choices = ColumnChoices()
        self.stretch_width_fraction = 0.3
        self.reserve_secondary_text_width = False
        self._measured_cells: set[tuple[int, Cell, int, bool]] = set()  # Those of the previous sample
        self._title_widths = [0] * len(headers)
        self._measured = [_MeasuredWidths() for _title in self.titles]
        self._is_resizing = False
        self._save_timer = single_shot_timer(self, _SAVE_DELAY_MS, self._save_choices)
        header.setMinimumSectionSize(24)
        header.sectionResized.connect(self._on_section_resized)
        header.sectionHandleDoubleClicked.connect(self.fit_to_content)

    # ---- Called by the view

    def restyle(self, title_indent: int) -> None:
        """Measure again with the current font. `title_indent` is the space before the first title."""
        padding = TITLE_PADDING + (theme.px(_SORT_ARROW_WIDTH) if self._header.sectionsClickable() else 0)
        self._title_widths = [theme.text_width(title, "label") + padding for title in self.titles]
        self._title_widths[0] += title_indent
        self._measured = [_MeasuredWidths() for _title in self.titles]
        self._measured_cells = set()
        self._is_resizing = True
        widths = [width if width >= 0 else _DEFAULT_STRETCH_WIDTH for width in self._suggested_widths]
        size_columns(self._header, widths, title_indent, resizable=True)
        self._is_resizing = False
        if self._view.isVisible():
            self.measure()
            self.fit()

    def suggest_width(self, column: int, width: int) -> None:
        self._suggested_widths[column] = width
        self.fit()

    def measure(self) -> None:
        """Measure the sampled rows, and fit the columns again if something is cut off."""
        sampled = {
            (column, cell, row.indent, row.is_folded)
            for row in self._sample_rows()
            for column, cell in enumerate(row.cells[: len(self.titles)])
            if cell.text
        }
        if not sampled:
            return
        needs_fit = not self._measured_cells
        for column, cell, indent, is_folded in sampled - self._measured_cells:
            if self._measure_cell(column, cell, indent, is_folded):
                needs_fit = needs_fit or self._measured[column].content > self._header.sectionSize(column) > 0
        self._measured_cells = sampled
        if needs_fit:
            self.fit()

    def fit(self) -> None:
        """Share the view's width among the columns, hiding those that do not fit."""
        available = self._view.viewport().width()
        widths = distribute_width(
            available, {column: self._width_hints(column, available) for column in self.enabled_columns()}
        )
        was_resizing = self._is_resizing
        self._is_resizing = True
        for column in range(len(self.titles)):
            if self._header.isSectionHidden(column) == (column in widths):
                self._header.setSectionHidden(column, column not in widths)
            if column in widths:
                self._header.resizeSection(column, widths[column])
        self._is_resizing = was_resizing

    def on_shown(self) -> None:
        """Apply the stored choices, and catch up with the rows that arrived while the view was hidden."""
        storage = storage_for(self._view)
        if storage is not None and self.table_id and not self._save_timer.isActive():
            self.user_choices = storage.column_choices(self.table_id)
        self.measure()
        self.fit()

    # ---- The user's choices

    def enabled_columns(self) -> list[int]:
        """Return the columns that the user has not switched off. The first one always stays."""
        return [
            column for column in range(len(self.titles)) if not column or self.user_choices.visible.get(column, True)
        ]

    def is_shown(self, column: int) -> bool:
        return not self._header.isSectionHidden(column)

    def set_visible(self, column: int, visible: bool) -> None:
        self._set_user_choices(replace(self.user_choices, visible=self.user_choices.visible | {column: visible}))

    def fit_to_content(self, column: int) -> None:
        self.measure()
        self._set_user_widths({column: max(self._measured[column].content, self._title_widths[column])})

    def reset(self) -> None:
        self._set_user_choices(ColumnChoices())

    def _on_section_resized(self, column: int, old_width: int, width: int) -> None:
        """Keep a dragged width, and those of the columns before it, so that the border follows the pointer."""
        if not self._is_resizing and old_width and width:
            shown = filter(self.is_shown, range(column + 1))
            self._set_user_widths({each: self._header.sectionSize(each) for each in shown})

    def _set_user_widths(self, widths: Mapping[int, int]) -> None:
        unscaled = {column: round(width / theme.text_scale_factor()) for column, width in widths.items()}
        self._set_user_choices(replace(self.user_choices, widths=self.user_choices.widths | unscaled))

    def _set_user_choices(self, choices: ColumnChoices) -> None:
        self.user_choices = choices
        self.fit()
        self._save_timer.start()

    def _save_choices(self) -> None:
        storage = storage_for(self._view)
        if storage is not None and self.table_id:
            storage.save_column_choices(self.table_id, self.user_choices)

    # ---- Width hints

    def _measure_cell(self, column: int, cell: Cell, indent: int, is_folded: bool) -> bool:
        """Record the cell's widths, and return whether its column needs more space than before."""
        measured = self._measured[column]
        before = replace(measured)
        extra = _ROUNDING_MARGIN + (0 if column else indent)
        content = round(needed_width(cell)) + extra
        if cell.kind in NUMERIC_KINDS and cell.kind != CellKind.NUMBER:  # Bars and charts adapt to their column
            content = max(content, theme.px(self._suggested_widths[column]))
        if content > measured.important and not is_folded:
            skips_secondary = self._suggested_widths[column] < 0 and not self.reserve_secondary_text_width
            important = round(needed_width(cell._replace(secondary_text=""))) + extra if skips_secondary else content
            measured.important = max(measured.important, important)
        measured.content = max(measured.content, content)
        measured.essential = max(measured.essential, round(essential_width(cell)))
        return measured != before

    def _width_hints(self, column: int, available: int) -> ColumnWidthHints:
        stretches = self._suggested_widths[column] < 0
        suggested = theme.px(_DEFAULT_STRETCH_WIDTH if stretches else self._suggested_widths[column])
        measured = self._measured[column] if self._measured_cells else _MeasuredWidths(suggested, suggested)
        floor = max(self._title_widths[column], measured.essential)
        if stretches:
            protected = max(theme.px(_RESERVED_STRETCH_WIDTH), round(available * self.stretch_width_fraction))
            minimum = max(floor, min(measured.important, protected))
            smallest = min(minimum, max(floor, theme.px(_MIN_STRETCH_WIDTH)))
            suggested = available if column == len(self.titles) - 1 else theme.px(_RESERVED_STRETCH_WIDTH)
        else:
            minimum = smallest = max(floor, min(measured.important, suggested))
        chosen = self.user_choices.widths.get(column)
        return ColumnWidthHints(
            hard_minimum=smallest,
            soft_minimum=minimum,
            content=measured.content,
            preferred=suggested,
            drop_priority=self._hide_below.get(column, 0),
            required=stretches or column == 0 or self.user_choices.visible.get(column, False),
            right_aligned=column in self._right_aligned,
            user_width=None if chosen is None else theme.px(chosen),
        )
