"""The volumes, actions, tabs and options that the search (Ctrl+K) finds."""

from collections.abc import Callable, Iterator, Mapping
from functools import partial
from typing import TYPE_CHECKING

from nasclustergui.core.actions import RowAction, action_items
from nasclustergui.core.i18n import _, untranslated_text
from nasclustergui.core.job import Job
from nasclustergui.core.search import SearchItem, SearchKind, SearchSource
from nasclustergui.subsystems.gluster.actions import (
    MOUNT_ACTION,
    OCCASIONAL_ACTIONS,
    VolumeAction,
    disabled_reasons,
    share_actions,
    volume_actions,
)
from nasclustergui.subsystems.gluster.benchmark.actions import benchmark_actions
from nasclustergui.subsystems.gluster.bitrot.actions import bitrot_actions
from nasclustergui.subsystems.gluster.geo_replication.actions import geo_replication_actions
from nasclustergui.subsystems.gluster.heal.actions import heal_actions
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.options.actions import option_actions
from nasclustergui.subsystems.gluster.options.model import POOL_SCOPE
from nasclustergui.subsystems.gluster.options.read import read_options
from nasclustergui.subsystems.gluster.peers.actions import peer_actions
from nasclustergui.subsystems.gluster.performance.actions import performance_actions
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.quorum.actions import quorum_actions
from nasclustergui.subsystems.gluster.quota.actions import quota_actions
from nasclustergui.subsystems.gluster.rebalance.actions import rebalance_actions
from nasclustergui.subsystems.gluster.replicas.actions import verify_actions
from nasclustergui.subsystems.gluster.replicas.replaced.actions import replaced_actions
from nasclustergui.subsystems.gluster.sections import SectionSpec, pool_sections, volume_sections
from nasclustergui.subsystems.gluster.snapshots.actions import snapshot_actions
from nasclustergui.subsystems.gluster.split_brain.actions import split_brain_actions
from nasclustergui.subsystems.gluster.usage.actions import usage_actions

if TYPE_CHECKING:
    from nasclustergui.subsystems.gluster.manager import GlusterManager

_ACTIONS_BY_TAB: Mapping[str, Callable[[], list[RowAction]]] = {
    "peers": peer_actions,
    "snapshots": snapshot_actions,
    "healing": heal_actions,
    "split-brain": split_brain_actions,
    "rebalancing": rebalance_actions,
    "options": option_actions,
    "usage": usage_actions,
    "quota": quota_actions,
    "bitrot": bitrot_actions,
    "verify": verify_actions,
    "replaced": replaced_actions,
    "geo-replication": geo_replication_actions,
    "quorum": quorum_actions,
    "performance": performance_actions,
    "benchmark": benchmark_actions,
}


def search_items(state: GlusterState) -> Iterator[SearchItem]:
    yield SearchItem(_("Create volume…"), "gluster.create", SearchKind.ACTION, "plus", keywords="create new volume")
    for spec in pool_sections():
        yield _tab_item(spec, f"gluster.{spec.id}", subject="GlusterFS")
        yield from _tab_action_items(spec)
    actions = volume_actions()
    tab_action_items = [item for spec in volume_sections() for item in _tab_action_items(spec)]
    for volume in state.volumes:
        yield from _volume_items(volume, state, actions)
        for item in tab_action_items:
            # The volume is only the category, so that "stop data" finds the volume before its geo-replication
            place = f"{item.action_id}:{volume.name}"
            yield item._replace(action_id=place, parent_name=item.category, category=volume.name)


def _tab_action_items(spec: SectionSpec) -> Iterator[SearchItem]:
    if actions := _ACTIONS_BY_TAB.get(spec.id):
        yield from action_items(actions(), f"gluster.{spec.id}", parent_name="GlusterFS", category=spec.title)


def _tab_item(spec: SectionSpec, command: str, subject: str) -> SearchItem:
    return SearchItem(
        spec.title,
        command,
        SearchKind.PAGE,
        spec.icon,
        subject,
        keywords=spec.id.removeprefix("volume-").replace("-", " "),
    )


def _volume_items(
    volume: Volume, state: GlusterState, actions: Mapping[VolumeAction, RowAction]
) -> Iterator[SearchItem]:
    name = volume.name
    yield SearchItem(name, f"gluster.open:{name}", icon="database", category=_("Volume"), keywords="volume")
    yield SearchItem(
        title=_("Show mount instructions"),
        action_id=f"gluster.{MOUNT_ACTION}:{name}",
        kind=SearchKind.ACTION,
        icon="link",
        parent_name=name,
        keywords="how to mount fstab systemd client",
    )
    yield SearchItem(
        _("Restore files…"), f"gluster.restore-files:{name}", SearchKind.ACTION, "history", parent_name=name
    )
    for action in share_actions():
        yield SearchItem(
            action.text, f"gluster.{action.id}:{name}", SearchKind.ACTION, action.icon, name, keywords=action.keywords
        )
    reasons = disabled_reasons(volume, state)
    for action_id, action in actions.items():
        if action_id in OCCASIONAL_ACTIONS and reasons[action_id]:
            continue
        yield SearchItem(
            title=action.text,
            action_id=f"gluster.{action_id}:{name}",
            kind=SearchKind.ACTION,
            icon=action.icon,
            parent_name=name,
            keywords=f"{untranslated_text(action.text)} {action.keywords} volume",
            unavailable_reason=reasons[action_id],
            destructive=action.is_destructive or action_id is VolumeAction.STOP,
        )
    for spec in volume_sections():
        # Listed as actions, so that the volume itself comes first for its name
        yield _tab_item(spec, f"gluster.{spec.id}:{name}", subject=name)._replace(kind=SearchKind.ACTION)


def search_sources(state: GlusterState, manager: GlusterManager) -> Iterator[SearchSource]:
    yield SearchSource(_("volume options"), partial(_load_options, state, manager.pool))


def _load_options(state: GlusterState, pool: Pool, job: Job) -> Iterator[SearchItem]:
    """Yield all options, the explicitly set ones first, because a very large pool exceeds the search's limit."""
    category = _("Option")

    def option_item(name: str, command: str, subject: str) -> SearchItem:
        return SearchItem(
            name,
            command,
            SearchKind.SETTING,
            icon="sliders-horizontal",
            parent_name=subject,
            category=category,
            keywords="option",
        )

    for volume in state.volumes:
        for name in volume.options:
            yield option_item(name, f"gluster.options:{volume.name}/{name}", volume.name)
    for name in read_options(pool, POOL_SCOPE, {}, job).by_name:
        yield option_item(name, f"gluster.pool-options:{name}", _("Pool options"))
    if not state.volumes:
        return
    names = read_options(pool, state.volumes[0].name, {}, job).by_name  # all volumes have the same options
    for volume in state.volumes:
        for name in names:
            if name not in volume.options:
                yield option_item(name, f"gluster.options:{volume.name}/{name}", volume.name)
