"""Derives the steps that are still needed for an etcd cluster with mutual TLS and a heartbeat on every node.

All initial members are configured before the first one starts. From then on their list is fixed, and any further
manager joins as a learner.
"""

import ipaddress
from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Step, in_parallel
from nasclustergui.local.certificates import Certificate, covers_host, is_signed_by
from nasclustergui.local.paths import cluster_folder_name
from nasclustergui.machines.heartbeat.commands import settings_values
from nasclustergui.machines.heartbeat.model import HeartbeatLogin, HeartbeatSettings
from nasclustergui.session import certificate_steps
from nasclustergui.subsystems.etcd.bootstrap import steps
from nasclustergui.subsystems.etcd.bootstrap.checks import require_ready_to_bootstrap, require_trusted_ca
from nasclustergui.subsystems.etcd.bootstrap.model import (
    MEMBER_TLS_FILES,
    TOKEN_PREFIX,
    BootstrapFacts,
    BootstrapSteps,
    EtcdNodeFacts,
    EtcdNodeSpec,
)
from nasclustergui.subsystems.etcd.node_roles.model import PromotionStage
from nasclustergui.subsystems.etcd.node_roles.probe import ETCD_USER
from nasclustergui.subsystems.etcd.node_roles.settings import DEFAULT_DATA_DIR, EtcdSettings, derive_settings, with_host
from nasclustergui.subsystems.etcd.node_roles.steps import BACKUP_SUFFIX


def bootstrap_steps(facts: BootstrapFacts) -> BootstrapSteps:
    """Return the remaining steps, which are none if everything is in place. Raises InvalidInput."""
    require_ready_to_bootstrap(facts)
    authority_steps = []
    consequences = list(_old_data_warnings(facts))
    if facts.ca_certificate is None and not facts.cluster_exists:
        authority_steps.append(certificate_steps.create_authority())
        consequences.append(certificate_steps.backup_reminder(facts.profile))
    if not facts.has_custom_client_certificate and not _is_usable(facts, facts.workstation_certificate):
        authority_steps.append(certificate_steps.issue_workstation_certificate(facts.profile))
    node_steps = list(_certificate_steps(facts))
    if authority_steps or node_steps:
        require_trusted_ca(facts)

    joining = [node for node in facts.managers if _must_join(facts, node)]
    node_steps += _member_steps(facts, [node for node in facts.managers if node not in joining])
    node_steps += _joining_steps(facts, joining)
    node_steps += in_parallel(
        _("Install the heartbeat"), [step for node in facts.nodes for step in _heartbeat_steps(facts, node)]
    )
    etcd = facts.profile.etcd
    if not etcd.cert or not set(facts.endpoints) <= set(etcd.endpoints):
        node_steps.append(certificate_steps.add_etcd_to_profile(facts.endpoints))
    return BootstrapSteps(tuple(authority_steps), tuple(node_steps), tuple(consequences))


def _old_data_warnings(facts: BootstrapFacts) -> Iterator[Consequence]:
    for node in facts.managers:
        if not node.is_configured_by_app and node.installation.data_dir_entries and node.default_etcd_has_keys is None:
            title = _("{node} has etcd data that may hold keys").format(node=node.spec.name)
            text = _("The new cluster does not use the old data, which is kept as {path}.")
            yield Consequence(Severity.WARN, title, text.format(path=f"{DEFAULT_DATA_DIR}{BACKUP_SUFFIX}-…"))


def _is_usable(facts: BootstrapFacts, certificate: Certificate | None) -> bool:
    if certificate is None or certificate.not_after <= wall_time():
        return False
    if facts.ca_certificate is None:  # The CA of an existing cluster may be kept elsewhere.
        return facts.cluster_exists
    return is_signed_by(certificate.pem, facts.ca_certificate.pem)


def _certificate_steps(facts: BootstrapFacts) -> Iterator[Step]:
    for node in facts.nodes:
        spec = node.spec
        is_usable = _is_usable(facts, node.certificate)
        if not spec.is_manager:
            if not is_usable:
                yield certificate_steps.issue_node_certificate(spec.name, node.certificate_files, owner="root")
        elif not (is_usable and node.certificate and covers_host(node.certificate, spec.address)):
            hosts = (spec.address, "127.0.0.1", spec.name, "localhost")
            yield certificate_steps.issue_node_certificate(spec.name, MEMBER_TLS_FILES, owner=ETCD_USER, hosts=hosts)


def _must_join(facts: BootstrapFacts, node: EtcdNodeFacts) -> bool:
    """Return whether the manager has to be added to a cluster that already exists."""
    if not facts.cluster_exists:
        return False
    is_initial = (
        node.is_configured_by_app and node.installation.file_settings.get("ETCD_INITIAL_CLUSTER_STATE") == "new"
    )
    if not facts.members_by_peer_url:
        return not is_initial and not node.has_ever_started
    stage = facts.promotion_stage(node)
    return stage is not PromotionStage.VOTER and not (is_initial and stage is PromotionStage.UNSTARTED)


def _member_steps(facts: BootstrapFacts, members: Sequence[EtcdNodeFacts]) -> Iterator[Step]:
    """Configure and start the initial members, or start again those of an existing cluster."""
    preparation: list[Step] = []
    for node in members:
        settings = node.installation.file_settings if facts.cluster_exists else _initial_settings(facts, node.spec)
        preparation += _preparation_steps(node, settings)
    yield from in_parallel(_("Configure etcd"), preparation)
    stopped = [node for node in members if not _is_up(node)]
    yield from in_parallel(_("Enable and start etcd"), [steps.start_member(node.spec.name) for node in stopped])
    unconfirmed = stopped if facts.members_by_peer_url else members
    yield from in_parallel(
        _("Wait until etcd has quorum"), [steps.wait_until_healthy(node.spec) for node in unconfirmed]
    )


def _joining_steps(facts: BootstrapFacts, joining: Sequence[EtcdNodeFacts]) -> Iterator[Step]:
    """Add the managers one at a time. etcd allows only one learner, so an unfinished one comes first."""
    if not joining:
        return
    voters = [node for node in facts.managers if facts.promotion_stage(node) is PromotionStage.VOTER]
    if not voters:
        text = _("{node} cannot be added while etcd has no quorum.").format(node=joining[0].spec.name)
        raise InvalidInput(text, hint=_("Start etcd on the existing managers first."))
    endpoints = [node.spec.client_url for node in voters]
    names = {url: member.name for url, member in facts.members_by_peer_url.items()}
    for node in sorted(joining, key=lambda node: facts.promotion_stage(node) is PromotionStage.NOT_MEMBER):
        spec = node.spec
        names[spec.peer_url] = spec.name
        initial_cluster = sorted(f"{name}={url}" for url, name in names.items())
        settings = derive_settings(voters[0].installation.file_settings, spec.name, spec.address, initial_cluster)
        yield from _preparation_steps(node, settings | _network_settings(spec))
        if facts.promotion_stage(node) is PromotionStage.NOT_MEMBER:
            yield steps.add_learner(spec, endpoints)
        if not _is_up(node):
            yield steps.start_member(spec.name)
        yield steps.promote_learner(spec, endpoints)
        yield steps.wait_until_healthy(spec)


def _is_up(node: EtcdNodeFacts) -> bool:
    unit = node.installation
    return (
        node.is_configured_by_app
        and node.has_drop_in
        and unit.active_state == "active"
        and unit.unit_file_state == "enabled"
    )


def _preparation_steps(node: EtcdNodeFacts, settings: EtcdSettings) -> Iterator[Step]:
    if not node.is_configured_by_app:
        yield steps.disable_default_etcd(node.spec.name)
    if not node.has_drop_in:
        yield steps.write_drop_in(node.spec.name)
    if not node.has_ever_started and node.installation.file_settings != settings:
        yield steps.write_settings(node.spec.name, settings)


def _initial_settings(facts: BootstrapFacts, spec: EtcdNodeSpec) -> dict[str, str]:
    return {
        "ETCD_INITIAL_CLUSTER_TOKEN": TOKEN_PREFIX + cluster_folder_name(facts.profile.name),
        "ETCD_INITIAL_CLUSTER": ",".join(f"{node.spec.name}={node.spec.peer_url}" for node in facts.managers),
        "ETCD_INITIAL_CLUSTER_STATE": "new",
        "ETCD_NAME": spec.name,
        "ETCD_DATA_DIR": DEFAULT_DATA_DIR,
        **_network_settings(spec),
        "ETCD_PRE_VOTE": "true",  # Without it, a returning member of etcd 3.4 forces an election.
        # Without compaction, the heartbeats would eventually fill the database.
        "ETCD_AUTO_COMPACTION_MODE": "periodic",
        "ETCD_AUTO_COMPACTION_RETENTION": "168h",
    }


def _network_settings(spec: EtcdNodeSpec) -> dict[str, str]:
    try:
        ipaddress.ip_address(spec.address)
        client_hosts = [spec.address, "127.0.0.1"]
    except ValueError:  # etcd cannot listen on a name.
        client_hosts = ["0.0.0.0"]
    settings = {
        "ETCD_LISTEN_CLIENT_URLS": ",".join(with_host(spec.client_url, host) for host in dict.fromkeys(client_hosts)),
        "ETCD_LISTEN_PEER_URLS": with_host(spec.peer_url, client_hosts[0]),
        "ETCD_ADVERTISE_CLIENT_URLS": spec.client_url,
        "ETCD_INITIAL_ADVERTISE_PEER_URLS": spec.peer_url,
    }
    for prefix in ("ETCD_", "ETCD_PEER_"):
        settings[f"{prefix}CLIENT_CERT_AUTH"] = "true"
        settings[f"{prefix}TRUSTED_CA_FILE"] = MEMBER_TLS_FILES.ca
        settings[f"{prefix}CERT_FILE"] = MEMBER_TLS_FILES.cert
        settings[f"{prefix}KEY_FILE"] = MEMBER_TLS_FILES.key
    return settings


def _heartbeat_steps(facts: BootstrapFacts, node: EtcdNodeFacts) -> tuple[Step, ...]:
    spec = node.spec
    status = node.heartbeat
    paths = node.certificate_files
    login = HeartbeatLogin(ca=paths.ca, cert=paths.cert, key=paths.key)
    if facts.cluster_exists or paths == status.login:  # Keep an etcd user that is already configured.
        login = replace(login, user=status.login.user, keep_password=status.has_password)
    endpoints = status.endpoints if set(facts.endpoints) <= set(status.endpoints) else facts.endpoints
    settings = HeartbeatSettings(name=spec.name, ip=spec.address, role=str(spec.role), endpoints=endpoints, login=login)
    has_current_files = status.files_up_to_date or status.is_newer_than_bundled
    is_installed = has_current_files and status.settings == settings_values(settings)
    if is_installed and status.running and node.registered_role == spec.role:
        return ()
    return steps.install_heartbeat(settings, status)
