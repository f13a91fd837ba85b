"""The key names that the search (Ctrl+K) finds."""

from collections.abc import Callable, Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.search import SearchItem, SearchKind, SearchSource
from nasclustergui.keyvalue.keys.read import read_pages
from nasclustergui.keyvalue.keyspace import KeySpace
from nasclustergui.keyvalue.location import StoreIdentity
from nasclustergui.remote.keyvalue.types import decode_escaping_invalid, printable

_KEYS_PER_PAGE = 2000  # decoding a larger reply would hold the interpreter lock long enough to stall the window


def key_source(location: StoreIdentity, keyspace: Callable[[], KeySpace], open_action: str) -> SearchSource:
    """Return the source of the names of all keys that the user may read."""

    def load(job: Job) -> Iterator[SearchItem]:
        store = keyspace()
        category = location.choose_text(etcd=_("Key"), consul=_("Consul key"))
        for span in store.readable_ranges(job).ranges:
            for page in read_pages(store, span, with_values=False, job=job, max_page_size=_KEYS_PER_PAGE):
                for kv in page.items:
                    command = f"{open_action}:{decode_escaping_invalid(kv.key)}"
                    yield SearchItem(printable(kv.key), command, SearchKind.SETTING, "key-round", category=category)

    return SearchSource(_("{store} keys").format(store=location.label), load)
