"""The text output of `gluster volume heal`."""

from dataclasses import replace

import pytest

from nasclustergui.subsystems.gluster.heal import cli
from nasclustergui.subsystems.gluster.heal.model import EntryKind, EntryState, HealRole
from nasclustergui.subsystems.gluster.heal.text import entry_kind_label, entry_state_label, role_label
from tests.recorded.pools import volume


def test_diagnosis_prints_role_labels(capsys: pytest.CaptureFixture[str]) -> None:
    healthy = replace(volume(), bricks=tuple(replace(brick, heal_pending=0) for brick in volume().bricks))
    cli._print_findings(healthy, findings=(), probe=None)
    assert capsys.readouterr().out.count("In sync") == len(healthy.bricks)


def test_every_role_state_and_kind_has_a_label() -> None:
    assert all(role_label(role) for role in HealRole)
    assert all(entry_state_label(state) for state in EntryState)
    assert all(entry_kind_label(kind) for kind in EntryKind)
