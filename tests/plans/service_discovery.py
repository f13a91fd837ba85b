"""Example plans for services in etcd, and for load balancers that follow a service."""

from collections.abc import Iterator

from nasclustergui.cluster.services.model import EtcdServices
from nasclustergui.cluster.services.plans import plan_deregister, plan_register
from nasclustergui.core.plan import Plan
from nasclustergui.core.services import SERVICE_PRESETS
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.subsystems.balancer.following.model import FollowerPrerequisites
from nasclustergui.subsystems.balancer.following.plans import plan_follow_service, plan_unfollow_service
from tests.support.service_scenes import FOLLOWER, PROFILE, balancer_state, etcd_services


def examples() -> Iterator[Plan]:
    yield plan_register(EtcdServices(), SERVICE_PRESETS["web"], ["node1"], PROFILE)
    yield plan_deregister(etcd_services(), "site", (), PROFILE)
    prerequisites = FollowerPrerequisites(nodes_without_python=("node1",), uses_heartbeat_role=True)
    yield plan_follow_service(balancer_state(), prerequisites, "web", "site", StoreKind.ETCD, "lab")
    yield plan_unfollow_service(balancer_state(FOLLOWER), "web", "lab")
