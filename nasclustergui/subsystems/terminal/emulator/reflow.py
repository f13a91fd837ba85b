"""Rewrap the text when the terminal's width changes, so that nothing is lost."""

from collections.abc import Sequence

from nasclustergui.subsystems.terminal.emulator.cells import (
    EMPTY_LINE,
    ScreenRow,
    StyleRun,
    TerminalLine,
    char_width,
    logical_lines,
    make_row,
    styles_of,
)
from nasclustergui.subsystems.terminal.emulator.history import Scrollback

GridPosition = tuple[int, int]  # column, line


def resize_screen(
    history: Scrollback, rows: Sequence[ScreenRow], cursor: GridPosition, old_columns: int, lines: int, columns: int
) -> tuple[list[ScreenRow], GridPosition]:
    """Return the rows and the cursor position for a screen resized to `lines` × `columns`.

    Lines move between the screen and the history as needed. Only lines below the cursor can be lost, if the new screen
    is too short to show them together with the cursor.
    """
    x, y = cursor
    last_used = max((n for n, row in enumerate(rows) if not row.is_blank()), default=0)
    live = [row.to_line() for row in rows[: max(last_used, y) + 1]]
    scrollback = list(history)
    while scrollback and scrollback[-1].wrapped:  # the top line of the screen started in the history
        live.insert(0, scrollback.pop())
        y += 1
    if columns != old_columns:
        scrollback, _position = rewrap(scrollback, columns, position=None)
        live, (x, y) = rewrap(live, columns, (x, y))
    all_lines = [*scrollback, *live]
    y += len(scrollback)
    start = max(0, min(len(all_lines) - lines, y))
    history.replace(all_lines[:start])
    new_rows = [_to_row(line, columns) for line in all_lines[start : start + lines]]
    new_rows += [ScreenRow(columns) for _ in range(lines - len(new_rows))]
    return new_rows, (min(x, columns), y - start)


def rewrap(
    lines: Sequence[TerminalLine], columns: int, position: GridPosition | None
) -> tuple[list[TerminalLine], GridPosition]:
    """Rewrap lines to `columns`. Return them together with the new location of `position` (column, line)."""
    result: list[TerminalLine] = []
    new_position = (0, 0)
    for first, group in logical_lines(lines):
        offset = None
        if position is not None:
            x, y = position
            if first <= y < first + len(group):
                offset = sum(len(line) for line in group[: y - first]) + x
        new_lines, (new_x, line_in_group) = _rewrap_logical_line(group, columns, offset)
        if offset is not None:
            new_position = (new_x, len(result) + line_in_group)
        result += new_lines
    return result, new_position


def _rewrap_logical_line(
    group: Sequence[TerminalLine], columns: int, offset: int | None
) -> tuple[list[TerminalLine], GridPosition]:
    if len(group) == 1 and len(group[0]) <= columns and not group[0].wrapped:
        return [group[0]], (offset or 0, 0)
    if all(isinstance(line.cells, str) for line in group):
        return _rewrap_plain_text(group, columns, offset)
    cells: list[str] = []
    styles = []
    for line in group:
        line_styles = styles_of(line)
        for n, cell in enumerate(line.cells):
            if cell == "" and (n == 0 or char_width(line.cells[n - 1][:1]) != 2):
                if offset is not None and offset > len(cells):
                    offset -= 1
                continue  # padding where a wide character did not fit
            cells.append(cell)
            styles.append(line_styles[n])
    line_ends = _line_ends(cells, columns)
    new_lines = []
    start = 0
    for n, end in enumerate(line_ends):
        row = make_row(cells[start:end], styles[start:end], columns, wrapped=n < len(line_ends) - 1)
        if end - start < columns and row.wrapped:
            row.cells[end - start :] = [""] * (columns - end + start)
        new_lines.append(row.to_line())
        start = end
    return new_lines or [EMPTY_LINE], _position_of(line_ends, offset or 0, columns)


def _rewrap_plain_text(
    group: Sequence[TerminalLine], columns: int, offset: int | None
) -> tuple[list[TerminalLine], GridPosition]:
    """Fast path for text with one character per column, where strings and style runs can be sliced directly."""
    text = ""
    runs: list[StyleRun] = []
    for line in group:
        for first, end, style in line.style_runs:
            first = first + len(text)
            end = end + len(text)
            if runs and runs[-1][1:] == (first, style):  # merge a run that the old line break had split
                first = runs.pop()[0]
            runs.append((first, end, style))
        text += line.text
    line_ends = [*range(columns, len(text), columns), len(text)]
    new_lines = []
    start = 0
    run_index = 0
    for end in line_ends:
        line_runs = []
        while run_index < len(runs):
            first, stop, style = runs[run_index]
            if first >= end:
                break
            line_runs.append((max(first, start) - start, min(stop, end) - start, style))
            if stop > end:
                break
            run_index += 1
        new_lines.append(TerminalLine(text[start:end], tuple(line_runs), end < len(text)))
        start = end
    return new_lines, _position_of(line_ends, offset or 0, columns)


def _line_ends(cells: Sequence[str], columns: int) -> list[int]:
    """Return the offsets at which lines end, never splitting a wide character."""
    line_ends = []
    start = 0
    while start < len(cells):
        end = min(start + columns, len(cells))
        if end < len(cells) and cells[end] == "" and end - 1 > start:
            end -= 1
        line_ends.append(end)
        start = end
    return line_ends


def _position_of(line_ends: Sequence[int], offset: int, columns: int) -> GridPosition:
    start = 0
    for n, end in enumerate(line_ends):
        if offset < end or n == len(line_ends) - 1:
            return min(offset - start, columns), n
        start = end
    return min(offset, columns), 0


def _to_row(line: TerminalLine, columns: int) -> ScreenRow:
    row = make_row(line.cells[:columns], styles_of(line)[:columns], columns, line.wrapped)
    row.cached_line = line
    return row
