"""The setup checks, on made-up surveys."""

from dataclasses import replace
from typing import Any

import pytest

from nasclustergui.cluster.setup.checks.model import ClusterOwner, InterfaceAddress, NetworkPathStatus, SetupCheck
from nasclustergui.cluster.setup.checks.ownership import is_member, ownership_steps
from nasclustergui.cluster.setup.checks.read import parse_machine_survey
from nasclustergui.cluster.setup.checks.report import build_report
from nasclustergui.cluster.setup.description import ServicesDescription
from nasclustergui.core.command import Result
from nasclustergui.core.errors import InvalidInput, UnexpectedOutput, Unreachable
from nasclustergui.core.events import Severity
from nasclustergui.core.profile import NodeRole
from nasclustergui.machines.firewall.model import FirewallFacts, FirewallKind
from nasclustergui.machines.joining.model import ClockOffset, PortStatus
from nasclustergui.subsystems.gluster.peers.model import NodeConfig
from tests.support.setup_surveys import DESCRIPTION, NUMBERS, report_with, survey

INSPECTION = survey(1).inspection
ETCD_MEMBER = replace(
    INSPECTION, etcd_data_dir="/var/lib/etcd/default", etcd_settings={"ETCD_INITIAL_CLUSTER": "a=x,b=y"}
)
IN_POOL = NodeConfig("node1", uuid="1", peers=("192.0.2.2",))
BLOCKED = {("192.0.2.2", 24007): PortStatus.TIMED_OUT}


def test_healthy_machines_pass_every_check() -> None:
    results = [(finding.check, finding.severity) for finding in report_with().findings]
    assert results == [(check, Severity.OK) for check in SetupCheck] * 3


@pytest.mark.parametrize(
    ("changes", "severity", "text"),
    [
        ({"tools": frozenset({"ip", "ss"})}, Severity.CRITICAL, "not supported"),
        ({"tools": frozenset({"systemd", "dnf", "ip", "ss"})}, Severity.CRITICAL, "needs systemd and apt"),
        ({"distribution": "ubuntu"}, Severity.WARN, "not been tested"),
        ({"clock_offset": ClockOffset(-3600, 0.1)}, Severity.CRITICAL, "behind"),
        ({"clock_offset": ClockOffset(5, 0.1)}, Severity.WARN, "ahead"),
        ({"cores": 2}, Severity.WARN, "2 cores"),
        ({"free_bytes_by_mount": {"/var": 0}}, Severity.CRITICAL, "disk is full"),
        ({"programs_by_port": {2379: "nginx"}}, Severity.CRITICAL, "2379 is in use by nginx"),
        ({"resolved_names": {"node1": ("127.0.1.1",)}}, Severity.INFO, "127.0.1.1"),
        ({"resolved_names": {"node2": ("192.0.2.9",)}}, Severity.WARN, "192.0.2.9 instead of 192.0.2.2"),
        ({"resolved_names": {"node2": ("192.0.2.2", "192.0.2.9", "fe80::2")}}, Severity.WARN, "to 192.0.2.9 instead"),
        ({"resolved_names": {"node1": ("127.0.1.1",)}, "is_set_up": True}, Severity.WARN, "127.0.1.1"),
        ({"cloud_init_manages_hosts": True}, Severity.WARN, "cloud-init"),
        ({"masked_units": frozenset({"etcd", "docker"})}, Severity.WARN, "is masked"),
        ({"is_set_up": True}, Severity.WARN, "glusterd is not running"),
        ({"address": "192.0.2.9"}, Severity.CRITICAL, "not one of"),
        ({"address": "192.0.2.2", "interfaces": survey(2).interfaces}, Severity.CRITICAL, "also an address of node2"),
        ({"interfaces": (InterfaceAddress("192.0.2.1/24", "eth0", is_dynamic=True),)}, Severity.WARN, "dynamically"),
        ({"network_paths": {"192.0.2.2": NetworkPathStatus.ABSENT}}, Severity.CRITICAL, "Cannot reach node2"),
        ({"network_paths": {"192.0.2.2": NetworkPathStatus.SMALL_PACKETS_ONLY}}, Severity.CRITICAL, "1500 bytes"),
        ({"network_paths": {}}, Severity.UNKNOWN, "not answered"),
        ({"outbound_ports": BLOCKED}, Severity.CRITICAL, "port 24007 on node2"),
        ({"inspection": replace(INSPECTION, machine_id="2")}, Severity.WARN, "cloned"),
        ({"inspection": ETCD_MEMBER}, Severity.CRITICAL, "old etcd data"),
        ({"glusterd": IN_POOL}, Severity.CRITICAL, "another pool"),
        ({"owner": ClusterOwner("other", "node1")}, Severity.CRITICAL, "the cluster other"),
    ],
)
def test_fault_is_named_with_a_remedy(changes: dict[str, Any], severity: Severity, text: str) -> None:
    findings = [finding for finding in report_with(survey(1, **changes)).findings if finding.node == "node1"]
    (finding,) = (finding for finding in findings if text in finding.text)
    assert finding.severity is severity
    assert finding.remedy
    passed = [other for other in findings if other.check is finding.check and other.severity is Severity.OK]
    assert bool(passed) == (severity is Severity.INFO)


def test_prometheus_port_must_be_free_on_workers_too() -> None:
    workers = tuple(replace(machine, role=NodeRole.WORKER) for machine in DESCRIPTION.machines)
    description = replace(DESCRIPTION, machines=workers, services=ServicesDescription(prometheus=True))
    (obstacle,) = report_with(
        survey(3, programs_by_port={9090: "cockpit-tls"}), description=description
    ).blocking_findings
    assert obstacle.text == "Port 9090 is in use by cockpit-tls"


def test_own_setup_is_no_leftover() -> None:
    owner = ClusterOwner("web", "node1")
    report = report_with(
        survey(
            1, owner=owner, is_member=True, glusterd=IN_POOL, inspection=ETCD_MEMBER, programs_by_port={2379: "etcd"}
        )
    )
    assert report.blocking_findings == ()
    assert [step.node for step in ownership_steps(DESCRIPTION, report)] == ["node2", "node3"]


def test_members_are_marked_or_have_joined_a_marked_machine_but_are_not_its_clones() -> None:
    marked = survey(1, owner=ClusterOwner("web", "node1"), glusterd=IN_POOL)
    machines = [marked, survey(2, glusterd=NodeConfig("node2", peers=("node1",))), survey(3, owner=marked.owner)]
    assert [is_member("web", machine, machines) for machine in machines] == [True, True, False]
    assert not any(is_member("other", machine, machines) for machine in machines)


def test_cloned_glusterd_blocks_the_clone_but_not_the_pool_member() -> None:
    report = report_with(survey(1, is_member=True, glusterd=IN_POOL), survey(3, glusterd=NodeConfig("node3", uuid="1")))
    assert [finding.node for finding in report.blocking_findings] == ["node3"]


def test_ports_behind_the_machines_own_firewall_do_not_block() -> None:
    assert not report_with(
        survey(1, outbound_ports=BLOCKED), survey(2, firewall=FirewallFacts(FirewallKind.UFW))
    ).blocking_findings


def test_ports_that_the_setup_cannot_open_block() -> None:
    prober = survey(1, outbound_ports={("192.0.2.2", 60999): PortStatus.TIMED_OUT})
    (obstacle,) = report_with(
        prober, survey(2, firewall=FirewallFacts(FirewallKind.UFW, "Two firewalls"))
    ).blocking_findings
    assert "from 49152 to 60999" in obstacle.remedy


def test_port_that_was_closed_after_the_setup_is_a_warning() -> None:
    closed = survey(2, is_set_up=True, firewall=FirewallFacts(FirewallKind.UFW))
    report = report_with(survey(1, is_set_up=True, outbound_ports=BLOCKED), closed)
    assert [finding.severity for finding in report.findings if "port 24007" in finding.text] == [Severity.WARN]


def test_timesyncd_may_be_masked_in_favour_of_another_time_service() -> None:
    report = report_with(survey(1, masked_units=frozenset({"systemd-timesyncd"}), tools=survey(1).tools | {"ntp"}))
    assert {finding.severity for finding in report.findings} == {Severity.OK}


def test_workstation_is_suspected_if_all_clocks_agree() -> None:
    report = report_with(*(survey(n, clock_offset=ClockOffset(600, 0.1)) for n in NUMBERS))
    assert "this workstation" in report.blocking_findings[0].remedy


def test_virtual_ip_may_only_be_held_by_a_member() -> None:
    description = replace(DESCRIPTION, services=ServicesDescription(virtual_ip="192.0.2.100/24"))
    prober = survey(1, network_paths={"192.0.2.100": NetworkPathStatus.FILTERED})
    holder = survey(2, is_member=True, interfaces=(*survey(2).interfaces, InterfaceAddress("192.0.2.100/24", "eth0")))
    assert "already in use" in report_with(prober, description=description).blocking_findings[0].text
    assert not report_with(prober, holder, description=description).blocking_findings


def test_unreachable_machine_blocks_and_leaves_the_network_unknown() -> None:
    report = build_report(DESCRIPTION, {"node1": survey(1), "node2": survey(2), "node3": Unreachable("node3")})
    assert {finding.severity for finding in report.findings if finding.check is SetupCheck.NETWORK} == {
        Severity.UNKNOWN
    }
    with pytest.raises(InvalidInput, match="node3: Unreachable"):
        report.raise_if_blocked()


@pytest.mark.parametrize("output", ["", "@end", "@distribution debian\n@free-kib 1 /\n@cores many\n@end"])
def test_malformed_survey_is_an_error(output: str) -> None:
    with pytest.raises(UnexpectedOutput):
        parse_machine_survey("node1", Result(0, output))
