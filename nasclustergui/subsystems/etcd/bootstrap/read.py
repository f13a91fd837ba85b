"""Reads the facts for creating or extending etcd. It needs neither packages nor a CA, and changes nothing."""

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.profile import EtcdProfile, Profile
from nasclustergui.local.authority import StoredAuthority, with_client_files
from nasclustergui.local.certificates import Certificate, parse_certificate, public_key
from nasclustergui.local.files import read_file
from nasclustergui.local.paths import local_certificate_dir
from nasclustergui.machines.heartbeat.commands import read_heartbeat
from nasclustergui.machines.heartbeat.model import TlsPaths
from nasclustergui.machines.scripts import shell
from nasclustergui.remote.node import Node, Nodes, run_checked
from nasclustergui.subsystems.etcd.bootstrap.model import (
    DROP_IN_PATH,
    MEMBER_TLS_FILES,
    BootstrapFacts,
    EtcdNodeFacts,
    EtcdNodeSpec,
    ListedMember,
)
from nasclustergui.subsystems.etcd.bootstrap.steps import READ_FIRST_LOCAL_KEY
from nasclustergui.subsystems.etcd.commands.node_etcdctl import READ_REGISTERED_ROLE, etcdctl_script
from nasclustergui.subsystems.etcd.node_roles import probe
from nasclustergui.subsystems.etcd.node_roles.model import CertificateFiles, PromotionStage

_LIST_MEMBERS_SCRIPT = "etcdctl endpoint health >&2 && etcdctl member list"


def read_bootstrap_facts(nodes: Nodes, profile: Profile, specs: Sequence[EtcdNodeSpec], job: Job) -> BootstrapFacts:
    """Inspect all nodes in parallel. Raises the error of the first node that cannot be read."""
    results = gather_or_raise({spec.name: partial(_read_node, nodes[spec.name], spec) for spec in specs}, job)
    node_facts = tuple(results.values())
    authority = StoredAuthority.for_profile(profile)
    workstation_files = with_client_files(profile.etcd, local_certificate_dir(profile))
    return BootstrapFacts(
        profile=profile,
        nodes=node_facts,
        members_by_peer_url=_read_members(nodes, node_facts, job),
        ca_certificate=authority.load_certificate() if authority.exists() else None,
        workstation_certificate=_read_workstation_certificate(workstation_files),
        has_custom_client_certificate=profile.etcd.cert not in ("", workstation_files.cert),
    )


def _read_node(node: Node, spec: EtcdNodeSpec, job: Job) -> EtcdNodeFacts:
    result = node.run(probe.inspect_command(), job)
    installation = probe.parse_installation(spec.name, result, wall_time())
    facts = EtcdNodeFacts(spec, installation, read_heartbeat(node, job))
    paths = facts.certificate_files
    command = probe.read_certificates_command(filter(None, (paths.ca, paths.cert, DROP_IN_PATH)), [paths.key])
    files = probe.parse_certificate_files(run_checked(node, replace(command, include_in_recording=False), job))
    facts = replace(facts, certificate=_complete_certificate(files, paths), has_drop_in=DROP_IN_PATH in files.contents)
    if spec.is_manager and installation.running and not installation.file_settings:
        result = node.run(shell(READ_FIRST_LOCAL_KEY), job)
        facts = replace(facts, default_etcd_has_keys=None if result.status else bool(result.stdout))
    if facts.heartbeat.running:
        facts = replace(facts, registered_role=node.run(READ_REGISTERED_ROLE, job).stdout.strip())
    return facts


def _complete_certificate(files: CertificateFiles, paths: TlsPaths) -> Certificate | None:
    if paths.ca not in files.contents or paths.key not in files.public_keys:
        return None
    with suppress(InvalidInput):
        certificate = parse_certificate(files.contents.get(paths.cert, b""))
        key = files.public_keys[paths.key]  # Empty if the node has no openssl.
        if not key or public_key(key) == certificate.public_key:
            return certificate
    return None


def _read_workstation_certificate(paths: EtcdProfile) -> Certificate | None:
    with suppress(InvalidInput):
        certificate = parse_certificate(read_file(paths.cert))
        if read_file(paths.ca) and public_key(read_file(paths.key)) == certificate.public_key:
            return certificate
    return None


def _read_members(nodes: Nodes, node_facts: Sequence[EtcdNodeFacts], job: Job) -> dict[str, ListedMember]:
    for facts in node_facts:
        if facts.is_configured_by_app and facts.installation.active_state == "active":
            command = etcdctl_script(
                _LIST_MEMBERS_SCRIPT, endpoints=[facts.spec.client_url], tls_files=MEMBER_TLS_FILES
            )
            if members := parse_members(nodes[facts.spec.name].run(command, job).stdout):
                return members
    return {}


def parse_members(output: str) -> dict[str, ListedMember]:
    """Parse `etcdctl member list`. A member has client URLs only once it has started."""
    members = {}
    for line in output.splitlines():
        match line.split(", "):
            case [_id, _status, name, peer_url, "", _learner]:
                members[peer_url] = ListedMember(name, PromotionStage.UNSTARTED)
            case [_id, _status, name, peer_url, _client_urls, learner]:
                stage = PromotionStage.LEARNER if learner == "true" else PromotionStage.VOTER
                members[peer_url] = ListedMember(name, stage)
    return members
