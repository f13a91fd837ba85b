"""What the search finds on the DRBD page."""

from collections.abc import Iterator

from nasclustergui.core.actions import action_items, object_action_items
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import (
    open_row_action_id,
)
from nasclustergui.core.search import SearchItem
from nasclustergui.subsystems.drbd.actions import resource_actions
from nasclustergui.subsystems.drbd.columns import ResourceRow
from nasclustergui.subsystems.drbd.model import DrbdState


def search_items(state: DrbdState) -> Iterator[SearchItem]:
    actions = resource_actions()
    category = _("DRBD resource")
    yield from action_items(actions, "drbd.open", parent_name="DRBD", category=_("Resources"))
    for resource in state.resources:
        name = resource.name
        devices = [volume.device for replica in resource.replicas for volume in replica.volumes]
        users = [user for replica in resource.replicas for user in replica.mounts_and_holders]
        yield SearchItem(
            name,
            open_row_action_id("drbd.open", name),
            icon="copy",
            category=category,
            keywords=" ".join(devices + users),
        )
        yield from object_action_items(actions, "drbd.open", ResourceRow(resource), name, category)
