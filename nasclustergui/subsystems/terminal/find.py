"""Search terminal text and extract selections. Wrapped lines are treated as one line."""

from collections.abc import Sequence
from typing import NamedTuple

from nasclustergui.subsystems.terminal.emulator.cells import TerminalLine, logical_lines

MAX_MATCHES = 10_000
# Characters that count as part of a word, so that paths and addresses are selected whole
WORD_PUNCTUATION = frozenset("-_./~:@%+=?&#,")


class CellPosition(NamedTuple):
    """A cell position. `line` counts from the first line that the terminal ever showed."""

    line: int
    column: int


class CellSpan(NamedTuple):
    """A range of cells. `end` is exclusive."""

    start: CellPosition
    end: CellPosition


def find_matches(first_line: int, lines: Sequence[TerminalLine], needle: str) -> list[CellSpan]:
    """Return the case-insensitive matches of `needle`, oldest first. `first_line` is the line number of `lines[0]`."""
    if not needle:
        return []
    needle = _fold_case(needle)
    matches: list[CellSpan] = []
    for start, group in logical_lines(lines):
        folded = _fold_case("".join(line.text for line in group))
        offset = folded.find(needle)
        if offset < 0:
            continue
        positions = (
            _character_positions(first_line + start, group)
            if len(group) > 1 or not isinstance(group[0].cells, str)
            else None
        )
        while offset >= 0 and len(matches) < MAX_MATCHES:
            end = offset + len(needle)
            if positions is None:  # a single line with one character per column
                matches.append(
                    CellSpan(CellPosition(first_line + start, offset), CellPosition(first_line + start, end))
                )
            else:
                last = positions[end - 1]
                end_column = _column_after(lines[last.line - first_line], last.column)
                matches.append(CellSpan(positions[offset], CellPosition(last.line, end_column)))
            offset = folded.find(needle, end)
    return matches


def _fold_case(text: str) -> str:
    """Convert to lower case without changing the length, so that offsets stay valid."""
    lower = text.lower()
    if len(lower) == len(text):
        return lower
    return "".join(char if len(char.lower()) > 1 else char.lower() for char in text)


def _character_positions(first_line: int, group: Sequence[TerminalLine]) -> list[CellPosition]:
    """Return the position of each character of the joined text."""
    return [
        CellPosition(line_number, column)
        for line_number, line in enumerate(group, first_line)
        for column, cell in enumerate(line.cells)
        for _ in cell
    ]


def _column_after(line: TerminalLine, column: int) -> int:
    """Return the column after the character that starts at `column`."""
    column += 1
    while column < len(line) and line.cells[column] == "":
        column += 1
    return column


def text_in_span(first_line: int, lines: Sequence[TerminalLine], span: CellSpan) -> str:
    """Return the text in a span, with trailing spaces removed and wrapped lines joined."""
    text_lines: list[str] = []
    joined = False
    for number in range(max(span.start.line, first_line), min(span.end.line, first_line + len(lines) - 1) + 1):
        line = lines[number - first_line]
        start = span.start.column if number == span.start.line else 0
        end = span.end.column if number == span.end.line else len(line)
        piece = "".join(line.cells[line.char_start_column(start) : end])
        continues = line.wrapped and number < span.end.line
        piece = piece if continues else piece.rstrip()
        if joined:
            text_lines[-1] += piece
        else:
            text_lines.append(piece)
        joined = continues
    return "\n".join(text_lines)


def word_at(first_line: int, lines: Sequence[TerminalLine], position: CellPosition) -> CellSpan:
    """Return the span of the word at a position, across wrapped lines, or a single cell if there is no word."""
    for start, group in logical_lines(lines):
        if not first_line + start <= position.line < first_line + start + len(group):
            continue
        numbered = enumerate(group, first_line + start)
        cells = [(CellPosition(n, column), cell) for n, line in numbered for column, cell in enumerate(line.cells)]
        index = next((i for i, (candidate, _cell) in enumerate(cells) if candidate == position), None)
        if index is None or not _is_word_cell(cells[index][1]):
            break
        low = high = index
        while low > 0 and _is_word_cell(cells[low - 1][1]):
            low -= 1
        while high < len(cells) - 1 and _is_word_cell(cells[high + 1][1]):
            high += 1
        end = cells[high][0]
        return CellSpan(cells[low][0], CellPosition(end.line, end.column + 1))
    return CellSpan(position, CellPosition(position.line, position.column + 1))


def _is_word_cell(cell: str) -> bool:
    return cell == "" or cell[0].isalnum() or cell[0] in WORD_PUNCTUATION


def logical_line_at(first_line: int, lines: Sequence[TerminalLine], position: CellPosition, columns: int) -> CellSpan:
    """Return the span of the line at a position, including its wrapped continuations."""
    for start, group in logical_lines(lines):
        if first_line + start <= position.line < first_line + start + len(group):
            return CellSpan(
                CellPosition(first_line + start, 0), CellPosition(first_line + start + len(group) - 1, columns)
            )
    return CellSpan(CellPosition(position.line, 0), CellPosition(position.line, columns))
