"""What the search finds on the Backup jobs tab."""

from __future__ import annotations

from collections.abc import Iterator

from nasclustergui.core.actions import action_items, object_action_items
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import (
    open_row_action_id,
)
from nasclustergui.core.search import SearchItem
from nasclustergui.subsystems.backup.actions import job_actions
from nasclustergui.subsystems.backup.health import SHOW_JOB_ACTION
from nasclustergui.subsystems.backup.model import BackupState


def search_items(state: BackupState) -> Iterator[SearchItem]:
    actions = [action for action in job_actions() if state.jobs or action.needs_no_selection]
    yield from action_items(actions, SHOW_JOB_ACTION, parent_name=_("Protection"), category=_("Backup jobs"))
    category = _("Backup job")
    for status in state.jobs:
        name = status.name
        yield SearchItem(
            name, open_row_action_id(SHOW_JOB_ACTION, name), icon="shield", category=category, keywords="backup restic"
        )
        yield from object_action_items(actions, SHOW_JOB_ACTION, status, name, category)
