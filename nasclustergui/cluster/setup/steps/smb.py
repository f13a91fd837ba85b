"""Steps that set up clustered SMB on the managers and workers."""

from __future__ import annotations

from dataclasses import replace

from nasclustergui.cluster.setup.model import SetupFacts, SetupPart
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.share.setup.model import SmbClusterSpec, VolumeFacts
from nasclustergui.subsystems.share.setup.plans import smb_setup_steps


def smb_steps(facts: SetupFacts) -> LifecycleSteps:
    """Plan for the pool and the first volume that the earlier steps will produce."""
    if facts.smb is None:
        return LifecycleSteps()
    services = facts.description.services
    volumes = dict(facts.smb.volumes)
    if len(facts.pending(SetupPart.VOLUME)) == len(facts.storage_machines):
        volumes[services.volume] = VolumeFacts()
    nodes = dict(facts.smb.nodes)
    pending = facts.pending(SetupPart.SMB)
    for machine in pending:
        if machine.name in nodes and not nodes[machine.name].is_member:
            nodes[machine.name] = replace(nodes[machine.name], address=machine.address, volumes=volumes)
    spec = SmbClusterSpec(nodes=tuple(machine.name for machine in pending))
    if not facts.smb.members:
        spec = replace(spec, volume=services.volume, addresses=services.smb_addresses)
    return smb_setup_steps(replace(facts.smb, nodes=nodes), spec)
