"""What the search finds on the Consul page."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.i18n import _
from nasclustergui.core.search import SearchItem, SearchKind
from nasclustergui.subsystems.consul.keys.search import key_search_items
from nasclustergui.subsystems.consul.model import ConsulState
from nasclustergui.subsystems.consul.tables import tab_titles

_item = partial(SearchItem, icon="waypoints", parent_name="Consul")
_action = partial(_item, kind=SearchKind.ACTION)
_object = partial(_item, kind=SearchKind.OBJECT)


def search_items(state: ConsulState) -> Iterator[SearchItem]:
    for tab, title in tab_titles().items():
        yield _item(title, f"consul.show:{tab}", SearchKind.PAGE, keywords=tab)
    yield from key_search_items()
    yield _action(_("Enter token…"), "consul.login", icon="key", keywords="acl token login")
    yield _action(_("Register service…"), "consul.register", icon="plus", keywords="register service")
    yield _action(_("Save snapshot…"), "consul.snapshot", icon="download", keywords="save snapshot backup")
    yield _action(_("Restore snapshot…"), "consul.restore", icon="upload", keywords="restore snapshot")
    yield _action(_("Recover from lost quorum…"), "consul.recover", icon="life-buoy", keywords="quorum peers.json")
    for name, service in state.services.items():
        yield _object(name, f"consul.show:services/{name}", category=_("Service"), keywords=" ".join(service.tags))
    for datacenter in state.datacenters:
        yield _object(datacenter.name, f"consul.datacenter:{datacenter.name}", icon="globe", category=_("Datacenter"))
