"""What the search finds on the K3s page: its tabs, its objects and the actions on them."""

from collections.abc import Iterator

from nasclustergui.core.actions import action_items, object_action_items
from nasclustergui.core.search import SearchItem, SearchKind
from nasclustergui.subsystems.k3s.actions import cluster_actions, row_actions
from nasclustergui.subsystems.k3s.model import K3sState, Workload
from nasclustergui.subsystems.k3s.tables import ICONS, TableKind, tab_titles


def search_items(state: K3sState) -> Iterator[SearchItem]:
    for tab, title in tab_titles().items():
        yield SearchItem(
            title, f"k3s.tab:{tab}", SearchKind.PAGE, "boxes", parent_name="K3s", keywords=f"kubernetes {tab}"
        )
        yield from action_items(row_actions(tab), f"k3s.tab:{tab}", parent_name="K3s", category=title)
    yield from action_items(cluster_actions(), "page:k3s", parent_name="K3s")
    for item in (
        *state.top_level_workloads,
        *state.services,
        *state.ingresses,
        *state.claims,
        *state.config_maps_and_secrets,
        *state.pods,
    ):
        yield SearchItem(
            title=item.name,
            action_id=f"k3s.open:{item.ref.key}",
            kind=SearchKind.OBJECT if isinstance(item, Workload) else SearchKind.SETTING,
            icon=ICONS[item.kind],
            parent_name=item.namespace,
            category=item.kind,
        )
    actions = row_actions(TableKind.WORKLOADS)
    for workload in state.top_level_workloads:
        ref = workload.ref
        yield from object_action_items(actions, f"k3s.show:{ref.key}", workload, ref.full_name, ref.kind, ref.key)
    # "delete node3" should find the node's removal from the whole cluster.
    actions = [action for action in row_actions(TableKind.NODES) if not action.is_destructive]
    for node in state.nodes:
        yield from object_action_items(actions, "k3s.tab:nodes", node, node.display_name, "K3s", node.ref.key)
