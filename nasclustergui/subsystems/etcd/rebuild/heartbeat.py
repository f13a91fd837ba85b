"""The steps that register the machine in etcd, and forget a node that it replaces. No I/O."""

import secrets
from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.core.profile import NodeRole
from nasclustergui.core.profile_nodes import require_node
from nasclustergui.core.store_kind import StoreKind, cluster_store_kind
from nasclustergui.machines.heartbeat.commands import install_steps
from nasclustergui.machines.heartbeat.files import CA_PATH
from nasclustergui.machines.heartbeat.model import HeartbeatLogin, HeartbeatSettings
from nasclustergui.subsystems.etcd.bootstrap.model import WORKER_FILES
from nasclustergui.subsystems.etcd.node_roles.steps import set_heartbeat_endpoints
from nasclustergui.subsystems.etcd.rebuild.member import certificate_steps, member_tls_files
from nasclustergui.subsystems.etcd.rebuild.model import EtcdRebuildFacts
from nasclustergui.subsystems.etcd.registration import create_user_steps, delete_user_step, heartbeat_user


def heartbeat_steps(facts: EtcdRebuildFacts) -> Iterator[Step]:
    """Yield what is missing. Raises InvalidInput."""
    if cluster_store_kind(facts.profile) is not StoreKind.ETCD:
        return
    uses_heartbeats = facts.state.registrations or any(status.installed for status in facts.heartbeats.values())
    if uses_heartbeats and not facts.is_registered:
        yield from _installation_steps(facts)
    if not facts.target.is_replacement:
        return
    for node in facts.target.survivor_names:
        if any(map(facts.is_obsolete_url, facts.heartbeats[node].endpoints)):
            yield set_heartbeat_endpoints(node, _endpoints(facts))
    former = facts.target.former.name
    if facts.users_and_roles and heartbeat_user(former) in facts.users_and_roles[0]:
        yield delete_user_step(former)


def _endpoints(facts: EtcdRebuildFacts) -> tuple[str, ...]:
    others = (url for member in facts.other_members for url in member.client_urls[:1])
    return tuple(sorted((*others, *facts.own_client_urls)))


def _installation_steps(facts: EtcdRebuildFacts) -> Iterator[Step]:
    node = facts.node
    login = HeartbeatLogin(ca=CA_PATH if facts.ca_pem else "")
    if facts.profile.etcd.cert:
        files = next(iter(member_tls_files(facts.settings)), WORKER_FILES)
        if files == WORKER_FILES:
            yield from certificate_steps(facts, files, owner="root")
        login = HeartbeatLogin(files.ca, files.cert, files.key)
    if _needs_own_user(facts):
        if facts.users_and_roles is None:
            text = _("The heartbeat of {node} needs an etcd user, which only etcd's root role may create.")
            raise InvalidInput(text.format(node=node), hint=_("Use a profile whose etcd login has that role."))
        password = Secret(secrets.token_urlsafe(24))
        yield from create_user_steps(node, password, facts.users_and_roles)
        login = replace(login, user=heartbeat_user(node), password=password)
    role = require_node(facts.profile, facts.target.former.name).role
    role = NodeRole.MANAGER.value if facts.settings else role or NodeRole.WORKER.value
    settings = HeartbeatSettings(node, facts.target.machine.address, role, _endpoints(facts), login)
    yield from install_steps(node, settings, facts.heartbeats[node], ca="" if login.cert else facts.ca_pem)


def _needs_own_user(facts: EtcdRebuildFacts) -> bool:
    """Return whether a certificate is not enough. With authentication, it logs in as the user with the node's name."""
    if any(status.login.user for status in facts.heartbeats.values()):
        return True
    if facts.users_and_roles is None:
        return facts.target.is_replacement or not facts.profile.etcd.cert
    users, _roles = facts.users_and_roles
    return "root" in users and not (facts.profile.etcd.cert and facts.node in users)
