"""What the search finds on the DRBD page."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.i18n import _
from nasclustergui.core.search import SearchItem, SearchKind
from nasclustergui.subsystems.drbd.model import DrbdState, Resource

_action = partial(SearchItem, kind=SearchKind.ACTION)


def search_items(state: DrbdState) -> Iterator[SearchItem]:
    yield _action(_("Create resource…"), "drbd.create", icon="plus", parent_name="DRBD", keywords="create new mirror")
    for resource in state.resources:
        yield from _resource_items(resource)


def _resource_items(resource: Resource) -> Iterator[SearchItem]:
    name = resource.name
    category = _("DRBD resource")
    devices = [volume.device for replica in resource.replicas for volume in replica.volumes]
    users = [user for replica in resource.replicas for user in replica.mounts_and_holders]
    yield SearchItem(name, f"drbd.open:{name}", icon="copy", category=category, keywords=" ".join(devices + users))
    action = partial(_action, parent_name=name, category=category)
    yield action(
        _("Switch over…"), f"drbd.switch-over:{name}", icon="arrow-left-right", keywords="switch over failover"
    )
    yield action(_("Verify…"), f"drbd.verify:{name}", icon="scan-search", keywords="verify")
    if resource.split_brain_pairs:
        yield action(_("Resolve split-brain…"), f"drbd.resolve:{name}", icon="merge", keywords="resolve split-brain")
