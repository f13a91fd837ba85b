"""Restore clustered SMB and the NFS exports on a rebuilt node. See docs/design/rebuild.md."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.machines.config_copy import copy_steps
from nasclustergui.machines.fstab import WRITE_FSTAB_SCRIPT
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.service_catalog import SAMBA, ServiceNodes
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.rebuild import RebuildSteps, RebuildTarget, rebuild_obstacle
from nasclustergui.subsystems.share.announcements.steps import member_announcer_steps
from nasclustergui.subsystems.share.config.accounts import smb_users
from nasclustergui.subsystems.share.config.domain import copy_obstacle
from nasclustergui.subsystems.share.holders.facts import PACKAGES as FAILOVER_PACKAGES
from nasclustergui.subsystems.share.holders.steps import failover_member_steps
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.mounts import mount_point
from nasclustergui.subsystems.share.samba.account_steps import copy_accounts_steps
from nasclustergui.subsystems.share.setup import steps
from nasclustergui.subsystems.share.setup.domain import new_member_steps
from nasclustergui.subsystems.share.setup.member_config import MemberConfig, read_member_config
from nasclustergui.subsystems.share.setup.model import SmbClusterSpec, SmbNodeFacts, SmbSetupFacts
from nasclustergui.subsystems.share.setup.nfs_membership import nfs_join_steps
from nasclustergui.subsystems.share.setup.plans import member_cleaner_steps, member_mount_steps
from nasclustergui.subsystems.share.setup.read import read_smb_facts

_MOUNT = 'mkdir -p "$1" && { mountpoint -q "$1" || mount "$1"; }'


def read_rebuild_steps(cluster: Cluster, target: RebuildTarget, job: Job) -> RebuildSteps:
    facts = read_smb_facts(cluster, job)
    for name in (target.machine.name, *target.survivor_names):
        if name in facts.errors:
            raise InvalidInput(facts.errors[name])
    machine = facts.nodes[target.machine.name]
    target = with_private_address(facts, target)
    peers = surviving_members(facts, target)
    if not peers:
        return _without_peers(facts, target)
    if machine.is_ctdb_member:
        return _configured_member_steps(machine, peers)
    return restore_steps(facts, target, read_member_config(cluster.nodes, peers[0], machine, job))


def with_private_address(facts: SmbSetupFacts, target: RebuildTarget) -> RebuildTarget:
    """Add a replaced node's address in CTDB's own network: the only one in the nodes file that no node has."""
    listed = {address for member in facts.ctdb_members for address in member.ctdb.private_addresses}
    unclaimed = listed - {address for node in facts.nodes.values() for address in node.all_addresses}
    was_member = target.is_replacement and target.former.name in facts.profile.share.nodes
    if not was_member or len(unclaimed) != 1 or target.unreachable:
        return target
    return replace(target, former=replace(target.former, addresses=(*target.former.addresses, *unclaimed)))


def surviving_members(facts: SmbSetupFacts, target: RebuildTarget) -> list[SmbNodeFacts]:
    """Return the survivors that list the node in CTDB. The first is the best to copy: it has fewest own shares."""
    addresses = {*target.former.addresses, *target.machine.addresses}
    members = (
        member
        for member in facts.ctdb_members
        if member.name in target.survivor_names and addresses.intersection(member.ctdb.private_addresses)
    )
    return sorted(
        members,
        key=lambda member: ("ctdb" not in member.active_units, not member.samba.is_valid, len(member.samba.shares)),
    )


def _without_peers(facts: SmbSetupFacts, target: RebuildTarget) -> RebuildSteps:
    machine = facts.nodes[target.machine.name]
    has_own_shares = bool(machine.smb_listeners and set(machine.samba.shares) - {"homes"})
    if target.former.name not in facts.profile.share.nodes or machine.is_ctdb_member or has_own_shares:
        return RebuildSteps()
    return _left_out(target, _("No responding node lists it as a member of CTDB."))


def _left_out(target: RebuildTarget, reason: str) -> RebuildSteps:
    title = _("The shares of {node} are not restored.").format(node=target.former.name)
    advice = _("Configure them on {node} by hand.").format(node=target.machine.name)
    return RebuildSteps(left_out=(rebuild_obstacle("share", title, reason, advice),))


def _configured_member_steps(machine: SmbNodeFacts, peers: Sequence[SmbNodeFacts]) -> RebuildSteps:
    if machine.private_address not in peers[0].ctdb.private_addresses:
        raise InvalidInput(_("The nodes belong to different CTDB clusters."))
    if "ctdb" in machine.active_units:
        return RebuildSteps()
    return RebuildSteps(steps=tuple(_start_steps(machine.name, peers[0])))


def restore_steps(facts: SmbSetupFacts, target: RebuildTarget, config: MemberConfig) -> RebuildSteps:
    """Return the steps for a machine that is not a complete member. Raises InvalidInput for what can be put right."""
    peers = surviving_members(facts, target)
    source = peers[0]
    machine = facts.nodes[target.machine.name]
    state = _require_running_cluster(facts, source)
    own_mounts = _unmanaged_mount_points(state, source)
    if reason := _unsupported_reason(
        state, unknown_mounts=[path for path in own_mounts if path not in config.fstab_lines]
    ):
        return _left_out(target, reason)
    node_lines = nodes_file_lines(source.ctdb.nodes_file_lines, target)
    if target.is_replacement:
        _require_all_members(node_lines, peers, target)
    domain = new_member_steps(facts, source.share_node, [machine.name], copies_smb_conf=True)
    nfs = nfs_join_steps(replace(facts, share_state=state), [machine.name])
    title = _("{node} gets the Samba and CTDB configuration of {source}").format(node=machine.name, source=source.name)
    text = _("Settings that only the lost system had are not restored. Clients reconnect when floating addresses move.")
    return RebuildSteps(
        packages=(
            *SAMBA.packages,
            *machine.vfs_packages,
            *domain.packages,
            *(FAILOVER_PACKAGES if state.uses_ceph else ()),
        ),
        services=(ServiceNodes(SAMBA, (machine.name, *(peer.name for peer in peers))),),
        steps=(
            *domain.after_installation,
            *copy_accounts_steps(state, machine.share_node, with_unused=True),
            *member_mount_steps(facts, facts.default_spec, [machine]),
            *member_cleaner_steps(facts, [machine]),
            *member_announcer_steps(state, machine.name, machine.firewall),
            *(step for path in own_mounts for step in _fstab_steps(machine.name, path, config.fstab_lines[path])),
            *nfs.steps,
            *failover_member_steps(state, machine.name),
            steps.back_up_step(machine),
            steps.convert_step(machine, config.smb_conf.content.lstrip(b"\n"), keep_existing=False),
            *copy_steps(machine.name, config.files, source=source.name),
            *domain.before_start,
            steps.nodes_file_step(machine.name, node_lines),
            *(steps.node_list_steps(peers, node_lines) if target.is_replacement else ()),
            *_start_steps(machine.name, source),
            *domain.when_healthy,
            steps.completion_step(machine.name),
        ),
        consequences=(Consequence(Severity.INFO, title, text), *domain.consequences, *nfs.consequences),
    )


def nodes_file_lines(lines: Sequence[str], target: RebuildTarget) -> list[str]:
    """Keep all node numbers. A running CTDB accepts no other address for a number, so a new one is appended."""
    retired = [line for line in lines if line in target.former.addresses and line not in target.machine.addresses]
    kept = [f"#{line}" if line in retired else line for line in lines]
    return [*kept, *(address for address in map(target.new_host, retired) if address not in kept)]


def _require_running_cluster(facts: SmbSetupFacts, source: SmbNodeFacts) -> ShareState:
    """Return the state of the responding members. Users and shares are in CTDB's databases, so it must be running."""
    state = facts.share_state
    node = state.node(source.name) if state else None
    if state is None or state.ctdb is None or node is None or not node.has_current_accounts:
        raise InvalidInput(_("CTDB must be running before nodes can be added."), hint=node.fault_text if node else "")
    members = tuple(member for member in state.ctdb.members if state.node(member.node))
    return replace(state, ctdb=replace(state.ctdb, members=members))


def _require_all_members(node_lines: Sequence[str], peers: Sequence[SmbNodeFacts], target: RebuildTarget) -> None:
    """A member that missed the new nodes file could not rejoin."""
    available = {*target.machine.addresses, *(peer.private_address for peer in peers)}
    if missing := [line for line in node_lines if not line.startswith("#") and line not in available]:
        text = _("These CTDB nodes are unreachable or not set up: {nodes}.")
        raise InvalidInput(text.format(nodes=", ".join(missing)))


def _unmanaged_mount_points(state: ShareState, source: SmbNodeFacts) -> list[str]:
    """Return the mounts of the cluster lock and the shares that the application has not set up."""
    node = state.node(source.name)
    assert node is not None
    assert state.ctdb is not None
    paths = (*state.ctdb.cluster_lock.split(), *(share.path for share in state.shares))
    mounts = filter(None, map(node.mount_of, paths))
    needed = {mount.path for mount in mounts if mount in node.permanent_mounts}
    return sorted(needed - set(map(mount_point, source.enabled_mount_names)))


def _unsupported_reason(state: ShareState, unknown_mounts: Sequence[str]) -> str:
    """Return why the node would fail some clients of the floating addresses, or ""."""
    for node in state.nodes:
        if node.domain and (obstacle := copy_obstacle(node)):
            return obstacle
    if any(not user.ids_by_node for user in smb_users(state)):
        return _("The users come from a domain or a directory service.")
    if any(server.unmanaged_exports for server in state.nfs.servers):
        return _("The other nodes have NFS exports that the application has not set up.")
    paths = [*unknown_mounts, *(share.path for share in state.shares if share.is_cluster_wide and not share.volume)]
    if state.ctdb and not (state.cluster_lock_volume or state.has_lock_in_ceph):
        paths.append(state.ctdb.cluster_lock)
    if path := next(filter(None, paths), ""):
        return _("{path} is not on a GlusterFS volume that /etc/fstab or the application mounts.").format(path=path)
    return ""


def _fstab_steps(node: str, path: str, line: str) -> Iterator[Step]:
    write = shell(WRITE_FSTAB_SCRIPT, line.split()[1].rstrip("/"), line, "/etc/fstab.before-shares")
    yield Step(_("Add {path} to /etc/fstab").format(path=path), node, write, driver="nodes")
    names = {"volume": line.split()[0].rpartition(":")[2].lstrip("/"), "path": path}
    is_mounted = command_succeeds(
        _("Volume {volume} is mounted at {path}").format(**names), Command(("mountpoint", path))
    )
    title = _("Mount volume {volume} at {path}").format(**names)
    yield Step(title, node, shell(_MOUNT, path, timeout=120.0), driver="nodes").with_postconditions(is_mounted)


def _start_steps(node: str, source: SmbNodeFacts) -> Iterator[Step]:
    yield unit_step(node, _("Start and enable {unit}").format(unit="ctdb"), UnitVerb.ENABLE_AND_RESTART, "ctdb")
    yield steps.health_step(node, SmbClusterSpec(addresses=source.ctdb.addresses))
