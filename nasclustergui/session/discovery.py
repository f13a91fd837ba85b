"""The cluster daemons that run on the nodes, and the unchecked services that the user has dismissed.

A gap is a part of the cluster that the application does not check. Dismissing it stops the warning about it.
"""

import os
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, replace
from functools import cache, partial
from types import ModuleType
from typing import TYPE_CHECKING, Any

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.local.paths import credential_replacement_file
from nasclustergui.machines.block_devices.data_disks import NodeDataDisks
from nasclustergui.machines.daemons.catalog import KNOWN_SERVICES, ClusterService
from nasclustergui.machines.daemons.model import NodeDaemons
from nasclustergui.machines.daemons.read import read_daemons
from nasclustergui.machines.ups import NutState, read_nut_states
from nasclustergui.recording.states import StateRecorder, record_and_replay
from nasclustergui.registry import subsystems
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session import shared_settings
from nasclustergui.session.data_disks import DataDiskWatcher
from nasclustergui.subsystem import Cluster, Subsystem

if TYPE_CHECKING:
    from nasclustergui.session.node_list.watcher import NodeListWatcher

DISMISSED_PREFIX = "/cluster/discovery/dismissed/"  # Followed by the gap's key.


@dataclass(frozen=True)
class Dismissal:
    """A user's decision to accept that a service is not checked. `at` is Unix time."""

    by: str  # The administrator who dismissed it.
    at: float
    reason: str


@dataclass(frozen=True)
class DiscoveryState:
    """The result of scanning all nodes.

    Attributes:
        scans: The daemons on each node. Nodes that were never scanned are missing.
        dismissals: The dismissals by gap key.
        dismissals_error: Why they could not be read, in which case the last known ones are kept.
        read_at: Unix time, or 0 before the first scan.
        available: False for a recording from a release without discovery.
        ups: The state of Network UPS Tools on the nodes that have them and responded to this scan.
        is_replacing_credentials: This workstation has begun to replace the credentials, and has not finished.
        missed_node_changes: A sentence for each change in the cluster's node list that the profile lacks.
        data_disks: The disks of each node's OSDs and bricks, as they were last examined.
    """

    scans: Mapping[str, NodeDaemons] = field(default_factory=dict)
    dismissals: Mapping[str, Dismissal] = field(default_factory=dict)
    dismissals_error: str = ""
    read_at: float = 0.0
    available: bool = True
    ups: Mapping[str, NutState] = field(default_factory=dict)
    is_replacing_credentials: bool = False
    missed_node_changes: tuple[str, ...] = ()
    data_disks: Mapping[str, NodeDataDisks] = field(default_factory=dict)


DISCOVERY_UNAVAILABLE = DiscoveryState(available=False)


def discovery_modules() -> tuple[tuple[Subsystem[Any, Any], ModuleType], ...]:
    """Return each subsystem that has a `discovery` module, with that module."""
    return _modules(subsystems())


@cache
def _modules(all_subsystems: tuple[Subsystem[Any, Any], ...]) -> tuple[tuple[Subsystem[Any, Any], ModuleType], ...]:
    pairs = ((subsystem, subsystem.discovery_module()) for subsystem in all_subsystems)
    return tuple((subsystem, module) for subsystem, module in pairs if module is not None)


def known_services() -> tuple[ClusterService, ...]:
    """Return all services that a scan can recognize: the built-in catalog, plus those defined by subsystems."""
    services = {service.id: service for service in KNOWN_SERVICES}
    services |= {service.id: service for _subsystem, module in discovery_modules() for service in module.SERVICES}
    return tuple(services.values())


class DiscoveryReader:
    """Scans the nodes of one cluster, in worker threads. The result is stored in recordings."""

    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self._last_scans: dict[str, NodeDaemons] = {}
        self._last_dismissals: Mapping[str, Dismissal] = {}
        self._node_list: NodeListWatcher | None = None
        self.data_disk_watcher = DataDiskWatcher()
        self.state_recorder: StateRecorder | None = StateRecorder(
            subsystem="discovery",
            name=_("Discovery"),
            read_method=DiscoveryReader.read,
            source=cluster,
            fallback_state=DISCOVERY_UNAVAILABLE,
        )

    @record_and_replay
    def read(self, job: Job) -> DiscoveryState:
        """Scan the connected nodes and read the dismissals. Other nodes keep their last scan."""
        tasks: dict[str, Any] = {"scan": partial(self._scan, self._connected()), "dismissals": self._try_dismissals}
        results = gather_outcomes(tasks, job)
        if isinstance(results["scan"], NasError):
            raise results["scan"]
        return self._with_dismissals(results["scan"], results["dismissals"])

    def read_once(self, job: Job) -> DiscoveryState:
        """Scan all nodes, including those still connecting. Use `add_dismissals` to add the dismissals."""
        if self._cluster.playback is not None:
            return self.read(job)
        return self._scan(self._cluster.nodes, job)

    def add_dismissals(self, state: DiscoveryState, job: Job) -> DiscoveryState:
        """Add the dismissals to the result of `read_once`."""
        if self._cluster.playback is not None:
            return state
        return self._with_dismissals(state, self._try_dismissals(job))

    def read_dismissals(self, job: Job) -> Mapping[str, Dismissal]:
        """Read the dismissals from the store or from this workstation's files. Raises NasError."""
        dismissals, _malformed = shared_settings.parse(
            shared_settings.read(self._cluster, DISMISSED_PREFIX, job), folder="", value_type=Dismissal
        )
        return dismissals

    def _try_dismissals(self, job: Job) -> Mapping[str, Dismissal] | NasError:
        try:
            return self.read_dismissals(job)
        except NasError as error:
            return error
        except Cancelled:  # If the job was not cancelled, the password prompt was.
            job.raise_if_cancelled()
            return NasError(_("The login was cancelled."))

    def _with_dismissals(self, state: DiscoveryState, result: Mapping[str, Dismissal] | NasError) -> DiscoveryState:
        if isinstance(result, NasError):
            return replace(state, dismissals=self._last_dismissals, dismissals_error=str(result))
        self._last_dismissals = result
        return replace(state, dismissals=result)

    def _connected(self) -> list[str]:
        nodes = self._cluster.nodes
        return [name for name in nodes if nodes.link_info(name).state is LinkState.ONLINE]

    def _scan(self, names: Iterable[str], job: Job) -> DiscoveryState:
        services = known_services()
        nodes = self._cluster.nodes
        results = gather_outcomes({name: partial(read_daemons, nodes[name], services=services) for name in names}, job)
        self._last_scans |= {name: result for name, result in results.items() if isinstance(result, NodeDaemons)}
        scans = dict(self._last_scans)
        for name in self._connected():
            if isinstance(error := results.get(name), NasError):
                scans[name] = NodeDaemons(error=str(error))
        with_nut = [nodes[name] for name, scan in results.items() if isinstance(scan, NodeDaemons) and scan.has_nut]
        return DiscoveryState(
            scans=scans,
            read_at=wall_time(),
            ups=read_nut_states(with_nut, job),
            is_replacing_credentials=os.path.exists(credential_replacement_file(self._cluster.profile)),
            missed_node_changes=self._missed_node_changes(results, job),
            data_disks=self.data_disk_watcher.read(nodes, results, job),
        )

    def _missed_node_changes(self, results: Mapping[str, NodeDaemons | NasError], job: Job) -> tuple[str, ...]:
        revisions = {name: scan.node_list_revision for name, scan in results.items() if isinstance(scan, NodeDaemons)}
        if not any(revisions.values()):
            return ()
        from nasclustergui.session.node_list.watcher import NodeListWatcher

        self._node_list = self._node_list or NodeListWatcher(self._cluster.nodes)
        return self._node_list.describe_changes(self._cluster.profile, revisions, job)
