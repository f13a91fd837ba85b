"""The titles of the key tabs, and what the search (Ctrl+K) finds of Consul's keys."""

from collections.abc import Iterator

from nasclustergui.core.clock import is_playback
from nasclustergui.core.i18n import _
from nasclustergui.core.search import SearchItem, SearchKind, SearchSource
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.actions import key_action_items
from nasclustergui.keyvalue.keys.search import key_source
from nasclustergui.keyvalue.location import StoreIdentity
from nasclustergui.subsystems.consul.keys.keyspace import ConsulKeySpace
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.model import ConsulState


def key_tab_titles() -> dict[str, str]:
    """Return the titles by tab ID. There are none in a recording, which does not contain the keys."""
    if is_playback():
        return {}
    return {"keys": _("Keys"), "changes": _("Changes"), "prefixes": _("Import/export")}


def key_search_items() -> Iterator[SearchItem]:
    if is_playback():
        return
    for tab, title in key_tab_titles().items():
        yield SearchItem(
            title, f"consul.show:{tab}", SearchKind.PAGE, "key-round", parent_name="Consul", keywords=f"kv {tab}"
        )
    yield from key_action_items("Consul", place_prefix="consul.tab:")
    yield SearchItem(
        _("New key…"), "consul.keys-new", SearchKind.ACTION, "plus", parent_name="Consul", keywords="kv new create key"
    )
    yield SearchItem(
        _("Copy keys between etcd and Consul…"),
        "consul.copy-keys",
        SearchKind.ACTION,
        "copy",
        parent_name="Consul",
        keywords="migrate switch store",
    )


def search_sources(state: ConsulState, manager: ConsulManager) -> Iterator[SearchSource]:
    if not is_playback():
        yield key_source(StoreIdentity(StoreKind.CONSUL), lambda: ConsulKeySpace(manager), open_action="consul.key")
