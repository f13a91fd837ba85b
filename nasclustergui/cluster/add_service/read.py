"""Read what the nodes already have of a service."""

import os
import re
from collections.abc import Sequence
from dataclasses import replace
from functools import partial

from nasclustergui.cluster.add_service.installer import ServiceInstaller
from nasclustergui.cluster.add_service.model import ServiceFacts, ServiceNodeFacts
from nasclustergui.cluster.add_service.services import find_installer
from nasclustergui.core.command import LocalFile
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.resources import load_script
from nasclustergui.machines.firewall.facts import read_firewall
from nasclustergui.machines.packages import read_packages
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.machines.upload import read_verified
from nasclustergui.remote.node import Node
from nasclustergui.session.session import Session

_ADDRESS_AND_UNITS = load_script("setup", "address_and_units.sh")


def read_service_facts(
    session: Session, service: str, nodes: Sequence[str], job: Job, binary: LocalFile | None = None
) -> ServiceFacts:
    """Read the facts for adding the service to these nodes, or to its default nodes if none are given.

    Registers a reader with the session, which reads them again before the plan runs. Raises NasError.
    """
    installer = find_installer(service)
    profile = session.profile
    if profile.is_recording:
        raise InvalidInput(profile.playback_mode_message)
    binary = _checked_binary(installer, binary)
    selected = tuple(dict.fromkeys(nodes)) or installer.default_nodes(profile)
    for name in selected:
        if profile.node(name) is None:
            raise InvalidInput(_("The profile has no node “{node}”.").format(node=name), field="nodes")
    session.plan_input_readers[ServiceFacts] = lambda old, replanner: read_service_facts(
        session, old.service, old.selected_names, replanner.job, old.binary
    )
    results = gather_outcomes(
        {name: partial(_read_node, session.nodes[name], installer) for name in session.nodes}, job
    )
    readable = []
    for name, result in results.items():
        if not isinstance(result, NasError):
            readable.append(result)
        elif name in selected or installer.needs_all_nodes:
            raise result
    facts = ServiceFacts(profile, installer.service.key, selected, tuple(readable), binary=binary)
    return replace(facts, installer_details=installer.read_details(session.nodes, facts, job))


def _checked_binary(installer: ServiceInstaller, binary: LocalFile | None) -> LocalFile | None:
    """Check the file against its checksum, which may be a whole line of sha256sum's output."""
    title = installer.service.title
    if not installer.needs_binary:
        if binary is not None:
            raise InvalidInput(_("{service} is installed from packages, not from a binary.").format(service=title))
        return None
    checksums = re.findall(r"\b[0-9a-f]{64}\b", binary.sha256.lower()) if binary else []
    if binary is None or not binary.path or len(checksums) != 1:
        raise InvalidInput(_("{service} needs its binary and that file's SHA-256 checksum.").format(service=title))
    checked = LocalFile(os.path.abspath(os.path.expanduser(binary.path)), checksums[0])
    read_verified(checked)
    return checked


def _read_node(node: Node, installer: ServiceInstaller, job: Job) -> ServiceNodeFacts:
    command = replace(shell(_ADDRESS_AND_UNITS, *installer.units), needs_root=False)  # sudo would hide SSH_CONNECTION
    result = node.run(command, job)
    tags = require_tagged_lines(node.name, result)
    return ServiceNodeFacts(
        name=node.name,
        address=tags["address"][0],
        packages=read_packages(node, installer.packages, job),
        firewall=read_firewall(node, job),
        running_units=frozenset(tags.get("running", ())),
    )
