"""A service in etcd, and a load balancer that follows it."""

from dataclasses import replace

from nasclustergui.cluster.services.model import EtcdServices
from nasclustergui.cluster.services.read import parse_instance
from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.remote.keyvalue.types import KeyValue
from nasclustergui.subsystems.balancer.following.model import FollowerStatus, ServiceFollower, ServiceFollowerSettings
from nasclustergui.subsystems.balancer.model import BalancerState, HaproxyNode
from nasclustergui.subsystems.balancer.proxies import parse_balancers

PROFILE = Profile("lab", (NodeProfile("node1", "10.0.0.1"),), etcd=EtcdProfile(("http://10.0.0.1:2379",)))
CONFIG = b"listen web\n  bind :80\n  server node1 10.0.0.1:8080 check\n"
FOLLOWER = ServiceFollower("web", "node1", ServiceFollowerSettings("site", StoreKind.ETCD, "check"), FollowerStatus.OK)


def balancer_state(*followers: ServiceFollower, config: bytes = CONFIG) -> BalancerState:
    host = HaproxyNode("node1", "2.6.12", running=True, raw_config=config, service_followers=followers)
    return BalancerState(hosts=(host,), balancers=tuple(parse_balancers(config)))


def etcd_services(value: bytes = b'{"address": "10.0.0.1", "port": 8080}') -> EtcdServices:
    item = KeyValue(b"/cluster/services/site/instances/node1/site", value, mod_revision=7)
    return EtcdServices((parse_instance(item),))


def after_store_switch() -> BalancerState:
    """The follower was set up while the cluster used etcd."""
    follower = replace(FOLLOWER, settings=replace(FOLLOWER.settings, cluster_store=StoreKind.ETCD))
    return replace(balancer_state(follower), cluster_store=StoreKind.CONSUL)
