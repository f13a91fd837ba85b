"""Gather the facts about a joining machine, report each check as it finishes, and test etcd logins.

Runs in worker threads and changes nothing. A machine that is not in the profile yet gets a connection of its own;
otherwise the session's connection is used.

The etcd login is that of the heartbeat, the systemd service that keeps a node's registration in etcd alive.
"""

from __future__ import annotations

import secrets
import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any

from nasclustergui.cluster.membership.join.checks import CHECK_FUNCTIONS, missing_certificate_finding, run_checks
from nasclustergui.cluster.membership.join.client_certificate import (
    ClientCertificate,
    find_stored_authority,
    issue_certificate_for,
)
from nasclustergui.cluster.membership.join.model import JoinCheck, JoinFacts, JoinFinding, JoinReport
from nasclustergui.cluster.membership.join.network_checks import (
    required_inbound_ports,
    required_outbound_ports,
)
from nasclustergui.cluster.membership.join.plans import etcd_user_steps, needs_login, plan_heartbeat, plan_join
from nasclustergui.core.command import Command, Secret
from nasclustergui.core.errors import HostKeyUnknown, InvalidInput, NasError, NodeError, NotFound, SudoRefused
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import is_ip_address, is_loopback
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather, gather_or_raise
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import NodeProfile, NodeRole, Profile
from nasclustergui.core.store_kind import StoreKind, cluster_store
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.toml_files import read_text
from nasclustergui.machines.disks import read_disks
from nasclustergui.machines.heartbeat.commands import check_login, read_heartbeat, requires_user
from nasclustergui.machines.heartbeat.files import CA_PATH
from nasclustergui.machines.heartbeat.model import HeartbeatLogin
from nasclustergui.machines.joining import read
from nasclustergui.machines.joining.model import ClockOffset, MachineInspection
from nasclustergui.machines.scripts import shell
from nasclustergui.registry import configured_subsystems
from nasclustergui.remote.node import Node, run_checked
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.session.session import Session
from nasclustergui.subsystem import LifecycleEvent, LifecycleSteps, Subsystem
from nasclustergui.subsystems.consul.membership.model import ConsulNodeFacts
from nasclustergui.subsystems.consul.membership.read import read_node_facts, with_machine_facts
from nasclustergui.subsystems.consul.subsystem import CONSUL
from nasclustergui.subsystems.etcd.model import EtcdState
from nasclustergui.subsystems.etcd.registration import heartbeat_user, read_users_and_roles
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.peers.commands import parse_survey, survey_command
from nasclustergui.subsystems.gluster.peers.model import NodeConfig
from nasclustergui.subsystems.gluster.subsystem import GLUSTER

FindingsCallback = Callable[[JoinCheck, tuple[JoinFinding, ...]], None]
"""Receives the findings of each check. May be called from any thread."""
ReadTask = Callable[[Job], Any]
_MACHINE_TASK = ""  # among tasks that are named after nodes, the one that runs on the joining machine
POOL_LIST = Command(("gluster", "--mode=script", "--timeout=5", "pool", "list"), timeout=9.0)
GLUSTERD_ENABLED = Command(("systemctl", "is-enabled", "glusterd"), timeout=10.0, root=False)


def ignore_findings(_check: object, _findings: object) -> None:
    """Discard the findings. The default callback."""


def inspect_candidate(
    session: Session,
    node: NodeProfile,
    credentials: Credentials | None,
    job: Job,
    on_findings: FindingsCallback = ignore_findings,
) -> JoinReport:
    """Check a machine that is not in the profile, over a separate connection."""
    nodes = SshNodes(replace(session.profile, nodes=(node,)), credentials)
    try:
        return inspect_machine(session, node, target=nodes[node.name], job=job, on_findings=on_findings)
    finally:
        nodes.close()


def accept_host_key(session: Session, node: NodeProfile, unknown: HostKeyUnknown) -> None:
    """Store the host key of a machine that may not be in the profile yet."""
    if node.name in session.nodes:
        session.nodes.accept_host_key(unknown)
        return
    nodes = SshNodes(replace(session.profile, nodes=(node,)), credentials=None)
    try:
        nodes.accept_host_key(unknown)
    finally:
        nodes.close()


def inspect_node(session: Session, name: str, job: Job, on_findings: FindingsCallback = ignore_findings) -> JoinReport:
    return inspect_machine(
        session, node=profile_node(session, name), target=session.nodes[name], job=job, on_findings=on_findings
    )


def require_inspected(report: JoinReport) -> JoinReport:
    """Return the report unchanged, or raise NasError if the machine could not be inspected."""
    if report.facts.machine is None:
        failure = inspection_failure(report)
        raise NasError(f"{report.facts.name}: {failure.text}", hint=failure.hint)
    return report


def inspection_failure(report: JoinReport) -> JoinFinding:
    """Return the finding that explains why the machine could not be inspected."""
    worst = max(report.findings, key=lambda item: item.severity)
    if worst.severity >= Severity.WARN:
        return worst
    hint = _("Try again when the machine is less busy.")
    return JoinFinding(
        JoinCheck.SSH, Severity.CRITICAL, _("Login succeeded, but reading the machine's status timed out"), hint
    )


def profile_node(session: Session, name: str) -> NodeProfile:
    """Return the node with this name. Raises NotFound, listing the existing nodes."""
    node = session.profile.node(name)
    if node is None or name not in session.nodes:
        names = ", ".join(session.nodes)
        text = _("The profile {cluster} has no node “{node}”.").format(cluster=session.profile.name, node=name)
        raise NotFound(text, field="node", hint=_("Available: {names}.").format(names=names))
    return node


def verify_login(
    session: Session,
    facts: JoinFacts,
    login: HeartbeatLogin,
    job: Job,
    issued_certificate: ClientCertificate | None = None,
) -> None:
    """Test the etcd login from the node. Raises InvalidInput (field "login") with etcd's message."""
    if facts.consul_store:
        return  # a new token cannot be tested before it exists; the plan waits for the registration
    if facts.certificate_required and not login.cert:
        finding = missing_certificate_finding()
        raise InvalidInput(f"{facts.name}: {finding.text}.", field="login", hint=finding.hint)
    if login == facts.heartbeat_login and facts.login_error == "":
        return
    to_send = {}
    if facts.needs_ca_certificate and login.ca == CA_PATH:
        to_send["ca"] = ca_to_send(session, facts)
    if issued_certificate is not None:
        to_send |= {"cert": issued_certificate.certificate, "key": issued_certificate.key}
    if to_send and session.profile.read_only:
        return  # read-only profile: do not write even a temporary file; the plan cannot run anyway
    user_is_new = bool(etcd_user_steps(facts, login))
    trial_login = replace(login, user="", password=None, keep_password=False) if user_is_new else login

    node = session.nodes[facts.name]
    with _temporary_files(node, to_send, job) as paths:
        trial_login = replace(
            trial_login,
            ca=paths.get("ca", trial_login.ca),
            cert=paths.get("cert", trial_login.cert),
            key=paths.get("key", trial_login.key),
        )
        login_error = check_login(node, facts.endpoints, login=trial_login, name=facts.name, job=job)
    if user_is_new and requires_user(login_error):
        return
    if not login_error:
        return
    text = _("etcd rejected the heartbeat's login: {message}.").format(message=login_error.rstrip("."))
    hint = (
        _("Check the user name and password.")
        if requires_user(login_error)
        else _("Check the certificate paths on the node.")
    )
    raise InvalidInput(text, field="login", hint=hint)


@contextmanager
def _temporary_files(node: Node, contents: Mapping[str, str], job: Job) -> Iterator[dict[str, str]]:
    """Write root-only files to the node and remove them afterwards. Yields their paths by name."""
    if not contents:
        yield {}
        return
    folder = f"/run/nascluster-login-{secrets.token_hex(8)}"
    paths = {name: f"{folder}/{name}" for name in contents}
    try:
        for name, content in contents.items():
            write = shell('umask 077 && mkdir -p "${1%/*}" && cat > "$1"', paths[name], stdin=content.encode())
            run_checked(node, replace(write, recorded=False), job)
        yield paths
    finally:
        with suppress(NasError):  # uses a new job in case this one was cancelled; /run is also emptied at boot
            node.run(Command(("rm", "-rf", "--", folder), recorded=False), Job("clean up", quiet=True))


def dedicated_login(facts: JoinFacts) -> HeartbeatLogin:
    """Return a login with a dedicated etcd user for this node's heartbeat and a random password."""
    return replace(
        facts.heartbeat_login,
        user=heartbeat_user(facts.name),
        password=Secret(secrets.token_urlsafe(24)),
        keep_password=False,
    )


def prepare_join(session: Session, report: JoinReport, login: HeartbeatLogin, job: Job) -> Plan:
    """Test the etcd login and return the join plan. Raises InvalidInput."""
    issued_certificate = issue_certificate_for(login, report.facts.name, session.profile.etcd, session.credentials)
    if (needs_login(report.facts) or issued_certificate) and not report.obstacles_with(login):
        verify_login(session, report.facts, login, job, issued_certificate=issued_certificate)
    stamp = time.strftime("%Y%m%d-%H%M%S")
    return plan_join(
        report,
        login,
        cluster=session.profile.name,
        timestamp=stamp,
        ca_pem=ca_to_send(session, report.facts),
        issued_certificate=issued_certificate,
    )


def prepare_heartbeat(session: Session, report: JoinReport, login: HeartbeatLogin, job: Job) -> Plan:
    """Test the etcd login and return the plan that installs or updates the heartbeat. Raises InvalidInput."""
    issued_certificate = issue_certificate_for(login, report.facts.name, session.profile.etcd, session.credentials)
    verify_login(session, report.facts, login, job, issued_certificate=issued_certificate)
    return plan_heartbeat(
        report.facts,
        login,
        cluster=session.profile.name,
        ca_pem=ca_to_send(session, report.facts),
        issued_certificate=issued_certificate,
    )


def ca_to_send(session: Session, facts: JoinFacts) -> str:
    """Return this workstation's copy of etcd's CA certificate if the node lacks it. Raises InvalidInput."""
    return read_text(Path(session.profile.etcd.ca)) if facts.needs_ca_certificate else ""


def inspect_machine(
    session: Session, node: NodeProfile, target: Node, job: Job, on_findings: FindingsCallback
) -> JoinReport:
    """Run all checks on `target`. Anything that cannot be determined becomes a finding, or an error in the facts.

    Raises Cancelled, or the NasError of an unreadable subsystem if the cluster's store is Consul.
    """
    members = tuple(item.name for item in session.profile.nodes if item.name != node.name)
    facts = JoinFacts(
        node,
        NodeRole(node.role or NodeRole.WORKER),
        members,
        has_etcd=session.has(ETCD),
        has_gluster=session.has(GLUSTER),
    )
    session.nodes.connect_all()
    tasks: dict[str, ReadTask] = {
        "cluster": partial(_read_cluster, session, facts),
        "login": partial(_test_access, target, on_findings),
    }
    initial = gather(tasks, job)
    logged_in = initial["login"]
    cluster = initial["cluster"]
    if isinstance(cluster, NasError):
        raise cluster
    facts = cluster
    if not isinstance(logged_in, tuple):
        return JoinReport(facts, _access_failure(logged_in, on_findings))
    facts = _read_machine(session, facts, target, job)
    _report_checks(
        facts,
        [check for check in CHECK_FUNCTIONS if check not in (JoinCheck.NAMES, JoinCheck.PORTS, JoinCheck.ETCD)],
        on_findings,
    )
    facts = _resolve_names(session, facts, target, job)
    _report_checks(facts, [JoinCheck.NAMES], on_findings)
    facts = _test_connections(session, facts, target, job)
    # these depend on name resolution
    late_checks = [JoinCheck.HOSTNAME, JoinCheck.NAMES, JoinCheck.PORTS, JoinCheck.ETCD, JoinCheck.LEFTOVERS]
    _report_checks(facts, late_checks, on_findings)
    return JoinReport(facts, (*logged_in, *run_checks(facts)))


def _report_checks(facts: JoinFacts, checks: list[JoinCheck], on_findings: FindingsCallback) -> None:
    for check in checks:
        on_findings(check, run_checks(facts, (check,)))


def _test_access(target: Node, on_findings: FindingsCallback, job: Job) -> tuple[JoinFinding, ...]:
    run_checked(target, Command(("true",), root=False), job)
    ssh = JoinFinding(JoinCheck.SSH, Severity.OK, _("Logged in to {host}").format(host=target.host))
    on_findings(JoinCheck.SSH, (ssh,))
    run_checked(target, Command(("test", "-w", "/etc/hosts"), root=True), job)
    root = JoinFinding(JoinCheck.SUDO, Severity.OK, _("Root access confirmed"))
    on_findings(JoinCheck.SUDO, (root,))
    return ssh, root


def _access_failure(error: object, on_findings: FindingsCallback) -> tuple[JoinFinding, ...]:
    """Return the finding for a failed SSH login or missing root access."""
    assert isinstance(error, NasError)
    check = JoinCheck.SSH if isinstance(error, NodeError) and not isinstance(error, SudoRefused) else JoinCheck.SUDO
    text = str(error).partition(": ")[2] if isinstance(error, NodeError) else str(error)
    text = text[:1].upper() + text[1:]
    cause = error if isinstance(error, NodeError) else None
    finding = JoinFinding(check, Severity.CRITICAL, text, error.hint, error=cause)
    on_findings(check, (finding,))
    return (finding,)


def _read_cluster(session: Session, facts: JoinFacts, job: Job) -> JoinFacts:
    tasks: dict[str, ReadTask] = {
        "lifecycle": partial(read_lifecycle_steps, session, facts.name, LifecycleEvent.JOIN),
    }
    if session.has(GLUSTER):
        tasks["gluster"] = session.require_manager(GLUSTER).pool.read_info
    if session.has(CONSUL):
        tasks["consul"] = partial(read_node_facts, session.require_manager(CONSUL), facts.name)
    if session.has(ETCD):
        tasks["etcd"] = session.require_manager(ETCD).read
    for name in facts.other_nodes:
        tasks[f"machine {name}"] = partial(read.read_join_facts, session.nodes[name], ())
        tasks[f"clock {name}"] = partial(read.measure_clock, session.nodes[name])
        tasks[f"config {name}"] = partial(_read_glusterd_config, session.nodes[name])
    results = gather(tasks, job)
    gluster = results.get("gluster")
    etcd = results.get("etcd")
    lifecycle = results["lifecycle"]
    if isinstance(lifecycle, NasError) and cluster_store(session.profile) is StoreKind.CONSUL:
        raise lifecycle  # Consul itself may be unreadable, and the plans would then leave out the heartbeat
    machines = {name: results[f"machine {name}"] for name in facts.other_nodes}
    return replace(
        facts,
        node_errors={name: str(result) for name, result in machines.items() if isinstance(result, NasError)},
        other_machines={name: result for name, result in machines.items() if isinstance(result, MachineInspection)},
        clock_offsets={
            other: offset for other in facts.other_nodes if isinstance(offset := results[f"clock {other}"], ClockOffset)
        },
        other_glusterd_configs={
            other: config for other in facts.other_nodes if isinstance(config := results[f"config {other}"], NodeConfig)
        },
        gluster=gluster if isinstance(gluster, GlusterState) else None,
        gluster_error=str(gluster) if isinstance(gluster, NasError) else "",
        etcd=etcd if isinstance(etcd, EtcdState) else None,
        etcd_error=str(etcd) if isinstance(etcd, NasError) else "",
        endpoints=_endpoints(session.profile, etcd),
        lifecycle_steps=lifecycle if isinstance(lifecycle, LifecycleSteps) else LifecycleSteps(),
        lifecycle_error=str(lifecycle) if isinstance(lifecycle, NasError) else "",
        consul=consul if isinstance(consul := results.get("consul"), ConsulNodeFacts) else None,
    )


def _endpoints(profile: Profile, etcd: object) -> tuple[str, ...]:
    """Return the members' advertised client URLs. The profile's endpoints may only work from this workstation."""
    members = etcd.members if isinstance(etcd, EtcdState) else ()
    urls = tuple(member.client_urls[0] for member in members if member.client_urls and not member.learner)
    return urls or profile.etcd.endpoints


def _read_glusterd_config(node: Node, job: Job) -> NodeConfig:
    return parse_survey(node.name, node.run(survey_command(), job))


def _read_machine(session: Session, facts: JoinFacts, target: Node, job: Job) -> JoinFacts:
    files = {
        path for other in facts.other_machines.values() for name, path in other.etcd.items() if name.endswith("_FILE")
    }
    tasks: dict[str, ReadTask] = {
        "machine": partial(read.read_join_facts, target, sorted({*files, CA_PATH})),
        "clock": partial(read.measure_clock, target),
        "glusterd_config": partial(_read_glusterd_config, target),
        "connected_peers": partial(_connected_peers, target),
        "disks": partial(read_disks, target, facts.node.rack),
        "heartbeat": partial(read_heartbeat, target),
        "glusterd_enabled": partial(_glusterd_enabled, target),
        "certificate_required": partial(_is_certificate_required, session, facts),
    }
    results = gather(tasks, job)
    succeeded = {name: answer for name, answer in results.items() if not isinstance(answer, NasError)}
    clock = {facts.name: succeeded.pop("clock")} if "clock" in succeeded else {}
    facts = replace(facts, clock_offsets=dict(facts.clock_offsets) | clock, **succeeded)
    if facts.consul is not None and facts.machine is not None:
        with suppress(NasError):
            facts = replace(facts, consul=with_machine_facts(facts.consul, target, facts.machine.addresses, job))
    if facts.consul_store:
        return replace(facts, certificate_required=False)
    login, send_ca = _find_login(session.profile, facts)
    return replace(
        facts,
        heartbeat_login=login,
        needs_ca_certificate=send_ca,
        stored_authority=find_stored_authority(session.profile),
    )


def _glusterd_enabled(target: Node, job: Job) -> bool | None:
    state = target.run(GLUSTERD_ENABLED, job).stdout.strip()
    if state == "enabled":
        return True
    return False if state in ("disabled", "enabled-runtime", "linked", "linked-runtime") else None


def _is_certificate_required(session: Session, facts: JoinFacts, _job: Job) -> bool:
    """Ask the endpoints whether they require a client certificate.

    If none can tell, use the members' settings: etcd requires one as soon as it has a trusted CA.
    """
    if not any(url.startswith("https") for url in facts.endpoints):
        return False
    from nasclustergui.remote.etcd.certs import endpoint_states  # slow to import

    results = {
        endpoint.requires_client_cert for endpoint in endpoint_states(session.require_manager(ETCD).store().client)
    } - {None}
    if results:
        return all(results)
    return any(other.etcd.get("ETCD_TRUSTED_CA_FILE") for other in facts.other_machines.values())


def _connected_peers(target: Node, job: Job) -> tuple[str, ...]:
    """Return the peers that the machine's own glusterd reports as connected."""
    lines = (line.split() for line in target.run(POOL_LIST, job).stdout.splitlines()[1:])
    return tuple(words[1] for words in lines if len(words) == 3 and words[1] != "localhost" and words[2] == "Connected")


def _find_login(profile: Profile, facts: JoinFacts) -> tuple[HeartbeatLogin, bool]:
    """Find an etcd login on the machine, and whether the CA certificate must be copied to it.

    Prefers the heartbeat's certificates, then those of a local etcd, then files at the paths that the members use.
    """
    heartbeat = facts.heartbeat
    installed = heartbeat.login if heartbeat and heartbeat.installed and heartbeat.store is StoreKind.ETCD else None
    if installed is not None and (installed.cert or not facts.certificate_required):
        return installed, False
    machine = facts.machine or MachineInspection()
    etcd_settings = [machine.etcd, *(other.etcd for other in facts.other_machines.values())]
    tls_files = {"ETCD_TRUSTED_CA_FILE": "", "ETCD_CERT_FILE": "", "ETCD_KEY_FILE": ""}
    for name in tls_files:
        paths = [settings[name] for settings in etcd_settings if settings.get(name)]
        tls_files[name] = next(
            (path for path in paths if path in machine.existing_files or path in machine.etcd.values()), ""
        )
    ca, cert, key = tls_files.values()
    tls = any(url.startswith("https") for url in facts.endpoints)
    send_ca = tls and not ca and bool(profile.etcd.ca)
    has_key_pair = bool(cert and key)
    if installed is not None:  # an earlier join installed it without a certificate
        return replace(installed, cert=cert, key=key) if has_key_pair else installed, False
    return HeartbeatLogin(
        CA_PATH if send_ca else ca, cert if has_key_pair else "", key if has_key_pair else "", profile.etcd.user
    ), send_ca


def _resolve_names(session: Session, facts: JoinFacts, target: Node, job: Job) -> JoinFacts:
    peer_names = list(
        dict.fromkeys([*(_cluster_name(facts, name) for name in facts.other_nodes), *_unlisted_peers(facts)])
    )
    all_names = [*peer_names, facts.name]
    tasks: dict[str, ReadTask] = {
        name: partial(read.resolve_names, session.nodes[name], all_names) for name in facts.other_machines
    }
    tasks[_MACHINE_TASK] = partial(read.resolve_names, target, peer_names)
    results = gather(tasks, job)
    resolved: dict[str, Any] = {node: result for node, result in results.items() if isinstance(result, dict)}
    resolved_by_machine = resolved.pop(_MACHINE_TASK, {})
    hosts = {name: _node_address(session, facts, name, resolved) for name in peer_names}
    resolved_by_nodes = {node: result.get(facts.name, ()) for node, result in resolved.items()}
    facts = replace(
        facts, node_addresses=hosts, resolved_by_machine=resolved_by_machine, resolved_by_nodes=resolved_by_nodes
    )
    return replace(facts, address=_machine_address(facts))


def _cluster_name(facts: JoinFacts, member: str) -> str:
    """Return the name that the pool uses for a node, or else its name in the profile."""
    for peer in facts.gluster.peers if facts.gluster else ():
        if peer.node == member:
            return next((name for name in peer.hostnames if not is_ip_address(name)), member)
    return member


def _unlisted_peers(facts: JoinFacts) -> list[str]:
    """Return the peers that are not in the profile. The machine must resolve them too."""
    peers = facts.gluster.peers if facts.gluster else ()
    return [name for peer in peers if not peer.node for name in peer.hostnames[:1] if not is_ip_address(name)]


def _node_address(
    session: Session, facts: JoinFacts, name: str, resolved_by_node: Mapping[str, Mapping[str, tuple[str, ...]]]
) -> str:
    """Return the address that most nodes resolve `name` to, else the one in the profile, else the node's first."""
    address_counts = Counter(
        address
        for result in resolved_by_node.values()
        for address in result.get(name, ())
        if not is_loopback(address) and ":" not in address
    )
    address_counts = address_counts or Counter(
        address for result in resolved_by_node.values() for address in result.get(name, ()) if not is_loopback(address)
    )
    if address_counts:
        return address_counts.most_common(1)[0][0]
    node = next((item for item in session.profile.nodes if _cluster_name(facts, item.name) == name), None)
    if node is None:
        return ""
    if is_ip_address(node.host):
        return node.host
    own_addresses = facts.other_machines[node.name].addresses if node.name in facts.other_machines else ()
    return own_addresses[0] if own_addresses else ""


def _machine_address(facts: JoinFacts) -> str:
    """Return the address at which the other nodes should reach the machine."""
    if is_ip_address(facts.node.host):
        return facts.node.host
    own_addresses = [address for address in (facts.machine.addresses if facts.machine else ()) if ":" not in address]
    address_counts = Counter(
        address for result in facts.resolved_by_nodes.values() for address in result if address in own_addresses
    )
    if address_counts:
        return address_counts.most_common(1)[0][0]
    subnets = {address.rpartition(".")[0] for address in facts.node_addresses.values()}
    return next(
        (address for address in own_addresses if address.rpartition(".")[0] in subnets),
        own_addresses[0] if own_addresses else "",
    )


def _test_connections(session: Session, facts: JoinFacts, target: Node, job: Job) -> JoinFacts:
    """Test the ports in both directions, and the etcd login."""
    pairs = [(facts.address, port) for port in required_inbound_ports(facts)]
    others = facts.other_machines if facts.address else ()
    tasks: dict[str, ReadTask] = {name: partial(read.probe_ports, session.nodes[name], pairs) for name in others}
    tasks[_MACHINE_TASK] = partial(read.probe_ports, target, required_outbound_ports(facts))
    if session.has(ETCD) and facts.etcd is not None:
        tasks["users"] = lambda inner: read_users_and_roles(session.require_manager(ETCD).store(), inner) or False
    if facts.store is StoreKind.ETCD and _can_test_login(facts):
        tasks["login"] = lambda inner: check_login(
            node=target,
            endpoints=facts.endpoints,
            login=_without_unknown_user(facts.heartbeat_login),
            name=facts.name,
            job=inner,
        )
    results = gather(tasks, job)
    login_error = results.get("login")
    return replace(
        facts,
        outbound_ports=result if isinstance(result := results[_MACHINE_TASK], dict) else {},
        inbound_ports={name: result for name in facts.other_machines if isinstance(result := results.get(name), dict)},
        login_error=login_error if isinstance(login_error, str) else None,
        etcd_users=users if isinstance(users := results.get("users"), tuple) else None,
    )


def _can_test_login(facts: JoinFacts) -> bool:
    has_etcdctl = facts.machine is not None and bool(facts.machine.versions.get("etcdctl"))
    lacks_certificate = facts.certificate_required and not facts.heartbeat_login.cert
    return bool(facts.endpoints) and has_etcdctl and not facts.needs_ca_certificate and not lacks_certificate


def _without_unknown_user(login: HeartbeatLogin) -> HeartbeatLogin:
    """Return the login without its user, unless the password is already stored on the node."""
    return login if login.keep_password else replace(login, user="", password=None)


def read_lifecycle_steps(session: Session, node: str, event: LifecycleEvent, job: Job) -> LifecycleSteps:
    """Read the steps that other subsystems than GlusterFS and etcd add when a node joins, drains, undrains or leaves.

    Raises Cancelled, or the NasError of a subsystem that cannot be read.
    """
    subsystems = [item for item in configured_subsystems(session.profile) if item.has_lifecycle_steps]
    states = gather_or_raise({item.id: partial(session.require_manager(item).read) for item in subsystems}, job)
    parts = [item.lifecycle_steps(states[item.id], node, event) for item in subsystems]
    parts += [item.read_lifecycle_steps(session, node, event, job) for item in configured_subsystems(session.profile)]
    return _concatenate(parts)


def merge_lifecycle_steps(
    states: Iterable[tuple[Subsystem[Any, Any], Any]], node: str, event: LifecycleEvent
) -> LifecycleSteps:
    """Merge the lifecycle steps of the subsystems that have any. No I/O."""
    parts = [item.lifecycle_steps(state, node, event) for item, state in states if item.has_lifecycle_steps]
    return _concatenate(parts)


def _concatenate(parts: list[LifecycleSteps]) -> LifecycleSteps:
    return LifecycleSteps(
        tuple(step for part in parts for step in part.steps),
        tuple(line for part in parts for line in part.consequences),
        tuple(problem for part in parts for problem in part.blockers),
        tuple(pair for part in parts for pair in part.required_ports),
        tuple(setting for part in parts for setting in part.existing_settings),
    )
