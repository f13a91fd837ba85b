"""CTDB's part when a node joins, leaves, is drained or comes back from maintenance."""

from collections.abc import Iterator

from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystem import Cluster, LifecycleEvent, LifecycleSteps
from nasclustergui.subsystem.lifecycle import concatenate_steps
from nasclustergui.subsystems.share.availability import judge_volume
from nasclustergui.subsystems.share.file_import.lifecycle import read_import_leave_steps
from nasclustergui.subsystems.share.holders.steps import with_volume_handover
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.model.ctdb import CtdbFlag
from nasclustergui.subsystems.share.model.failover import FailoverVolume, failover_mount_point
from nasclustergui.subsystems.share.model.failover_faults import agent_fault
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState
from nasclustergui.subsystems.share.nfs.impact import pending_exports
from nasclustergui.subsystems.share.sessions.locks import lost_lock_consequences
from nasclustergui.subsystems.share.setup.membership import join_steps, leave_steps
from nasclustergui.subsystems.share.setup.nfs_membership import with_nfs_removal
from nasclustergui.subsystems.share.setup.read import read_smb_facts

_DISABLE = Command(("ctdb", "disable"), timeout=120.0)
_ENABLE = Command(("ctdb", "enable"), timeout=120.0)
_HOLDS_NO_ADDRESS = 'number=$(ctdb pnn) && list=$(ctdb -X ip) && ! echo "$list" | grep -E "[|]($number|-1)[|]" >&2'
_IS_ENABLED = "ctdb nodestatus | grep '^pnn:' | grep -v DISABLED"


def read_lifecycle_steps(cluster: Cluster, node: str, event: LifecycleEvent, job: Job) -> LifecycleSteps:
    if event is LifecycleEvent.JOIN:
        return join_steps(read_smb_facts(cluster, job), node)
    if event is LifecycleEvent.LEAVE:
        facts = read_smb_facts(cluster, job)
        part = with_nfs_removal(leave_steps(facts, node), facts.share_state, node)
        part = part._replace(data_steps=_handover_steps(facts.share_state, node))
        if node not in cluster.nodes:
            return part
        imports = read_import_leave_steps(cluster.nodes[node], job, has_responded=node in facts.nodes)
        return concatenate_steps([part, imports])
    return LifecycleSteps()


def _handover_steps(state: ShareState | None, node: str) -> tuple[Step, ...]:
    """Flush and move a leaving node's failover volumes, while the monitoring still sees them there."""
    if state is None or all(volume.holder != node for volume in state.failover_volumes.values()):
        return ()
    return lifecycle_steps(state, node, LifecycleEvent.DRAIN).steps


def lifecycle_steps(state: ShareState, node: str, event: LifecycleEvent) -> LifecycleSteps:
    """Disable a drained node in CTDB, which moves its addresses away. Rolling maintenance drains each node first."""
    member = state.ctdb_member(node)
    share_node = state.node(node)
    if member is None or not member.is_active or share_node is None or share_node.error:
        return LifecycleSteps()
    is_disabled = CtdbFlag.DISABLED in member.flags
    if event is LifecycleEvent.DRAIN and not is_disabled and state.public_addresses:
        return _drain_steps(state, node)
    if event is LifecycleEvent.UNDRAIN and is_disabled:
        step = Step(_("Enable {node} in CTDB").format(node=node), node, _ENABLE, DRIVER, undo_command=_DISABLE)
        return LifecycleSteps((step.with_postconditions(_is_enabled(node)),))
    return LifecycleSteps()


def drain_renewal_steps(state: ShareState, node: str) -> LifecycleSteps:
    return lifecycle_steps(state, node, LifecycleEvent.DRAIN) if state.addresses_on(node) else LifecycleSteps()


def _drain_steps(state: ShareState, node: str) -> LifecycleSteps:
    assert state.ctdb is not None
    others = {member.node for member in state.ctdb.members if member.is_ok and member.node != node}
    others -= {other.name for other in state.nodes if not all(map(other.listens_on, state.addresses_on(node)))}
    lacks_successor = any(
        others.isdisjoint(entry.configured_nodes) for entry in state.public_addresses if node in entry.configured_nodes
    )
    if lacks_successor or state.ctdb.is_takeover_disabled:
        title = _("No healthy node can take over the floating addresses of {node}").format(node=node)
        return LifecycleSteps(consequences=(Consequence(Severity.WARN, title),))
    has_moved = _("Other nodes hold the floating addresses of {node}").format(node=node)
    step = Step(
        title=_("Move the floating addresses away from {node}").format(node=node),
        node=node,
        command=_DISABLE,
        driver=DRIVER,
        undo_command=_ENABLE,
        undo_title=_("Enable {node} in CTDB").format(node=node),
        postconditions=(command_succeeds(has_moved, shell(_HOLDS_NO_ADDRESS), timeout=60.0),),
        undo_postconditions=(_is_enabled(node),),
    )
    title = _("The SMB and NFS clients of {node} reconnect to other nodes").format(node=node)
    text = _("CTDB enables the node again when it restarts.")
    lost_locks = lost_lock_consequences(state.sessions_on(node))
    steps = tuple(with_volume_handover(state, state.addresses_on(node), step, sorted(others)))
    return LifecycleSteps(steps, (*lost_locks, Consequence(Severity.INFO, title, text)))


def _is_enabled(node: str) -> Postcondition:
    return command_succeeds(_("{node} is enabled in CTDB").format(node=node), shell(_IS_ENABLED))


def pending_recovery(
    before: ShareState | None, state: ShareState, manager: ShareManager, cluster: Cluster, node: str, job: Job
) -> Iterator[str]:
    """Yield CTDB and the mounts if they worked on the node before, and do not yet."""
    current = state.node(node)
    if current is None:
        return
    was_healthy = _is_healthy(before, node) if before else current.is_clustered
    if was_healthy and (not _is_healthy(state, node) or (state.ctdb and state.ctdb.in_recovery)):
        yield "CTDB"
    yield from pending_exports(state.nfs, node)
    for volume in state.failover_volumes.values():
        earlier_volume = before.failover_volumes.get(volume.name) if before else None
        was_sound = before is None or earlier_volume is None or _is_sound(before, earlier_volume, node)
        if was_sound and current.is_clustered and not _is_sound(state, volume, node):
            yield failover_mount_point(volume.name)
    if before and (earlier := before.node(node)):
        unmounted = {mount.path for mount in current.permanent_mounts if not mount.is_mounted}
        yield from (mount.path for mount in earlier.mounts if mount.is_mounted and mount.path in unmounted)


def _is_healthy(state: ShareState, node: str) -> bool:
    member = state.ctdb_member(node)
    return member is not None and set(member.flags) <= {CtdbFlag.DISABLED}


def _is_sound(state: ShareState, volume: FailoverVolume, node: str) -> bool:
    """The node may still be drained, so only its agent has to be ready."""
    return judge_volume(state, volume).served.is_yes and not agent_fault(volume, node)
