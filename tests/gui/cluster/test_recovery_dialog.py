"""The dialog that restores everything."""

from contextlib import closing
from dataclasses import replace
from unittest.mock import Mock

from nasclustergui.core.errors import InvalidInput
from nasclustergui.ui.jobs.runner import JobRunner
from tests.plans.recovery import POINT, facts
from tests.support.restore_dialogs import recovery_dialog


def test_the_newest_complete_backup_is_planned_and_a_refusal_is_shown(qtbot):
    reader = Mock()
    reader.points.return_value = [replace(POINT, id="cd" * 32, time=POINT.time + 1, is_confirmed=False), POINT]
    reader.facts.side_effect = [facts(), InvalidInput("erin has the ID.")]
    with closing(JobRunner()) as jobs:
        dialog = recovery_dialog(jobs, reader)
        qtbot.addWidget(dialog)
        qtbot.waitUntil(dialog.review_button.isEnabled)
        assert reader.facts.call_args.args[0] == [POINT]
        assert dialog.domain_section.isHidden()

        dialog.with_files.setChecked(False)
        assert not dialog.review_button.isEnabled()
        qtbot.waitUntil(lambda: dialog.validation_error() == "erin has the ID.")
        assert reader.facts.call_args.kwargs == {"with_files": False}
