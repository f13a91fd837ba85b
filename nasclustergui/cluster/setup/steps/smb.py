"""Steps that set up clustered SMB on the managers and workers."""

from dataclasses import replace

from nasclustergui.cluster.setup.model import SetupFacts, SetupPart
from nasclustergui.cluster.setup.steps.failover_volume import with_expected_holders
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.share.setup.model import SmbClusterSpec, VolumeFacts
from nasclustergui.subsystems.share.setup.plans import smb_setup_steps


def smb_steps(facts: SetupFacts) -> LifecycleSteps:
    """Plan for the pool and the first volume that the earlier steps will produce."""
    if facts.smb is None or not facts.machines_needing(SetupPart.SMB):
        return LifecycleSteps()
    services = facts.description.services
    volumes = dict(facts.smb.volumes)
    if facts.needs_first_volume:
        volumes[services.volume] = VolumeFacts()
    nodes = dict(with_expected_holders(facts, facts.smb).nodes)
    pending = facts.machines_needing(SetupPart.SMB)
    for machine in pending:
        if machine.name in nodes and not nodes[machine.name].is_ctdb_member:
            nodes[machine.name] = replace(nodes[machine.name], private_address=machine.address, volumes=volumes)
    spec = SmbClusterSpec(nodes=tuple(machine.name for machine in pending))
    if not facts.smb.ctdb_members:
        spec = replace(
            spec,
            volume=services.volume,
            addresses=services.smb_addresses,
            name=services.server_name.upper(),
            announces_name=bool(services.server_name),
        )
    return smb_setup_steps(replace(facts.smb, nodes=nodes), spec)
