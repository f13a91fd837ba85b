"""Collect what the round trips of S3 and CephFS need. Those of the pools need nothing."""

from nasclustergui.core.job import Job
from nasclustergui.subsystem import Cluster, LifecycleSteps
from nasclustergui.subsystems.ceph.features import feature_functions
from nasclustergui.subsystems.ceph.model import CephState


def probe_setup_steps(
    state: CephState, _manager: object, _cluster: Cluster, _job: Job, *, enable: bool
) -> LifecycleSteps:
    parts = [setup_steps(state, enable=enable) for setup_steps in feature_functions("round_trips", "setup_steps")]
    return LifecycleSteps(
        steps=tuple(step for part in parts for step in part.steps),
        consequences=tuple(consequence for part in parts for consequence in part.consequences),
    )
