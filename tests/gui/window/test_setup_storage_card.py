"""The wizard states only speeds that the project has published."""

from pathlib import Path

from nasclustergui.window.setup_wizard.storage_card import FAILOVER_SPEED, GLUSTER_SPEED, speed_note

ROOT = Path(__file__).resolve().parents[3]


def table_row(file: str, first_cell: str) -> str:
    return next(line for line in (ROOT / file).read_text().splitlines() if line.startswith(f"| {first_cell}"))


def test_speeds_are_those_of_the_readme() -> None:
    for first_cell, speed in (("SMB on a failover volume", FAILOVER_SPEED), ("SMB on GlusterFS", GLUSTER_SPEED)):
        row = table_row("README.md", first_cell)
        assert f"Listings: {speed.list_folders} ×" in row
        assert f"{speed.read_small_files} × to read" in row
        assert f"{speed.create_small_files} × to create" in row


def test_comparison_is_that_of_the_benchmark() -> None:
    row = table_row("docs/bench.md", "`./run bench failover_volume`")
    assert "read at 25 × the rate of GlusterFS and created at 1.5 × (29 files a second" in row
    assert all(figure in speed_note() for figure in ("25 times", "1.5 times", "29 a second"))
