"""How often nodes are asked what they have of monitoring."""

import pytest

from nasclustergui.subsystems.monitoring.manager import IDLE, REST, Look
from nasclustergui.subsystems.monitoring.model import SERVER, Program, Station


@pytest.mark.parametrize(
    ("program", "pause"),
    [
        (Program(SERVER), IDLE),
        (Program(SERVER, "2.42"), IDLE),
        (Program(SERVER, "2.42", running=True), REST),
        (Program(SERVER, "2.42", ours=True), REST),
    ],
    ids=["absent", "only installed", "running", "set up but stopped"],
)
def test_seldom_where_nothing_runs_or_was_set_up(program: Program, pause: float) -> None:
    assert Look(Station("node1", (program,)), at=1000.0).due == 1000.0 + pause
