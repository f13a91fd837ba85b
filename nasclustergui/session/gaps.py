"""Finds coverage gaps: services and cluster members that exist, but that no subsystem checks. No I/O."""

from collections.abc import Iterator
from typing import TYPE_CHECKING, Any, Protocol

from nasclustergui.core.i18n import _
from nasclustergui.machines.daemons.coverage import (
    CoverageGap,
    DaemonInventory,
    unchecked_service_gap,
    with_container_note,
)
from nasclustergui.session.discovery import discovery_modules, known_services

if TYPE_CHECKING:
    from nasclustergui.core.profile import Profile
    from nasclustergui.machines.model import NodesState
    from nasclustergui.session.discovery import DiscoveryState
    from nasclustergui.subsystem import Subsystem


class DiscoveredCluster(Protocol):
    """The parts of `ClusterState` that gaps are derived from."""

    @property
    def profile(self) -> Profile: ...

    @property
    def nodes(self) -> NodesState: ...

    @property
    def discovery(self) -> DiscoveryState: ...

    def state_of[S](self, subsystem: Subsystem[S, Any]) -> S | None: ...

    def fresh_state_of[S](self, subsystem: Subsystem[S, Any]) -> S | None: ...


def find_coverage_gaps(state: DiscoveredCluster) -> tuple[CoverageGap, ...]:
    """Return everything that exists but is not checked, including gaps that a user has dismissed."""
    if not state.discovery.scans:
        return ()
    inventory = _inventory(state)
    gaps: list[CoverageGap] = []
    for subsystem, module in discovery_modules():
        if hasattr(module, "find_gaps"):
            gaps += module.find_gaps(state.fresh_state_of(subsystem), inventory)
    gaps += unsupported_services(inventory)
    return tuple(gaps)


def unsupported_services(inventory: DaemonInventory) -> Iterator[CoverageGap]:
    """Yield a gap for each running service that no subsystem supports."""
    supported = {service.id for _subsystem, module in discovery_modules() for service in module.SERVICES}
    unsupported = inventory.running_service_ids - supported
    for service in known_services():
        if service.id not in unsupported:
            continue
        reason = _("The application cannot check {service}.").format(service=service.name)
        advice = _("Check it with its own tools before a reboot.")
        for node, daemons in inventory.nodes_running(service):
            yield unchecked_service_gap(service, node, with_container_note(reason, daemons), advice)


def _inventory(state: DiscoveredCluster) -> DaemonInventory:
    scans = {}
    for node in state.nodes.nodes:
        scan = state.discovery.scans.get(node.name)
        if node.online and scan is not None and not scan.error:
            scans[node.name] = scan
    rescheduled: set[str] = set()  # Containers that an orchestrator restarts elsewhere if their node fails.
    for subsystem, module in discovery_modules():
        if hasattr(module, "rescheduled_containers") and (subsystem_state := state.state_of(subsystem)) is not None:
            rescheduled.update(module.rescheduled_containers(subsystem_state))
    return DaemonInventory(state.profile, scans, frozenset(rescheduled))
