"""The Verification tab and its dialogs, without a cluster."""

from functools import partial
from unittest.mock import Mock

import pytest
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import SectionData
from nasclustergui.subsystems.gluster.replicas import dialogs, plans
from nasclustergui.subsystems.gluster.replicas.model import ReplicaFindings
from nasclustergui.subsystems.gluster.replicas.replaced.view import ReplacedCopiesSection
from nasclustergui.subsystems.gluster.replicas.view import VerifySection
from tests.recorded.pools import state
from tests.support.replica_states import DIFFERENCES, REPLACED_COPIES, verified

VOLUME = verified(difference_count=len(DIFFERENCES))


@pytest.fixture
def section(qtbot: QtBot) -> VerifySection:
    section = VerifySection(StorageContext("lab"))
    qtbot.addWidget(section)
    section.set_section_data(SectionData(state(VOLUME), VOLUME))
    section.reading._on_value(ReplicaFindings(DIFFERENCES))
    return section


def test_selected_entry_shows_its_copies(section: VerifySection) -> None:
    assert section.tree.select_key("0/team/budget.ods")
    assert ["only zeros" in line for line in section.card.note.text().splitlines()] == [False, False, True]


def test_no_source_is_preselected(section: VerifySection) -> None:
    plan_factory = partial(section.build_action_plan, plans.plan_repair_replicas, DIFFERENCES)
    dialog = dialogs.RepairSourceDialog(DIFFERENCES[2], plan_factory, None, section)
    with pytest.raises(InvalidInput):
        dialog.make_plan()
    dialog.source.setCurrentIndex(2)
    assert dialog.make_plan().steps[0].command.argv[-2:] == (
        f"--source={VOLUME.bricks[2].name}",
        "--path=/team/new/caf%E9.txt",
    )


def test_schedule_has_the_entered_values(section: VerifySection) -> None:
    dialog = dialogs.VerifyScheduleDialog(
        VOLUME, partial(section.build_action_plan, plans.plan_verify_schedule), None, section
    )
    dialog.hour.setValue(23)
    dialog.scope.setCurrentIndex(1)
    assert "monthly,23,recent,100" in dialog.make_plan().steps[-1].command.argv


def test_removed_directory_is_restored_with_its_files(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> None:
    section = ReplacedCopiesSection(StorageContext("lab"))
    qtbot.addWidget(section)
    section.set_section_data(SectionData(state(VOLUME), VOLUME))
    section.reading._on_value(REPLACED_COPIES)
    propose = Mock()
    monkeypatch.setattr(section, "propose", propose)
    assert section.tree.select_key(f"{REPLACED_COPIES[0].brick}/a1")
    section.action_set.trigger("restore")
    (step,) = propose.call_args.args[0]().steps
    assert (step.node, step.command.argv[-1]) == (VOLUME.bricks[1].node, "--ids=a1,a2")
