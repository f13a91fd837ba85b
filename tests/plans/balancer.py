"""An example of each HAProxy and keepalived plan."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.balancer import nonlocal_bind, plans, service_plans, vrrp_failover, vrrp_plans
from nasclustergui.subsystems.balancer.edits import read_spec
from nasclustergui.subsystems.balancer.specs import BalancerSpec, ServerSpec, VirtualIpSpec
from tests.recorded.balancer_troubles import with_host
from tests.support.balancer_scenes import FILE, PROFILE, busy, drifted, pending_confirmation


def examples() -> Iterator[Plan]:
    state = busy()
    cluster = PROFILE.name
    server = ServerSpec("node7", "10.20.0.17:8080")
    yield plans.plan_deploy_config(state, FILE + b"# restored\n", "Restore", cluster)
    yield plans.plan_replace_config(state, FILE, FILE + b"# edited\n", cluster)
    yield plans.plan_create(state, BalancerSpec("dav", binds=(":8090",), servers=(server,)), cluster)
    yield plans.plan_change(state, "web-ui", replace(read_spec(FILE, "web-ui"), balance="leastconn"), cluster)
    yield plans.plan_delete(state, "smb", cluster)
    yield plans.plan_add_server(state, "web-ui", server, cluster)
    yield plans.plan_add_node(state, "web-ui", "node7", PROFILE)
    yield plans.plan_remove_server(state, "web-ui", "node3", cluster)
    yield plans.plan_copy_config(drifted(), "node1", cluster)
    yield plans.plan_confirm(pending_confirmation(1000.0), cluster)
    yield plans.plan_revert(pending_confirmation(1000.0), cluster)
    yield plans.plan_server_state(state, "smb", "node1", "drain", cluster)
    yield plans.plan_weight(state, "smb", "node1", 5, cluster)
    yield service_plans.plan_stop(state, "node1", cluster)
    yield service_plans.plan_start(with_host(state, "node1", running=False), "node1", cluster)
    yield vrrp_plans.plan_set_vip(state, VirtualIpSpec("files", "10.20.0.101/24", 52, ("node1", "node2")), cluster)
    yield vrrp_plans.plan_move_vip(state, "VI_51", "node1", cluster)
    yield vrrp_plans.plan_delete_vip(state, "VI_51", cluster)
    yield vrrp_failover.plan_failover_test(state, "VI_51", cluster)
    yield nonlocal_bind.plan_set_at_boot("node1", "net.ipv4.ip_nonlocal_bind", cluster)
