"""The plans of the S3 setup."""

from dataclasses import replace
from typing import Any

import pytest

from nasclustergui.cluster.s3_setup.model import S3Facts, S3SetupSpec
from nasclustergui.cluster.s3_setup.plans import plan_remove_gateway, plan_set_up_s3
from nasclustergui.cluster.s3_setup.settings import current_spec
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.core.recipe import with_steps_of_chained_plans
from nasclustergui.machines.firewall.model import FirewallFacts, FirewallKind
from nasclustergui.subsystems.balancer.model import PendingConfig, ServerStatus
from nasclustergui.subsystems.ceph.gateways.endpoints import endpoints
from nasclustergui.subsystems.ceph.gateways.health import problems
from nasclustergui.subsystems.ceph.gateways.plans import plan_restart_gateway
from nasclustergui.subsystems.ceph.model import CephHost
from tests.recorded.ceph_troubles.gateways import SETTINGS, TROUBLES, with_gateways
from tests.support.s3_setup_states import PROFILE, SPEC, finished_facts, fresh_facts

HANDMADE = CephHost("node3", gateway_units=("ceph-radosgw@rgw.node3.service",))


def titles(plan: Plan) -> list[str]:
    return [f"{step.node}: {step.title}" for step in with_steps_of_chained_plans(plan).steps]


def haproxy_config(plan: Plan) -> str:
    changes = (step.file_change for step in with_steps_of_chained_plans(plan).steps if step.file_change)
    return next(change.new.decode() for change in changes if change.name == "haproxy.cfg")


def with_node(facts: S3Facts, node: str, **changes: Any) -> S3Facts:
    return replace(facts, gateway_nodes={**facts.gateway_nodes, node: replace(facts.gateway_nodes[node], **changes)})


def without_node(facts: S3Facts, lost: str) -> S3Facts:
    hosts = (replace(host, error="Unreachable.") if host.node == lost else host for host in facts.balancer.hosts)
    machines = tuple(node for node in facts.keepalived.nodes if node.name != lost)
    return replace(
        facts,
        gateway_nodes={name: node for name, node in facts.gateway_nodes.items() if name != lost},
        keepalived=replace(facts.keepalived, nodes=machines),
        balancer=replace(facts.balancer, hosts=tuple(hosts)),
    )


def test_first_setup_installs_everything_and_ends_with_a_request() -> None:
    facts = fresh_facts()
    machines = tuple(replace(node, firewall=FirewallFacts(FirewallKind.UFW)) for node in facts.keepalived.nodes)
    plan = plan_set_up_s3(replace(facts, keepalived=replace(facts.keepalived, nodes=machines)), SPEC)
    expected = {
        "node2: Install haproxy, keepalived",
        "node2: Open VRRP in ufw",
        "node2: Install radosgw",
        "node2: Open 7443/tcp, 443/tcp in ufw",
        ": Create the certificate authority",
    }
    assert expected <= set(titles(plan))
    assert not [title for title in titles(plan) if title.startswith("node3")]
    assert plan.risk is Risk.CAUTION  # As the plan that follows it
    assert "default-server check-ssl" in haproxy_config(plan)
    last_condition = with_steps_of_chained_plans(plan).steps[-1].postconditions[-1]
    assert last_condition.description.startswith("https://10.0.0.100 answers an S3 request from node3")


def test_setup_without_a_balancer_warns_and_leaves_haproxy_out() -> None:
    plan = plan_set_up_s3(fresh_facts(), S3SetupSpec(("node2", "node1"), has_balancer=False))
    assert plan.follow_up_recipe is None
    assert "balancer" not in {step.driver for step in plan.steps}
    notes = {item.title: item.severity for item in plan.consequences}
    assert "Clients reach S3 at https://10.0.0.12:7443" in notes
    assert notes["There is no failover without a load balancer"] is Severity.WARN


def test_finished_setup_is_in_effect_only_while_it_answers() -> None:
    facts = finished_facts()
    with pytest.raises(AlreadyInEffect):
        plan_set_up_s3(facts, current_spec(facts))
    with pytest.raises(InvalidInput, match="Connection refused") as refusal:
        plan_set_up_s3(replace(facts, endpoint_error="Connection refused."), SPEC)
    assert not isinstance(refusal.value, AlreadyInEffect)


def test_further_gateway_restarts_no_other() -> None:
    plan = plan_set_up_s3(finished_facts(), replace(SPEC, nodes=("node3",)))
    assert "node3: Create and start the object gateway" in titles(plan)
    assert not [title for title in titles(plan) if "Restart" in title or "certificate" in title]
    assert haproxy_config(plan).count(":7443 check") == 3


def test_expiring_certificate_is_renewed_one_gateway_at_a_time() -> None:
    plan = plan_set_up_s3(replace(finished_facts(), ceph=with_gateways(days_left=10)), SPEC)
    assert titles(plan) == [
        ": Issue a certificate for 10.0.0.100",
        "node1: Store the certificate in Ceph",
        "node1: Restart rgw.nascluster.node1",
        "node2: Restart rgw.nascluster.node2",
    ]
    assert "HAProxy on node2 reaches ceph-s3/node1" in [item.description for item in plan.steps[2].postconditions]


def test_interrupted_renewal_restarts_only_the_outdated_gateway() -> None:
    plan = plan_set_up_s3(with_node(finished_facts(), "node2", serves_certificate=False), SPEC)
    assert {step.node for step in plan.steps} == {"node2"}
    assert titles(plan)[-1] == "node2: Restart rgw.nascluster.node2"
    assert plan.steps[-1].daemon_stop.unit == "ceph-radosgw@rgw.nascluster.node2"


def test_gateway_is_not_restarted_while_a_pool_for_its_start_is_full() -> None:
    state = with_gateways()
    full = replace(state.pools[0], name="default.rgw.log", applications=("rgw",), flags=frozenset({"full"}))
    with pytest.raises(InvalidInput, match=r"default\.rgw\.log is full"):
        plan_restart_gateway(replace(state, pools=(full,)), "node2", "office")
    full_of_objects = replace(full, name="default.rgw.buckets.data")
    assert plan_restart_gateway(replace(state, pools=(full_of_objects,)), "node2", "office").steps


def test_pending_configuration_of_an_interrupted_run_is_confirmed() -> None:
    facts = finished_facts()
    first, second = facts.balancer.hosts
    hosts = (first, replace(second, pending_config=PendingConfig("ceph s3 setup", since=0, expires_at=180)))
    plan = plan_set_up_s3(replace(facts, balancer=replace(facts.balancer, hosts=hosts)), SPEC)
    assert titles(plan) == ["node2: Confirm the configuration"]


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"nodes": ()}, "nodes"),
        ({"nodes": ("node9",)}, "nodes"),
        ({"virtual_ip": "s3"}, "address"),
        ({"virtual_ip": "10.0.0.12"}, "address"),
        ({"virtual_ip": "192.0.2.1"}, "address"),
        ({"port": 7443}, "port"),
        ({"gateway_port": 70000}, "gateway_port"),
        ({"dns_name": "https://s3.example.org"}, "dns_name"),
        ({"dns_name": "10.0.0.100"}, "dns_name"),
        ({"uses_cluster_ca": False}, "certificate"),
    ],
)
def test_invalid_input_names_its_field(changes: dict[str, Any], field: str) -> None:
    with pytest.raises(InvalidInput) as refusal:
        plan_set_up_s3(fresh_facts(), replace(SPEC, **changes))
    assert refusal.value.field == field


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        ({"fsid": "another"}, "does not name this Ceph cluster"),
        ({"overridden_options": ("keyring",)}, "sets keyring"),
        ({"foreign_ports": frozenset({7443})}, "Another process is listening"),
    ],
)
def test_unsuitable_node_is_refused(changes: dict[str, Any], message: str) -> None:
    with pytest.raises(InvalidInput, match=message):
        plan_set_up_s3(with_node(fresh_facts(), "node2", **changes), SPEC)


def test_no_second_ca_is_created() -> None:
    facts = fresh_facts()
    profile = replace(PROFILE, etcd=EtcdProfile(ca="/etc/pki/ca.crt"))
    with pytest.raises(InvalidInput, match="CA is not stored"):
        plan_set_up_s3(replace(facts, keepalived=replace(facts.keepalived, profile=profile)), SPEC)
    with pytest.raises(InvalidInput, match="CA is not stored"):
        plan_set_up_s3(replace(finished_facts(), ca_certificate=""), replace(SPEC, renew=True))


def test_gateways_of_other_tools_are_left_alone() -> None:
    facts = fresh_facts()
    with pytest.raises(InvalidInput, match="cephadm"):
        plan_set_up_s3(replace(facts, ceph=replace(facts.ceph, uses_cephadm=True)), SPEC)
    facts = replace(facts, ceph=replace(facts.ceph, hosts=(HANDMADE,)))
    with pytest.raises(InvalidInput, match="another tool"):
        plan_set_up_s3(facts, SPEC)
    with pytest.raises(InvalidInput, match="another tool"):
        plan_remove_gateway(facts, "node3")
    with pytest.raises(InvalidInput, match="another tool"):
        plan_restart_gateway(facts.ceph, "node3", "office")


def test_gateway_of_a_lost_node_is_removed_from_the_others() -> None:
    plan = plan_remove_gateway(without_node(finished_facts(), "node2"), "node2")
    assert plan.nodes == ("node1",)
    assert "10.0.0.12" not in haproxy_config(plan)
    assert "node2 is unavailable and is left unchanged" in [item.title for item in plan.consequences]


def test_haproxy_that_missed_a_removal_catches_up() -> None:
    facts = finished_facts()
    first, second = facts.balancer.hosts
    outdated = replace(second, raw_config=second.raw_config + b"    server node3 10.0.0.13:7443 check\n")
    facts = replace(facts, balancer=replace(facts.balancer, hosts=(first, outdated)))
    plan = plan_set_up_s3(facts, SPEC)
    assert plan.nodes == ("node2",)
    assert haproxy_config(plan) == first.raw_config.decode()
    assert haproxy_config(plan_remove_gateway(facts, "node1")).count(":7443 check") == 1


def test_endpoint_goes_with_the_last_gateway() -> None:
    state = with_gateways(("node1",), replace(SETTINGS, gateways=("nascluster.node1",)))
    plan = plan_remove_gateway(replace(finished_facts(), ceph=state), "node1")
    assert plan.consequences[0].severity is Severity.CRITICAL
    assert "ceph-s3" not in haproxy_config(plan)
    assert titles(plan)[-1] == "node1: Delete nascluster/s3/settings from Ceph"


def test_problems() -> None:
    assert not list(problems(with_gateways()))
    found = {name: [(item.key, item.severity) for item in problems(state)] for name, state in TROUBLES.items()}
    assert found == {
        "the S3 certificate is gone": [("ceph/s3/private-key", Severity.WARN)],
        "one S3 gateway is left": [("ceph/s3/gateway/nascluster.node2", Severity.WARN)],
        "no S3 gateway runs": [("ceph/s3/no-gateway", Severity.CRITICAL)],
        "the S3 certificate expires soon": [("ceph/s3/certificate/expiring", Severity.WARN)],
        "the S3 certificate has expired": [("ceph/s3/certificate/expired", Severity.CRITICAL)],
        "the record of the S3 setup is unreadable": [("ceph/s3/settings", Severity.WARN)],
        "a removed S3 gateway is still enabled": [("ceph/s3/leftover/nascluster.node3", Severity.WARN)],
    }


def test_only_the_virtual_ip_has_no_fallback() -> None:
    (endpoint,) = endpoints(with_gateways())
    requests = {probe.arguments["host"]: probe.has_fallback for probe in endpoint.probes if probe.kind == "ceph.s3"}
    assert requests == {"10.0.0.100": False, "10.0.0.11": True, "10.0.0.12": True}


def test_no_takeover_is_promised_by_a_gateway_in_maint() -> None:
    facts = finished_facts()
    (balancer,) = facts.balancer.balancers
    first, second = balancer.servers
    servers = (replace(first, differing_statuses={"node2": ServerStatus.MAINT}), second)
    facts = replace(facts, balancer=replace(facts.balancer, balancers=(replace(balancer, servers=servers),)))
    assert plan_remove_gateway(facts, "node2").consequences[0].severity is Severity.CRITICAL
    renewal = plan_set_up_s3(facts, replace(SPEC, renew=True))
    assert "Clients get no answer while their gateway restarts" in [item.title for item in renewal.consequences]
