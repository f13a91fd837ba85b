"""Find HAProxy and keepalived on nodes that the profile does not list as HAProxy nodes."""

from collections.abc import Iterator, Mapping
from dataclasses import replace

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.machines.daemons.catalog import HAPROXY, KEEPALIVED
from nasclustergui.machines.daemons.coverage import CoverageGap, DaemonInventory, unchecked_service_gap
from nasclustergui.machines.daemons.detection import ProfileProposal, ServiceDetection
from nasclustergui.machines.daemons.model import NodeDaemons

SERVICES = (HAPROXY, KEEPALIVED)


def find_gaps(_state: object, inventory: DaemonInventory) -> Iterator[CoverageGap]:
    """Report every daemon that is not monitored.

    Only one instance of each is read, and only on the profile's HAProxy nodes.
    """
    for service in SERVICES:
        for node, daemons in inventory.nodes_running(service):
            units = {daemon.unit for daemon in daemons if not daemon.in_container}
            if units and node not in inventory.profile.balancers:
                reason = _("Only nodes that the profile lists as HAProxy nodes are checked.")
                if _runs_haproxy(inventory.scans[node]):
                    advice = _("List these nodes as HAProxy nodes in the profile.")
                    yield unchecked_service_gap(service, node, reason, advice, profile_can_fix=True)
                else:
                    yield unchecked_service_gap(
                        service,
                        node,
                        reason,
                        _("A node must also run HAProxy to be listed as an HAProxy node in the profile."),
                    )
            elif any(daemon.in_container for daemon in daemons):
                yield unchecked_service_gap(
                    service,
                    node,
                    _("The service runs in a container, where the application does not read its configuration."),
                )
            elif len(units) > 1:
                names = summarize_names(sorted(unit or _("started manually") for unit in units))
                reason = _("Several instances are running ({units}), but only one is checked.").format(units=names)
                yield unchecked_service_gap(service, node, reason)


def extend_profile(inventory: DaemonInventory, _detections: Mapping[str, ServiceDetection]) -> ProfileProposal:
    """Offer to add the nodes that run HAProxy to the profile."""
    profile = inventory.profile
    others = {node: scan for node, scan in inventory.scans.items() if node not in profile.balancers}
    new_nodes = [node for node, scan in others.items() if _runs_haproxy(scan)]
    additions = []
    if new_nodes:
        additions.append(_("HAProxy nodes: {nodes}").format(nodes=", ".join(new_nodes)))
    notes = []
    if without_haproxy := [
        node for node, scan in others.items() if scan.daemons_of(KEEPALIVED.id) and node not in new_nodes
    ]:
        note = _("keepalived runs without HAProxy on {nodes}, so it will not be checked there.")
        notes.append(note.format(nodes=summarize_names(without_haproxy)))
    return ProfileProposal(replace(profile, balancers=(*profile.balancers, *new_nodes)), tuple(additions), tuple(notes))


def _runs_haproxy(scan: NodeDaemons) -> bool:
    return any(not daemon.in_container for daemon in scan.daemons_of(HAPROXY.id))
