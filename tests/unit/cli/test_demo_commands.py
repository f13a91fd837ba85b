"""Every command that only reads works on the demo."""

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.demo.walk.commands import read_commands, run_command
from tests.demo.walk.dead_ends import MISSING_DATA

# With these, the command has worked and found a fault.
REPORTING_COMMANDS = (
    "alerts",
    "backup protection",
    "drift",
    "gluster peer diagnose",
    "node disk status",
    "node may-reboot",
    "status",
)


@pytest.mark.long
@pytest.mark.parametrize("line", list(read_commands()))
def test_read_command_works(line: str) -> None:
    status, output = run_command(f"--demo {line}")
    assert not MISSING_DATA.search(output), output
    assert status == Exit.OK or (status == 1 and line.startswith(REPORTING_COMMANDS)), output


def test_moments_of_the_story_have_names() -> None:
    def folder_at(moment: str) -> str:
        return run_command(f"--demo --at {moment} restore list town-hall --volume projects")[1]

    assert "Deleted" in folder_at("lost-folder")
    assert "nas4" in run_command("--demo --at lost-node alerts")[1]
