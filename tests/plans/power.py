"""Example plans that shut down and start the cluster, and set up its UPS."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.cluster.maintenance.model import MaintenanceFacts, MaintenanceWork
from nasclustergui.cluster.maintenance.plans import plan_maintenance
from nasclustergui.cluster.power.shutdown_plans import plan_cluster_shutdown, plan_node_shutdown
from nasclustergui.cluster.power.start_plans import plan_cluster_start
from nasclustergui.cluster.power.ups.model import AttachedUpsSpec
from nasclustergui.cluster.power.ups.plans import plan_ups_removal, plan_ups_setup
from nasclustergui.cluster.reboot.decision import RebootAnswer, RebootDecision
from nasclustergui.core.plan import Plan
from tests.recorded.power_states import NAMES, STOPPED, monitoring, power_facts, shutdown_facts, ups_facts
from tests.support.balancer_scenes import busy, server, web
from tests.support.impact_states import cluster


def examples() -> Iterator[Plan]:
    yield plan_cluster_shutdown(shutdown_facts())
    decision = RebootDecision(("node2",), RebootAnswer.GO, title="", reasons=())
    yield plan_node_shutdown(shutdown_facts(), decision)
    checked_web = replace(web(), servers=(server(1, 8080), server(2, 8080, check_status="L7OK")))
    with_balancers = cluster(balancer=replace(busy(), balancers=(checked_web,)))
    yield plan_node_shutdown(replace(shutdown_facts(), state=with_balancers), decision)
    yield plan_maintenance(MaintenanceFacts(with_balancers, {"node2": "boot"}), ["node2"], MaintenanceWork(reboot=True))
    for missing in (NAMES, ["node2"], []):
        yield plan_cluster_start(power_facts(STOPPED, *missing))
    yield plan_cluster_start(power_facts(replace(STOPPED, has_alertmanager=True)))
    yield plan_ups_setup(ups_facts(), AttachedUpsSpec("node1"))
    yield plan_ups_removal(ups_facts(node1=monitoring()))
