"""Decide where and how a share is measured, or refuse it."""

import re
from collections.abc import Mapping
from dataclasses import dataclass

from nasclustergui.core.errors import InvalidInput, NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.share_volume import VolumeFeature
from nasclustergui.core.text import printable
from nasclustergui.machines.service_catalog import NFS_PORT
from nasclustergui.subsystems.share.availability import healthy_nodes
from nasclustergui.subsystems.share.config.parameters import smb_port
from nasclustergui.subsystems.share.guards import require_admin_node
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.mounts import volume_root
from nasclustergui.subsystems.share.nfs.config import MOUNT_PORT
from nasclustergui.subsystems.share.reserved import PROBE_ACCOUNT, PROBE_DIRECTORY, probe_share_name
from nasclustergui.subsystems.share.samba.round_trip_steps import (
    can_prepare,
    probe_share_parameters,
)
from nasclustergui.subsystems.share.smb.endpoints import login_obstacle
from nasclustergui.subsystems.share.storage.lookup import storage_named

TEST_DIRECTORY = "benchmark"  # In the directory of the round trips
TEST_SHARE = probe_share_name("benchmark.tmp")  # The name of a volume cannot contain a dot.
# The parameters that affect speed and grant no access
_COPIED_PARAMETERS = re.compile(
    r"(fruit|catia|streams_xattr|acl_xattr|fileid):.*|(smbd|aio|strict|map|kernel) .*|.*(case|oplocks|locking)|"
    r"case sensitive|store dos attributes|ea support|nt acl support|sync always|use sendfile|hide unreadable"
)
# They depend on the share's own path, or would log the test. No workload deletes a file or opens a snapshot.
_OMITTED_MODULES = ("shadow_copy2", "recycle", "full_audit")


@dataclass(frozen=True)
class BenchmarkTarget:
    """Where a benchmark runs.

    Attributes:
        directory: The test directory on the node.
        clients: The arguments of the client for each protocol.
        smb_parameters: Those of the temporary SMB share, if SMB is measured.
    """

    volume: str
    node: str
    directory: str
    clients: Mapping[str, Mapping[str, object]]
    smb_parameters: Mapping[str, str]


def share_volume(state: ShareState, name: str) -> str:
    """Return the volume of the SMB share or else the NFS export with this name. “/NAME” is always an export."""
    require_admin_node(state)
    export = state.nfs.config.find_export(name) if state.nfs.config else None
    found = state.find_share(name) or export
    if found is None:
        raise NotFound(_("There is no share named {name}.").format(name=printable(name)))
    if found.volume not in (*state.volumes, *state.failover_volumes):
        raise InvalidInput(_("{name} is not on a volume.").format(name=found.name))
    return found.volume


def benchmark_target(state: ShareState, name: str, node_name: str = "") -> BenchmarkTarget:
    """Measure SMB if `name` is an SMB share, and NFS if its volume has an export. Raises InvalidInput or NotFound."""
    volume = share_volume(state, name)
    storage = storage_named(state, volume)
    if not state.is_started(storage.share_volume):
        raise InvalidInput(_("Volume {volume} is not started.").format(volume=volume))
    if not can_prepare(state, volume):
        text = _("Volume {volume} would refuse, keep or replicate the test files.").format(volume=volume)
        raise InvalidInput(
            text, hint=_("Check its options for read-only, root squash, WORM, trash and geo-replication.")
        )
    node = _measuring_node(state, volume, node_name)
    directory = f"{volume_root(node, volume)}/{PROBE_DIRECTORY}/{TEST_DIRECTORY}"
    address = (storage.client_addresses() if storage.share_volume.has_holder else state.addresses_on(node.name))[0]
    clients: dict[str, Mapping[str, object]] = {}
    smb_parameters = {}
    if share := state.find_share(name):
        _require_smb_login(node, share)
        clients["smb"] = {"host": address, "port": smb_port(node), "share": TEST_SHARE, "account": PROBE_ACCOUNT}
        smb_parameters = _test_share_parameters(share, directory)
    if state.nfs.config and any(export.volume == volume for export in state.nfs.config.probe_exports):
        export = {"export": f"/{probe_share_name(volume)}", "directory": TEST_DIRECTORY}
        clients["nfs"] = {"host": address, "port": NFS_PORT, "mount_port": MOUNT_PORT, **export}
    if not clients and not storage.share_volume.supports(VolumeFeature.NFS_3):
        text = _("NFS cannot be measured on a failover volume, because the benchmark needs NFS 3.")
        raise InvalidInput(text, hint=_("Measure an SMB share of the volume instead."))
    if not clients:
        raise _no_round_trips_error()
    return BenchmarkTarget(
        volume=volume, node=node.name, directory=directory, clients=clients, smb_parameters=smb_parameters
    )


def measuring_nodes(state: ShareState, volume: str) -> list[ShareNode]:
    """Return the healthy nodes that hold a floating address and have mounted the volume at a plain path."""
    working_nodes = storage_named(state, volume).working_nodes()
    return [
        node
        for node in healthy_nodes(state)
        if node in working_nodes
        and state.addresses_on(node.name)
        and re.fullmatch(r"[\w/.-]+", volume_root(node, volume))
    ]


def _measuring_node(state: ShareState, volume: str, name: str) -> ShareNode:
    for node in measuring_nodes(state, volume):
        if name in ("", node.name):
            return node
    text = _("The benchmark needs a healthy node that holds a floating address and has mounted {volume}.")
    raise InvalidInput(text.format(volume=volume), field="node")


def _require_smb_login(node: ShareNode, share: SmbShare) -> None:
    if share.uses_libgfapi and not share.uses_libgfapi_in_pool:
        text = _("Share {name} has “glusterfs:volfile_server”, so its volume may be in another pool.")
        raise InvalidInput(text.format(name=share.name), hint=_("Tune it without measuring (--no-benchmark)."))
    if obstacle := login_obstacle(node):
        raise InvalidInput(_("The probe cannot log in with “{setting}”.").format(setting=obstacle))
    if not node.has_probe_account or probe_share_name(share.volume) not in node.probe_shares:
        raise _no_round_trips_error()


def _no_round_trips_error() -> InvalidInput:
    text = _("The benchmark uses the account and the directory of the round trips, which are not set up.")
    return InvalidInput(text, hint=_("Enable round trips on the Probes page, or with “probe setup”."))


def _test_share_parameters(share: SmbShare, directory: str) -> dict[str, str]:
    own = {name: value for name, value in share.parameters.items() if _COPIED_PARAMETERS.fullmatch(name)}
    modules = (module for module in share.vfs_modules if module not in _OMITTED_MODULES)
    if share.uses_libgfapi:
        own["glusterfs:volume"] = share.volume
        directory = f"/{PROBE_DIRECTORY}/{TEST_DIRECTORY}"
    return own | probe_share_parameters(directory) | {"vfs objects": " ".join(modules)}
