"""Plan what the round trips of SMB and NFS still lack, or its removal."""

from collections.abc import Collection, Iterator
from typing import NamedTuple

from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Step, in_parallel
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystem import Cluster, LifecycleSteps
from nasclustergui.subsystems.share.guards import require_admin_node, require_all_members
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.mounts import volume_root
from nasclustergui.subsystems.share.nfs.round_trips import with_probe_exports
from nasclustergui.subsystems.share.nfs.servers import clustered_servers, require_config
from nasclustergui.subsystems.share.nfs.steps import config_step
from nasclustergui.subsystems.share.reserved import PROBE_ACCOUNT, PROBE_DIRECTORY, probe_share_name
from nasclustergui.subsystems.share.samba import round_trip_steps as smb
from nasclustergui.subsystems.share.smb.endpoints import login_obstacle

_PREPARED_ROOTS = 'directory=$1; shift; for root; do [ ! -d "$root/$directory" ] || echo "$root"; done'


class VolumeRoot(NamedTuple):
    """Where a node has mounted a whole volume."""

    node: str
    path: str


def probe_setup_steps(
    state: ShareState, manager: ShareManager, cluster: Cluster, job: Job, *, enable: bool
) -> LifecycleSteps:
    """Raises NasError if the cluster is not ready for the change."""
    if not state.clustered_nodes:
        return LifecycleSteps()
    roots = _volume_roots(state).values()
    prepared_roots = []
    for node in dict.fromkeys(root.node for root in roots):
        paths = (root.path for root in roots if root.node == node)
        query = shell(_PREPARED_ROOTS, PROBE_DIRECTORY, *paths).as_side_effect_free()
        prepared_roots += manager.run(node, query, job).stdout.splitlines()
    view = Command(("sharesec", "--view-all"), read_only=True)
    permissions = "\n".join(manager.run(name, view, job).stdout for name in _shares_by_node(state))
    locked_shares = shares_with_entry(permissions, smb.lockout_entry(smb.probe_account_id(state.nodes)))
    plan = enable_steps if enable else disable_steps
    return plan(state, prepared_roots, locked_shares)


def shares_with_entry(permissions: str, entry: str) -> list[str]:
    """Return the shares for which the output of `sharesec --view-all` lists the entry."""
    shares = []
    name = ""
    for line in permissions.splitlines():
        if line.startswith("[") and line.endswith("]"):
            name = line[1:-1]
        elif line == f"ACL:{entry}":
            shares.append(name)
    return shares


def enable_steps(state: ShareState, prepared_roots: Collection[str], locked_shares: Collection[str]) -> LifecycleSteps:
    """`prepared_roots` are the mounts that have the probes' directory, and `locked_shares` deny the probe's account."""
    node = require_admin_node(state)
    account_id = smb.probe_account_id(state.nodes)
    roots = {volume: root for volume, root in _volume_roots(state).items() if smb.can_prepare(state, volume)}
    obstacle = login_obstacle(node)
    smb_volumes = set() if obstacle else {share.volume for share in state.shares} & roots.keys()
    nfs_volumes = {export.volume for export in state.nfs.node_exports} & roots.keys()
    steps: list[Step] = []
    if smb_volumes or nfs_volumes:
        steps += smb.unix_account_steps(require_all_members(state), account_id)
    for volume in sorted(smb_volumes | nfs_volumes):
        root = roots[volume]
        if root.path not in prepared_roots:
            steps.append(smb.probe_directory_step(root.node, root.path, account_id))
    if smb_volumes:
        steps += _lockout_steps(state, {share.name for share in state.shares} - set(locked_shares), enable=True)
        steps += _login_and_share_steps(node, {volume: roots[volume].path for volume in smb_volumes})
    steps += _export_steps(state, nfs_volumes)
    consequences = []
    if obstacle and state.shares:
        text = _("The probe cannot log in with “{setting}”.").format(setting=obstacle)
        consequences.append(Consequence(Severity.WARN, _("SMB shares get no round trips"), text))
    elif smb_volumes and steps:
        consequences.append(account_consequence())
    return LifecycleSteps(tuple(steps), tuple(consequences))


def account_consequence() -> Consequence:
    title = _("Probes log in as the SMB user {name}").format(name=PROBE_ACCOUNT)
    text = _(
        "Nobody knows its password, and it can use only a hidden share. "
        "Probes also run each “preexec” command whose failure would refuse all clients, once a minute."
    )
    return Consequence(Severity.INFO, title, text)


def disable_steps(state: ShareState, prepared_roots: Collection[str], locked_shares: Collection[str]) -> LifecycleSteps:
    node = require_admin_node(state)
    steps = [*_export_steps(state, ()), *smb.remove_probe_share_steps(node)]
    if node.has_probe_account:
        steps.append(smb.login_step(node.name, enable=False))
    steps += _lockout_steps(state, locked_shares, enable=False)
    nodes_by_root = {root.path: root.node for root in _volume_roots(state).values()}
    steps += (smb.remove_probe_directory_step(nodes_by_root.get(root, node.name), root) for root in prepared_roots)
    if any(other.user(PROBE_ACCOUNT) or other.group(PROBE_ACCOUNT) for other in state.nodes):
        steps += smb.remove_unix_account_steps(require_all_members(state))
    return LifecycleSteps(tuple(steps))


def new_share_steps(state: ShareState, name: str, volume: str, root: VolumeRoot) -> list[Step]:
    """Return the steps that follow the creation of a share, so that round trips cover it and stay out of it."""
    node = require_admin_node(state)
    account_id = smb.probe_account_id(state.nodes)
    if not state.uses_round_trips or login_obstacle(node) or not smb.can_prepare(state, volume):
        return [smb.lockout_step(node.name, account_id, [name], enable=True)] if node.has_probe_account else []
    steps = list(smb.unix_account_steps((other for other in state.clustered_nodes if not other.error), account_id))
    if not node.has_probe_account:
        steps += _lockout_steps(state, [share.name for share in state.shares], enable=True)
    steps.append(smb.lockout_step(node.name, account_id, [name], enable=True))
    if probe_share_name(volume) not in node.probe_shares:
        steps.append(smb.probe_directory_step(root.node, root.path, account_id))
    return [*steps, *_login_and_share_steps(node, {volume: root.path})]


def _volume_roots(state: ShareState) -> dict[str, VolumeRoot]:
    """Leave out the volumes that are not mounted."""
    admin_node = require_admin_node(state)
    nodes = {name: admin_node for name, volume in state.volumes.items() if volume.is_started}
    holders = {name: state.node(volume.holder) for name, volume in state.failover_volumes.items()}
    return {
        volume: VolumeRoot(node.name, path)
        for volume, node in (holders | nodes).items()
        if node and (path := volume_root(node, volume))
    }


def _shares_by_node(state: ShareState) -> dict[str, list[str]]:
    """Choose a node for each share. Its permissions are cluster-wide, but only a node that has it sees them."""
    usable = [node.name for node in state.clustered_nodes if node.ctdb_leader and node.has_current_accounts]
    shares: dict[str, list[str]] = {}
    for share in state.shares:
        if node := next((name for name in usable if name in share.nodes), ""):
            shares.setdefault(node, []).append(share.name)
    return shares


def _lockout_steps(state: ShareState, shares: Collection[str], *, enable: bool) -> Iterator[Step]:
    for node, names in _shares_by_node(state).items():
        if selected := [name for name in names if name in shares]:
            yield smb.lockout_step(node, smb.probe_account_id(state.nodes), selected, enable=enable)


def _login_and_share_steps(node: ShareNode, roots: dict[str, str]) -> Iterator[Step]:
    if not node.has_probe_account:
        yield smb.login_step(node.name, enable=True)
    for volume, root in sorted(roots.items()):
        if probe_share_name(volume) not in node.probe_shares:
            yield smb.probe_share_step(node.name, volume, root)


def _export_steps(state: ShareState, volumes: Collection[str]) -> tuple[Step, ...]:
    config = state.nfs.config
    if config is None or (wanted := with_probe_exports(state, config, volumes)) == config:
        return ()
    require_config(state)
    unavailable = state.nfs.unavailable_exports
    steps = (config_step(server, wanted, exports_allowed_to_fail=unavailable) for server in clustered_servers(state))
    return in_parallel(_("Update the exports"), steps)
