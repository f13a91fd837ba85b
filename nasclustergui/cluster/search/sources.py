"""Collect the search items of a cluster from its nodes and subsystems."""

from collections.abc import Iterator, Mapping
from functools import partial
from itertools import islice
from typing import Any

from nasclustergui.cluster.activity.model import SHOW_ACTIVITY_ACTION
from nasclustergui.cluster.add_service.search import offer_items
from nasclustergui.cluster.alerts.actions import SHOW_ALERTS_ACTION, alert_actions
from nasclustergui.cluster.drift.actions import drift_actions
from nasclustergui.cluster.file_server.protection.actions import SHOW_DATA_ACTION, protection_actions
from nasclustergui.cluster.nodes.actions import node_actions
from nasclustergui.cluster.search.index import SearchIndex
from nasclustergui.cluster.services.actions import service_actions
from nasclustergui.cluster.storage.actions import ADD_SPACE_ACTION, REPLACE_DISK_ACTION, SHOW_DISKS_ACTION
from nasclustergui.core.actions import action_items
from nasclustergui.core.bugs import as_nas_error, log_bug
from nasclustergui.core.errors import Cancelled
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.pacing import Pacer
from nasclustergui.core.profile import Profile
from nasclustergui.core.search import SearchItem, SearchKind, SearchSource
from nasclustergui.core.units import format_count
from nasclustergui.registry import configured_subsystems
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import Manager, Subsystem

MAX_ITEMS_PER_SOURCE = 150_000
# The words of a node action's ID find it too.
_NODE_ACTION_KEYWORDS = {
    "terminal.open": "shell ssh console",
    "node.reboot": "restart",
    "node.shutdown": "shut down power off halt",
    "node.upgrade": "install security updates patches apt",
    "node.maintain": "maintenance upgrade update rolling install updates",
    "node.remove": "delete from cluster",
    "monitoring.node": "silence mute",
    "discovery.review": "unchecked services",
}


def sources_from_state(state: ClusterState) -> Iterator[SearchSource]:
    """Yield the sources whose items come from the state, without I/O."""
    yield SearchSource(_("Nodes"), lambda _job: node_items(state))
    for subsystem, subsystem_state in state.subsystem_states:
        yield SearchSource(subsystem.name, partial(_subsystem_items, subsystem, subsystem_state))
    yield SearchSource(_("Actions"), partial(_stateless_items, state))


def _stateless_items(state: ClusterState, _job: Job) -> Iterator[SearchItem]:
    for subsystem in configured_subsystems(state.profile):
        yield from subsystem.stateless_search_items()
    yield from cluster_action_items(state.profile)
    keywords = "disks drives smart health serial number temperature wear"
    yield SearchItem(
        _("Disks"), SHOW_DISKS_ACTION, SearchKind.PAGE, "hard-drive", parent_name=_("Storage"), keywords=keywords
    )
    yield SearchItem(
        _("Replace disk…"),
        REPLACE_DISK_ACTION,
        SearchKind.ACTION,
        "replace",
        parent_name=_("Storage"),
        keywords="replace disk drive swap failed dead dying broken",
    )
    keywords = "slow activity top busiest processes load bottleneck"
    yield SearchItem(
        _("Why is it slow?"),
        SHOW_ACTIVITY_ACTION,
        SearchKind.PAGE,
        "activity",
        parent_name=_("Nodes"),
        keywords=keywords,
    )
    keywords = "more space grow expand enlarge capacity full new disks buy"
    yield SearchItem(
        _("Add space…"), ADD_SPACE_ACTION, SearchKind.ACTION, "plus", parent_name=_("Storage"), keywords=keywords
    )
    yield from offer_items(state)


def cluster_action_items(profile: Profile) -> Iterator[SearchItem]:
    """Yield the actions of the pages that belong to no subsystem."""
    yield from action_items(alert_actions(), SHOW_ALERTS_ACTION, parent_name=_("Alerts"))
    yield from action_items(drift_actions(user=""), "page:drift", parent_name=_("Drift"))
    yield from action_items(protection_actions(), SHOW_DATA_ACTION, parent_name=_("Protection"))
    if profile.etcd.endpoints:
        yield from action_items(service_actions(), "page:services", parent_name=_("Service discovery"))


def _subsystem_items(subsystem: Subsystem[Any, Any], state: object, _job: Job) -> Iterator[SearchItem]:
    yield from subsystem.search_items(state)


def remote_sources(state: ClusterState, managers: Mapping[str, Manager[Any]]) -> list[SearchSource]:
    """Return the sources that query the cluster."""
    return [
        source
        for subsystem, subsystem_state in state.subsystem_states
        if subsystem.id in managers
        for source in subsystem.search_sources(subsystem_state, managers[subsystem.id])
    ]


def node_items(state: ClusterState) -> Iterator[SearchItem]:
    """Yield the nodes, followed by the actions on each of them."""
    for node in state.nodes.nodes:
        keywords = f"node host {node.host} {node.rack}"
        yield SearchItem(node.name, f"node.open:{node.name}", icon="server", category=_("Node"), keywords=keywords)
    actions = node_actions()
    for node in state.nodes.nodes:
        for action in actions:
            yield SearchItem(
                title=action.title,
                action_id=f"{action.id}:{node.name}",
                kind=SearchKind.ACTION,
                icon=action.icon,
                parent_name=node.name,
                keywords=f"{action.id} {_NODE_ACTION_KEYWORDS.get(action.id, '')}",
                unavailable_reason=action.unavailable_reason(state, node),
                destructive=action.destructive,
            )


def index_source(index: SearchIndex, source: SearchSource, job: Job) -> str:
    """Add the source's items to the index. Return a sentence on what is missing, or "". Raises only Cancelled."""
    try:
        items = iter(source.load(job))
        index.add(islice(items, MAX_ITEMS_PER_SOURCE), Pacer(job))
        is_cut = next(items, None) is not None
    except Cancelled:
        raise
    except Exception as error:  # One failing source must not take the others with it.
        log_bug(error)
        return _("{source} could not be searched completely: {reason}").format(
            source=source.title, reason=as_nas_error(error)
        )
    if is_cut:
        text = _("{source}: only the first {limit} are searched.")
        return text.format(source=source.title, limit=format_count(MAX_ITEMS_PER_SOURCE))
    return ""
