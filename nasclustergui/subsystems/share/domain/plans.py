"""Plan to join or leave a domain, or to update its DNS. No I/O."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Step, in_parallel, sharing_earlier_undo
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.packages import install_step, lacks_apt, missing_apt_error
from nasclustergui.subsystems.share.config import domain as settings
from nasclustergui.subsystems.share.domain import steps, validation
from nasclustergui.subsystems.share.domain.consequences import join_consequences, leave_consequences
from nasclustergui.subsystems.share.domain.dns_renewal import dns_renewal_removal_step, dns_renewal_steps
from nasclustergui.subsystems.share.domain.faults import require_usable_domain
from nasclustergui.subsystems.share.domain.volume_names import name_removal_steps, name_update_steps
from nasclustergui.subsystems.share.guards import require_admin_node, require_all_members, unreadable_members_text
from nasclustergui.subsystems.share.model.domain import (
    DOMAIN_PACKAGES,
    ComputerAccount,
    DomainFacts,
    DomainJoinSpec,
    DomainLogin,
)
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.samba.ctdb_health import wait_until_healthy_step


@rebuildable_from_fresh_state
def plan_join_domain(state: ShareState, facts: DomainFacts, spec: DomainJoinSpec, cluster: str) -> Plan:
    """Plan the join, or complete or renew one. No node is changed before the domain has accepted the cluster."""
    account = require_joinable(state, facts, reuses_account=spec.reuses_account)
    validation.check_login(spec.login)
    nodes = state.clustered_nodes
    if member := next((node for node in nodes if node.domain), None):
        settings.require_same_range(spec.id_range, settings.domain_id_option(member, "range"))
        parameters = settings.copied_settings(member)
        spec = replace(spec, reuses_account=True)
    else:
        parameters = settings.new_settings(account, nodes, spec.id_range)
    admin_node = require_admin_node(state).name
    addresses = _floating_addresses(state)
    foreign = [address for address in facts.lookups[admin_node].host_addresses if address not in addresses]
    if foreign and addresses and spec.updates_dns and not spec.reuses_account:
        text = _("{name} already resolves to {addresses}.").format(name=account.dns_name, addresses=", ".join(foreign))
        raise InvalidInput(text, hint=_("Delete these records, or join without the DNS update."))
    return Plan(
        title=_("Join the domain {domain}").format(domain=account.realm),
        cluster=cluster,
        steps=(
            steps.login_step(admin_node, account, spec.login, account_may_exist=spec.reuses_account),
            *steps.account_steps(admin_node, account, spec, addresses),
            *in_parallel(_("Prepare the nodes"), _install_steps(facts)),
            *(step for node in nodes for step in _member_steps(node, parameters)),
            *_health_steps(state),
            *dns_renewal_steps(node.name for node in nodes if spec.updates_dns and addresses),
        ),
        consequences=tuple(join_consequences(state, account, spec, parameters)),
        undo_text=_("Leave the domain."),
        cancel_effect_text=_("If you cancel, Samba's earlier configuration is restored. Packages stay."),
        locked_resources=_locked_resources(nodes),
        icon="link",
        rollback_on_failure=True,
    )


def require_joinable(state: ShareState, facts: DomainFacts, *, reuses_account: bool) -> ComputerAccount:
    """Check all that needs no password, and return the cluster's identity in the domain."""
    nodes = _require_readable_nodes(state)
    members = [node for node in nodes if node.domain]
    for member in members:
        if member.domain.upper() != facts.realm:
            raise NameTaken(_already_joined_text(member.domain), hint=_("Leave that domain first."))
    if not reuses_account and all(node.domain and not node.is_winbind_stopped for node in nodes):
        hint = _("To repair the trust, join with the existing account (--reuse-account).")
        raise AlreadyInEffect(_already_joined_text(facts.realm), hint=hint)
    if members and (obstacle := settings.copy_obstacle(members[0])):
        raise InvalidInput(obstacle)
    if not members and not all(node.smbd_running for node in nodes):
        raise InvalidInput(_("CTDB and the shares must be running on all share nodes."))
    if len({settings.netbios_name(node) for node in nodes}) > 1:
        raise InvalidInput(_("All nodes must have the same “netbios name”."))
    if unsupported := [name for name, packages in facts.packages.items() if lacks_apt(packages)]:
        raise missing_apt_error(unsupported, hint="")
    require_usable_domain(facts.lookups)
    controller = facts.lookups[nodes[0].name].best_controller
    assert controller is not None
    account = ComputerAccount(settings.netbios_name(nodes[0]), facts.realm, controller.workgroup.upper())
    validation.check_account(account)
    return account


def _already_joined_text(domain: str) -> str:
    return _("The cluster is already a member of {domain}.").format(domain=domain)


def _install_steps(facts: DomainFacts) -> Iterator[Step]:
    for node, packages in facts.packages.items():
        if missing := packages.missing(DOMAIN_PACKAGES):
            yield install_step(node, missing)


def _member_steps(node: ShareNode, parameters: Mapping[str, str]) -> Iterator[Step]:
    """The undo of the first step reverses the others too, even a failed one."""
    restart = steps.restart_step(node.name)
    if not node.domain:
        undo = steps.standalone_step(node.name, keep_winbind=not node.is_winbind_stopped)
        yield steps.undone_by(steps.configure_step(node.name, parameters), undo)
        restart = sharing_earlier_undo(restart)
    yield restart
    yield steps.trust_step(node.name, parameters)
    yield from steps.kerberos_id_steps(node.name, parameters)


@rebuildable_from_fresh_state
def plan_leave_domain(state: ShareState, facts: DomainFacts, login: DomainLogin | None, cluster: str) -> Plan:
    """Plan to leave. Without a login, the domain is not contacted and keeps the computer account."""
    members = require_clustered_members(state)
    first = members[0].name
    account = settings.computer_account(members[0])
    domain_steps = [
        step
        for volume in state.failover_volumes
        for step in name_removal_steps(state, volume, contacts_domain=login is not None)
    ]
    if login:
        lookup = facts.lookups[first]
        require_usable_domain({first: lookup})
        validation.check_login(login)
        domain_steps = [
            steps.login_step(first, account, login, account_may_exist=True),
            *domain_steps,
            steps.delete_account_step(first, account, login, lookup.host_addresses),
        ]
    return Plan(
        title=_("Leave the domain {domain}").format(domain=account.realm),
        cluster=cluster,
        steps=(
            *domain_steps,
            *(dns_renewal_removal_step(node.name) for node in members),
            *(steps.standalone_step(node.name) for node in members),
            *_health_steps(state),
        ),
        consequences=tuple(leave_consequences(state, account, keeps_account=login is None)),
        undo_text=_("Join the domain again with the same ID mapping."),
        cancel_effect_text=_("Completed steps are kept. To continue, leave again and keep the computer account."),
        confirmation_name=account.realm,
        locked_resources=_locked_resources(members),
        icon="unplug",
    )


def require_clustered_members(state: ShareState) -> list[ShareNode]:
    members = [node for node in _require_readable_nodes(state) if settings.is_active_directory_member(node)]
    if not members:
        raise AlreadyInEffect(validation.not_a_member_text())
    return members


@rebuildable_from_fresh_state
def plan_update_dns(state: ShareState, cluster: str) -> Plan:
    member = validation.require_domain_member(replace(state, nodes=require_all_members(state)))
    account = settings.computer_account(member)
    addresses = _floating_addresses(state)
    if not addresses:
        raise InvalidInput(_("CTDB reports no floating addresses."))
    volumes = state.failover_volumes.values()
    title = _("{name} then resolves only to {addresses}").format(name=account.dns_name, addresses=", ".join(addresses))
    return Plan(
        title=_("Update the domain's DNS"),
        cluster=cluster,
        steps=(
            steps.dns_step(member.name, account, addresses),
            *(step for volume in volumes for step in name_update_steps(state, volume.name, volume.address)),
            *dns_renewal_steps(node.name for node in state.clustered_nodes),
        ),
        consequences=(Consequence(Severity.INFO, title),),
        undo_text=_("Change the records on the DNS server."),
        locked_resources=("share/addresses",),
        icon="globe",
    )


def _require_readable_nodes(state: ShareState) -> tuple[ShareNode, ...]:
    nodes = require_all_members(state)
    if unreadable := [node.name for node in nodes if node.config_error]:
        raise InvalidInput(unreadable_members_text(unreadable))
    return nodes


def _floating_addresses(state: ShareState) -> list[str]:
    return sorted(state.general_addresses)


def _health_steps(state: ShareState) -> tuple[Step, ...]:
    """CTDB may have noticed the restart. Wait for the nodes that were healthy before."""
    assert state.ctdb is not None
    waits = (wait_until_healthy_step(member.node) for member in state.ctdb.members if member.is_ok)
    return in_parallel(_("Wait until CTDB is healthy"), waits)


def _locked_resources(nodes: Sequence[ShareNode]) -> tuple[str, ...]:
    return ("share", *(f"node/{node.name}/system" for node in nodes))
