"""What the search finds on the Backup jobs tab."""

from collections.abc import Iterator

from nasclustergui.core.actions import action_items, object_action_items
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import (
    open_row_action_id,
)
from nasclustergui.core.search import SearchItem
from nasclustergui.subsystems.backup.actions import job_actions, nothing_to_restore_text
from nasclustergui.subsystems.backup.health import SHOW_JOB_ACTION
from nasclustergui.subsystems.backup.model import BackupState
from nasclustergui.subsystems.backup.validation import no_good_backup_text


def search_items(state: BackupState) -> Iterator[SearchItem]:
    actions = [action for action in job_actions() if state.jobs or action.needs_no_selection]
    items = action_items(actions, SHOW_JOB_ACTION, parent_name=_("Protection"), category=_("Backup jobs"))
    yield from map(_with_alias, items)
    category = _("Backup job")
    for status in state.jobs:
        name = status.name
        yield SearchItem(
            name, open_row_action_id(SHOW_JOB_ACTION, name), icon="shield", category=category, keywords="backup restic"
        )
        reasons = {"drill": no_good_backup_text(status), "recover": nothing_to_restore_text(status)}
        for item in object_action_items(actions, SHOW_JOB_ACTION, status, name, category):
            yield _with_alias(item)._replace(unavailable_reason=reasons.get(item.row_action_id, ""))


def _with_alias(item: SearchItem) -> SearchItem:
    """To run a job is to back up, although other actions have "run" in their titles."""
    if item.row_action_id != "run":
        return item
    alias = _("Run job")
    return item._replace(alias=alias, keywords=f"{item.keywords} {alias}")
