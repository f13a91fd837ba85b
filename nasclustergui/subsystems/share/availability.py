"""Which nodes serve a share, and the resulting status of shares and nodes."""

from __future__ import annotations

from collections.abc import Collection

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.model import (
    CtdbFlag,
    PublicAddress,
    ShareNode,
    ShareState,
    SmbShare,
    parse_smb_bool,
)
from nasclustergui.ui.theme.states import DisplayState

Status = tuple[DisplayState, str]


def node_status(state: ShareState, name: str) -> Status:
    """Return the status of a share node, or of a CTDB member that is not one."""
    node = state.node(name)
    member = state.ctdb_member(name)
    if node and not node.error and node.is_clustered and not node.ctdb_running:
        return DisplayState.CRITICAL, _("CTDB stopped")
    if member and member.flags:
        return _flag_status(member.flags[0])
    if node is None or node.error or node.ctdb_error or (node.is_clustered and member is None):
        return DisplayState.UNKNOWN, _("Unknown")
    if member and state.ctdb and state.ctdb.in_recovery:
        return DisplayState.WAITING, _("In recovery")
    if not node.smbd_running and (node.is_clustered or member is None):  # CTDB may also run for NFS alone.
        return DisplayState.CRITICAL if node.is_clustered else DisplayState.STOPPED, _("Samba stopped")
    return DisplayState.OK, _("Healthy") if member else _("Standalone")


def _flag_status(flag: CtdbFlag) -> Status:
    return {
        CtdbFlag.DISCONNECTED: (DisplayState.CRITICAL, _("Disconnected")),
        CtdbFlag.UNKNOWN: (DisplayState.UNKNOWN, _("Unknown")),
        CtdbFlag.BANNED: (DisplayState.CRITICAL, _("Banned")),
        CtdbFlag.STOPPED: (DisplayState.MAINTENANCE, _("Stopped")),
        CtdbFlag.UNHEALTHY: (DisplayState.CRITICAL, _("Unhealthy")),
        CtdbFlag.DISABLED: (DisplayState.MAINTENANCE, _("Disabled")),
    }[flag]


def node_names(state: ShareState) -> list[str]:
    """Return the nodes with Samba, and any further members of CTDB."""
    members = state.ctdb.members if state.ctdb else ()
    return list(dict.fromkeys([*(node.name for node in state.samba_nodes), *(member.node for member in members)]))


def healthy_nodes(state: ShareState) -> list[ShareNode]:
    return [node for node in state.nodes if node_status(state, node.name)[0] is DisplayState.OK]


def takeover_candidates(state: ShareState, address: PublicAddress) -> frozenset[str]:
    """Return the nodes that CTDB could give the address to, and that would serve clients on it."""
    names = (address.node,) if state.ctdb and state.ctdb.is_takeover_disabled else address.configured_nodes
    return frozenset(
        node.name for node in healthy_nodes(state) if node.name in names and node.listens_on(address.address)
    )


def lacks_mount(node: ShareNode, share: SmbShare) -> bool:
    if not share.volume or share.uses_libgfapi or node.error or node.name in share.differing_nodes:
        return False
    return not node.is_on_mounted_volume(share.path)


def share_failure_reason(node: ShareNode, share: SmbShare) -> str:
    """Return why the share does not work on the node although Samba runs and nothing is unmounted, or ""."""
    if node.error or node.config_error or node.name in share.differing_nodes or lacks_mount(node, share):
        return ""
    if missing := node.missing_modules(share.vfs_modules):
        return _("Samba's VFS module {name} is not installed.").format(name=missing[0])
    is_in_pool = share.uses_libgfapi and share.parameter_value("glusterfs:volfile_server", "localhost") == "localhost"
    if is_in_pool and node.volumes and all(volume.name != share.volume for volume in node.volumes):
        return _("There is no started volume named “{volume}”.").format(volume=share.volume)
    return _directory_fault(node, share) if share.needs_directory else ""


def _directory_fault(node: ShareNode, share: SmbShare) -> str:
    directory = node.directory(share.path)
    if directory is None:
        return ""
    if directory.is_hung:
        return _("{path} does not respond.").format(path=share.path)
    if directory.is_on_local_disk and share.is_cluster_wide:
        return _("{path} is on the node's own disk.").format(path=share.path)
    return f"{share.path}: {directory.error}." if directory.error else ""


def is_volume_stopped(state: ShareState, share: SmbShare) -> bool:
    volume = state.volumes.get(share.volume)
    return volume is not None and not volume.is_started


def is_share_disabled(share: SmbShare) -> bool:
    return not parse_smb_bool(share.parameter_value("available", "yes"))


def serving_nodes(state: ShareState, share: SmbShare) -> list[str]:
    if is_volume_stopped(state, share) or is_share_disabled(share):
        return []
    nodes = (node for node in healthy_nodes(state) if node.smbd_running and node.name in share.nodes)
    return [node.name for node in nodes if not lacks_mount(node, share) and not share_failure_reason(node, share)]


def share_status(state: ShareState, share: SmbShare, failed_nodes: Collection[str] = ()) -> Status:
    """Return the share's status, or what it would be without the `failed_nodes`."""
    serving = [name for name in serving_nodes(state, share) if name not in failed_nodes]
    if is_share_disabled(share):
        return DisplayState.STOPPED, _("Disabled")
    if not serving:
        return DisplayState.CRITICAL, _("Unavailable")
    if len(serving) < len(share.nodes):
        return DisplayState.WARNING, _("Degraded")
    return DisplayState.OK, _("Available")
