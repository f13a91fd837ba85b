"""Collects the facts for adding a node to etcd (promotion) or removing it. Runs in worker threads and changes nothing.

The new member's settings are copied from an existing member, the "template". To test connectivity from the members, a
small script listens on two ports of the node for a few seconds.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import NasError, NotFound, PlanOutdated
from nasclustergui.core.events import sort_by_severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.machines.heartbeat.commands import read_heartbeats
from nasclustergui.machines.heartbeat.model import HeartbeatStatus
from nasclustergui.remote.etcd.endpoint import Endpoint, parse_endpoint
from nasclustergui.subsystems.etcd.members.quorum import QuorumAssessment, assess_promote, initial_cluster
from nasclustergui.subsystems.etcd.model import EtcdState, Member, root_only_info_text, root_required_error
from nasclustergui.subsystems.etcd.node_roles import probe
from nasclustergui.subsystems.etcd.node_roles import settings as etcd_settings
from nasclustergui.subsystems.etcd.node_roles.certificates import (
    CertificateChoice,
    CertificateContext,
    paths_needing_access,
    prepare_certificate_uploads,
)
from nasclustergui.subsystems.etcd.node_roles.firewall import add_firewall_changes
from nasclustergui.subsystems.etcd.node_roles.model import (
    CertificateFiles,
    EtcdInstallation,
    PromotionCandidate,
    PromotionStage,
)
from nasclustergui.subsystems.etcd.node_roles.plans import DemotionCandidate
from nasclustergui.subsystems.etcd.node_roles.preflight import run_preflight_checks
from nasclustergui.subsystems.etcd.node_roles.settings import choose_listen_host, derive_settings, hosts_of
from nasclustergui.subsystems.etcd.store import EtcdHandle

_PLACEHOLDER_PATH = "/nonexistent"  # passed to the script when there is no file to read


class _Template(NamedTuple):
    member: Member
    installation: EtcdInstallation


def read_promotion_candidate(
    store: EtcdHandle, node: str, job: Job, choice: CertificateChoice | None = None, host: str = ""
) -> PromotionCandidate:
    """Inspect the node, the members and the network between them. `host` is the listen address; "" to detect it."""
    if node not in list(store.nodes):
        raise NotFound(_("The profile has no node “{node}”.").format(node=node), field="node")
    job.report_progress(_("Reading the etcd members"))
    state = store.read_state(job)
    job.report_progress(_("Inspecting the nodes"))
    names = dict.fromkeys((node, *(member.node for member in state.members if member.node)))
    answers = gather_outcomes({name: partial(read_installation, store, name) for name in names}, job)
    installations = {name: str(answer) if isinstance(answer, NasError) else answer for name, answer in answers.items()}
    draft = _draft_candidate(store, node, state, installations, host=host)
    if draft.installation is None or not draft.settings:
        return _with_findings(draft)
    job.report_progress(_("Testing the ports and reading the certificates"))
    return _check_network_and_certificates(store, draft, choice or CertificateChoice(), job)


def read_installation(store: EtcdHandle, node: str, job: Job) -> EtcdInstallation:
    """Inspect the etcd installation on a node. Raises NasError."""
    started_at = wall_time()  # the script reads the node's clock first and may then run for seconds
    result = store.nodes[node].run(probe.inspect_command(), job)
    return probe.parse_installation(node, result, started_at)


def member_of_node(state: EtcdState, node: str, peer_host: str = "") -> Member | None:
    """Return the node's member, also matching `peer_host` in case it differs from the profile's address."""
    member = next((member for member in state.members if member.node == node), None)
    if member is not None or not peer_host:
        return member
    return next((member for member in state.members if peer_host in hosts_of(",".join(member.peer_urls))), None)


def stage_of(member: Member | None) -> PromotionStage:
    if member is None:
        return PromotionStage.NOT_MEMBER
    if not member.name:
        return PromotionStage.UNSTARTED  # added to the member list, but never started
    return PromotionStage.LEARNER if member.is_learner else PromotionStage.VOTER


def _draft_candidate(
    store: EtcdHandle, node: str, state: EtcdState, installations: Mapping[str, EtcdInstallation | str], host: str
) -> PromotionCandidate:
    """Build the candidate with its stage and, if they can be derived, its future settings."""
    installation_or_error = installations[node]
    member = member_of_node(state, node)
    installation = installation_or_error if isinstance(installation_or_error, EtcdInstallation) else None
    settings: dict[str, str] = {}
    template = _find_template(node, state, installations)
    if installation is not None and template is not None:
        template_member, template_installation = template
        template_host = next(iter(hosts_of(",".join(template_member.peer_urls))), "")
        host = host or choose_listen_host(
            template_host=template_host,
            template_name=template_member.name,
            name=node,
            addresses=installation.addresses,
            profile_host=store.nodes[node].host,
        )
        member = member or (member_of_node(state, node, host) if host else None)
        if host and not template_installation.uses_config_file:
            settings = _derive_settings(
                template=template_installation.settings, node=node, host=host, state=state, member=member
            )
    peer_url = settings.get("ETCD_INITIAL_ADVERTISE_PEER_URLS", "").split(",")[0]
    client_url = settings.get("ETCD_ADVERTISE_CLIENT_URLS", "").split(",")[0]
    stage = stage_of(member)
    template_node = template.member.node if template is not None else ""
    return PromotionCandidate(
        node=node,
        state=state,
        member=member,
        stage=stage,
        installation=installation,
        listen_host=host,
        settings=settings,
        peer_url=peer_url,
        client_url=client_url,
        key_pairs=etcd_settings.key_pairs(settings),
        installation_or_error_by_node=installations,
        template_node=template_node,
    )


def _derive_settings(
    template: Mapping[str, str], node: str, host: str, state: EtcdState, member: Member | None
) -> dict[str, str]:
    settings = derive_settings(template, node, host, initial_cluster=())
    urls = settings["ETCD_INITIAL_ADVERTISE_PEER_URLS"].split(",")
    others = [other_member for other_member in state.members if other_member is not member]
    try:
        settings["ETCD_INITIAL_CLUSTER"] = initial_cluster(others, node, urls)
    except PlanOutdated:  # the preflight checks report the member that never started
        settings["ETCD_INITIAL_CLUSTER"] = ""
    return settings


def _find_template(
    node: str, state: EtcdState, installations: Mapping[str, EtcdInstallation | str]
) -> _Template | None:
    """Return a voting member whose settings are known, preferring the leader."""
    order = sorted(
        (member for member in state.members if not member.is_learner and member.node != node),
        key=lambda m: not m.is_leader,
    )
    for member in order:
        installation = installations.get(member.node)
        if isinstance(installation, EtcdInstallation) and installation.settings:
            return _Template(member, installation)
    return None


def _check_network_and_certificates(
    store: EtcdHandle, draft: PromotionCandidate, choice: CertificateChoice, job: Job
) -> PromotionCandidate:
    """Test the ports and the connectivity between the nodes, and check the certificates."""
    template_installation = draft.installation_or_error_by_node[draft.template_node]
    assert isinstance(template_installation, EtcdInstallation)
    tasks = _port_tasks(store, draft)
    tasks["node_files"] = _command_task(store, draft.node, _node_files_command(draft))
    paths = (
        *(pair.certificate for pair in etcd_settings.key_pairs(template_installation.settings)),
        *etcd_settings.ca_files(template_installation.settings),
    )
    tasks["template_files"] = _command_task(
        store, draft.template_node, probe.read_certificates_command(paths or (_PLACEHOLDER_PATH,), keys=())
    )
    answers = gather_outcomes(tasks, job)
    results = {name: answer for name, answer in answers.items() if not isinstance(answer, NasError)}
    node_files = probe.parse_certificate_files(results["node_files"]) if "node_files" in results else CertificateFiles()
    template_files = (
        probe.parse_certificate_files(results["template_files"]) if "template_files" in results else CertificateFiles()
    )
    ports = dict.fromkeys(_ports(draft), "")
    if "listen" in results:
        ports |= probe.parse_listen(results["listen"])
    reached = {
        task.removeprefix("from "): probe.parse_connect(result)
        for task, result in results.items()
        if task.startswith("from ")
    }
    tried = {node: errors for node, errors in reached.items() if errors} if "listen" in results else {}
    missing = [path for path in etcd_settings.jwt_and_crl_files(draft.settings) if path not in node_files.contents]
    candidate = replace(draft, port_errors=ports, connect_errors_by_node=tried, missing_files=missing)
    candidate = _with_findings(add_firewall_changes(candidate, store.nodes, job))
    if draft.stage is PromotionStage.VOTER or (
        draft.installation is not None and draft.installation.running and draft.stage is PromotionStage.LEARNER
    ):
        return candidate
    template_paths = {
        path: template_installation.settings.get(key, path)
        for key, path in draft.settings.items()
        if key.endswith("_FILE")
    }
    context = CertificateContext(
        node=draft.node,
        host=draft.listen_host,
        key_pairs=draft.key_pairs,
        settings=draft.settings,
        node_files=node_files,
        template_files=template_files,
        template_paths=template_paths,
    )
    uploads, findings = prepare_certificate_uploads(choice, context)
    needs_access, warnings = paths_needing_access(
        node_files, tuple(upload.path for upload in uploads), draft.installation.user if draft.installation else ""
    )
    return replace(
        candidate,
        findings=sort_by_severity((*candidate.findings, *findings, *warnings)),
        uploads=uploads,
        inaccessible_paths=needs_access,
    )


def _with_findings(draft: PromotionCandidate) -> PromotionCandidate:
    draft = replace(draft, quorum_assessment=assess_promotion(draft.state, draft.node, draft.member))
    return replace(draft, findings=sort_by_severity(run_preflight_checks(draft)))


def assess_promotion(state: EtcdState, node: str, member: Member | None) -> QuorumAssessment | None:
    """Assess the effect of the node becoming a running voting member. Return None if it is one already."""
    if member is not None and not member.is_learner:
        return None
    others = tuple(other_member for other_member in state.members if other_member is not member)
    new = replace(member, healthy=True) if member else Member(id=0, name=node, node=node, healthy=True, is_learner=True)
    return assess_promote((*others, new), new)


def _ports(draft: PromotionCandidate) -> tuple[int, int]:
    """Return the peer port and the client port."""
    settings = draft.settings
    peer_port = etcd_settings.port_of(settings, "LISTEN_PEER_URLS", default=2380)
    client_port = etcd_settings.port_of(settings, "LISTEN_CLIENT_URLS", default=2379)
    return peer_port, client_port


def _node_files_command(draft: PromotionCandidate) -> Command:
    certificates = [pair.certificate for pair in draft.key_pairs]
    texts = (*certificates, *etcd_settings.ca_files(draft.settings), *etcd_settings.jwt_and_crl_files(draft.settings))
    user = draft.installation.user if draft.installation is not None else probe.ETCD_USER
    return probe.read_certificates_command(texts or (_PLACEHOLDER_PATH,), (pair.key for pair in draft.key_pairs), user)


def _port_tasks(store: EtcdHandle, draft: PromotionCandidate) -> dict[str, Callable[[Job], Result]]:
    """Return the tasks that test connections from the members to the node's ports, and in the other direction."""
    ports = _ports(draft)
    ports_are_free = draft.installation is not None and not any(
        port in draft.installation.listening_ports for port in ports
    )
    if (
        draft.stage not in (PromotionStage.NOT_MEMBER, PromotionStage.UNSTARTED)
        or draft.installation is None
        or not draft.installation.has_perl
    ):
        return {}
    others = [member for member in draft.state.members if member is not draft.member and member.healthy]
    tasks: dict[str, Callable[[Job], Result]] = {}
    probing_nodes = [
        member.node
        for member in others
        if isinstance(installation := draft.installation_or_error_by_node.get(member.node), EtcdInstallation)
        and installation.has_perl
    ]
    # A leftover etcd either answers the members itself or, like the package's default, listens only on localhost.
    if draft.listen_host and (ports_are_free or draft.installation.running):
        tasks["listen"] = _command_task(
            store, draft.node, probe.listen_command(draft.listen_host, ports, len(probing_nodes))
        )
        node_targets = [Endpoint(draft.listen_host, port, tls=False).host_port for port in ports]
        tasks |= {
            f"from {source}": _command_task(store, source, probe.connect_command(node_targets))
            for source in probing_nodes
        }
    if targets := [
        parse_endpoint(url).host_port for member in others for url in (*member.peer_urls[:1], *member.client_urls[:1])
    ]:
        tasks[f"from {draft.node}"] = _command_task(
            store, draft.node, probe.connect_command(targets, retry_seconds=1.0)
        )
    return tasks


def _command_task(store: EtcdHandle, node: str, command: Command) -> Callable[[Job], Result]:
    return lambda job: store.nodes[node].run(command, job)


def read_demotion_candidate(store: EtcdHandle, node: str, job: Job) -> DemotionCandidate:
    """Inspect a node that is to be demoted, which may be unreachable. Raises StoreError or InvalidInput."""
    if node not in list(store.nodes):
        raise NotFound(_("The profile has no node “{node}”.").format(node=node), field="node")
    job.report_progress(_("Reading the etcd members"))
    state = store.read_state(job)
    answer = gather_outcomes({node: partial(read_installation, store, node)}, job)[node]
    installation, error = (None, str(answer)) if isinstance(answer, NasError) else (answer, "")
    member = _member_running_on(node, installation, state)
    dependent = _dependent_nodes(store, state, member, job) if member is not None else ()
    candidate = DemotionCandidate(
        node=node,
        state=state,
        member=member,
        installation=installation,
        error=error,
        registered_role=read_registered_role(store, node, job),
        heartbeat_dependent_nodes=dependent,
    )
    if state.members_require_root and (
        installation is None or candidate.has_leftover_etcd
    ):  # It may be a voting member.
        raise root_required_error(root_only_info_text(state))
    return candidate


def _member_running_on(node: str, installation: EtcdInstallation | None, state: EtcdState) -> Member | None:
    """Find the node's member by the node's name, by its addresses, or by the peer URLs in its etcd settings."""
    if installation is None:
        return member_of_node(state, node)
    for address in installation.addresses:
        if member := member_of_node(state, node, peer_host=address.partition("/")[0]):
            return member
    peer_urls = set(installation.settings.get("ETCD_INITIAL_ADVERTISE_PEER_URLS", "").split(","))
    by_url = (member for member in state.members if not member.node and peer_urls & set(member.peer_urls))
    return member_of_node(state, node) or next(by_url, None)


def _dependent_nodes(store: EtcdHandle, state: EtcdState, leaving: Member, job: Job) -> tuple[str, ...]:
    """Return the nodes whose heartbeat would have no working endpoint after the member's removal."""
    remaining_urls = {
        url for member in state.members if member is not leaving and not member.is_learner for url in member.client_urls
    }
    statuses = read_heartbeats(store.nodes, store.nodes.online_names(), job)
    heartbeats = {
        node: status
        for node, status in statuses.items()
        if isinstance(status, HeartbeatStatus) and status.version is not None
    }
    endpoints = {node: heartbeat.settings.get("ETCDCTL_ENDPOINTS", "") for node, heartbeat in heartbeats.items()}
    return tuple(node for node, urls in endpoints.items() if urls and not remaining_urls & set(urls.split(",")))


def read_demotion_candidates(store: EtcdHandle, nodes: Sequence[str], job: Job) -> dict[str, DemotionCandidate]:
    """Inspect several nodes for a leftover etcd service or data. Roles are not read; unreachable nodes are omitted."""
    installations = gather_outcomes({node: partial(read_installation, store, node) for node in nodes}, job)
    state = store.read_state(job)
    if state.members_require_root:
        return {}
    return {
        node: DemotionCandidate(node, state, _member_running_on(node, installation, state), installation)
        for node, installation in installations.items()
        if isinstance(installation, EtcdInstallation)
    }


def read_registered_role(store: EtcdHandle, node: str, job: Job) -> str:
    """Read the node's "role" key, or return "" if it does not exist. Raises StoreError."""
    kv = store.client.get(f"/cluster/nodes/{node}/role", job=job)
    return kv.text if kv is not None else ""
