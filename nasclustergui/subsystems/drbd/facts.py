"""The details of a resource or of one of its nodes, as names and values."""

from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_day_and_time, format_size
from nasclustergui.subsystems.drbd.model import (
    DrbdNode,
    DrbdState,
    Replica,
    Resource,
    Verification,
    VerificationOutcome,
)


def resource_facts(resource: Resource) -> dict[str, str]:
    config = resource.config
    dual_primary = ""
    if config:
        dual_primary = _("two primaries allowed") if config.allows_two_primaries else _("only one primary allowed")
    return {
        _("Primary"): ", ".join(replica.node for replica in resource.primaries),
        _("Size"): format_size(resource.size or None),
        _("Protocol"): config.protocol if config else "",
        _("Dual-primary"): dual_primary,
        _("Managed by"): ", ".join(resource.external_managers),
        _("File"): config.file if config else "",
        _("Last verification"): "; ".join(_verification_text(resource, item) for item in resource.verifications),
    }


def _verification_text(resource: Resource, verification: Verification) -> str:
    outcomes = {
        VerificationOutcome.RUNNING: _("started {time}"),
        VerificationOutcome.INTERRUPTED: _("interrupted {time}"),
        VerificationOutcome.STOPPED: _("stopped early {time}"),
        VerificationOutcome.SKIPPED_BLOCKS: _("ended {time}, but skipped busy blocks"),
        VerificationOutcome.SKIPPED_NODES: _("ended {time}, but not all copies were compared"),
        VerificationOutcome.COMPLETE: _("completed {time}"),
    }
    parts = [outcomes[verification.outcome].format(time=format_day_and_time(verification.at))]
    if len(resource.verifications) > 1:
        parts.insert(0, f"{resource.name}/{verification.volume}")
    parts += [
        _("{size} differ at byte {offset}").format(size=format_size(size), offset=offset)
        for offset, size in verification.differing_ranges
    ]
    return ", ".join(parts)


def replica_facts(state: DrbdState, replica: Replica) -> dict[str, str]:
    configured = replica.host_config.volumes if replica.host_config else ()
    facts = {
        _("Address"): replica.host_config.endpoint if replica.host_config else "",
        _("Device"): ", ".join(volume.device for volume in replica.volumes or configured),
        _("Backing disk"): ", ".join(volume.disk for volume in configured if volume.disk),
        _("Metadata"): ", ".join(volume.meta_disk for volume in configured if volume.disk),
    }
    if replica.is_state_known:
        facts[_("Mounted on")] = ", ".join(f"{mount.path} ({mount.file_system})" for mount in replica.mounts)
        facts[_("Starts at boot")] = _("yes") if replica.starts_at_boot else ", ".join(replica.boot_managers) or _("no")
        facts[_("Kernel module")] = kernel_module_text(state.node(replica.node))
    if replica.is_up and (policy := replica.quorum_policy):
        verdict = _("yes") if replica.has_quorum else _("no")
        facts[_("Quorum")] = f"{verdict} (quorum {policy.votes}, quorum-minimum-redundancy {policy.minimum_redundancy})"
    for peer in replica.peers:
        states = (peer.connection, peer.role, *(volume.disk_state for volume in peer.volumes))
        facts[_("State of peer {node}").format(node=peer.node)] = ", ".join(states)
    return facts


def kernel_module_text(node: DrbdNode) -> str:
    if node.is_version_9:
        return _("{version} (not tested with a real DRBD 9)").format(version=node.module_version)
    return node.module_version or _("not loaded")
