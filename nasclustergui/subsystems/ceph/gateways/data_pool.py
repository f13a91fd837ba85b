"""Create the pool for S3's objects with a quota, where the gateways' own could fill up under failover volumes."""

from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.pools.model import PoolSpec
from nasclustergui.subsystems.ceph.pools.plans import plan_create_pool

_DATA_POOL = "default.rgw.buckets.data"


def bounded_data_pool(state: CephState) -> LifecycleSteps:
    """Return the steps for a first setup. Raises InvalidInput if the volumes leave no room."""
    existing = state.pool(_DATA_POOL)
    if state.pool(FAILOVER_POOL) is None or state.gateway_service.settings or (existing and existing.applications):
        return LifecycleSteps()
    plan = plan_create_pool(state, PoolSpec(_DATA_POOL, application="rgw"), cluster="")
    return LifecycleSteps(plan.steps, plan.consequences)
