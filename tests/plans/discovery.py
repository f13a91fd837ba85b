"""Example plans that dismiss unchecked services."""

from collections.abc import Iterator

from nasclustergui.cluster.discovery.plans import plan_dismiss_warnings, plan_restore_warnings
from nasclustergui.core.plan import Plan
from tests.recorded.discovery_problems import CEPH, dismissed, running, without_etcd
from tests.support import cluster_scenes


def examples() -> Iterator[Plan]:
    state = running(cluster_scenes.healthy(), node4=(CEPH,), node5=(CEPH,))
    for cluster in (state, without_etcd(state)):
        yield plan_dismiss_warnings(cluster, ["ceph"], "a test installation", "anna@desk")
        yield plan_restore_warnings(dismissed(cluster, "ceph/node4"), ["ceph/node4"])
