"""Plan to turn TLS on or off. Daemons with and without it cannot connect, so all of them restart together. No I/O."""

from collections.abc import Iterable, Iterator

from nasclustergui.cluster.gluster_tls.consequences import disabling_consequences, enabling_consequences
from nasclustergui.cluster.gluster_tls.read import GlusterTlsFacts
from nasclustergui.cluster.gluster_tls.restart import DAEMONS_TASK, restart_consequences, restart_steps
from nasclustergui.cluster.power.shutdown_plans import order_obstacles
from nasclustergui.cluster.power.steps import all_resources
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.gluster_switches import is_on
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Step, in_parallel
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.local.authority import missing_authority_error
from nasclustergui.session.certificate_steps import backup_reminder, create_authority
from nasclustergui.subsystems.gluster.allow_lists import ALLOW_OPTION
from nasclustergui.subsystems.gluster.client_access import allow_steps, peer_hosts
from nasclustergui.subsystems.gluster.model import GlusterState, PeerState
from nasclustergui.subsystems.gluster.plans.steps import pick_command_node
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.gluster.tls.model import LOOPBACK, TLS_OPTIONS, is_encrypted
from nasclustergui.subsystems.gluster.tls.node_steps import (
    certificate_steps,
    drop_tls_step,
    require_tls_step,
    serves_tls,
)
from nasclustergui.subsystems.gluster.tls.volume_steps import volume_tls_step

_OWN_CERTIFICATE_OPTIONS = ("ssl.own-cert", "ssl.private-key", "ssl.ca-list", "auth.ssl-allow")


@rebuildable_from_fresh_state
def plan_enable_tls(facts: GlusterTlsFacts) -> Plan:
    """Plan what is missing. Certificates alone are replaced without a restart. Raises InvalidInput."""
    power = facts.cluster.power
    pool = _require_pool(facts, enable=True)
    steps = list(_certificate_steps(facts, pool))
    consequences = [] if facts.tls.has_authority else [backup_reminder(power.profile)]
    plain_volumes = [volume.name for volume in pool.volumes if not is_encrypted(volume.options)]
    plain_nodes = [name for name in power.nodes if name not in facts.tls.requiring_nodes]
    title = _("Turn on TLS for GlusterFS")
    if plain_volumes or plain_nodes or facts.unrestarted_nodes or _is_interrupted(facts):
        _require_restartable(facts, pool, changes_volumes=bool(plain_volumes))
        steps += _admission_steps(pool)
        steps += restart_steps(
            power,
            while_unused=[volume_tls_step(name, pick_command_node(pool), enable=True) for name in plain_volumes],
            while_stopped=in_parallel(title, [require_tls_step(name, restarts_glusterd=False) for name in plain_nodes]),
        )
        consequences += (*restart_consequences(power), *enabling_consequences(pool))
    elif steps:
        title = _("Issue new certificates for GlusterFS")
        consequences.append(Consequence(Severity.OK, _("Nothing is restarted")))
    else:
        raise AlreadyInEffect(_("GlusterFS already uses TLS."))
    servers = (name for name, node in power.nodes.items() if DAEMONS_TASK in {*node.running, *node.records})
    plan = _plan(facts, title, steps, consequences, undo_text=_("Turning TLS off interrupts the clients again."))
    return plan.with_postconditions(*map(serves_tls, servers))


@rebuildable_from_fresh_state
def plan_disable_tls(facts: GlusterTlsFacts) -> Plan:
    """Plan to turn TLS off. The certificates stay, since snapshots that were taken with TLS need them."""
    power = facts.cluster.power
    pool = _require_pool(facts, enable=False)
    volumes = [each.name for each in pool.volumes if any(is_on(each.options.get(name, "")) for name in TLS_OPTIONS)]
    if not (volumes or facts.tls.requiring_nodes or _is_interrupted(facts)):
        raise AlreadyInEffect(_("GlusterFS does not use TLS."))
    _require_restartable(facts, pool, changes_volumes=bool(volumes))
    title = _("Turn off TLS for GlusterFS")
    steps = restart_steps(
        power,
        while_unused=[volume_tls_step(name, pick_command_node(pool), enable=False) for name in volumes],
        while_stopped=in_parallel(title, map(drop_tls_step, sorted(facts.tls.requiring_nodes))),
    )
    consequences = (*restart_consequences(power), *disabling_consequences(pool))
    return _plan(facts, title, steps, consequences, undo_text=_("Turning TLS on interrupts the clients again."))


def _plan(
    facts: GlusterTlsFacts, title: str, steps: Iterable[Step], consequences: Iterable[Consequence], *, undo_text: str
) -> Plan:
    return Plan(
        title=title,
        cluster=facts.cluster.power.profile.name,
        steps=tuple(steps),
        consequences=sort_by_severity(consequences),
        undo_text=undo_text,
        cancel_effect_text=_("If you cancel, the volumes may stay unavailable. Run the plan again to finish."),
        locked_resources=all_resources(),
        checks_side_effects=False,
        icon="lock",
    )


def _is_interrupted(facts: GlusterTlsFacts) -> bool:
    return any(node.records for node in facts.cluster.power.nodes.values())


def _require_pool(facts: GlusterTlsFacts, *, enable: bool) -> GlusterState:
    """Return the pool's state. It is empty if an interrupted run has changed the volumes and stopped glusterd."""
    for error in facts.cluster.power.missing.values():
        raise InvalidInput(join_sentences(error), hint=_("All nodes must be online."))
    if pool := facts.cluster.state.fresh_state_of(GLUSTER):
        return pool
    if _is_interrupted(facts) and facts.volume_encryption <= {enable}:
        return GlusterState()
    reason = facts.cluster.state.read_errors.get(GLUSTER.id, "")
    hint = _("Finish the interrupted plan, or start the cluster.") if _is_interrupted(facts) else ""
    raise InvalidInput(_("The pool status is unavailable: {reason}").format(reason=reason), hint=hint)


def _require_restartable(facts: GlusterTlsFacts, pool: GlusterState, *, changes_volumes: bool) -> None:
    for obstacle in (*order_obstacles(facts.cluster), *GLUSTER.shutdown_consequences(pool)):
        if obstacle.severity is Severity.CRITICAL:
            raise InvalidInput(join_sentences(obstacle.title), hint=obstacle.text)
    for peer in pool.peers:
        if not peer.node or (changes_volumes and peer.state is not PeerState.CONNECTED):
            text = _("Peer {peer} is not connected, or not in the profile.").format(peer=peer.name)
            raise InvalidInput(text, hint=_("All nodes must be online."))
    for volume in pool.volumes:
        if volume.thin_arbiter or volume.is_geo_replicated:
            text = _("{volume} uses geo-replication or a thin arbiter, whose other side would have to change too.")
            raise InvalidInput(text.format(volume=volume.name), hint=_("Configure TLS by hand in this pool."))


def _certificate_steps(facts: GlusterTlsFacts, pool: GlusterState) -> Iterator[Step]:
    tls = facts.tls
    is_in_use = tls.requiring_nodes or any(is_encrypted(volume.options) for volume in pool.volumes)
    if not tls.has_authority and (is_in_use or facts.cluster.power.profile.etcd.ca):
        raise missing_authority_error()
    own = [name for volume in pool.volumes for name in _OWN_CERTIFICATE_OPTIONS if name in volume.options]
    if is_in_use:
        own += sorted(name for name in tls.foreign_nodes if not tls.nodes[name].fault)
    if own:
        text = _("GlusterFS has certificates or TLS settings of its own: {names}.").format(names=summarize_names(own))
        raise InvalidInput(text, hint=_("Keep managing TLS by hand, or turn it off and reset these options first."))
    if not tls.has_authority:
        yield create_authority()
    for node in tls.nodes:
        yield from certificate_steps(tls, node)


def _admission_steps(pool: GlusterState) -> Iterator[Step]:
    """With TLS, the pool's internal login no longer admits the nodes, so auth.allow must."""
    for volume in pool.volumes:
        value = volume.options.get(ALLOW_OPTION, "*")
        if is_encrypted(volume.options) or "*" in value.split(","):
            continue
        if "(" in value:
            text = _("auth.allow of {volume} names subdirectories, so the nodes cannot be added to it.")
            raise InvalidInput(text.format(volume=volume.name), hint=_("Configure TLS by hand in this pool."))
        yield from allow_steps(volume.name, pick_command_node(pool), (*peer_hosts(pool), LOOPBACK), value.split(","))
