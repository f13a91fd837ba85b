"""The grants of all subsystems, and what the list may lack."""

from collections.abc import Iterable

from nasclustergui.core.access.model import Grant, PrincipalKind, with_node_names
from nasclustergui.core.access.native_mounts import native_mount_grants
from nasclustergui.core.access.texts import principal_text
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.ceph.grants import ceph_grants
from nasclustergui.subsystems.ceph.model import DaemonKind
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.share.access.grants import node_names_by_address, share_grants
from nasclustergui.subsystems.share.subsystem import SHARE

ACCESS_SUBSYSTEMS = (SHARE, GLUSTER, CEPH)


def cluster_grants(state: ClusterState) -> list[Grant]:
    """Return the grants, grouped by what they give access to."""
    grants: list[Grant] = []
    node_names = state.profile.node_names_by_host
    if shares := state.state_of(SHARE):
        grants += share_grants(shares)
        node_names = node_names | node_names_by_address(shares)
    if pool := state.state_of(GLUSTER):
        grants += (grant for volume in pool.volumes for grant in native_mount_grants(volume.name, volume.options))
    if ceph := state.state_of(CEPH):
        grants += ceph_grants(ceph)
    return with_node_names(dict.fromkeys(grants), node_names)


def access_settings(state: ClusterState) -> tuple[object, ...]:
    """Return a value that changes when the grants may have, but not with every poll."""
    shares = state.state_of(SHARE)
    pool = state.state_of(GLUSTER)
    ceph = state.state_of(CEPH)
    return (
        shares and (shares.nodes, shares.shares, shares.nfs.exports),
        pool and {volume.name: volume.options for volume in pool.volumes},
        ceph and (ceph.object_store, ceph.cephfs.keys),
        grant_gaps(state),
    )


def sorted_by_person(grants: Iterable[Grant]) -> list[Grant]:
    kinds = list(PrincipalKind)
    return sorted(grants, key=lambda grant: (kinds.index(grant.principal.kind), principal_text(grant).lower()))


def may_apply_to(grant: Grant, name: str) -> bool:
    """Return whether the grant names the user or key, or a set of people that may include them."""
    is_personal = grant.principal.kind in (PrincipalKind.USER, PrincipalKind.KEY)
    listed = grant.principal.name.lower()
    return not is_personal or name.lower() in (listed, listed.rpartition("\\")[2], listed.removeprefix("client."))


def grant_gaps(state: ClusterState) -> str:
    """Say what the grants may lack, or return ""."""
    unread = [
        each.name for each in ACCESS_SUBSYSTEMS if each.id in state.read_errors or each in state.never_read_subsystems
    ]
    if ceph := state.state_of(CEPH):
        store = ceph.object_store
        if store.error or (ceph.daemons_of(DaemonKind.GATEWAY) and not store.is_loaded):
            unread.append("S3")
        if ceph.file_systems and (ceph.cephfs.keys_error or not ceph.cephfs.is_loaded):
            unread.append("CephFS")
    gaps = [_("{service} status is unavailable").format(service=name) for name in unread]
    if shares := state.state_of(SHARE):
        nodes = [node.name for node in shares.samba_nodes if not node.has_current_accounts]
        nodes += (server.node for server in shares.nfs.servers if server.error)
        if nodes:
            gaps.append(_("The shares cannot be read on {nodes}.").format(nodes=summarize_names(nodes)))
    return join_sentences(*gaps)


def grant_scope_text() -> str:
    return _("Subfolders and files can have other permissions. Firewalls are not taken into account.")
