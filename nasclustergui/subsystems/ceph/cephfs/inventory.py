"""List the file systems' directories, sessions and keys in the background."""

import time
from dataclasses import replace
from functools import partial

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.probes import FailureKind, ProbeFailed
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.ceph.cephfs import read
from nasclustergui.subsystems.ceph.cephfs.client import CephFsClient
from nasclustergui.subsystems.ceph.cephfs.model import CephFsInventory, FileSystemContents
from nasclustergui.subsystems.ceph.inventory import KEY_REFRESH_SECONDS
from nasclustergui.subsystems.ceph.listing import BackgroundListing, ListingContext
from nasclustergui.subsystems.ceph.model import CephFileSystem, CephState, DaemonKind


class CephFsListing(BackgroundListing[CephFsInventory]):
    def __init__(self, context: ListingContext) -> None:
        super().__init__(context)
        self._keys_due_at = 0.0
        self._file_systems: tuple[CephFileSystem, ...] = ()

    def refresh_in_background(self, state: CephState) -> None:
        if state.file_systems != self._file_systems:  # As after a failover, which ends an error
            self._file_systems = state.file_systems
            self.expire()
        super().refresh_in_background(state)

    def refresh(self, state: CephState, job: Job) -> bool:
        lists_keys = _uses_cephfs(state) and time.monotonic() >= self._keys_due_at
        has_changed = super().refresh(state, job)
        if lists_keys:
            self._keys_due_at = time.monotonic() + KEY_REFRESH_SECONDS
        return has_changed

    def list_now(self, state: CephState, job: Job) -> CephFsInventory:
        if not _uses_cephfs(state):
            return CephFsInventory(is_loaded=True)
        node = self.context.nodes[state.admin_node]
        # Decided before `previous` is taken, since another refresh may store newer keys while this one runs.
        lists_keys = time.monotonic() >= self._keys_due_at
        previous = self.value or CephFsInventory()
        tasks = {each.name: partial(_list_contents, node, state, each, previous) for each in state.file_systems}
        contents = gather_or_raise(tasks, job) if tasks else {}
        inventory = replace(previous, is_loaded=True, contents=tuple(contents[name] for name in tasks))
        return _with_keys(inventory, node, state, job) if lists_keys else inventory

    def merge(self, state: CephState, value: CephFsInventory) -> CephState:
        contents = tuple(each for each in value.contents if state.file_system(each.name))
        return replace(state, cephfs=replace(value, contents=contents))

    def has_failed(self, value: CephFsInventory) -> bool:
        return any(contents.directories_error or contents.sessions_error for contents in value.contents)

    def expire(self) -> None:
        super().expire()
        self._keys_due_at = 0.0


def create_listing(context: ListingContext) -> CephFsListing:
    return CephFsListing(context)


def _uses_cephfs(state: CephState) -> bool:
    """Return whether there is anything to list. Keys outlast their file system, as the metadata servers do."""
    return bool(state.file_systems or state.daemons_of(DaemonKind.METADATA_SERVER))


def _with_keys(inventory: CephFsInventory, node: Node, state: CephState, job: Job) -> CephFsInventory:
    try:
        keys = tuple(read.cephfs_keys(read.read_key_listing(node, state.profile, job)))
        pool_tags = read.read_pool_tags(node, state.profile, job)
    except NasError as error:
        return replace(inventory, keys_error=str(error))
    return replace(inventory, keys=keys, keys_error="", pool_tags=pool_tags)


def _list_contents(
    node: Node, state: CephState, file_system: CephFileSystem, previous: CephFsInventory, job: Job
) -> FileSystemContents:
    old = previous.contents_of(file_system.name) or FileSystemContents(file_system.name)
    if not file_system.is_available:
        reason = _("No metadata server is active.")
        return replace(old, directories_error=reason, sessions_error=reason)
    tasks = {
        "directories": partial(_with_directories, old, node, read.client_of(state, file_system)),
        "sessions": partial(_with_sessions, old, node, state, file_system),
    }
    parts = gather_or_raise(tasks, job)
    clients = parts["sessions"]
    return replace(parts["directories"], sessions=clients.sessions, sessions_error=clients.sessions_error)


def _with_directories(old: FileSystemContents, node: Node, client: CephFsClient, job: Job) -> FileSystemContents:
    try:
        directories, is_complete = read.list_directories(node, client, job)
    except NasError as error:
        is_unsupported = isinstance(error, ProbeFailed) and error.kind is FailureKind.CANNOT_RUN
        return replace(old, directories_error=str(error), is_unsupported=is_unsupported)
    return replace(old, directories=directories, is_complete=is_complete, directories_error="", is_unsupported=False)


def _with_sessions(
    old: FileSystemContents, node: Node, state: CephState, file_system: CephFileSystem, job: Job
) -> FileSystemContents:
    try:
        return replace(old, sessions=read.read_sessions(node, state, file_system, job), sessions_error="")
    except NasError as error:
        return replace(old, sessions_error=str(error))
