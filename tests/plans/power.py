"""Example plans that shut down and start the cluster, and set up its UPS."""

from collections.abc import Iterator

from nasclustergui.cluster.power.shutdown_plans import plan_cluster_shutdown, plan_node_shutdown
from nasclustergui.cluster.power.start_plans import plan_cluster_start
from nasclustergui.cluster.power.ups.model import AttachedUpsSpec
from nasclustergui.cluster.power.ups.plans import plan_ups_removal, plan_ups_setup
from nasclustergui.cluster.reboot.decision import RebootAnswer, RebootDecision
from nasclustergui.core.plan import Plan
from tests.recorded.power_states import NAMES, STOPPED, monitoring, power_facts, shutdown_facts, ups_facts


def examples() -> Iterator[Plan]:
    yield plan_cluster_shutdown(shutdown_facts())
    yield plan_node_shutdown(shutdown_facts(), RebootDecision(("node2",), RebootAnswer.GO, title="", reasons=()))
    for missing in (NAMES, ["node2"], []):
        yield plan_cluster_start(power_facts(STOPPED, *missing))
    yield plan_ups_setup(ups_facts(), AttachedUpsSpec("node1"))
    yield plan_ups_removal(ups_facts(node1=monitoring()))
