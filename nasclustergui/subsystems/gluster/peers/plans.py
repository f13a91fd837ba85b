"""Plans that add or remove a peer, repair a rejected peer, or restart glusterd.

They raise InvalidInput for changes that GlusterFS would refuse.
"""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.core.units import DASH, format_count
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster import commands as gluster
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.checks import PeersConnected, Preconditions
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Peer, PeerState, Volume
from nasclustergui.subsystems.gluster.peers import commands
from nasclustergui.subsystems.gluster.peers.checks import (
    GlusterdUnresponsive,
    PeerAbsent,
    PeerPresent,
    PeerRejected,
    PeerWithoutBricks,
)
from nasclustergui.subsystems.gluster.peers.diagnosis import PeerDiagnosis
from nasclustergui.subsystems.gluster.peers.model import PeerPreflight, bricks_on
from nasclustergui.subsystems.gluster.plans.steps import (
    DRIVER,
    gluster_step,
    pick_command_node,
    timestamp_suffix,
    volume_resources,
)
from nasclustergui.subsystems.gluster.postconditions import peer_is_member, task_postcondition
from nasclustergui.subsystems.gluster.quorum_rules import has_server_quorum_enabled, peers_needed_for_quorum
from nasclustergui.subsystems.gluster.safety import volumes_needing_nodes
from nasclustergui.subsystems.gluster.versions import format_versions, major_versions, upgrade_advice

PEERS_RESOURCE = f"{DRIVER}/peers"
DETACH_PROMPT = (
    "All clients mounted through the peer which is getting detached need to be remounted using one of the other active "
    "peers in the trusted storage pool to ensure client gets notification on any changes done on the gluster "
    "configuration and if the same has been done do you want to proceed?"
)


@rebuildable_from_fresh_state
def plan_probe(preflight: PeerPreflight, state: GlusterState, cluster: str) -> Plan:
    """Plan adding the host to the pool, or adding the name as an alias if the host is already a member."""
    if preflight.blockers:
        first = preflight.blockers[0]
        raise InvalidInput(_("{reason}.").format(reason=first.text), field="host", hint=first.detail)
    if preflight.existing_peer is not None:
        return _plan_add_host_name(preflight.existing_peer, preflight.host, state, cluster)
    _require_server_quorum(state)
    host = preflight.host
    undo_text = _("Undo: remove it from the pool")
    title = _("Add {host} to the pool")
    command = gluster.peer_probe(host)
    undo_command = gluster.peer_detach(host)
    title = title.format(host=host)
    args = {"node": preflight.node}
    background_task = WaitFor.PEER_JOINED
    step = gluster_step(
        title,
        node=pick_command_node(state),
        command=command,
        preconditions=[PeerAbsent(host)],
        driver_args=args,
        undo_text=undo_text,
        undo=undo_command,
        background_task=background_task,
    )
    step = step.with_postconditions(after_undo=[peer_is_member(host, member=False)])
    warnings = [
        Consequence(finding.severity, finding.text, finding.detail)
        for finding in preflight.findings
        if finding.severity is Severity.WARN
    ]
    consequences = (
        *warnings,
        *_quorum_consequences(state, change=+1),
        Consequence(Severity.OK, _("Its disks become available for bricks")),
    )
    undo = _("Remove the peer from the pool again, provided that it has no bricks.")
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step,),
        consequences=consequences,
        undo_text=undo,
        locked_resources=(PEERS_RESOURCE,),
        estimated_seconds=5.0,
        cancel_effect_text=_("Cancelling removes the host from the pool again."),
        icon="plus",
    )


def _plan_add_host_name(peer: Peer, host: str, state: GlusterState, cluster: str) -> Plan:
    """Plan adding a host name to a member, such as one known only by address, by probing it from another member."""
    name = peer.name
    if host in peer.hostnames:
        text = _("{host} is already in the pool.").format(host=host)
        raise AlreadyInEffect(text, field="host", hint=_("The peer list shows its status."))
    if peer.state is not PeerState.CONNECTED:
        raise InvalidInput(
            _("{peer} must be connected before a host name can be added.").format(peer=name), field="host"
        )
    title = _("Add the host name {host} to the pool").format(host=host)
    node = _another_node(peer, state)
    args = {"host": host}
    command = gluster.peer_probe(host)
    undo_text = _("A peer's additional host name cannot be removed")
    step = gluster_step(
        title,
        node,
        command,
        preconditions=[PeerPresent(name, peer.uuid)],
        driver_args=args,
        undo_text=undo_text,
        background_task=WaitFor.PEER_HOSTNAME_KNOWN,
    )
    text = _("Currently known as {names}. Existing bricks keep their names.")
    summary = _("{peer} will also be known as {host}").format(peer=name, host=host)
    consequences = Consequence(Severity.OK, summary, text.format(names=", ".join(peer.hostnames)))
    undo = _("GlusterFS only forgets a peer's names when the peer is removed from the pool.")
    cancel = _("Even if you cancel, the name may already have been added.")
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step,),
        consequences=(consequences,),
        undo_text=undo,
        locked_resources=(PEERS_RESOURCE,),
        estimated_seconds=3.0,
        cancel_effect_text=cancel,
        icon="pencil",
    )


@rebuildable_from_fresh_state
def plan_detach(peer: Peer, state: GlusterState, cluster: str, force: bool = False) -> Plan:
    """Plan removing a peer without bricks. `force` is for a permanently lost peer, which is not notified."""
    name = peer.name
    host = peer.hostnames[0]
    reason, hint = detach_blocker(peer, state, force)
    if reason:
        raise InvalidInput(reason, field="host", hint=hint)
    if force and peer.connected:
        text = _("{peer} is connected. Forced removal is only for peers that are permanently lost.").format(peer=name)
        raise InvalidInput(text, field="host", hint=_("Remove the peer without force."))
    _require_server_quorum(state)
    title = _("Remove {peer} from the pool")
    preconditions: Preconditions = [PeerPresent(name, peer.uuid), PeerWithoutBricks(name, peer.uuid)]
    risk = Risk.CAUTION
    undo_text = _("Undo: add it again")
    undo_command = None if force else gluster.peer_probe(host)
    undo = _("Add the peer again.")
    cancel = _("If you cancel, the peer is added to the pool again.")
    if force:
        title = _("Force-remove {peer} from the pool")
        undo_text = _("Cannot be undone")
        risk = Risk.DESTRUCTIVE
        undo = _("Add the peer again. A force-removed host must be cleaned up first.")
        cancel = _("Even if you cancel, the peer may already have been removed from the pool.")
    else:
        preconditions = [*preconditions, PeersConnected()]
    title = title.format(peer=name)
    command = gluster.peer_detach(host, force)
    node = _another_node(peer, state)
    args = {"host": host, "node": peer.node}
    step = gluster_step(
        title,
        node,
        command,
        preconditions,
        driver_args=args,
        undo_text=undo_text,
        undo=undo_command,
        risk=risk,
        background_task=WaitFor.PEER_LEFT,
        auto_confirmed_prompt=DETACH_PROMPT,
    )
    if undo_command is not None:
        step = step.with_postconditions(after_undo=[peer_is_member(host, member=True)])
    consequences = tuple(_detach_consequences(name, state, force))
    touches = (PEERS_RESOURCE, resource_path("node", name))
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step,),
        consequences=consequences,
        undo_text=undo,
        confirmation_name=name,
        locked_resources=touches,
        estimated_seconds=3.0,
        cancel_effect_text=cancel,
        icon="unplug",
    )


@rebuildable_from_fresh_state
def plan_restart_glusterd(node: str, state: GlusterState, cluster: str) -> Plan:
    """Plan restarting a hung glusterd, which blocks all commands that need the pool's lock. Raises InvalidInput."""
    peer = _require_member(node, state)
    bricks = bricks_on(peer, state)
    running = "\n".join(brick.name for _volume, brick in bricks if brick.online is not False)
    args = {"node": node, "id": peer.uuid, "peer": node, "bricks": running}
    undo_text = _("Nothing to undo")
    title = _("Reset systemd's start limit for glusterd on {node}").format(node=node)
    reset_start_limit = gluster_step(
        title,
        node,
        command=commands.RESET_START_LIMIT,
        preconditions=[GlusterdUnresponsive(node)],
        driver_args=args,
        undo_text=undo_text,
        export_success_marker="",
    )
    title = _("Restart glusterd on {node}").format(node=node)
    command = commands.RESTART_GLUSTERD
    background_task = WaitFor.GLUSTERD_RESPONDING
    risk = Risk.CAUTION
    restart = gluster_step(
        title,
        node,
        command,
        driver_args=args,
        undo_text=undo_text,
        risk=risk,
        background_task=background_task,
        export_success_marker="",
    )
    volumes = dict.fromkeys(volume.name for volume, _brick in bricks)
    touches = (
        resource_path("node", node, "system"),
        *(part for name in volumes for part in volume_resources(name, "bricks")),
    )
    undo = _("Nothing needs to be undone: glusterd runs with the same configuration.")
    consequences = tuple(_restart_consequences(node, bricks, state))
    cancel = _("glusterd is restarted even if you cancel.")
    return Plan(
        title=title,
        cluster=cluster,
        steps=(reset_start_limit, restart.with_daemon_stop(DaemonStop("glusterd"))),
        consequences=consequences,
        undo_text=undo,
        locked_resources=touches,
        estimated_seconds=15.0,
        cancel_effect_text=cancel,
        icon="rotate-cw",
    )


@rebuildable_from_fresh_state
def plan_repair_peer(node: str, diagnosis: PeerDiagnosis, state: GlusterState, cluster: str) -> Plan:
    """Plan repairing a rejected peer: it discards its own configuration and receives the pool's.

    `node` is the peer's name in the profile.
    """
    peer = _validate_repair(node, diagnosis, state)
    source_peer = next(peer for peer in state.peers if peer.node in diagnosis.agreeing_nodes and peer.node != node)
    backup = f"{commands.GLUSTERD_DIR}.before-mend-{timestamp_suffix()}"
    args = {"node": node, "id": peer.uuid, "peer": node, "backup": backup}
    affected_volumes = volumes_needing_nodes(state, {node})
    risk = Risk.DESTRUCTIVE if affected_volumes else Risk.CAUTION

    def step(
        title: str, command: Command, undo_text: str, undo: Command | None = None, preconditions: Preconditions = ()
    ) -> Step:
        title = title.format(node=node)
        return gluster_step(
            title,
            node,
            command,
            preconditions,
            driver_args=args,
            undo_text=undo_text,
            undo=undo,
            risk=risk,
            export_success_marker="",
        )

    start = commands.START_GLUSTERD
    stop = commands.STOP_GLUSTERD
    copy = shell(commands.BACKUP_CONFIG_SCRIPT, backup, timeout=120.0)
    clear = shell(commands.CLEAR_CONFIG_SCRIPT, backup, *commands.POOL_STATE_ENTRIES.split(), timeout=60.0)
    restore = shell(commands.RESTORE_CONFIG_SCRIPT, backup, timeout=120.0)
    probe = commands.local_probe_command(source_peer.hostnames[0])
    stop_step = step(
        _("Stop glusterd on {node}"), stop, _("Undo: start it"), undo=start, preconditions=[PeerRejected(node)]
    )
    start_step = step(_("Start glusterd on {node}"), start, _("Undo: stop it"), undo=stop)
    steps = [
        stop_step,
        step(_("Back up the peer's configuration"), copy, _("The backup is kept")),
        step(_("Delete the peer's copy of the pool configuration"), clear, _("Undo: restore the backup"), restore),
        start_step,
        step(_("Fetch the pool's configuration"), probe, _("No separate undo")),
    ]
    undo = _("If a step fails, the previous steps are rolled back. The backup is kept in {folder} on {node}.")
    if node not in diagnosis.differing_nodes:  # the configurations match again, so a restart is enough
        steps = [stop_step, start_step]
        undo = _("If a step fails, glusterd is started again.")
    steps[-1] = replace(steps[-1], background_task=WaitFor.PEER_REPAIRED).with_postconditions(
        task_postcondition(WaitFor.PEER_REPAIRED, args)
    )
    names = ["all", *(volume.name for volume in state.volumes)]  # the settings of all volumes are copied
    touches = (PEERS_RESOURCE, *(part for name in names for part in volume_resources(name)))
    title = _("Repair the rejected peer {node}").format(node=node)
    consequences = tuple(_repair_consequences(peer, diagnosis, state, affected_volumes, backup=backup))
    undo = undo.format(folder=backup, node=node)
    cancel = _("If you cancel, the old configuration is restored, and {node} remains rejected.").format(node=node)
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=consequences,
        undo_text=undo,
        confirmation_name=node,
        locked_resources=touches,
        estimated_seconds=15.0,
        cancel_effect_text=cancel,
        icon="wrench",
        rollback_on_failure=True,
    )


# ---- Peer lookup


def _require_member(node: str, state: GlusterState, hint: str = "") -> Peer:
    member = next((peer for peer in state.peers if node and peer.node == node), None)
    if member is None:
        text = _("{node} is not in the pool, or not in this cluster's profile.").format(node=node or DASH)
        raise InvalidInput(text, hint=hint)
    return member


def _another_node(peer: Peer, state: GlusterState) -> str:
    """Return another member to run the command on, since a peer can't detach or probe itself."""
    others = [
        known_peer.node
        for known_peer in state.peers
        if known_peer.node and known_peer.uuid != peer.uuid and known_peer.state is PeerState.CONNECTED
    ]
    if not others:
        text = _("{peer} is the only reachable member, and it cannot run this command on itself.")
        raise InvalidInput(text.format(peer=peer.name), hint=_("Connect to another node of the pool."))
    return state.queried_node if state.queried_node in others else others[0]


# ---- Validation


def detach_blocker(peer: Peer, state: GlusterState, force: bool = False) -> tuple[str, str]:
    """Return why GlusterFS would refuse to detach the peer and a hint, or ("", "") if it wouldn't."""
    name = peer.name
    bricks = bricks_on(peer, state)
    if len(state.peers) < 2:
        return _("{peer} is the only member of the pool.").format(peer=name), ""
    if n := len(bricks):
        text = ngettext("{peer} still has {n} brick of {volumes}.", "{peer} still has {n} bricks of {volumes}.", n)
        volumes = ", ".join(dict.fromkeys(volume.name for volume, _brick in bricks))
        hint = _(
            "Replace them with bricks on other nodes, or remove them from their volumes. "
            "Forcing does not override this."
        )
        return text.format(peer=name, n=format_count(n), volumes=volumes), hint
    if not force and peer.state is PeerState.DISCONNECTED:
        text = _("{peer} is not connected.").format(peer=name)
        return text, _("Bring it back online first. If it is permanently lost, force its removal.")
    disconnected = [
        known_peer.name
        for known_peer in state.peers
        if known_peer.state is PeerState.DISCONNECTED and known_peer.uuid != peer.uuid
    ]
    if disconnected and not force:
        text = _("A peer can only be removed while all others are connected. Disconnected: {nodes}.")
        return text.format(nodes=", ".join(disconnected)), _("Bring them back online first.")
    return "", ""


def _require_server_quorum(state: GlusterState) -> None:
    """Raise InvalidInput without server quorum, since GlusterFS then refuses peer changes."""
    volume = next((volume for volume in state.volumes if has_server_quorum_enabled(volume)), None)
    if volume is None:
        return
    up = sum(peer.connected for peer in state.peers)
    required = peers_needed_for_quorum(len(state.peers), volume.options)
    if up < required:
        text = _("Server quorum is lost: {up} of {total} peers are connected, and {required} are required.")
        text = text.format(up=up, total=len(state.peers), required=required)
        raise InvalidInput(text, hint=_("Bring nodes back online before changing peers."))


def _validate_repair(node: str, diagnosis: PeerDiagnosis, state: GlusterState) -> Peer:
    peer = _require_member(node, state, _("Repairing a peer requires a login to it. Add it to the profile."))
    if reason := diagnosis.node_errors.get(node):
        raise InvalidInput(_("{node} cannot be inspected.").format(node=node), hint=reason, details=reason)
    if not diagnosis.has_majority:
        text = _("No majority of peers has the same configuration, so the correct one cannot be determined.")
        hint = _("Compare the settings, decide which node is correct, and repair the others manually.")
        raise InvalidInput(text, hint=hint)
    if node in diagnosis.nodes_with_unknown_uuid:
        text = _("glusterd on {node} no longer has the UUID by which the pool knows it.").format(node=node)
        raise InvalidInput(text, hint=_("Rebuild it: nasclustergui node rebuild {node}").format(node=node))
    if node not in diagnosis.rejected_nodes:
        text = _("{node} is not rejected by the majority of the pool.").format(node=node)
        raise InvalidInput(text, hint=_("Refresh to see the current state."))
    # Another release may write the same volume file differently, so the copied configuration would differ again.
    node_version = next((version for version, nodes in diagnosis.nodes_by_version.items() if node in nodes), "")
    other_versions = {
        version for version, nodes in diagnosis.nodes_by_version.items() if version and set(nodes) - {node}
    }
    if node_version and len(major_versions((node_version, *other_versions))) > 1:
        text = _(
            "The nodes run different versions of GlusterFS: {versions}. {node} would be rejected again after a repair."
        )
        raise InvalidInput(
            text.format(versions=format_versions(diagnosis.nodes_by_version), node=node),
            hint=" ".join(upgrade_advice()),
        )
    return peer


# ---- Consequences


def _detach_consequences(name: str, state: GlusterState, force: bool) -> Iterator[Consequence]:
    if force:
        text = _(
            "If the peer comes back, it will still consider itself a pool member. "
            "Stop glusterd on it and clear /var/lib/glusterd."
        )
        yield Consequence(Severity.CRITICAL, _("{peer} is not notified of its removal").format(peer=name), text)
    text = _(
        "These clients keep working, but no longer receive configuration changes. Remount them through another node."
    )
    yield Consequence(Severity.WARN, _("Clients that mounted through {peer} must be remounted").format(peer=name), text)
    yield from _quorum_consequences(state, change=-1)
    yield Consequence(Severity.OK, _("No files are affected, because the node has no bricks"))


def _quorum_consequences(state: GlusterState, change: int) -> Iterator[Consequence]:
    """Describe the server quorum after `change` (+1 or -1) in the number of peers, if any volume uses it."""
    volume = next((volume for volume in state.volumes if has_server_quorum_enabled(volume)), None)
    if volume is None:
        return
    before = len(state.peers)
    after = len(state.peers) + change
    old = peers_needed_for_quorum(before, volume.options)
    required = peers_needed_for_quorum(after, volume.options)
    title = _("Server quorum will require {required} of {n} peers (currently {old} of {before})")
    text = ngettext(
        "The pool then tolerates the loss of {n} peer.",
        "The pool then tolerates the loss of {n} peers.",
        after - required,
    )
    title = title.format(required=required, n=after, old=old, before=before)
    text = text.format(n=format_count(after - required))
    yield Consequence(Severity.INFO if after > required else Severity.WARN, title, text)


def _restart_consequences(
    node: str, bricks: tuple[tuple[Volume, Brick], ...], state: GlusterState
) -> Iterator[Consequence]:
    if affected_volumes := volumes_needing_nodes(state, {node}):
        title = _("Clients may lose access for a few seconds: {volumes}").format(volumes=", ".join(affected_volumes))
        yield Consequence(Severity.CRITICAL, title, _("These volumes need the bricks on {node}.").format(node=node))
    if bricks:
        title = _("The bricks on {node} may stop for a few seconds").format(node=node)
        text = _("Debian's unit stops and starts them together with glusterd. Changes made in between are healed.")
        yield Consequence(Severity.WARN, title, text)
    if migrating := dict.fromkeys(volume.name for volume, _brick in bricks if volume.active_task is not None):
        title = _("File migration on {node} is interrupted").format(node=node)
        yield Consequence(Severity.WARN, title, ", ".join(migrating))
    yield Consequence(Severity.OK, _("GlusterFS accepts changes and reports brick status again"))


def _repair_consequences(
    peer: Peer, diagnosis: PeerDiagnosis, state: GlusterState, affected_volumes: list[str], backup: str
) -> Iterator[Consequence]:
    node = peer.node

    def warn(title: str, text: str, **names: str) -> Consequence:
        return Consequence(Severity.WARN, title.format(node=node, **names), text)

    if affected_volumes:
        title = _("Clients lose access while glusterd is stopped: {volumes}").format(
            volumes=", ".join(affected_volumes)
        )
        yield Consequence(Severity.CRITICAL, title, _("Other bricks of these volumes are offline or not healed."))
    if bricks_on(peer, state):
        text = _("The bricks are restarted at the end. Changes made in between are healed automatically.")
        yield warn(_("The bricks on {node} stop for a few seconds"), text)
    if diagnosis.has_mixed_versions:
        text = _("If the peer is rejected again, upgrade all nodes to the same version first.")
        title = _("The nodes run different versions of GlusterFS: {versions}")
        yield warn(title, text, versions=format_versions(diagnosis.nodes_by_version))
    differing = [volume for volume in diagnosis.volume_differences if node in volume.differing_nodes]
    if discarded := [f"{volume.volume}: {line.key}" for volume in differing for line in volume.settings]:
        yield warn(
            _("Settings that exist only on {node} are lost"),
            ", ".join(discarded[:8]) + (" …" if len(discarded) > 8 else ""),
        )
    if local_volumes := [
        volume.volume for volume in differing if set(volume.missing_on_nodes) >= set(diagnosis.agreeing_nodes)
    ]:
        title = _("Volumes defined only on {node} are discarded: {volumes}")
        yield warn(title, _("Their bricks remain on the disks."), volumes=", ".join(local_volumes))
    if any(volume.snapshot_count for volume in state.volumes):
        text = _(
            "The snapshot records are fetched from the other peers again. This has not been tested with real snapshots."
        )
        yield warn(_("{node} also discards its snapshot records"), text)
    title = _("The peer's configuration already matches the others, so glusterd is only restarted")
    text = ""
    if node in diagnosis.differing_nodes:
        title = _("{node} adopts the configuration of the majority").format(node=node)
        text = _("Matching nodes: {nodes}. A backup of the old configuration is kept in {folder}.")
    yield Consequence(Severity.OK, title, text.format(nodes=", ".join(diagnosis.agreeing_nodes), folder=backup))
