"""Plans that set up and remove log collection."""

import re
from dataclasses import replace

import pytest
import yaml

from nasclustergui.core.command import Result
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound, Unreachable
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.machines.addresses import floating_addresses
from nasclustergui.subsystems.logs.collect.model import (
    COLLECTOR_ROLE,
    SENDER_ROLE,
    LogCollectionState,
    NodeLogSetup,
    address_of,
    collector_config,
    digest,
    promtail_config,
    sender_config,
)
from nasclustergui.subsystems.logs.collect.plans import plan_collect, plan_promtail, plan_stop_collecting
from nasclustergui.subsystems.logs.commands.listing import parse_log_sources
from nasclustergui.subsystems.logs.model import JOURNAL_SOURCE_ID, LogSeverity, SourceKind
from nasclustergui.subsystems.logs.read.journal import parse_collected_journal_header
from tests.support.log_needs import collection_needs

UNCONFIGURED = LogCollectionState(tuple(NodeLogSetup(f"node{n}", (f"10.0.0.{n}",)) for n in (1, 2, 3)))


def done(state: LogCollectionState) -> LogCollectionState:
    """Return the state after node1 has been set up as the log collector."""
    first, *others = state.setups
    collector = replace(first, role=COLLECTOR_ROLE, service_active=True, config_digest=digest(collector_config(others)))
    configured = (
        replace(
            m,
            role=SENDER_ROLE,
            collector_address="10.0.0.1",
            service_active=True,
            config_digest=digest(sender_config(m.node, "10.0.0.1")),
        )
        for m in others
    )
    return LogCollectionState((collector, *configured))


def collect(state: LogCollectionState, node: str = "node1", days: int = 30) -> Plan:
    return plan_collect(state, node, address_of(state, node), days, "web")


def test_only_missing_steps_are_planned() -> None:
    """Covers a new node, a changed retention, another collector and a missing package."""
    assert [step.node for step in collect(UNCONFIGURED).steps] == ["node1"] * 4 + ["node2"] * 3 + ["node3"] * 3
    with pytest.raises(AlreadyInEffect):
        collect(done(UNCONFIGURED))
    assert len(collect(done(UNCONFIGURED), days=7).steps) == 1
    more = LogCollectionState(
        (*done(UNCONFIGURED).setups, NodeLogSetup("node4", ("10.0.0.4",), ("rsyslog", "logrotate")))
    )
    steps = collect(more).steps
    assert {step.node for step in steps} == {"node1", "node4"}
    assert [step.command.argv[9:] for step in steps if "Install rsyslog" in step.title] == [("rsyslog",)]
    assert {step.node for step in collect(done(UNCONFIGURED), "node2").steps} == {"node1", "node2", "node3"}


def test_invalid_input_names_its_field() -> None:
    """Covers an unknown node, an invalid address and a single node. Unreachable nodes are listed in the plan."""
    for state, node, address, field in (
        (UNCONFIGURED, "node9", "10.0.0.1", "node"),
        (UNCONFIGURED, "node1", 'x" port="1', "address"),
        (LogCollectionState(UNCONFIGURED.setups[:1]), "node1", "10.0.0.1", "node"),
    ):
        with pytest.raises(InvalidInput) as refused:
            plan_collect(state, node, address, 30, "web")
        assert refused.value.field == field
    plan = collect(replace(UNCONFIGURED, node_errors=(("node4", Unreachable("node4")),)))
    assert "node4" in plan.consequences[0].title


def test_stop_affects_only_participating_nodes() -> None:
    """The collected logs are deleted, so the plan is destructive."""
    with pytest.raises(NotFound):
        plan_stop_collecting(UNCONFIGURED, "web")
    plan = plan_stop_collecting(LogCollectionState((*done(UNCONFIGURED).setups, NodeLogSetup("node4"))), "web")
    assert plan.nodes == ("node1", "node2", "node3")
    assert plan.risk is Risk.DESTRUCTIVE


def test_special_characters_in_node_name_are_escaped() -> None:
    assert 'constant(value="<14>1 - a%22%20b%2F.. - ' in sender_config('a" b/..', "10.0.0.1")


def test_collected_logs_keep_their_source_names() -> None:
    """On the collector, the journal is a JSON file."""
    directory = "/var/log/nascluster/node3/"
    output = f"now 5.0 +0000\nfile y 7 90 5 {directory}journal.log\nfile y 8 90 5 {directory}glusterfs/bricks/a b.log\n"
    logs = parse_log_sources("node3", Result(0, output), 5.0, True, directory)
    assert [(source.id, source.kind) for source in logs.sources] == [
        (JOURNAL_SOURCE_ID, SourceKind.JOURNAL),
        ("glusterfs/bricks/a b.log", SourceKind.GLUSTER),
    ]
    head = parse_collected_journal_header(
        '{"__REALTIME_TIMESTAMP":"5","PRIORITY":"3","_SYSTEMD_UNIT":"","UNIT":"","MESSAGE":"a\\nb"}'
    )
    assert head is not None
    assert (head.timestamp_us, head.severity, head.text) == (5, LogSeverity.ERROR, "a\nb")
    assert parse_collected_journal_header("no JSON") is None


def test_promtail_is_configured_where_installed() -> None:
    """Only missing steps are planned, they can be reverted, and nodes without Promtail are listed."""
    first, second, third = UNCONFIGURED.setups
    state = LogCollectionState(
        (replace(first, is_loki_listening=True, has_promtail=True), replace(second, has_promtail=True), third)
    )
    plan = plan_promtail(state, "node1", "10.0.0.1", "web")
    assert [step.node for step in plan.steps] == ["node1"] * 3 + ["node2"] * 3
    assert "node3" in plan.consequences[0].title
    done = [
        replace(machine, promtail_digest=digest(promtail_config(machine, "10.0.0.1")), promtail_active=True)
        for machine in state.setups
        if machine.has_promtail
    ]
    with pytest.raises(AlreadyInEffect):
        plan_promtail(LogCollectionState(tuple(done)), "node1", "10.0.0.1", "web")
    stop = plan_stop_collecting(LogCollectionState((*done, third)), "web")
    assert [step.node for step in stop.steps] == ["node1", "node2"]
    assert stop.risk is Risk.CAUTION
    for wrong, node, address in (
        (state, "node2", "10.0.0.2"),
        (state, "node1", "x"),
        (UNCONFIGURED, "node1", "10.0.0.1"),
    ):
        with pytest.raises(InvalidInput):
            plan_promtail(wrong, node, address, "web")


def test_promtail_configuration_is_valid_yaml() -> None:
    """No Promtail is available for testing, so only names, paths and regular expressions are checked."""
    text = promtail_config(NodeLogSetup('a" b', has_docker=True), "fe80::1")
    settings = yaml.safe_load(text)
    client = settings["clients"][0]
    assert client == {"url": "http://[fe80::1]:3100/loki/api/v1/push", "external_labels": {"host": 'a" b'}}
    journal, gluster, docker = settings["scrape_configs"]
    assert [entry["job_name"] for entry in (journal, gluster, docker)] == ["journal", "glusterfs", "docker"]
    assert len(yaml.safe_load(promtail_config(NodeLogSetup("a"), "10.0.0.1"))["scrape_configs"]) == 2
    line = "[2026-12-01 10:20:30.123456 +0000] E [MSGID: 106004] [glusterd-handler.c:6] 0-management: gone"
    first, parts, _time, *levels = gluster["pipeline_stages"]
    assert re.search(first["multiline"]["firstline"], line)
    found = re.search(parts["regex"]["expression"], line)
    assert found is not None
    assert found["time"] == "2026-12-01 10:20:30.123456 +0000"
    matched = [
        level["match"]["stages"][0]["static_labels"]["level"]
        for level in levels
        if re.search(yaml.safe_load(level["match"]["selector"].partition("|~ ")[2]), line)
    ]
    assert matched == ["error"]


def test_floating_addresses_are_detected() -> None:
    lines = [
        "2: eno1    inet 192.0.2.5/24 brd 192.0.2.255 scope global eno1\\       valid_lft forever",
        "2: eno1    inet 192.0.2.50/24 scope global secondary eno1\\       valid_lft forever",
        "2: eno1    inet 192.0.2.51/32 scope global eno1\\       valid_lft forever",
        "2: eno1    inet6 2001:db8::5/64 scope global \\       valid_lft forever",
        "2: eno1    inet6 2001:db8::77/64 scope global temporary dynamic \\       valid_lft 600sec",
        "3: eno2    inet 198.51.100.5/32 scope global eno2\\       valid_lft forever",
        "4: vrrp.7    inet 203.0.113.1/24 scope global vrrp.7\\       valid_lft forever",
    ]
    assert floating_addresses(lines) == {"192.0.2.50", "192.0.2.51", "2001:db8::77", "203.0.113.1"}


def test_moved_virtual_ip_is_not_drift() -> None:
    """Also covers a virtual IP that looks like a regular address or that an earlier release added to the
    configuration.
    """
    first, second, third = UNCONFIGURED.setups
    state = done(LogCollectionState((first, replace(second, addresses=("10.0.0.2", "10.9.0.1")), third)))
    collector = replace(state.setups[0], allowed_senders=("10.0.0.2", "10.9.0.1", "10.0.0.3"))
    second = replace(state.setups[1], addresses=("10.0.0.2",), source_address="10.0.0.2")
    third = replace(state.setups[2], addresses=("10.0.0.3", "10.9.0.1"), source_address="10.0.0.3")
    assert collection_needs(LogCollectionState((collector, second, third))) == []
    renumbered = replace(second, addresses=("10.0.0.2", "10.0.1.2"), source_address="10.0.1.2")
    for machines in ((collector, renumbered, third), (collector, third)):
        assert [entry.node for entry in collection_needs(LogCollectionState(machines))] == ["node1"]


def test_replacing_configuration_is_not_undone_by_deleting_it() -> None:
    assert all(step.undo_command for step in collect(UNCONFIGURED).steps)
    assert not any(step.undo_command for step in collect(done(UNCONFIGURED), "node2").steps if step.node == "node3")
    assert collect(done(UNCONFIGURED), days=7).risk is Risk.CAUTION
