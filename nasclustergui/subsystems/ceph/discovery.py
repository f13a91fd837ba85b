"""Find Ceph on the nodes, the command that reaches it, and the daemons that the profile does not cover."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import CephProfile
from nasclustergui.machines.daemons.catalog import CEPH
from nasclustergui.machines.daemons.coverage import (
    CoverageGap,
    DaemonInventory,
    missing_node_gap,
    unchecked_service_gap,
)
from nasclustergui.machines.daemons.detection import DetectedPeer, ProfileProposal, ServiceDetection
from nasclustergui.machines.daemons.model import NodeDaemons

if TYPE_CHECKING:
    from nasclustergui.remote.node import Node
    from nasclustergui.subsystems.ceph.model import CephState

SERVICES = (CEPH,)
# The usual values of the profile's `command`; "" is plain `ceph`.
KNOWN_COMMANDS = ("", "/snap/bin/microceph.ceph", "cephadm shell -- ceph")
_PROCESS_OF_KIND = {"mds": "ceph-mds", "rgw": "radosgw"}


def find_gaps(state: CephState | None, inventory: DaemonInventory) -> Iterator[CoverageGap]:
    if not inventory.profile.ceph.nodes:
        reason = _("The cluster profile lists no Ceph admin nodes.")
        advice = _("Add the nodes that have Ceph's admin keyring to the profile.")
        for node, _daemons in inventory.nodes_running(CEPH):
            yield unchecked_service_gap(CEPH, node, reason, advice, profile_can_fix=True)
    elif state is not None:
        yield from _unknown_daemon_gaps(state, inventory)
        yield from _missing_node_gaps(state, inventory)


def _unknown_daemon_gaps(state: CephState, inventory: DaemonInventory) -> Iterator[CoverageGap]:
    known = {(monitor.node, "ceph-mon") for monitor in state.monitors}
    known |= {(osd.node, process) for osd in state.osds for process in ("ceph-osd", "crimson-osd")}
    known |= {(daemon.node, _PROCESS_OF_KIND.get(daemon.kind, "")) for daemon in state.daemons}
    for node, daemons in inventory.nodes_running(CEPH):
        # A manager leaves the map during each fail-over, and no client depends on it.
        if any(daemon.process_name != "ceph-mgr" and (node, daemon.process_name) not in known for daemon in daemons):
            yield unchecked_service_gap(CEPH, node, _("The Ceph cluster in the profile does not list these daemons."))


def _missing_node_gaps(state: CephState, inventory: DaemonInventory) -> Iterator[CoverageGap]:
    """Report hosts outside the profile. They block no reboot, because Ceph itself reports on their daemons."""
    outside = {osd.host for osd in state.osds if osd.host and not osd.node}
    outside |= {monitor.name for monitor in state.monitors if not monitor.node}
    if len(inventory.scans) == len(inventory.profile.nodes):
        for name in sorted(outside):
            yield missing_node_gap(CEPH, name, _("The disks and mapped images of these hosts cannot be checked."))


def detect(node: Node, scan: NodeDaemons, job: Job) -> ServiceDetection:
    """Find a command that works on the node, and ask it for the hosts of the monitors and OSDs."""
    from nasclustergui.subsystems.ceph import commands
    from nasclustergui.subsystems.ceph.addresses import ip_of
    from nasclustergui.subsystems.ceph.parse import parse_document, translate_parse_errors

    for command in KNOWN_COMMANDS:
        profile = CephProfile(command=command)
        monitor_map = node.run(commands.ceph(profile, "mon", "dump", *commands.JSON_FORMAT), job)
        if monitor_map.status:
            continue
        osd_map = node.run(commands.ceph(profile, "osd", "dump", *commands.JSON_FORMAT), job)
        with translate_parse_errors():
            monitors = parse_document(monitor_map.stdout)
            daemons = [*monitors["mons"], *(osd for osd in parse_document(osd_map.stdout)["osds"] if osd["up_from"])]
            addresses = {ip_of(daemon["public_addr"]) for daemon in daemons} - set(scan.addresses)
            neighbours = tuple(DetectedPeer((address,)) for address in sorted(addresses))
            return ServiceDetection(neighbours, settings={"command": command, "fsid": monitors["fsid"]})
    return ServiceDetection()


def extend_profile(inventory: DaemonInventory, detections: Mapping[str, ServiceDetection]) -> ProfileProposal:
    """Offer the nodes that reach the same cluster with the same command as admin nodes."""
    profile = inventory.profile
    if profile.ceph.nodes or not any(inventory.nodes_running(CEPH)):
        return ProfileProposal(profile)
    settings = next((detection.settings for detection in detections.values() if detection.settings), None)
    if settings is None:
        note = _("Ceph could not be queried. Enter its admin nodes and the ceph command in the cluster settings.")
        return ProfileProposal(profile, notes=(note,))
    nodes = tuple(node for node, detection in detections.items() if detection.settings == settings)
    addition = _("Ceph admin nodes: {nodes}").format(nodes=", ".join(nodes))
    return ProfileProposal(replace(profile, ceph=CephProfile(nodes, command=settings["command"])), (addition,))
