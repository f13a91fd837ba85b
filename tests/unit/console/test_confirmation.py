"""Which names `--confirm` accepts, and what `--yes` prints."""

from argparse import Namespace
from dataclasses import replace
from unittest.mock import Mock

import pytest

from nasclustergui.console import plan_command
from nasclustergui.core.command import Command
from nasclustergui.core.errors import NotConfirmed
from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.profile import Environment, NodeProfile, Profile

PROFILE = Profile("Office", (NodeProfile("node3", "10.0.0.3"),), environment=Environment.PROD)
STEP = Step("Reboot node3", "node3", Command(("systemctl", "reboot")), "nodes", Risk.CAUTION)
REBOOT = Plan("Reboot node3", "Office", (STEP,), confirmation_name="node3", accepts_cluster_name=True)


def confirm(plan: Plan, name: str) -> str:
    return plan_command._confirm(Mock(profile=PROFILE), plan, Namespace(yes=True, confirm=name, json=False))


@pytest.mark.parametrize("name", ["node3", "Office"])
def test_reboot_takes_the_name_that_earlier_releases_asked_for_too(name: str) -> None:
    assert confirm(REBOOT, name) == "node3"


@pytest.mark.parametrize(
    ("plan", "name"), [(REBOOT, "node2"), (REBOOT, ""), (replace(REBOOT, accepts_cluster_name=False), "Office")]
)
def test_other_names_are_refused(monkeypatch: pytest.MonkeyPatch, plan: Plan, name: str) -> None:
    monkeypatch.setattr(plan_command, "is_interactive", lambda: False)
    with pytest.raises(NotConfirmed) as refusal:
        confirm(plan, name)
    assert "--confirm node3" in refusal.value.hint


def test_warnings_of_a_plan_that_is_not_shown_are_printed(capsys: pytest.CaptureFixture[str]) -> None:
    consequences = (Consequence(Severity.WARN, "Clients pause", "For a minute."), Consequence(Severity.INFO, "A note"))
    confirm(replace(REBOOT, consequences=consequences), "node3")
    assert capsys.readouterr() == ("", "- Clients pause. For a minute.\n")
