"""What the search finds on the Consul page."""

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.actions import action_items
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import (
    open_row_action_id,
)
from nasclustergui.core.search import SearchItem, SearchKind
from nasclustergui.subsystems.consul.actions import cluster_actions, row_actions
from nasclustergui.subsystems.consul.keys.search import key_search_items
from nasclustergui.subsystems.consul.model import ConsulState
from nasclustergui.subsystems.consul.tables import tab_titles

_item = partial(SearchItem, icon="waypoints", parent_name="Consul")
_object = partial(_item, kind=SearchKind.OBJECT)


def search_items(state: ConsulState) -> Iterator[SearchItem]:
    for tab, title in tab_titles().items():
        yield _item(title, f"consul.show:{tab}", SearchKind.PAGE, keywords=tab)
    yield from key_search_items()
    yield from action_items(cluster_actions(), "page:consul", parent_name="Consul")
    for tab, actions in row_actions().items():
        yield from action_items(actions, f"consul.show:{tab}", parent_name="Consul", category=tab_titles()[tab])
    for name, service in state.services.items():
        open_action_id = open_row_action_id("consul.show:services", name)
        yield _object(name, open_action_id, category=_("Service"), keywords=" ".join(service.tags))
    for datacenter in state.datacenters:
        yield _object(datacenter.name, f"consul.datacenter:{datacenter.name}", icon="globe", category=_("Datacenter"))
