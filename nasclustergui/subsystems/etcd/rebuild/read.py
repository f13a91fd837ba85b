"""Read etcd and the machine for a rebuild or a replacement."""

from dataclasses import astuple, replace
from functools import partial

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.plan import Consequence
from nasclustergui.core.profile import NodeRole
from nasclustergui.local.authority import StoredAuthority
from nasclustergui.local.files import read_pem_file
from nasclustergui.machines.heartbeat.commands import read_heartbeat
from nasclustergui.machines.scripts import shell
from nasclustergui.remote.node import Node, run_checked
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.rebuild import RebuildStage, RebuildSteps, RebuildTarget
from nasclustergui.subsystems.etcd.bootstrap.model import WORKER_FILES, required_packages
from nasclustergui.subsystems.etcd.model import root_only_info_text
from nasclustergui.subsystems.etcd.node_roles import probe
from nasclustergui.subsystems.etcd.node_roles.firewall import etcd_service_nodes
from nasclustergui.subsystems.etcd.node_roles.model import CertificateFiles, EtcdInstallation
from nasclustergui.subsystems.etcd.node_roles.settings import (
    EtcdSettings,
    ca_files,
    choose_listen_host,
    derive_settings,
    hosts_of,
    jwt_and_crl_files,
)
from nasclustergui.subsystems.etcd.rebuild.heartbeat import heartbeat_steps
from nasclustergui.subsystems.etcd.rebuild.member import member_steps, member_tls_files
from nasclustergui.subsystems.etcd.rebuild.model import EtcdRebuildFacts
from nasclustergui.subsystems.etcd.registration import read_users_and_roles
from nasclustergui.subsystems.etcd.store import EtcdHandle

_LIST_EXISTING = 'for file do [ ! -s "$file" ] || echo "$file"; done'
# A registration outlives the former system by its lease.
_IS_AFTER_INSTALLATION = (
    '! sent=$(date -d "$1" +%s || date -d "@$1" +%s) || [ $sent -gt $(stat -c %Y /etc/machine-id) ]'
)


def read_member_steps(store: EtcdHandle, cluster: Cluster, target: RebuildTarget, job: Job) -> RebuildSteps:
    facts = _read_facts(store, cluster, target, job)
    for_member = tuple(member_steps(facts))
    if for_member and facts.users_and_roles is None:
        text = _("Only etcd's root role may change the members.")
        raise InvalidInput(text, hint=_("Use a profile whose etcd login has that role."))
    steps = (*for_member, *heartbeat_steps(facts))
    if not steps:
        return RebuildSteps()
    consequences = []
    if facts.lost_member:
        title = _("{node} joins etcd as a new member").format(node=facts.node)
        text = _("The node remains a learner until it has caught up with the leader, so writes never wait for it.")
        consequences.append(Consequence(Severity.INFO, title, text))
    remaining = replace(facts.state, members=facts.other_members)
    return RebuildSteps(
        stage=RebuildStage.STORE,
        packages=required_packages(NodeRole.MANAGER if facts.settings else NodeRole.WORKER),
        services=(etcd_service_nodes(remaining, new_members=[facts.node] if facts.settings else []),),
        steps=steps,
        consequences=tuple(consequences),
    )


def _read_facts(store: EtcdHandle, cluster: Cluster, target: RebuildTarget, job: Job) -> EtcdRebuildFacts:
    state = store.read_state(job)
    if state.members_require_root:
        raise InvalidInput(root_only_info_text(state), hint=_("Use a profile whose etcd login has that role."))
    if not state.has_leader:
        text = _("{node} cannot be added while etcd has no quorum.").format(node=target.machine.name)
        raise InvalidInput(text, hint=_("Start the other members. If most are lost, see “nasclustergui etcd recover”."))
    profile = cluster.profile
    node = cluster.nodes[target.machine.name]
    facts = EtcdRebuildFacts(
        profile,
        target,
        state,
        installation=_read_installation(node, job),
        heartbeats=gather_or_raise(
            {name: partial(read_heartbeat, cluster.nodes[name]) for name in target.addresses}, job
        ),
        has_authority=StoredAuthority.for_profile(profile).exists(),
        users_and_roles=read_users_and_roles(store, job),
        ca_pem=read_pem_file(profile.etcd.ca).decode() if profile.etcd.ca else "",
    )
    settings = _member_settings(facts, cluster, job)
    paths = [path for files in (WORKER_FILES, *member_tls_files(settings)) for path in astuple(files)]
    existing = run_checked(node, shell(_LIST_EXISTING, *paths, *ca_files(settings), *jwt_and_crl_files(settings)), job)
    return replace(
        facts,
        settings=settings,
        existing_files=frozenset(existing.stdout.splitlines()),
        member_files=_read_member_files(node, settings, facts.installation.user, job),
        is_registered=_is_registered(facts, node, job),
    )


def _read_installation(node: Node, job: Job) -> EtcdInstallation:
    return probe.parse_installation(node.name, node.run(probe.inspect_command(), job), wall_time())


def _read_member_files(node: Node, settings: EtcdSettings, user: str, job: Job) -> CertificateFiles:
    pairs = member_tls_files(settings)
    certificates = (*ca_files(settings), *(pair.cert for pair in pairs))
    keys = (*jwt_and_crl_files(settings), *(pair.key for pair in pairs))
    command = probe.read_certificates_command(certificates, keys, user)
    return probe.parse_certificate_files(run_checked(node, command, job))


def _is_registered(facts: EtcdRebuildFacts, node: Node, job: Job) -> bool:
    """Return whether the machine registers itself, with the application's heartbeat or with other software."""
    registration = next((item for item in facts.state.registrations if item.name == node.name), None)
    status = facts.heartbeats[node.name]
    if registration is None:
        return False
    if status.version is not None:
        return status.running and (registration.role == NodeRole.MANAGER or not facts.settings)
    return node.run(shell(_IS_AFTER_INSTALLATION, registration.last_heartbeat), job).status == 0


def _member_settings(facts: EtcdRebuildFacts, cluster: Cluster, job: Job) -> EtcdSettings:
    """Derive the machine's settings from those of a surviving member, if the former node was a member."""
    target = facts.target
    if facts.own_member and facts.own_member.name:
        return facts.installation.settings
    if not (facts.own_member or facts.lost_member or (target.is_resumed and facts.is_configured)):
        return {}
    source = next((member for member in facts.other_members if member.node in target.survivor_names), None)
    template = _read_installation(cluster.nodes[source.node], job) if source else EtcdInstallation()
    if source is None or not template.settings or template.uses_config_file:
        text = _("The etcd settings for {node} cannot be derived from those of another member.").format(node=facts.node)
        raise InvalidInput(
            text, hint=_("Run “nasclustergui node demote {node}”, then try again.").format(node=target.former.name)
        )
    address = target.machine.address
    source_host = next(iter(hosts_of(source.peer_urls[0])), "")
    host = choose_listen_host(source_host, source.name, facts.node, facts.installation.addresses, address) or address
    settings = derive_settings(template.settings, facts.node, host, initial_cluster=())
    members = [f"{member.name}={url}" for member in facts.other_members for url in member.peer_urls]
    members += [f"{facts.node}={url}" for url in settings["ETCD_INITIAL_ADVERTISE_PEER_URLS"].split(",")]
    return settings | {"ETCD_INITIAL_CLUSTER": ",".join(sorted(members))}
