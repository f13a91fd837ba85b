"""Plans that join a node, manage its heartbeat, or undo a join. No I/O.

A plan contains only the steps that are still missing, so an interrupted join is resumed by checking and planning again.
The node joins the GlusterFS pool and etcd in an order that is safe for both.

The heartbeat is a systemd service on each node that keeps the node's registration alive. A manager is a node
that is also an etcd member. `lifecycle_steps` are what other subsystems add to the join.
"""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from nasclustergui.cluster.membership.join import consul as consul_heartbeat
from nasclustergui.cluster.membership.join import postconditions
from nasclustergui.cluster.membership.join.checks import must_move_etcd_data, must_move_gluster_state
from nasclustergui.cluster.membership.join.client_certificate import ClientCertificate
from nasclustergui.cluster.membership.join.model import JoinCheck, JoinFacts, JoinReport
from nasclustergui.cluster.membership.join.network_checks import (
    names_machine_cannot_resolve,
    nodes_not_resolving_machine,
)
from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import unit_is_active, unit_is_enabled
from nasclustergui.core.profile import NodeRole
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.machines.heartbeat import commands as heartbeat
from nasclustergui.machines.heartbeat.files import bundled_version
from nasclustergui.machines.heartbeat.model import HeartbeatLogin, HeartbeatSettings, HeartbeatStatus
from nasclustergui.machines.joining import prepare
from nasclustergui.machines.postconditions import unit_is_disabled
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_command, unit_step
from nasclustergui.session.node_list.model import NodeEvent
from nasclustergui.session.node_list.steps import record_step
from nasclustergui.session.plan_scope import membership_resource_paths, system_resource_paths
from nasclustergui.session.profile_driver import profile_step
from nasclustergui.subsystems.etcd import registration as etcd_registration
from nasclustergui.subsystems.etcd.access.plans import ACCESS_RESOURCE
from nasclustergui.subsystems.etcd.node_roles.certificates import format_time
from nasclustergui.subsystems.gluster.boot_guard.program import boot_guard_steps
from nasclustergui.subsystems.gluster.client_access import admit_node_steps, revoke_node_steps
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.peers.commands import START_GLUSTERD_SCRIPT
from nasclustergui.subsystems.gluster.peers.model import PeerPreflight, bricks_on
from nasclustergui.subsystems.gluster.peers.plans import PEERS_RESOURCE, plan_detach, plan_probe
from nasclustergui.subsystems.gluster.placement import names_bricks_by_address

GLUSTERD_STATE = "/var/lib/glusterd"


def describe_missing_parts(facts: JoinFacts) -> tuple[str, ...]:
    """Describe what the node still lacks. Return () if it has fully joined."""
    parts = []
    if facts.is_storage_node and facts.gluster_peer is None:
        parts.append(_("not in the pool"))
    elif facts.is_storage_node and facts.glusterd_enabled is False:
        parts.append(_("glusterd not enabled"))
    if facts.store is not None and not facts.is_heartbeat_active:
        parts.append(_("no heartbeat"))
    if facts.needs_etcd_membership:
        parts.append(_("no etcd member"))
    return tuple(parts)


def plan_join(
    report: JoinReport,
    login: HeartbeatLogin,
    cluster: str,
    timestamp: str,
    ca_pem: str = "",
    issued_certificate: ClientCertificate | None = None,
) -> Plan:
    """Plan the steps that are still needed to join the node.

    Args:
        login: The heartbeat's login.
        timestamp: A suffix ("20240131-120000") for the names of directories that are moved aside.
        ca_pem: etcd's CA certificate in PEM format, copied to the node if it is missing.
        issued_certificate: The certificate and key to install at the login's paths.

    Raises:
        InvalidInput: A finding blocks the join, or nothing is missing.
    """
    from nasclustergui.subsystems.gluster.tls.node_steps import new_node_steps  # Slow to import

    facts = report.facts
    if obstacles := report.blocking_findings_with(login):
        first = obstacles[0]
        raise InvalidInput(f"{facts.name}: {first.text}.", field="node", hint=first.hint)
    if facts.lifecycle_error:
        raise InvalidInput(facts.lifecycle_error, field="node")
    for problem in facts.lifecycle_steps.blockers:
        raise InvalidInput(problem.title, hint=problem.text, field="node")
    is_joining = facts.gluster_peer is None
    discovery = consul_heartbeat.discovery_login_steps(facts, login.token)
    steps = (
        *_preparation_steps(facts, timestamp),
        *new_node_steps(facts.gluster_tls, facts.name, loses_settings=must_move_gluster_state(facts)),
        *facts.administrator_keys.steps,
        *facts.ups.steps,
        *_heartbeat_steps(facts, login, ca_pem, issued_certificate),
        *discovery.steps,
        *(admit_node_steps(facts.gluster, facts.source_addresses) if facts.gluster and is_joining else ()),
        *_peer_steps(facts, cluster),
        *facts.guard_steps,
        *facts.lifecycle_steps.steps,
    )
    if not steps and not facts.connections_to_open:
        hint = _("The next step is to promote it to a manager.") if describe_missing_parts(facts) else ""
        text = _("{node} has already joined the cluster.").format(node=facts.name)
        raise AlreadyInEffect(text, field="node", hint=hint)
    # The node list comes first, since a resumed join could not tell that this step is missing.
    steps = (*facts.node_list_steps, *facts.firewall_changes.steps(facts.connections_to_open), *steps)
    return Plan(
        title=_("Join {node} to the cluster").format(node=facts.name),
        cluster=cluster,
        steps=steps,
        consequences=tuple(
            sorted(
                (
                    *_join_consequences(report),
                    *discovery.consequences,
                    *facts.ups.consequences,
                    *facts.administrator_keys.consequences,
                    *_certificate_consequences(facts, issued_certificate),
                ),
                key=lambda consequence: -consequence.severity,
            )
        ),
        undo_text=_(
            "Use “Undo join…” in the node's menu, as long as it has no bricks. "
            "Renamed directories are not renamed back."
        ),
        locked_resources=(*membership_resource_paths(facts.name, steps), PEERS_RESOURCE, ACCESS_RESOURCE),
        estimated_seconds=10.0 + 2.0 * len(steps),
        cancel_effect_text=_(
            "If you cancel, the current step is rolled back and earlier steps are kept. The join can be resumed."
        ),
        icon="plus",
    ).with_postconditions(*facts.ups.postconditions)


def _preparation_steps(facts: JoinFacts, timestamp: str) -> Iterator[Step]:
    if unresolved := names_machine_cannot_resolve(facts):
        title = _("Add the other nodes to /etc/hosts on {node}").format(node=facts.name)
        yield _add_hosts_step(facts.name, title, unresolved, _("Undo: remove the lines"))
    for node in nodes_not_resolving_machine(facts):
        title = _("Add {node} to /etc/hosts on {other}").format(other=node, node=facts.name)
        yield _add_hosts_step(node, title, {facts.name: facts.address}, _("Undo: remove the line"))
    machine = facts.machine
    if machine is not None and must_move_etcd_data(facts):
        data_dir = machine.etcd_data_dir
        backup_path = f"{data_dir.rstrip('/')}.before-join-{timestamp}"
        title = _("Move the old etcd data aside")
        undo = prepare.restore_etcd_command(data_dir, backup_path, machine.is_unit_active("etcd"))
        step = node_step(
            node=facts.name,
            title=title,
            command=prepare.move_etcd_data_command(data_dir, backup_path),
            undo_text=_("Undo: rename it back"),
            undo=undo,
            risk=Risk.CAUTION,
        )
        yield step.with_postconditions(
            postconditions.etcd_data_is_moved(data_dir, backup_path),
            after_undo=[postconditions.is_renamed_back(data_dir, backup_path)],
        )
    yield from _glusterd_steps(facts, timestamp)
    if facts.is_storage_node and facts.gluster_peer is None:
        yield from boot_guard_steps(facts.name, can_undo=True)


def _add_hosts_step(node: str, title: str, addresses: Mapping[str, str], undo_text: str) -> Step:
    step = node_step(
        node,
        title,
        command=prepare.add_hosts_command(addresses),
        undo_text=undo_text,
        undo=prepare.remove_hosts_command(addresses),
    )
    dropped = postconditions.names_are_removed(node, addresses)
    return step.with_postconditions(postconditions.names_resolve(node, addresses), after_undo=[dropped])


def _glusterd_steps(facts: JoinFacts, timestamp: str) -> Iterator[Step]:
    """Yield the steps that leave glusterd running and enabled, with a UUID of its own."""
    if not facts.is_storage_node or facts.machine is None:
        return
    disabled = unit_is_disabled("glusterd")
    if must_move_gluster_state(facts):
        backup_path = f"{GLUSTERD_STATE}.before-join-{timestamp}"
        title = _("Move the old glusterd state aside")
        undo = prepare.restore_gluster_command(backup_path)
        step = node_step(
            node=facts.name,
            title=title,
            command=prepare.move_gluster_state_command(backup_path),
            undo_text=_("Undo: rename it back"),
            undo=undo,
            risk=Risk.CAUTION,
        )
        is_back = postconditions.is_renamed_back(GLUSTERD_STATE, backup_path)
        yield step.with_postconditions(
            postconditions.glusterd_is_reset(backup_path), unit_is_active("glusterd"), after_undo=[is_back]
        )
    elif not facts.machine.is_unit_active("glusterd"):
        start = shell("systemctl enable glusterd || exit 1\n" + START_GLUSTERD_SCRIPT, timeout=60.0)
        was_enabled = facts.glusterd_enabled is True
        stop = unit_command(UnitVerb.STOP if was_enabled else UnitVerb.DISABLE_NOW, "glusterd")
        step = node_step(
            node=facts.name, title=_("Start glusterd"), command=start, undo_text=_("Undo: stop it"), undo=stop
        )
        yield step.with_postconditions(
            unit_is_active("glusterd"), unit_is_enabled("glusterd"), after_undo=[] if was_enabled else [disabled]
        )
        return
    if facts.glusterd_enabled is False:
        title = _("Enable glusterd at boot")
        yield unit_step(
            facts.name, title, UnitVerb.ENABLE, "glusterd", undo=UnitVerb.DISABLE, undo_text=_("Undo: disable it")
        )


def node_step(
    node: str, title: str, command: Command, undo_text: str, undo: Command | None = None, risk: Risk = Risk.SAFE
) -> Step:
    return Step(
        title=title, node=node, command=command, driver="nodes", risk=risk, undo_text=undo_text, undo_command=undo
    )


def heartbeat_settings(facts: JoinFacts, login: HeartbeatLogin) -> HeartbeatSettings:
    """Return the heartbeat's settings. A future manager registers as a worker until it is an etcd member."""
    role = NodeRole.WORKER if facts.needs_etcd_membership else facts.role
    return HeartbeatSettings(name=facts.name, ip=facts.address, role=role, endpoints=facts.etcd_endpoints, login=login)


def _heartbeat_steps(
    facts: JoinFacts, login: HeartbeatLogin, ca_pem: str, issued_certificate: ClientCertificate | None
) -> tuple[Step, ...]:
    if facts.store is None:
        return ()
    installed = facts.heartbeat or HeartbeatStatus()
    if (
        facts.is_heartbeat_active
        and (installed.files_up_to_date or installed.is_newer_than_bundled)
        and _is_configured(facts, installed, login)
        and issued_certificate is None
    ):
        return ()
    return _install_steps(facts, login, ca_pem, issued_certificate)


def _install_steps(
    facts: JoinFacts, login: HeartbeatLogin, ca_pem: str, issued_certificate: ClientCertificate | None
) -> tuple[Step, ...]:
    if facts.consul_store_facts:
        return consul_heartbeat.install_steps(facts, facts.consul_store_facts, login.token)
    install = heartbeat.install_steps(
        facts.name,
        heartbeat_settings(facts, login),
        facts.heartbeat or HeartbeatStatus(),
        ca_pem if facts.needs_ca_certificate else "",
    )
    return (*etcd_user_steps(facts, login), *_certificate_steps(facts.name, login, issued_certificate), *install)


def _certificate_steps(
    node: str, login: HeartbeatLogin, issued_certificate: ClientCertificate | None
) -> Iterator[Step]:
    if issued_certificate is None:
        return
    title = _("Install the etcd client certificate")
    yield heartbeat.file_step(node, title, login.cert, issued_certificate.certificate)
    title = _("Install the private key, readable by root only")
    step = heartbeat.file_step(node, title, login.key, issued_certificate.key, mode="600", show_content=False)
    step = replace(step, command=replace(step.command, include_in_recording=False))
    yield step.with_postconditions(postconditions.file_is_private(login.key))


def _certificate_consequences(facts: JoinFacts, issued_certificate: ClientCertificate | None) -> Iterator[Consequence]:
    if issued_certificate is not None:
        title = _("A certificate for {host} is issued on this workstation with the CA key").format(host=facts.name)
        yield Consequence(
            Severity.INFO, title, _("It is valid until {time}.").format(time=format_time(issued_certificate.expires_at))
        )


def etcd_user_steps(facts: JoinFacts, login: HeartbeatLogin) -> tuple[Step, ...]:
    """Return the steps that create the login's etcd user, if it is this heartbeat's dedicated user."""
    if (
        facts.etcd_users_and_roles is None
        or login.password is None
        or login.user != etcd_registration.heartbeat_user(facts.name)
    ):
        return ()
    return etcd_registration.create_user_steps(facts.name, login.password, facts.etcd_users_and_roles)


def _is_configured(facts: JoinFacts, installed: HeartbeatStatus, login: HeartbeatLogin) -> bool:
    if facts.consul_store_facts:
        return login.token is None and installed.settings == consul_heartbeat.desired_settings(
            facts, facts.consul_store_facts
        )
    return has_same_settings(installed, heartbeat_settings(facts, login))


def has_same_settings(installed: HeartbeatStatus, desired: HeartbeatSettings) -> bool:
    """Return whether the node already has these settings. A newly supplied password counts as a change."""
    return dict(installed.settings) == heartbeat.settings_values(desired) and desired.login.password is None


def _peer_steps(facts: JoinFacts, cluster: str) -> tuple[Step, ...]:
    if not facts.is_storage_node or facts.gluster_peer is not None or facts.gluster is None:
        return ()
    uuid = facts.glusterd_config.uuid if facts.glusterd_config else ""
    pool = replace(
        facts.gluster, queried_node=facts.gluster.queried_node if facts.gluster.queried_node != facts.name else ""
    )
    preflight = PeerPreflight(host=_peer_host(facts, pool), node=facts.name, findings=(), uuid=uuid)
    return plan_probe(preflight, pool, cluster).steps


def _peer_host(facts: JoinFacts, pool: GlusterState) -> str:
    """Return the name under which the machine joins the pool, and which its bricks get.

    If the other bricks are named by their nodes' addresses, clients may not resolve any host name.
    """
    brick_hosts = {brick.host for volume in pool.volumes for brick in volume.bricks}
    uses_node_addresses = names_bricks_by_address(pool) and not brick_hosts.isdisjoint(facts.node_addresses.values())
    return facts.address if uses_node_addresses and facts.address else facts.name


def _join_consequences(report: JoinReport) -> Iterator[Consequence]:
    facts = report.facts
    for finding in report.findings:
        # An informational etcd finding only asks for the login, which has been supplied by now.
        is_settled = finding.check is JoinCheck.CLUSTER_STORE and finding.severity is Severity.INFO
        if (finding.severity is Severity.WARN or finding.planned_fix) and not is_settled:
            yield Consequence(finding.severity, finding.text, finding.planned_fix or finding.hint)
    yield from facts.firewall_changes.consequences
    yield from facts.lifecycle_steps.consequences
    if facts.node_errors:
        title = _("Not checked: {nodes}").format(nodes=", ".join(facts.node_errors))
        text = _(
            "These nodes learn about the new node when they are back online. "
            "It is unknown whether they can resolve its name."
        )
        yield Consequence(Severity.WARN, title, text)
    if facts.needs_etcd_membership:
        text = _(
            "Until it is promoted, the node registers as a worker. "
            "Promotion is a separate plan because it changes the etcd quorum."
        )
        yield Consequence(Severity.INFO, _("Use “Promote to manager…” afterwards to make it a manager"), text)
    joins_pool = facts.is_storage_node and facts.gluster_peer is None
    title = _("Its disks become available for bricks") if joins_pool else _("No service is interrupted")
    yield Consequence(Severity.OK, title, _("Existing volumes are unchanged.") if facts.has_gluster else "")


def needs_heartbeat_login(facts: JoinFacts) -> bool:
    """Return whether the heartbeat still has to be set up and therefore needs a login."""
    return facts.store is not None and facts.machine is not None and not facts.is_heartbeat_active


def heartbeat_blocked_reason(facts: JoinFacts) -> str:
    """Return why the node cannot run a heartbeat, or ""."""
    if facts.store is None:
        return _("The cluster's profile has neither etcd nor Consul.")
    if facts.consul_store_facts:
        if obstacle := consul_heartbeat.find_obstacle(facts.consul_store_facts):
            return join_sentences(f"{obstacle.text}.", obstacle.hint)
    elif facts.etcd is None or not facts.etcd.has_leader:
        return _("etcd is unavailable: {reason}").format(reason=facts.etcd_error or _("it has no leader"))
    elif facts.machine is not None and not facts.machine.versions.get("etcdctl"):
        return _("etcdctl is not installed on {node}. Install the etcd-client package.").format(node=facts.name)
    if not facts.address:
        return _("The address of {node} is unknown.").format(node=facts.name)
    if facts.heartbeat is not None and facts.heartbeat.is_newer_than_bundled:
        text = _("The heartbeat on {node} is newer ({installed}) than the one in this application ({bundled}).")
        return text.format(
            node=facts.name, installed=facts.heartbeat.version, bundled=bundled_version(facts.heartbeat.store)
        )
    return ""


def plan_heartbeat(
    facts: JoinFacts,
    login: HeartbeatLogin,
    cluster: str,
    ca_pem: str = "",
    issued_certificate: ClientCertificate | None = None,
) -> Plan:
    """Plan to install the heartbeat or update its script, unit and settings.

    Raises InvalidInput if it is up to date.
    """
    if reason := heartbeat_blocked_reason(facts):
        raise InvalidInput(reason, field="node")
    installed = facts.heartbeat or HeartbeatStatus()
    discovery = consul_heartbeat.discovery_login_steps(facts, login.token)
    steps = (*_heartbeat_steps(facts, login, ca_pem, issued_certificate), *discovery.steps)
    if not steps:
        hint = join_sentences(*(f"{warning.title}. {warning.text}" for warning in discovery.consequences))
        raise AlreadyInEffect(
            _("The heartbeat on {node} is running and up to date.").format(node=facts.name), field="node", hint=hint
        )
    title = _("Update the heartbeat on {node}") if installed.installed else _("Install the heartbeat on {node}")
    return Plan(
        title=title.format(node=facts.name),
        cluster=cluster,
        steps=steps,
        consequences=(
            *discovery.consequences,
            *_certificate_consequences(facts, issued_certificate),
            *_heartbeat_consequences(facts, installed, login),
        ),
        undo_text=_("Remove it with “Heartbeat service…” in the node's menu."),
        locked_resources=(*system_resource_paths(facts.name, ()), ACCESS_RESOURCE),
        estimated_seconds=8.0,
        cancel_effect_text=_("If you cancel, the current step is rolled back and earlier steps are kept."),
        icon="heart-pulse",
    )


def _heartbeat_consequences(
    facts: JoinFacts, installed: HeartbeatStatus, login: HeartbeatLogin
) -> Iterator[Consequence]:
    store = (facts.store or installed.store).label
    if facts.registration is not None and not installed.running:
        title = _("{name} is already registered in {store} by something else").format(name=facts.name, store=store)
        text = _(
            "The heartbeat and the service that registered the node would overwrite each other's keys. "
            "Stop that service."
        )
        yield Consequence(Severity.WARN, title, text)
    if installed.running and installed.store is not facts.store:
        title = _("The node no longer registers in {store}").format(store=installed.store.label)
        yield Consequence(Severity.INFO, title, _("If the node runs a scaling engine, reinstall the engine next."))
    elif installed.running:
        title = _("The node briefly disappears from {store}").format(store=store)
        yield Consequence(Severity.INFO, title, _("Its keys reappear within seconds."))
    if facts.consul_store_facts:
        text = "" if login.token else consul_heartbeat.token_note(facts, facts.consul_store_facts)
    else:
        text = _(
            "The heartbeat is a short, commented shell script that calls etcdctl. "
            "systemd runs it, and it can be removed."
        )
    title = _("{node} keeps its own registration in {store} alive").format(node=facts.name, store=store)
    yield Consequence(Severity.OK, title, text)


def heartbeat_removal_steps(facts: JoinFacts) -> tuple[Step, ...]:
    """Return the steps that stop the heartbeat and delete its files and its dedicated user or token."""
    has_own_user = facts.heartbeat is not None and facts.heartbeat.settings.get(
        "ETCDCTL_USER"
    ) == etcd_registration.heartbeat_user(facts.name)
    # `etcd_users_and_roles` is the pair (user names, role names)
    user_exists = (
        facts.etcd_users_and_roles is not None
        and etcd_registration.heartbeat_user(facts.name) in facts.etcd_users_and_roles[0]
    )
    stop, delete_files = heartbeat.removal_steps(facts.name, facts.store or StoreKind.ETCD)
    return (
        stop,
        *consul_heartbeat.login_removal_steps(facts),
        delete_files,  # also removes the settings' folder, which is empty by now
        *((etcd_registration.delete_user_step(facts.name),) if has_own_user and user_exists else ()),
    )


def plan_remove_heartbeat(facts: JoinFacts, cluster: str) -> Plan:
    """Plan to stop the heartbeat and delete its files. Raises InvalidInput if it is not installed."""
    installed = facts.heartbeat or HeartbeatStatus()
    if installed.version is None and not installed.settings:
        raise AlreadyInEffect(_("{node} has no heartbeat service.").format(node=facts.name), field="node")
    text = _("Anything that reads {store} will consider the node offline. Volumes and clients are unaffected.")
    text = text.format(store=installed.store.label)
    undo = _("Install it again. You will have to re-enter the etcd password.")
    if facts.consul:
        text = join_sentences(text, _("Its scaling engine and service discovery lose their Consul login too."))
    if facts.consul_store_facts:
        undo = _("Install it again.")
    return Plan(
        title=_("Remove the heartbeat from {node}").format(node=facts.name),
        cluster=cluster,
        steps=heartbeat_removal_steps(facts),
        consequences=(
            Consequence(Severity.WARN, _("{node} is no longer registered").format(node=facts.name), text),
            *consul_heartbeat.unrevoked_token_warnings(facts),
        ),
        undo_text=undo,
        locked_resources=(*system_resource_paths(facts.name, ()), ACCESS_RESOURCE),
        estimated_seconds=5.0,
        cancel_effect_text=_("If you cancel, the current step is rolled back."),
        icon="trash-2",
    )


def plan_undo_join(facts: JoinFacts, cluster: str) -> Plan:
    """Plan to undo a join: remove the heartbeat, the peer, the /etc/hosts entries and finally the profile entry.

    Raises InvalidInput if the node hosts bricks or is an etcd member, or if that is unknown.
    """
    if facts.is_storage_node and facts.gluster_error:
        raise InvalidInput(
            _("The pool status is unavailable: {reason}").format(reason=facts.gluster_error), field="node"
        )
    if facts.etcd_error:
        raise InvalidInput(_("etcd is unavailable: {reason}").format(reason=facts.etcd_error), field="node")
    bricks = bricks_on(facts.gluster_peer, facts.gluster) if facts.gluster_peer and facts.gluster else ()
    if bricks:
        text = ngettext("{node} has {n} brick.", "{node} has {n} bricks.", len(bricks))
        hint = _("Drain and remove the node instead.")
        raise InvalidInput(text.format(node=facts.name, n=len(bricks)), field="node", hint=hint)
    if facts.etcd_member is not None:
        text = _("{node} is an etcd member.").format(node=facts.name)
        raise InvalidInput(text, field="node", hint=_("Demote it to a worker first."))
    if facts.consul is not None and facts.consul.profile.nodes == (facts.name,):
        text = _("{node} is the only Consul agent in the profile.").format(node=facts.name)
        raise InvalidInput(text, field="node", hint=_("Add another one in the cluster settings first."))
    steps = tuple(_undo_join_steps(facts, cluster))
    text = _("Directories that the join renamed are not renamed back.")
    unchanged = Consequence(Severity.INFO, _("The machine is otherwise unchanged"), text)
    return Plan(
        title=_("Undo the join of {node}").format(node=facts.name),
        cluster=cluster,
        steps=steps,
        consequences=(
            *consul_heartbeat.unrevoked_token_warnings(facts),
            Consequence(Severity.OK, _("No files are affected, because the node has no bricks")),
            unchanged,
        ),
        undo_text=_("Join it again."),
        confirmation_name=facts.name,
        locked_resources=(*membership_resource_paths(facts.name, steps), PEERS_RESOURCE, ACCESS_RESOURCE),
        estimated_seconds=4.0 * len(steps),
        cancel_effect_text=_("If you cancel, the current step is rolled back and earlier steps are kept."),
        icon="undo-2",
    )


def _undo_join_steps(facts: JoinFacts, cluster: str) -> Iterator[Step]:
    if facts.heartbeat is not None and (facts.heartbeat.version is not None or facts.heartbeat.settings):
        yield from heartbeat_removal_steps(facts)
    if facts.gluster is not None:
        yield from revoke_node_steps(facts.gluster, facts.names_and_addresses)
    if facts.gluster_peer is not None and facts.gluster is not None:
        yield from plan_detach(facts.gluster_peer, facts.gluster, cluster).steps
    for node in (facts.name, *facts.other_machines):
        is_leaving_node = node == facts.name
        machine = facts.machine if is_leaving_node else facts.other_machines[node]
        added_names = [
            name for name in (machine.added_host_names if machine else ()) if is_leaving_node or name == facts.name
        ]
        if added_names:
            title = _("Remove {node} from /etc/hosts on {other}").format(other=node, node=facts.name)
            title = _("Remove the /etc/hosts entries that the join added") if is_leaving_node else title
            step = node_step(node, title, prepare.remove_hosts_command(added_names), _("Undo: join it again"))
            yield step.with_postconditions(postconditions.names_are_removed(node, added_names))
    if facts.other_machines:
        yield record_step(NodeEvent.REMOVED, facts.name)
    title = _("Remove {node} from the profile").format(node=facts.name)
    yield profile_step(title, "node", "remove", facts.name, undo_text=_("Undo: add it again"))
