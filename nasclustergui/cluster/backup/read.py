"""Read all that goes into a backup. Nothing is changed. Call it in a worker thread."""

import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from ipaddress import ip_address
from itertools import product
from uuid import uuid4

from nasclustergui.cluster.backup.model import BackupGap, ClusterBackup, SavedNode
from nasclustergui.cluster.backup.reminder import current_items
from nasclustergui.cluster.backup.services import declared_services
from nasclustergui.cluster.backup.workstation import read_workstation
from nasclustergui.cluster.rebuild.read import read_node_base
from nasclustergui.cluster.setup.checks.model import MachineSurvey
from nasclustergui.cluster.setup.steps.time_sync import has_time_service
from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.ip_addresses import is_ip_address
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.ports import IpProtocol, PortRule
from nasclustergui.core.profile import NodeRole
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.firewall.model import FirewallFacts, FirewallKind
from nasclustergui.machines.firewall.steps import has_rule
from nasclustergui.machines.packages import PackageFacts, read_packages
from nasclustergui.machines.scripts import parse_tagged_lines, shell, unexpected_output_error
from nasclustergui.registry import configured_subsystems
from nasclustergui.remote.node import Node
from nasclustergui.session.session import Session
from nasclustergui.subsystem.backup import BackupService, SavedService, ServiceFacts


def read_backup(session: Session, job: Job) -> ClusterBackup:
    """Read as much as possible. What is unreadable becomes a gap."""
    job.report_progress(_("Reading the configuration…"))
    created_at = wall_time()
    items = current_items(session.read_all(job))
    workstation, gaps = read_workstation(session.read_stored_profile(), session.nodes)
    services = declared_services(session.profile)
    nodes = {}
    tasks = {name: partial(_read_node, session, name, services) for name in session.nodes}
    for name, result in gather_outcomes(tasks, job).items():
        if isinstance(result, NasError):
            gaps.append(BackupGap(_missing_text(name, str(result)), node=name))
        else:
            nodes[name], node_gaps = result
            gaps += node_gaps
    items.update(
        item for node in nodes.values() for saved in node.services.values() for item in saved.facts.get("item", ())
    )
    data = {}
    for service in services:
        if service.read_data is not None:
            try:
                data[service.key] = service.read_data(session, job)
            except NasError as error:
                gaps.append(BackupGap(_missing_text(service.title, error.message_with_hint)))
    gaps += _undeclared_gaps(session, services, nodes)
    return ClusterBackup(uuid4().hex, created_at, workstation, nodes, data, tuple(gaps), tuple(sorted(items)))


def _missing_text(name: str, reason: str) -> str:
    return join_sentences(_("The backup lacks {name}.").format(name=name), reason)


def _undeclared_gaps(
    session: Session, services: Sequence[BackupService], nodes: Mapping[str, SavedNode]
) -> Iterator[BackupGap]:
    for service in services:
        if nodes and service.is_required and not any(service.key in node.services for node in nodes.values()):
            yield BackupGap(_missing_text(service.title, _("Its configuration was found on no node.")))
    for subsystem in configured_subsystems(session.profile):
        if subsystem.has_state and not any(subsystem.backup_services()):
            yield BackupGap(_missing_text(subsystem.name, reason=""))


def _read_node(
    session: Session, name: str, services: Sequence[BackupService], job: Job
) -> tuple[SavedNode, list[BackupGap]]:
    node = session.nodes[name]
    base = _read_base_system(session, name, job)
    packages = read_packages(node, sorted({package for service in services for package in service.packages}), job)
    saved = {}
    gaps = []
    for service in services:
        label = f"{service.title} ({name})"
        try:
            facts = service.read_facts(session, name, job) if service.read_facts else {}
            found = read_service(node, service, packages, facts, job)
        except NasError as error:
            is_essential = service.is_required and not service.manual_advice
            gaps.append(BackupGap(_missing_text(label, error.message_with_hint), node=name if is_essential else ""))
            continue
        if found is not None:
            saved[service.key] = found
            if service.find_gap and (reason := service.find_gap(found)):
                gaps.append(BackupGap(f"{label}: {reason}"))
    if not any(service.is_required and service.key in saved for service in services) and _had_duties(session, name):
        gaps.append(BackupGap(_missing_text(name, _("It has none of its services.")), node=name))
    return replace(base, services=saved), gaps


def _had_duties(session: Session, name: str) -> bool:
    """Return whether the profile says that the node runs a service, which a reinstalled one no longer does."""
    profile = session.profile
    has_role = any(node.name == name and node.role in (NodeRole.MANAGER, NodeRole.WORKER) for node in profile.nodes)
    return (has_role and profile.gluster) or name in (*profile.share.nodes, *profile.balancers)


def _read_base_system(session: Session, name: str, job: Job) -> SavedNode:
    facts = read_node_base(session, name, job)
    survey = facts.survey
    interface = survey.find_interface_address(survey.address)
    return SavedNode(
        address=survey.address,
        interface=interface.interface if interface else "",
        os_name=survey.inspection.os_name,
        os_release=os_release(survey),
        uses_node_name=name in facts.system.hostnames,
        hostnames=tuple(sorted(facts.system.hostnames)),
        hosts={host: address for address, host in sorted(facts.system.etc_hosts_entries) if _is_machine(address)},
        has_time_service=has_time_service(facts.system),
        time_servers=facts.time_servers,
        has_firewall=survey.firewall.kind is not FirewallKind.NONE,
        firewall_rules=tuple(dict.fromkeys(open_ports(survey.firewall))),
    )


def os_release(survey: MachineSurvey) -> str:
    return f"{survey.distribution} {survey.inspection.os_version.partition('.')[0]}"


def _is_machine(text: str) -> bool:
    if not is_ip_address(text):
        return False
    address = ip_address(text)
    return not (address.is_loopback or address.is_multicast or address.is_reserved or address.is_unspecified)


def open_ports(firewall: FirewallFacts) -> Iterator[PortRule]:
    """Yield the rules that the application could have written, in a form that suits any firewall."""
    for text in sorted(rule for rule_list in firewall.rule_lists for rule in rule_list.rules):
        words = re.split(r"[\s\"'=]+", text)
        sources = tuple({word for word in words if is_ip_address(word.partition("/")[0])})
        ranges = filter(None, (re.fullmatch(r"(\d+)(?:[-:](\d+))?(?:/\w+)?", word) for word in words))
        candidates = [
            PortRule(first=int(ports[1]), last=int(ports[2] or 0), protocol=protocol, sources=sources)
            for ports, protocol in product(ranges, (IpProtocol.TCP, IpProtocol.UDP))
        ]
        candidates.append(PortRule(protocol=IpProtocol.VRRP, sources=sources))
        yield from (rule for rule in candidates if has_rule(firewall, rule))


def read_service(
    node: Node, service: BackupService, packages: PackageFacts, facts: ServiceFacts, job: Job
) -> SavedService | None:
    """Return None if the node does not have the service. Raises NasError."""
    additions = [f"@{tag} {value}" for tag in ("path", "unit") for value in facts.get(tag, ())]
    print_additions = shlex.join(("printf", r"%s\n", *additions))
    command = shell(
        load_compact_script("backup", "read_service.sh"),
        " ".join(service.units),
        " ".join(service.paths),
        " ".join(service.excluded_paths),
        "true" if facts else f"({service.presence_test}) || ({service.in_use_test})",
        f"{print_additions}\n{service.facts_script}",
        timeout=600.0,
    )
    result = node.run(replace(command, include_in_recording=False), job)
    tags = {tag: tuple(values) for tag, values in parse_tagged_lines(result).items()}
    if not tags.pop("end", ()):  # The output may contain private keys.
        raise unexpected_output_error(node.name, replace(result, stdout=""), hint=result.stderr.strip()[-300:])
    if "archive" not in tags:
        return None
    return SavedService(
        archive=tags.pop("archive")[-1],
        packages=tuple(name for name in service.packages if name in packages.installed),
        units=tags.pop("known", ()),
        enabled_units=tags.pop("enabled", ()),
        active_units=tags.pop("active", ()),
        facts={**facts, **tags},
    )
