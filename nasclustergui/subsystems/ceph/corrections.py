"""What `cluster upgrade` corrects in a Ceph cluster that an earlier release has set up."""

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.job import Job
from nasclustergui.core.osd_memory import DEFAULT_TARGET
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.machines.block_devices.read import read_disk_survey
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.desired import CorrectionPlanner
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.manager_modules.plans import plan_repair_manager_modules
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.osds.disk_plans import check_can_add_osds
from nasclustergui.subsystems.ceph.osds.memory import MEMORY_OPTION, plan_memory_targets
from nasclustergui.subsystems.ceph.safeguards.plans import plan_ceph_access
from nasclustergui.subsystems.ceph.safeguards.port_filter import cluster_filter, guarded_hosts


def read_corrections(state: CephState, manager: CephManager, cluster: Cluster, job: Job) -> Iterator[CorrectionPlanner]:
    yield partial(plan_repair_manager_modules, state)
    yield from _read_memory_corrections(state, manager, cluster, job)
    if guarded_hosts(manager.with_current_hosts(state, job).hosts):
        facts = manager.read_access_facts(job)
        saved = cluster_filter(facts.state)
        if saved is None or not facts.other_ports.issubset(saved.other_ports):  # All else is among the needs.
            yield partial(plan_ceph_access, facts)


def _read_memory_corrections(
    state: CephState, manager: CephManager, cluster: Cluster, job: Job
) -> Iterator[CorrectionPlanner]:
    """Leave the memory to an orchestrator, and to an administrator who has set a target other than by host."""
    try:
        check_can_add_osds(state)
    except InvalidInput:
        return
    options = [option for option in manager.query("config", "dump", job=job) if option["name"] == MEMORY_OPTION]
    if not all(option["mask"].startswith("host:") for option in options):
        return
    by_host = {option["mask"].removeprefix("host:"): int(option["value"]) for option in options}
    targets = {osd.node: by_host.get(osd.host, DEFAULT_TARGET) for osd in state.osds if osd.node}
    surveys = gather_or_raise({node: partial(read_disk_survey, cluster.nodes[node]) for node in targets}, job)
    yield partial(plan_memory_targets, tuple(surveys.values()), targets)
