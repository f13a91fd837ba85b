"""The outcome of the last verification, according to the kernel log."""

from argparse import Namespace
from unittest.mock import Mock

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.subsystems.drbd.cli import wait
from nasclustergui.subsystems.drbd.facts import resource_facts
from nasclustergui.subsystems.drbd.health import main_finding
from nasclustergui.subsystems.drbd.model import Resource
from tests.recorded.drbd_states import recorded

START = "conn( Connected -> VerifyS )"
DONE = "Online verify done (total 2 sec; paused 0 sec; 32748 K/sec)"
REACHED = "Online Verify reached sector 4040"
RESYNCED = "Resync done (total 1 sec; paused 0 sec; 0 K/sec)"


def after(*messages: str) -> Resource:
    log = [f"[{second:5}.0] block drbd0: {message}" for second, message in enumerate(messages)]
    return recorded("primary-secondary", node1={"kernel": log}).resource("r0")


@pytest.mark.parametrize(
    ("messages", "status", "exit_code"),
    [
        ((), "healthy", Exit.OK),
        ((START, DONE), "healthy", Exit.OK),
        ((START, REACHED, RESYNCED), "verify-interrupted", Exit.FAILED),
        ((START, DONE, START, REACHED), "verify-interrupted", Exit.FAILED),
        ((START, DONE, REACHED), "healthy", Exit.FAILED),
        ((START, REACHED, START, DONE), "healthy", Exit.OK),
        ((START, REACHED, "disk( Attaching -> Inconsistent )", RESYNCED), "healthy", Exit.OK),
    ],
)
def test_only_a_complete_verification_passes(monkeypatch, messages, status, exit_code) -> None:
    resource = after(*messages)
    monkeypatch.setattr(wait, "run_query", Mock(return_value=resource))
    assert wait.wait(Mock(), Namespace(resource="r0", json=True)) is exit_code
    assert main_finding(resource).status == status


def test_details_name_the_differing_blocks() -> None:
    text = resource_facts(after(START, "Out of sync: start=4040, size=8 (sectors)", DONE))["Last verification"]
    assert text.startswith("completed")
    assert text.endswith("differ at byte 2068480")
