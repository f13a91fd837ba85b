"""Open files are read from the plain tables of smbstatus if its JSON output fails."""

from pathlib import Path

from hypothesis import given
from hypothesis import strategies as st

import tests.recorded
from nasclustergui.subsystems.share.parse.lock_tables import parse_lock_tables

TABLES = (Path(tests.recorded.__file__).parent / "share" / "lock-tables-4.17.txt").read_text("utf-8")


def test_share_modes_and_byte_ranges_are_read() -> None:
    assert [
        (process, file.name, file.denies_writing, file.lock_count)
        for process, files in parse_lock_tables(TABLES).items()
        for file in files
    ] == [
        ((1, 2245), "ledger", True, 0),
        ((0, 2728), "7188b86e/a", True, 0),
        ((0, 2728), "7188b86e/b", False, 0),
        ((0, 2715), "open orders.ods", False, 1),
    ]


@given(st.integers(0, len(TABLES)), st.text())
def test_damage_costs_at_most_one_row(position: int, text: str) -> None:
    files = parse_lock_tables(TABLES[:position] + text + TABLES[position:])
    assert sum(map(len, files.values())) >= 3
