"""Shares from which programs cannot be started are reported and corrected."""

import pytest

from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.subsystems.share.config.parameters import ALLOW_EXECUTE
from nasclustergui.subsystems.share.parse.config import _served_shares
from nasclustergui.subsystems.share.smb.program_plans import plan_allow_programs
from tests.support.shares import OFFICE, WITHOUT_PROGRAMS, share

FORMER = WITHOUT_PROGRAMS.shares[0].parameters


@pytest.mark.parametrize(
    ("changes", "is_reported"), [({}, True), ({ALLOW_EXECUTE: "no"}, False), ({"create mask": "0660"}, False)]
)
def test_own_choice_is_not_reported(changes: dict[str, str], is_reported: bool) -> None:
    sections = {"team": {**FORMER, **changes}}
    (parsed,) = _served_shares(sections, sections, {})
    assert parsed.refuses_programs == is_reported


def test_plan_gives_the_settings_of_a_new_share() -> None:
    steps = plan_allow_programs(WITHOUT_PROGRAMS, "team", "lab").steps
    assert {**FORMER, **dict(step.command.argv[-2:] for step in steps)} == share("team").parameters
    with pytest.raises(AlreadyInEffect):
        plan_allow_programs(OFFICE, "team", "lab")
