"""Read the facts about a joining machine and the cluster that it joins. Runs in worker threads and changes nothing."""

from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from functools import partial
from typing import Any

from nasclustergui.cluster.membership.join.client_certificate import (
    find_stored_authority,
)
from nasclustergui.cluster.membership.join.model import JoinFacts
from nasclustergui.cluster.membership.lifecycle_steps import read_lifecycle_steps
from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.profile import Profile
from nasclustergui.core.store_kind import StoreKind, cluster_store_kind
from nasclustergui.machines.disks import read_disks
from nasclustergui.machines.heartbeat.commands import read_heartbeat
from nasclustergui.machines.heartbeat.files import CA_PATH
from nasclustergui.machines.heartbeat.model import HeartbeatLogin
from nasclustergui.machines.joining import read
from nasclustergui.machines.joining.model import ClockOffset, MachineInspection
from nasclustergui.remote.node import Node
from nasclustergui.session.session import Session
from nasclustergui.subsystem import LifecycleEvent, LifecycleSteps
from nasclustergui.subsystems.consul.membership.model import ConsulNodeFacts
from nasclustergui.subsystems.consul.membership.read import read_machine_facts, read_node_facts
from nasclustergui.subsystems.consul.subsystem import CONSUL
from nasclustergui.subsystems.etcd.model import EtcdState
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.subsystems.gluster.guard.lifecycle import read_missing_guard_steps
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.peers.commands import node_config_command, parse_node_config
from nasclustergui.subsystems.gluster.peers.model import NodeConfig
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.gluster.tls.read import read_tls_survey

ReadTask = Callable[[Job], Any]
POOL_LIST = Command(("gluster", "--mode=script", "--timeout=5", "pool", "list"), timeout=9.0)
GLUSTERD_ENABLED = Command(("systemctl", "is-enabled", "glusterd"), timeout=10.0, needs_root=False)


def add_cluster_facts(session: Session, facts: JoinFacts, job: Job) -> JoinFacts:
    """Return `facts` with the state of the cluster's services and of the other nodes."""
    tasks: dict[str, ReadTask] = {
        "lifecycle": partial(read_lifecycle_steps, session, facts.name, LifecycleEvent.JOIN),
    }
    if session.has_subsystem(GLUSTER):
        tasks["gluster"] = session.require_manager(GLUSTER).pool.read_volumes_and_peers
    if facts.is_storage_node:
        tasks["guard"] = partial(read_missing_guard_steps, session.nodes, facts.name)
    if session.has_subsystem(CONSUL):
        tasks["consul"] = partial(read_node_facts, session.require_manager(CONSUL), facts.name)
    if session.has_subsystem(ETCD):
        tasks["etcd"] = session.require_manager(ETCD).read
    for name in facts.other_nodes:
        tasks[f"machine {name}"] = partial(read.read_join_facts, session.nodes[name], ())
        tasks[f"clock {name}"] = partial(read.measure_clock, session.nodes[name])
        tasks[f"config {name}"] = partial(_read_glusterd_config, session.nodes[name])
    results = gather_outcomes(tasks, job)
    gluster = results.get("gluster")
    etcd = results.get("etcd")
    lifecycle = results["lifecycle"]
    if isinstance(lifecycle, NasError) and cluster_store_kind(session.profile) is StoreKind.CONSUL:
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
        etcd_endpoints=_endpoints(session.profile, etcd),
        lifecycle_steps=lifecycle if isinstance(lifecycle, LifecycleSteps) else LifecycleSteps(),
        guard_steps=steps if isinstance(steps := results.get("guard"), tuple) else (),
        lifecycle_error=str(lifecycle) if isinstance(lifecycle, NasError) else "",
        consul=consul if isinstance(consul := results.get("consul"), ConsulNodeFacts) else None,
    )


def _endpoints(profile: Profile, etcd: object) -> tuple[str, ...]:
    """Return the members' advertised client URLs. The profile's endpoints may only work from this workstation."""
    members = etcd.members if isinstance(etcd, EtcdState) else ()
    urls = tuple(member.client_urls[0] for member in members if member.client_urls and not member.is_learner)
    return urls or profile.etcd.endpoints


def _read_glusterd_config(node: Node, job: Job) -> NodeConfig:
    return parse_node_config(node.name, node.run(node_config_command(), job))


def add_machine_facts(session: Session, facts: JoinFacts, target: Node, job: Job) -> JoinFacts:
    """Return `facts` with the joining machine's software, disks, clock and heartbeat login."""
    files = {
        path
        for other in facts.other_machines.values()
        for name, path in other.etcd_settings.items()
        if name.endswith("_FILE")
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
    if facts.gluster is not None:
        nodes = {name: session.nodes[name] for name in facts.other_machines} | {facts.name: target}
        tasks["gluster_tls"] = partial(read_tls_survey, nodes, session.profile)
    results = gather_outcomes(tasks, job)
    succeeded = {name: answer for name, answer in results.items() if not isinstance(answer, NasError)}
    clock = {facts.name: succeeded.pop("clock")} if "clock" in succeeded else {}
    facts = replace(facts, clock_offsets=dict(facts.clock_offsets) | clock, **succeeded)
    if facts.consul is not None and facts.machine is not None:
        with suppress(NasError):
            facts = replace(facts, consul=read_machine_facts(facts.consul, target, facts.machine.addresses, job))
    if facts.consul_store_facts:
        return replace(facts, certificate_required=False)
    login, send_ca = _find_login(session.profile, facts)
    return replace(
        facts,
        heartbeat_login=login,
        needs_ca_certificate=send_ca,
        stored_ca=find_stored_authority(session.profile),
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
    if not any(url.startswith("https") for url in facts.etcd_endpoints):
        return False
    from nasclustergui.remote.etcd.certs import endpoint_states  # slow to import

    results = {
        endpoint.requires_client_cert for endpoint in endpoint_states(session.require_manager(ETCD).store().client)
    } - {None}
    if results:
        return all(results)
    return any(other.etcd_settings.get("ETCD_TRUSTED_CA_FILE") for other in facts.other_machines.values())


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
    etcd_settings = [machine.etcd_settings, *(other.etcd_settings for other in facts.other_machines.values())]
    tls_files = {"ETCD_TRUSTED_CA_FILE": "", "ETCD_CERT_FILE": "", "ETCD_KEY_FILE": ""}
    for name in tls_files:
        paths = [settings[name] for settings in etcd_settings if settings.get(name)]
        tls_files[name] = next(
            (path for path in paths if path in machine.existing_files or path in machine.etcd_settings.values()), ""
        )
    ca, cert, key = tls_files.values()
    tls = any(url.startswith("https") for url in facts.etcd_endpoints)
    send_ca = tls and not ca and bool(profile.etcd.ca)
    has_key_pair = bool(cert and key)
    if installed is not None:  # an earlier join installed it without a certificate
        return replace(installed, cert=cert, key=key) if has_key_pair else installed, False
    return HeartbeatLogin(
        CA_PATH if send_ca else ca, cert if has_key_pair else "", key if has_key_pair else "", profile.etcd.user
    ), send_ca
