"""What `cluster upgrade` corrects in a Ceph cluster that an earlier release has set up."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.job import Job
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.desired import CorrectionPlanner
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.manager_modules.plans import plan_repair_manager_modules
from nasclustergui.subsystems.ceph.model import CephState


def read_corrections(
    state: CephState, _manager: CephManager, _cluster: Cluster, _job: Job
) -> Iterator[CorrectionPlanner]:
    yield partial(plan_repair_manager_modules, state)
