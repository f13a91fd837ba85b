"""Example plans that concern a whole Ceph cluster."""

from collections.abc import Iterator

from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.ceph.manager_modules.plans import plan_repair_manager_modules
from nasclustergui.subsystems.ceph.metrics.plans import plan_enable_metrics
from nasclustergui.subsystems.ceph.safeguards.plans import plan_ceph_access
from nasclustergui.subsystems.ceph.safeguards.port_filter import CephAccessFacts
from tests.recorded.ceph_states import healthy
from tests.recorded.ceph_troubles.manager_modules import with_failed_modules
from tests.recorded.ceph_troubles.safeguards import unguarded


def examples() -> Iterator[Plan]:
    yield plan_enable_metrics(healthy(), "office")
    yield plan_repair_manager_modules(with_failed_modules(), "office")
    yield plan_ceph_access(CephAccessFacts(unguarded()), "office", allow=("10.5.0.0/24",))
