"""Searching and selecting terminal text, and parsing the shell's processes and directories."""

from nasclustergui.subsystem import NodeComponent
from nasclustergui.subsystems.terminal.emulator.terminal import TerminalEmulator
from nasclustergui.subsystems.terminal.find import (
    CellPosition,
    CellSpan,
    find_matches,
    logical_line_at,
    text_in_span,
    word_at,
)
from nasclustergui.subsystems.terminal.model import ShellProcesses, find_protected_directory, parse_shell_processes


def terminal_with(text: str, columns: int = 10, lines: int = 4) -> TerminalEmulator:
    terminal = TerminalEmulator(columns, lines, lambda _answer: None, history=50)
    terminal.feed(text.encode())
    return terminal


def span(line: int, column: int, end_line: int, end: int) -> CellSpan:
    return CellSpan(CellPosition(line, column), CellPosition(end_line, end))


def test_matches_are_found_in_history_and_across_wrapped_lines() -> None:
    terminal = terminal_with("Error one\r\nx\r\ny\r\nz\r\n12345678error\r\nend")
    assert find_matches(*terminal.lines(), "error") == [span(0, 0, 0, 5), span(4, 8, 5, 3)]
    assert find_matches(*terminal.lines(), "") == []
    assert find_matches(*terminal.lines(), "nothing") == []
    assert len(find_matches(*terminal_with("aaaa").lines(), "aa")) == 2


def test_matches_next_to_wide_and_combining_characters() -> None:
    terminal = terminal_with("漢字 e\u0301x straße")
    assert find_matches(*terminal.lines(), "字") == [span(0, 2, 0, 4)]
    assert find_matches(*terminal.lines(), "x") == [span(0, 6, 0, 7)]
    assert find_matches(*terminal.lines(), "straße") == [span(0, 8, 1, 4)]


def test_selected_text_is_trimmed_and_joins_wrapped_lines() -> None:
    terminal = terminal_with("ab  \x1b[44m    \x1b[0m\r\n0123456789abc\r\nlast")
    assert text_in_span(*terminal.lines(), span(0, 0, 0, 10)) == "ab"
    assert text_in_span(*terminal.lines(), span(0, 1, 3, 2)) == "b\n0123456789abc\nla"
    assert text_in_span(*terminal.lines(), span(1, 5, 2, 2)) == "56789ab"
    assert text_in_span(*terminal.lines(), span(0, 0, 99, 9)) == "ab\n0123456789abc\nlast"
    assert text_in_span(*terminal_with("漢字").lines(), span(0, 1, 0, 4)) == "漢字"


def test_paths_are_selected_as_words() -> None:
    terminal = terminal_with("ls /bricks/d1/data; x", 10)
    first, lines = terminal.lines()
    assert word_at(first, lines, CellPosition(0, 5)) == span(0, 3, 1, 8)
    assert text_in_span(first, lines, word_at(first, lines, CellPosition(1, 2))) == "/bricks/d1/data"
    assert word_at(first, lines, CellPosition(1, 8)) == span(1, 8, 1, 9)  # the semicolon
    assert word_at(first, lines, CellPosition(3, 9)) == span(3, 9, 3, 10)  # an empty cell
    assert logical_line_at(first, lines, CellPosition(1, 0), 10) == span(0, 0, 2, 10)


def test_shell_processes_are_parsed() -> None:
    assert parse_shell_processes("") is None
    assert parse_shell_processes("junk\ns 1\n") is None
    processes = parse_shell_processes("s 10 10\nd /root\nd relative\n")
    assert processes is not None
    assert (processes.program_names, processes.directories) == ((), ("/root",))
    processes = parse_shell_processes(
        "s 10 20\np 20 vi\np 20 sh\np 30 sleep\np 30 sleep\np 10 awk\nd /root\nd /bricks/d1\n"
    )
    assert processes is not None
    assert (processes.foreground, processes.background) == ("vi", ("sleep",))
    assert processes.program_names == ("vi", "sleep")
    hidden = parse_shell_processes("s 10 20\n")
    assert hidden is not None
    assert hidden.program_names == ("?",)
    assert ShellProcesses().program_names == ()


def test_only_directories_inside_a_brick_are_protected() -> None:
    bricks = (
        NodeComponent("node1", belongs_to="data", path="/bricks/d1/data"),
        NodeComponent("node1", belongs_to="more", path="/bricks/d2/"),
    )
    assert find_protected_directory(["/root", "/bricks/d1/data"], bricks) == ("/bricks/d1/data", bricks[0])
    assert find_protected_directory(["/bricks/d1/data/.glusterfs/00"], bricks) == (
        "/bricks/d1/data/.glusterfs/00",
        bricks[0],
    )
    assert find_protected_directory(["/bricks/d1/data/x (deleted)"], bricks) == ("/bricks/d1/data/x", bricks[0])
    assert find_protected_directory(["/bricks/d1", "/bricks/d1/data2", "/"], bricks) is None
    assert find_protected_directory(["/bricks/d2/x"], bricks) == ("/bricks/d2/x", bricks[1])
    assert find_protected_directory(["/x"], (NodeComponent("node1", belongs_to="odd", path="/"),)) is None
