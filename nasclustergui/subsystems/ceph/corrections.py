"""What `cluster upgrade` corrects in a Ceph cluster that an earlier release has set up."""

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.job import Job
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.desired import CorrectionPlanner
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.manager_modules.plans import plan_repair_manager_modules
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.safeguards.plans import plan_ceph_access
from nasclustergui.subsystems.ceph.safeguards.port_filter import cluster_filter, guarded_hosts


def read_corrections(
    state: CephState, manager: CephManager, _cluster: Cluster, job: Job
) -> Iterator[CorrectionPlanner]:
    yield partial(plan_repair_manager_modules, state)
    if guarded_hosts(manager.with_current_hosts(state, job).hosts):
        facts = manager.read_access_facts(job)
        saved = cluster_filter(facts.state)
        if saved is None or not facts.other_ports.issubset(saved.other_ports):  # All else is among the needs.
            yield partial(plan_ceph_access, facts)
