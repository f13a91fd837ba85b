"""Example plans for several administrators."""

from collections.abc import Iterator

from nasclustergui.cluster.administrators.keys import plan_authorize_key
from nasclustergui.cluster.administrators.node_list_plans import plan_node_list_step, plan_update_profile
from nasclustergui.core.plan import Plan
from nasclustergui.session.node_list.changes import ChangeKind, NodeChange
from nasclustergui.session.node_list.model import NodeEvent
from nasclustergui.session.node_list.steps import record_step
from tests.support.administrators import PROFILE, key_facts, listed_node, user_key


def examples() -> Iterator[Plan]:
    facts = key_facts(nas1=(user_key("own"),), nas2=())
    yield plan_authorize_key(facts, user_key("anna"), facts.logins, PROFILE.name)
    yield plan_node_list_step(PROFILE, record_step(NodeEvent.ALL))
    replacement = NodeChange(ChangeKind.REPLACED, PROFILE.nodes[2], listed_node(4), known_hosts_name="192.0.2.4")
    yield plan_update_profile(PROFILE, [replacement])
