"""List the images, the nodes' mappings and the clients' capabilities in the background."""

import time
from dataclasses import replace
from typing import NamedTuple

from nasclustergui.core.errors import CommandFailed, NasError
from nasclustergui.core.job import Job
from nasclustergui.remote.node import run_checked
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.client_keys import keys_without_pools
from nasclustergui.subsystems.ceph.hosts import read_hosts
from nasclustergui.subsystems.ceph.image_listing import ImageListing, RbdReader
from nasclustergui.subsystems.ceph.listing import BackgroundListing, ListingContext
from nasclustergui.subsystems.ceph.model import CephHost, CephState, KeyWithoutPools

KEY_REFRESH_SECONDS = 300.0  # Each listing starts a `ceph` process and adds a line to Ceph's audit log


class _Inventory(NamedTuple):
    hosts: tuple[CephHost, ...]
    listing: ImageListing
    keys: tuple[KeyWithoutPools, ...]


class ImageInventory(BackgroundListing[_Inventory]):
    def __init__(self, context: ListingContext) -> None:
        super().__init__(context)
        self._first_hosts: tuple[CephHost, ...] = ()
        self._keys: tuple[KeyWithoutPools, ...] = ()
        self._keys_due_at = 0.0

    def hosts(self, job: Job) -> tuple[CephHost, ...]:
        """Return the last known hosts. Only the first call waits for the nodes."""
        if (inventory := self.value) is not None:
            return inventory.hosts
        if not self._first_hosts:
            self._first_hosts = read_hosts(self.context.nodes, previous=(), fsid="", job=job)
        return self._first_hosts

    def list_now(self, state: CephState, job: Job) -> _Inventory:
        previous = self.value or _Inventory(self._first_hosts, ImageListing(), keys=())
        hosts = read_hosts(self.context.nodes, previous.hosts, state.fsid, job)
        reader = RbdReader(self.context.nodes[state.admin_node], state.profile, job)
        return _Inventory(hosts, reader.list_all(state, previous.listing), self._list_keys(state, job))

    def merge(self, state: CephState, value: _Inventory) -> CephState:
        return replace(
            state,
            hosts=value.hosts,
            images=value.listing.images,
            trash=value.listing.trash,
            image_errors=value.listing.errors,
            images_loaded=True,
            keys_without_pools=value.keys,
        )

    def has_failed(self, value: _Inventory) -> bool:
        return bool(value.listing.errors)

    def expire(self) -> None:
        super().expire()
        self._keys_due_at = 0.0

    def _list_keys(self, state: CephState, job: Job) -> tuple[KeyWithoutPools, ...]:
        """List the keys if that is due, and otherwise return the last ones."""
        if time.monotonic() >= self._keys_due_at:
            delay = KEY_REFRESH_SECONDS
            try:
                node = self.context.nodes[state.admin_node]
                result = run_checked(node, commands.key_capabilities(state.profile), job)
                self._keys = tuple(keys_without_pools(result.stdout))
            except NasError as error:
                if not isinstance(error, CommandFailed):  # The profile's Ceph user may lack the right to list them.
                    delay = 0.0
            self._keys_due_at = time.monotonic() + delay
        return self._keys
