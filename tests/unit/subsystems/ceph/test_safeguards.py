"""Ceph's ports admit the nodes and the named clients, through all changes of the cluster."""

from dataclasses import replace

import pytest
from hypothesis import given, strategies

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.profile import CephProfile
from nasclustergui.subsystems.ceph.desired import node_needs
from nasclustergui.subsystems.ceph.endpoints import endpoints
from nasclustergui.subsystems.ceph.model import CephHost, Listener
from nasclustergui.subsystems.ceph.rebuild.plans import ceph_rebuild_steps
from nasclustergui.subsystems.ceph.safeguards.health import safeguard_problems
from nasclustergui.subsystems.ceph.safeguards.model import NodeSafeguards
from nasclustergui.subsystems.ceph.safeguards.parse import parse_other_ports, parse_safeguards
from nasclustergui.subsystems.ceph.safeguards.plans import plan_ceph_access
from nasclustergui.subsystems.ceph.safeguards.port_filter import CephAccessFacts
from nasclustergui.subsystems.ceph.safeguards.rules import RULES_FILE, format_rules, parse_rules
from nasclustergui.subsystems.ceph.safeguards.steps import exemption_steps
from tests.recorded.ceph_states import NODES, healthy
from tests.recorded.ceph_troubles.safeguards import FILTER, TROUBLES, guarded, unguarded, with_safeguards
from tests.support.rebuild_stores import REPLACEMENT, ceph_facts
from tests.unit.subsystems.ceph import test_setup as setup


def written_filters(steps):
    writes = (step for step in steps if RULES_FILE in step.command.argv)
    return {step.node: parse_rules(step.command.stdin.decode().splitlines()) for step in writes}


def needed_filters(state):
    return written_filters(step for need in node_needs(state) for step in need.steps)


def with_unreachable(state, node):
    return replace(state, hosts=tuple(CephHost(node, error="down") if h.node == node else h for h in state.hosts))


def test_guarded_and_foreign_clusters_need_nothing():
    for state in (guarded(), healthy()):
        assert not [*safeguard_problems(state), *node_needs(state)]
    with pytest.raises(InvalidInput, match="another tool"):
        plan_ceph_access(CephAccessFacts(healthy()), "office", allow=("10.5.0.1",))


@pytest.mark.parametrize("state", TROUBLES.values(), ids=TROUBLES)
def test_each_gap_is_one_warning(state):
    assert [problem.severity for problem in safeguard_problems(state)] == [Severity.WARN]


def test_first_filter_keeps_connected_clients_and_other_programs():
    facts = CephAccessFacts(unguarded(), frozenset({"10.0.0.2", "10.5.0.7"}), other_ports=frozenset({7000}))
    plan = plan_ceph_access(facts, "office")
    expected = replace(FILTER, clients=("10.5.0.7",), other_ports=(7000, 7443, 7480))
    assert written_filters(plan.steps) == dict.fromkeys(NODES, expected)
    assert [each.severity for each in plan.consequences] == [Severity.WARN, Severity.INFO]
    assert "10.5.0.7" in plan.consequences[1].title


def test_first_filter_is_never_a_closing_step():
    assert not needed_filters(unguarded())


def test_removal_names_the_clients_that_it_cuts_off():
    facts = CephAccessFacts(guarded(), frozenset({"10.5.0.7", "10.5.0.8"}))
    plan = plan_ceph_access(facts, "office", allow=("10.5.0.8/32",), deny=("10.5.0.0/24",))
    assert written_filters(plan.steps)["node1"].clients == ("10.5.0.8",)
    assert plan.consequences[0].title == "These connected clients are cut off: 10.5.0.7"


@pytest.mark.parametrize("client", ["10.5.0.7", "10.0.0.1", "10.0.0.0/8"])
def test_client_that_would_stay_admitted_cannot_be_denied(client):
    with pytest.raises(InvalidInput, match="admitted as part of"):
        plan_ceph_access(CephAccessFacts(guarded()), "office", deny=(client,))


@pytest.mark.parametrize("client", ["", "pc7", "10.5.0.7/24", "10.5.0.*", "fe80::1%eth0", '10.5.0.7 accept"'])
def test_malformed_clients_are_refused(client):
    with pytest.raises(InvalidInput, match="not an IP address"):
        plan_ceph_access(CephAccessFacts(guarded()), "office", allow=(client,))


def test_repeated_changes_are_in_effect():
    for change in ({"allow": FILTER.clients}, {"deny": ("192.0.2.1",)}):
        with pytest.raises(AlreadyInEffect):
            plan_ceph_access(CephAccessFacts(guarded()), "office", **change)


def test_unreachable_node_stays_admitted_and_prevents_a_change_of_the_clients():
    state = with_unreachable(replace(guarded(), monitors=guarded().monitors[:2]), "node3")
    assert needed_filters(state) == {}
    for change in ({"allow": ("fd00::7",)}, {"deny": FILTER.clients}):
        with pytest.raises(InvalidInput, match="node3"):
            plan_ceph_access(CephAccessFacts(state), "office", **change)


def test_node_that_missed_a_client_gets_it():
    state = with_safeguards(guarded(), "node3", port_filter=replace(FILTER, clients=()))
    assert needed_filters(state) == {"node3": FILTER}


def test_filter_follows_the_nodes_and_their_networks():
    state = guarded()
    edge = CephHost("edge", safeguards=NodeSafeguards(source_addresses=("10.0.0.9", "2001:db8::9")))
    osd = replace(state.osds[0], cluster_listeners=(Listener("10.9.0.1", 6802),))
    state = replace(state, hosts=(*state.hosts[:2], edge), monitors=state.monitors[:2], osds=(osd,))
    expected = replace(FILTER, nodes=("10.0.0.1", "10.0.0.2", "10.0.0.9", "10.9.0.1"))
    assert needed_filters(state) == dict.fromkeys(NODES[:2], expected)


def test_port_is_exempt_only_while_it_is_not_cephs():
    exempt = replace(FILTER, other_ports=(6802, 7443, 7480))
    assert written_filters(exemption_steps(guarded(), (443, 6802))) == dict.fromkeys(NODES, exempt)
    assert not exemption_steps(guarded(), (443, 7443))
    state = with_safeguards(guarded(), *NODES, port_filter=exempt)
    osd = replace(state.osds[0], listeners=(Listener("10.0.0.1", 6802),))
    assert needed_filters(replace(state, osds=(osd,))) == dict.fromkeys(NODES, FILTER)


def test_workstation_is_not_expected_to_reach_the_daemons():
    monitors = next(endpoints(guarded(), setup.PROFILE))
    assert {probe.allowed_clients for probe in monitors.probes} == {FILTER.sources}


def test_setup_closes_the_ports_before_a_daemon_starts():
    steps = setup.setup_steps(setup.NODES[:3])
    titles = [step.title for step in steps]
    assert written_filters(steps[: titles.index("Create and start the monitor")]) == dict.fromkeys(
        NODES, replace(FILTER, clients=())
    )
    assert titles.count("Install the key of ceph-crash") == 3


@pytest.mark.parametrize("port_filter", [FILTER, None])
def test_added_node_is_admitted_unless_the_cluster_has_no_filter_yet(port_filter):
    configuration = setup.written_configuration(setup.setup_steps(setup.NODES[:3]))
    safeguards = NodeSafeguards(port_filter=port_filter, is_filter_loaded=bool(port_filter))
    members = [
        replace(node, configuration=configuration, has_admin_keyring=True, safeguards=safeguards)
        for node in setup.NODES[:3]
    ]
    steps = setup.setup_steps([*members, setup.NODES[3]], replace(setup.PROFILE, ceph=CephProfile(NODES)))
    expected = dict.fromkeys((*NODES, "node4"), replace(FILTER, nodes=(*FILTER.nodes, "10.0.0.4")))
    assert written_filters(steps) == (expected if port_filter else {})


def test_replacement_is_admitted_and_guarded_first():
    facts = ceph_facts(REPLACEMENT)
    hosts = (*guarded().hosts[:2], CephHost("node3", error="down"), CephHost("node5"))
    state = replace(facts.state, hosts=hosts, monitors=guarded().monitors)
    part = ceph_rebuild_steps(replace(facts, state=state), REPLACEMENT)
    expected = replace(FILTER, nodes=(*FILTER.nodes, "10.77.0.15"))
    assert written_filters(part.steps[:10]) == dict.fromkeys(("node1", "node2", "node5"), expected)


def test_table_that_differs_from_its_file_is_not_loaded():
    lines = format_rules(FILTER).splitlines()
    assert parse_safeguards({"saved-rule": lines, "loaded-rule": lines}).enforces(FILTER)
    assert not parse_safeguards({"saved-rule": lines, "loaded-rule": lines[:-6]}).is_filter_loaded


def test_floating_addresses_are_no_sources_but_privacy_addresses_are():
    lines = (
        "2: eth0    inet 10.0.0.1/24 brd 10.0.0.255 scope global eth0",
        "2: eth0    inet 10.0.0.200/24 scope global secondary eth0",
        "2: eth0    inet6 fd00::1234/64 scope global temporary dynamic",
    )
    assert parse_safeguards({"interface": lines}).source_addresses == ("10.0.0.1", "fd00::/64")


@given(strategies.lists(strategies.text() | strategies.sampled_from(format_rules(FILTER).splitlines())))
def test_parsers_survive_any_lines(lines):
    tags = dict.fromkeys(("saved-rule", "loaded-rule", "interface", "other-listener"), lines)
    parse_safeguards(tags)
    parse_other_ports(tags)
