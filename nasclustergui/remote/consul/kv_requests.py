"""The HTTP requests behind one call of `ConsulStore`."""

import time
from collections.abc import Collection
from dataclasses import dataclass
from http import HTTPStatus

from nasclustergui.core.job import Job
from nasclustergui.remote.consul.agent import ConsulResponse
from nasclustergui.remote.consul.client import ConsulClient, QueryParameters
from nasclustergui.remote.consul.kv_format import (
    is_url_addressable,
    key_api_path,
    parse_entry,
    parse_name,
    translate_parse_errors,
    url_addressable_prefix,
)
from nasclustergui.remote.keyvalue.types import KeyValue, Listing

_CHILDREN_QUERY: QueryParameters = {"keys": True, "separator": "/"}
_PERMISSION_PROBE_KEY = b"/cluster/"  # Stands in for the root, which is no valid key.


@dataclass(frozen=True)
class KeyRequests:
    """Sends requests to one datacenter ("" for the agents' own), waiting up to `timeout_seconds` for each agent."""

    client: ConsulClient
    datacenter: str
    timeout_seconds: float
    job: Job | None

    def read_key(self, key: bytes) -> KeyValue | None:
        items = _entries(self.get(key, {})) if is_url_addressable(key) else self.read_prefix(key).items
        return next((item for item in items if item.key == key), None)

    def read_prefix(self, prefix: bytes, *, keys_only: bool = False) -> Listing:
        """List the keys with a prefix. Raises StoreError if the listing is empty for lack of permission."""
        requested = url_addressable_prefix(prefix)
        response = self.get(requested, {"keys": keys_only, "recurse": not keys_only})
        items = _names(response) if keys_only else _entries(response)
        if not items:  # Consul filters listings silently, but refuses a single key.
            self.get(requested if is_url_addressable(requested) else _PERMISSION_PROBE_KEY, {})
        return _listing(items, prefix, response.index)

    def read_children(self, prefix: bytes) -> Listing:
        """List the names of the keys and folders directly under a prefix, with the index of all that is under it."""
        response = self.get(prefix, _CHILDREN_QUERY)
        return _listing(_names(response), prefix, response.index)

    def read_folder_index(self, folder: bytes) -> int:
        """Return an index that changes whenever the folder does, and also with siblings whose names start like it."""
        name = folder.removesuffix(b"/")  # Consul then lists the folder instead of its children.
        return self.get(name, _CHILDREN_QUERY).index

    def wait_for_index(self, prefix: bytes, index: int, wait: float) -> None:
        """Return once the prefix has a higher index, or after `wait` seconds, without transferring its keys."""
        self._blocking_get(prefix, _CHILDREN_QUERY, index, wait)

    def wait_for_change(self, prefix: bytes, previous: Listing, wait: float) -> Listing:
        """List the keys once they have changed, or after `wait` seconds."""
        deadline = time.monotonic() + wait
        response = self._blocking_get(url_addressable_prefix(prefix), {"recurse": True}, previous.revision, wait)
        listing = _listing(_entries(response), prefix, response.index)
        if listing.revision == previous.revision and time.monotonic() < deadline:
            return self.read_prefix(prefix)  # A restore ends the query with the result from before it.
        if previous.items and not listing.items:  # They were deleted, or the token lost its permission.
            return self.read_prefix(prefix)
        return listing

    def put(
        self,
        path: str,
        body: object = None,
        *,
        query: QueryParameters | None = None,
        allowed_statuses: Collection[int] = (),
        idempotent: bool = False,
    ) -> ConsulResponse:
        query = {"dc": self.datacenter, **(query or {})}
        return self.client.request(
            "PUT",
            path,
            self.job,
            query=query,
            body=body,
            allowed_statuses=allowed_statuses,
            timeout_seconds=self.timeout_seconds,
            idempotent=idempotent,
        )

    def get(self, key: bytes, query: QueryParameters) -> ConsulResponse:
        query = {"dc": self.datacenter, "consistent": True, **query}
        return self.client.request(
            "GET",
            key_api_path(key),
            self.job,
            query=query,
            allowed_statuses=(HTTPStatus.NOT_FOUND,),
            timeout_seconds=self.timeout_seconds,
        )

    def _blocking_get(self, prefix: bytes, query: QueryParameters, index: int, wait: float) -> ConsulResponse:
        query = {"dc": self.datacenter, **query}
        return self.client.blocking_query(
            key_api_path(prefix),
            self.job,
            index=max(index, 1),
            query=query,
            wait=wait,
            allowed_statuses=(HTTPStatus.NOT_FOUND,),
        )


def _entries(response: ConsulResponse) -> tuple[KeyValue, ...]:
    if response.status == HTTPStatus.NOT_FOUND:
        return ()
    with translate_parse_errors():
        return tuple(map(parse_entry, response.json() or ()))


def _names(response: ConsulResponse) -> tuple[KeyValue, ...]:
    if response.status == HTTPStatus.NOT_FOUND:
        return ()
    with translate_parse_errors():
        return tuple(KeyValue(parse_name(name)) for name in response.json() or ())


def _listing(items: tuple[KeyValue, ...], prefix: bytes, index: int) -> Listing:
    matching = sorted((item for item in items if item.key.startswith(prefix)), key=lambda item: item.key)
    return Listing(tuple(matching), index, total=len(matching))
