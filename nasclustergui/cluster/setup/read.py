"""Read the facts that the setup plans from. Nothing is changed. Call these functions in a worker thread."""

from collections import defaultdict
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from nasclustergui.cluster.administrators.read import read_key_admission
from nasclustergui.cluster.power.ups.read_new_nodes import read_ups_extension
from nasclustergui.cluster.setup.checks.model import CheckReport
from nasclustergui.cluster.setup.description import MachineDescription
from nasclustergui.cluster.setup.model import (
    COMPLETED_FILE,
    SetupFacts,
    SetupMachineFacts,
    SetupPart,
    SystemFacts,
    chosen_parts,
    disk_completion_entry,
)
from nasclustergui.cluster.setup.session import SetupSession
from nasclustergui.cluster.setup.steps.packages import ALL_PACKAGES
from nasclustergui.core.command import Result
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.plan import Step
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.machines.packages import read_packages
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from nasclustergui.subsystems.ceph.setup.read import read_setup_facts as read_ceph_facts
from nasclustergui.subsystems.docker.subsystem import DOCKER
from nasclustergui.subsystems.etcd.bootstrap.model import EtcdNodeSpec
from nasclustergui.subsystems.etcd.bootstrap.read import read_bootstrap_facts
from nasclustergui.subsystems.gluster.allow_lists import ALLOW_OPTION, managed_allow_list
from nasclustergui.subsystems.gluster.model import MANAGED_OPTION
from nasclustergui.subsystems.gluster.tls.read import read_tls_survey
from nasclustergui.subsystems.logs.collect.read import read_log_collection
from nasclustergui.subsystems.monitoring.subsystem import MONITORING
from nasclustergui.subsystems.share.holders.read import read_pool_facts
from nasclustergui.subsystems.share.setup.read import read_smb_facts

_READ_OPTIONS = """cd /var/lib/glusterd/vols || exit
grep -H -e "^$1=" -e "^$2=" -- */info | sed 's/^/@option /'
echo @end"""


def read_setup_facts(
    session: SetupSession, report: CheckReport, job: Job, ssh_key_steps: Sequence[Step] = ()
) -> SetupFacts:
    """Read all machines in parallel. Raises the obstacles of the report, or the first error of a machine."""
    report.raise_if_blocked()
    description = session.description
    tasks = {machine.name: partial(_read_machine, session, report, machine) for machine in description.machines}
    facts = SetupFacts(
        description,
        report,
        machines=tuple(gather_or_raise(tasks, job).values()),
        existing_profile=session.existing_profile,
        ssh_key_steps=tuple(ssh_key_steps),
        joins_ceph=session.joins_ceph,
    )
    new_nodes = [machine.name for machine in facts.machines_needing(SetupPart.BASE)]
    if new_nodes and session.existing_profile:
        facts = replace(facts, ups=read_ups_extension(session, new_nodes, job))
    if facts.added_nodes:
        facts = replace(facts, administrator_keys=read_key_admission(session, facts.added_nodes, job))
    if facts.uses_gluster_tls:
        nodes = {machine.name: session.nodes[machine.name] for machine in facts.machines}
        facts = replace(facts, gluster_tls=read_tls_survey(nodes, session.profile, job))
    if facts.machines_needing_ceph:
        facts = _with_ceph(facts, session, job)
    return _with_services(facts, session, job)


def _with_ceph(facts: SetupFacts, session: SetupSession, job: Job) -> SetupFacts:
    """Also read the Ceph nodes that the description omits, since their port filters must admit the new machines."""
    addresses = {node.name: node.host for node in session.profile.nodes if node.name in session.profile.ceph.nodes}
    addresses |= {machine.name: machine.address for machine in facts.machines}
    facts = replace(facts, ceph=read_ceph_facts(session.nodes, addresses, job))
    admin_nodes = session.profile.ceph.nodes
    if admin_nodes:
        return replace(facts, ceph_pool=read_pool_facts(session.nodes[admin_nodes[0]], job))
    return facts


def _read_machine(
    session: SetupSession, report: CheckReport, machine: MachineDescription, job: Job
) -> SetupMachineFacts:
    node = session.nodes[machine.name]
    survey = report.machines[machine.name]
    system = read_system_facts(node, job)
    parts = chosen_parts(session.description, machine.role)
    if machine.name in session.complete_nodes:
        entries = system.completed_entries.union(parts, map(disk_completion_entry, machine.disks))
        system = replace(system, completed_entries=entries)
    return SetupMachineFacts(
        description=machine,
        chosen_parts=parts,
        address=survey.address,
        storage_address=survey.storage_address or survey.address,
        system=system,
        packages=read_packages(node, ALL_PACKAGES, job),
        firewall=survey.firewall,
        disk_survey=session.nodes_manager.survey_disks(machine.name, job)
        if machine.disks
        else DiskSurvey(machine.name),
        allow_lists=_read_allow_lists(node, job) if system.volumes else {},
    )


def _read_allow_lists(node: Node, job: Job) -> dict[str, tuple[str, ...]]:
    result = node.run(shell(_READ_OPTIONS, ALLOW_OPTION, MANAGED_OPTION).as_side_effect_free(), job)
    volumes: dict[str, dict[str, str]] = defaultdict(dict)
    for line in require_tagged_lines(node.name, result).get("option", ()):
        volume, _file, setting = line.partition("/info:")
        option, _equals, value = setting.partition("=")
        volumes[volume][option] = value
    return {volume: entries for volume, options in volumes.items() if (entries := managed_allow_list(options))}


def read_system_facts(node: Node, job: Job) -> SystemFacts:
    command = shell(resource_text("setup", "facts.sh"), COMPLETED_FILE).as_side_effect_free()
    return parse_system_facts(node.name, node.run(command, job))


def parse_system_facts(node: str, result: Result) -> SystemFacts:
    tags = require_tagged_lines(node, result)

    def values(tag: str) -> frozenset[str]:
        return frozenset(tags.get(tag, ()))

    host_lines = (line.lower().split() for line in values("hosts"))
    return SystemFacts(
        completed_entries=values("completed"),
        hostnames=values("hostname"),
        etc_hosts_entries=frozenset((words[0], name) for words in host_lines for name in words[1:]),
        installed_units=values("installed"),
        enabled_units=values("enabled"),
        active_units=values("active"),
        gluster_uuid=min(values("uuid"), default=""),
        peer_uuids=values("peer"),
        volumes=values("volume"),
        never_started_volumes=values("never-started"),
        requires_gluster_tls="gluster-tls" in tags,
        lacks_needrestart_exclusions="needrestart" in tags,
    )


def _with_services(facts: SetupFacts, session: SetupSession, job: Job) -> SetupFacts:
    specs = [EtcdNodeSpec(machine.name, machine.address, machine.description.role) for machine in facts.machines]
    readers: dict[SetupPart, Callable[[Job], Any]] = {
        SetupPart.BASE: partial(read_bootstrap_facts, session.nodes, session.profile, specs),
        SetupPart.VIRTUAL_IP: lambda inner: session.require_manager(BALANCER).read(inner),
        SetupPart.SWARM: lambda inner: session.require_manager(DOCKER).read(inner),
        SetupPart.PROMETHEUS: lambda inner: session.require_manager(MONITORING).read(inner),
        SetupPart.LOGS: partial(read_log_collection, session.nodes),
        SetupPart.SMB: partial(read_smb_facts, session),
        SetupPart.FAILOVER_VOLUME: partial(read_smb_facts, session),
    }
    session.invalidate_cache()
    pending = {part for machine in facts.machines for part in machine.pending_parts}
    if pending & {SetupPart.NOTIFICATIONS, SetupPart.DISK_MONITORING}:
        pending.add(SetupPart.PROMETHEUS)
    states = gather_or_raise({part: read for part, read in readers.items() if part in pending}, job)
    session.invalidate_cache()  # Otherwise the managers remember that a service is missing while the plan installs it.
    return replace(
        facts,
        etcd=states.get(SetupPart.BASE),
        balancer=states.get(SetupPart.VIRTUAL_IP),
        docker=states.get(SetupPart.SWARM),
        monitoring=states.get(SetupPart.PROMETHEUS),
        logs=states.get(SetupPart.LOGS),
        smb=states.get(SetupPart.SMB) or states.get(SetupPart.FAILOVER_VOLUME),
    )
