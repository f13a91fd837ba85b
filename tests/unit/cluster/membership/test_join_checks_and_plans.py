"""Inspecting a machine before it joins, evaluating the results, and the plans built from them."""

import subprocess
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest

from nasclustergui.cluster.membership.join import preflight
from nasclustergui.cluster.membership.join.checks import run_checks
from nasclustergui.cluster.membership.join.firewall import add_firewall_changes
from nasclustergui.cluster.membership.join.model import JoinCheck, JoinFacts, JoinFinding, JoinReport
from nasclustergui.cluster.membership.join.network_checks import required_inbound_ports, required_outbound_ports
from nasclustergui.cluster.membership.join.plans import (
    describe_missing_parts,
    plan_heartbeat,
    plan_join,
    plan_remove_heartbeat,
    plan_undo_join,
)
from nasclustergui.cluster.membership.join.preflight import inspection_failure
from nasclustergui.core.command import Result, Secret
from nasclustergui.core.errors import InvalidInput, NasError, UnexpectedOutput
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.script import to_script
from nasclustergui.keyvalue.nodes.model import Registration
from nasclustergui.machines.firewall.model import FirewallFacts, FirewallKind
from nasclustergui.machines.heartbeat.commands import settings_values
from nasclustergui.machines.heartbeat.model import HeartbeatLogin, HeartbeatSettings, HeartbeatStatus
from nasclustergui.machines.joining import prepare, read
from nasclustergui.machines.joining.model import ClockOffset, PortStatus
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.service_catalog import DOCKER, ServiceNodes
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.etcd.model import EtcdState, Member
from nasclustergui.subsystems.gluster.model import GlusterState, Peer, PeerState
from nasclustergui.subsystems.gluster.peers.model import NodeConfig, VolumeConfig
from tests.recorded import pools
from tests.recorded.joining import LOGIN, NODES, VERSIONS, inspection, machine, member, peer, verdict
from tests.support.platforms import needs_linux


def worst(look: JoinFacts, check: JoinCheck) -> JoinFinding:
    return max(run_checks(look, (check,)), key=lambda finding: finding.severity)


def titles(plan: Plan) -> list[str]:
    return [step.title for step in plan.steps]


def join(look: JoinFacts, login: HeartbeatLogin = LOGIN, ca: str = "") -> Plan:
    return plan_join(verdict(look), login, "lab", "S", ca)


def test_suitable_machine_has_no_findings_against_it() -> None:
    found = run_checks(inspection())
    assert {finding.severity for finding in found} == {Severity.OK}
    assert {finding.check for finding in found} == set(JoinCheck) - {JoinCheck.SSH, JoinCheck.SUDO}
    assert describe_missing_parts(inspection()) == ("not in the pool", "no heartbeat")
    assert describe_missing_parts(inspection(role="manager"))[-1] == "no etcd member"


# ---- Evaluation


@pytest.mark.parametrize(
    ("check", "more", "severity", "text", "blocks"),
    [
        (JoinCheck.HOSTNAME, {"machine": machine("debian")}, Severity.WARN, "The host name is debian", False),
        (
            JoinCheck.HOSTNAME,
            {"machine": machine("node5", addresses=("10.0.0.2",))},
            Severity.CRITICAL,
            "This machine is already in the profile as node2",
            True,
        ),
        (
            JoinCheck.CLOCK,
            {"clock_offsets": {"node1": ClockOffset(0, 0.01), "node5": ClockOffset(4, 0.01)}},
            Severity.WARN,
            "4.0 s ahead",
            False,
        ),
        (
            JoinCheck.CLOCK,
            {"clock_offsets": {"node1": ClockOffset(0, 0.01), "node5": ClockOffset(-90, 0.01)}},
            Severity.CRITICAL,
            "behind",
            True,
        ),
        (
            JoinCheck.CLOCK,
            {"clock_offsets": {"node1": ClockOffset(9, 0.01), "node5": ClockOffset(9, 0.01)}},
            Severity.INFO,
            "workstation",
            False,
        ),
        (
            JoinCheck.CLOCK,
            {"machine": machine("node5", ntp_synchronised=False)},
            Severity.INFO,
            "not synchronized by NTP",
            False,
        ),
        (JoinCheck.VERSIONS, {"machine": machine("node5", os_version="11")}, Severity.WARN, "release 12", False),
        (JoinCheck.VERSIONS, {"machine": machine("node5", versions={})}, Severity.CRITICAL, "not installed", True),
        (
            JoinCheck.VERSIONS,
            {"machine": machine("node5", versions=VERSIONS | {"gluster": "9.2"})},
            Severity.CRITICAL,
            "GlusterFS 9.2 is too old",
            True,
        ),
        (
            JoinCheck.VERSIONS,
            {"machine": machine("node5", versions=VERSIONS | {"gluster": "10.5"})},
            Severity.WARN,
            "10.3 on the other nodes",
            False,
        ),
        (
            JoinCheck.VERSIONS,
            {"role": "manager", "machine": machine("node5", versions={"gluster": "10.3", "etcdctl": "3.4.23"})},
            Severity.CRITICAL,
            "etcd is not installed",
            True,
        ),
        (
            JoinCheck.VERSIONS,
            {"role": "manager", "machine": machine("node5", versions=VERSIONS | {"etcd": "3.5.9"})},
            Severity.WARN,
            "3.4.23 on the members",
            False,
        ),
        (
            JoinCheck.NAME_RESOLUTION,
            {"resolved_by_machine": {"node1": (), "node2": ("10.0.0.2",)}},
            Severity.INFO,
            "cannot resolve node1",
            False,
        ),
        (
            JoinCheck.NAME_RESOLUTION,
            {"resolved_by_nodes": {"node1": ()}},
            Severity.INFO,
            "node5 cannot be resolved on node1",
            False,
        ),
        (
            JoinCheck.NAME_RESOLUTION,
            {"resolved_by_nodes": {"node1": ("127.0.1.1",)}},
            Severity.CRITICAL,
            "node1 resolves node5 to 127.0.1.1",
            True,
        ),
        (
            JoinCheck.NAME_RESOLUTION,
            {"resolved_by_machine": {"node1": ("10.0.0.99",)}},
            Severity.CRITICAL,
            "The machine resolves node1 to 10.0.0.99",
            True,
        ),
        (
            JoinCheck.NAME_RESOLUTION,
            {"node_errors": {"node3": "off"}},
            Severity.WARN,
            "Cannot check how node3 resolves",
            False,
        ),
        (JoinCheck.NAME_RESOLUTION, {"address": "192.168.1.5"}, Severity.CRITICAL, "instead of 192.168.1.5", True),
        (
            JoinCheck.PORTS,
            {"outbound_ports": {("10.0.0.1", 24007): PortStatus.TIMED_OUT}},
            Severity.CRITICAL,
            "24007 on node1",
            True,
        ),
        (
            JoinCheck.PORTS,
            {"inbound_ports": {"node2": {("x", 49152): PortStatus.TIMED_OUT}}},
            Severity.CRITICAL,
            "unreachable from node2",
            True,
        ),
        (
            JoinCheck.PORTS,
            {"inbound_ports": {"node2": {("x", 22): PortStatus.TIMED_OUT}}},
            Severity.WARN,
            "Port 22",
            False,
        ),
        (
            JoinCheck.PORTS,
            {"inbound_ports": {"node2": {("x", 24007): PortStatus.REFUSED}}},
            Severity.CRITICAL,
            "refuses connections from node2",
            True,
        ),
        (
            JoinCheck.PORTS,
            {"inbound_ports": {"node2": {("x", 24007): PortStatus.UNTESTED}}, "outbound_ports": {}},
            Severity.UNKNOWN,
            "not tested",
            False,
        ),
        (
            JoinCheck.GLUSTERD,
            {"machine": machine("node5", unit_states={"glusterd": "inactive"})},
            Severity.WARN,
            "glusterd is not running",
            False,
        ),
        (
            JoinCheck.GLUSTERD,
            {"gluster": None, "gluster_error": "gone"},
            Severity.CRITICAL,
            "is unavailable: gone",
            True,
        ),
        (JoinCheck.CLUSTER_STORE, {"has_etcd": False}, Severity.INFO, "no etcd", False),
        (
            JoinCheck.CLUSTER_STORE,
            {"etcd": None, "etcd_error": "away"},
            Severity.CRITICAL,
            "is unavailable: away",
            True,
        ),
        (
            JoinCheck.CLUSTER_STORE,
            {"machine": machine("node5", versions={"gluster": "10.3"})},
            Severity.CRITICAL,
            "etcdctl is not installed",
            True,
        ),
        (
            JoinCheck.CLUSTER_STORE,
            {"heartbeat_login_error": "etcdserver: permission denied"},
            Severity.INFO,
            "requires a user",
            False,
        ),
        (JoinCheck.CLUSTER_STORE, {"heartbeat_login_error": "no such file"}, Severity.WARN, "no such file", False),
        (
            JoinCheck.CLUSTER_STORE,
            {"etcd": EtcdState((member("node1", True),), (Registration("node5", "10.0.0.9"),))},
            Severity.WARN,
            "registered in etcd by something else",
            False,
        ),
        (JoinCheck.DISKS, {"disks": ()}, Severity.WARN, "No file system is suitable", False),
        (JoinCheck.LEFTOVERS, {"machine": machine("node5", machine_id="id-node2")}, Severity.WARN, "as node2", False),
        (
            JoinCheck.LEFTOVERS,
            {"machine": machine("node5", leftover_bricks={"/bricks/d1/old": "01"})},
            Severity.WARN,
            "/bricks/d1/old",
            False,
        ),
    ],
)
def test_check_reports_expected_finding(
    check: JoinCheck, more: dict[str, object], severity: Severity, text: str, blocks: bool
) -> None:
    found = worst(inspection(**more), check)
    assert text in found.text
    assert (found.severity, found.is_blocking) == (severity, blocks)


def old(**more: object) -> NodeConfig:
    return replace(NodeConfig("node5", uuid="uuid-new"), **more)  # type: ignore[arg-type]


def volume(status: str) -> VolumeConfig:
    return VolumeConfig("own", "1", "c", "", {"status": status})


@pytest.mark.parametrize(
    ("more", "text", "planned"),
    [
        ({"glusterd_config": old(uuid="uuid-node2")}, "same UUID as node2: the machine was cloned", True),
        ({"glusterd_config": old(peers=("node1",))}, "still considers itself a member of this pool", True),
        ({"glusterd_config": old(peers=("far",))}, "configuration of another pool, with far", True),
        ({"glusterd_config": old(peers=("far",)), "connected_peers": ("far",)}, "belongs to another pool", False),
        ({"glusterd_config": old(volumes={"own": volume("0")})}, "configuration of old volumes: own", True),
        ({"glusterd_config": old(volumes={"own": volume("1")})}, "serves its own volumes: own", False),
    ],
)
def test_old_glusterd_state_is_moved_aside_unless_in_use(more: dict[str, object], text: str, planned: bool) -> None:
    look = inspection(**more)
    found = worst(look, JoinCheck.LEFTOVERS)
    assert text in found.text
    assert found.is_blocking is not planned
    if planned:
        plan = join(look)
        step = next(step for step in plan.steps if "old glusterd state" in step.title)
        assert step.risk is Risk.CAUTION
        assert step.command.argv[-1] == "/var/lib/glusterd.before-join-S"
        assert step.undo_command is not None
    else:
        with pytest.raises(InvalidInput, match="node5"):
            join(look)


def test_address_of_a_container_bridge_does_not_make_the_machine_a_peer() -> None:
    bridge = "172.17.0.1"
    facts = inspection()
    facts = replace(
        facts,
        machine=replace(facts.machine, addresses=("10.0.0.5", bridge)),
        other_machines={"node1": replace(facts.other_machines["node1"], addresses=("10.0.0.1", bridge))},
        gluster=GlusterState((), (replace(peer("node1"), hostnames=("node1", bridge)),), queried_node="node1"),
    )
    assert facts.gluster_peer is None


def test_member_known_by_another_name_is_not_a_clone() -> None:
    """Moving its state aside would remove a live member, so it is recognised by its address."""
    by_address = Peer("uuid-new", ("10.0.0.5",), "", True, PeerState.CONNECTED)
    pool = GlusterState((), (*map(peer, NODES), by_address), queried_node="node1")
    strange = Member(
        id=7,
        name="etcd-five",
        node="",
        client_urls=("https://10.0.0.5:2379",),
        peer_urls=(),
        healthy=True,
        version="3.4.23",
    )
    etcd = EtcdState((member("node1", True), strange))
    mine = machine("node5", etcd_data_dir="/var/lib/etcd/default", unit_states={"glusterd": "active", "etcd": "active"})
    look = inspection(gluster=pool, etcd=etcd, machine=mine)
    assert look.gluster_peer is by_address
    assert look.etcd_member is strange
    assert worst(look, JoinCheck.LEFTOVERS).severity is Severity.OK
    assert "not in the pool" not in describe_missing_parts(look)


@pytest.mark.parametrize(
    ("runs", "initial", "planned"), [(False, "", True), (True, "a=x", True), (True, "a=x,b=y", False)]
)
def test_old_etcd_data_is_renamed_unless_from_another_cluster(runs: bool, initial: str, planned: bool) -> None:
    units = {"glusterd": "active", "etcd": "active" if runs else "inactive"}
    mine = machine(
        "node5",
        etcd_data_dir="/var/lib/etcd/default",
        unit_states=units,
        etcd_settings={"ETCD_INITIAL_CLUSTER": initial},
    )
    look = inspection(machine=mine)
    assert worst(look, JoinCheck.LEFTOVERS).is_blocking is not planned
    if planned:
        step = join(look).steps[0]
        assert step.command.argv[-2:] == ("/var/lib/etcd/default", "/var/lib/etcd/default.before-join-S")
        assert step.undo_command is not None
        assert ("ran" in step.undo_command.argv) is runs


def test_node_joins_by_address_if_the_bricks_are_named_by_address() -> None:
    look = inspection()
    data = pools.with_bricks(pools.volume(), *({"host": f"10.0.0.{n}"} for n in (1, 2, 3)))
    assert "Add 10.0.0.5 to the pool" in titles(join(replace(look, gluster=replace(look.gluster, volumes=(data,)))))


def test_edge_node_does_not_become_a_peer() -> None:
    look = inspection(role="edge", glusterd_config=old(peers=("far",)), connected_peers=("far",), disks=())
    assert describe_missing_parts(look) == ("no heartbeat",)
    assert not verdict(look).blocking_findings
    assert "Add node5 to the pool" not in titles(join(look))
    assert required_inbound_ports(look) == [22]
    assert 24007 not in {port for _host, port in required_outbound_ports(look)}


def test_probed_ports() -> None:
    look = inspection(role="manager")
    assert required_inbound_ports(look) == [22, 24007, 49152, 2379, 2380]
    assert ("10.0.0.1", 2380) in required_outbound_ports(look)
    assert ("10.0.0.2", 24007) in required_outbound_ports(look)


@pytest.mark.parametrize("status", [PortStatus.TIMED_OUT, PortStatus.UNREACHABLE, PortStatus.REFUSED])
def test_join_is_refused_if_a_firewall_blocks_the_swarm(status: PortStatus) -> None:
    manager = ("10.0.0.1", 2377)
    facts = inspection(lifecycle_steps=LifecycleSteps(required_ports=(manager,)))
    assert manager in required_outbound_ports(facts)
    assert join(replace(facts, outbound_ports={manager: PortStatus.OPEN})).steps
    with pytest.raises(InvalidInput, match="cannot reach port 2377 on node1") as refusal:
        join(replace(facts, outbound_ports={manager: status}))
    assert "Open the port" in refusal.value.hint


@pytest.mark.parametrize("status", [PortStatus.TIMED_OUT, PortStatus.REFUSED])
def test_join_first_opens_the_firewall_that_blocks_the_swarm(status: PortStatus) -> None:
    manager = ("10.0.0.1", 2377)
    swarm = LifecycleSteps(required_ports=(manager,), joined_services=(ServiceNodes(DOCKER, ("node1", "node5")),))
    facts = inspection(lifecycle_steps=swarm, outbound_ports={manager: status})
    firewalls = {"node1": FirewallFacts(FirewallKind.UFW), "node5": FirewallFacts()}
    step = join(add_firewall_changes(facts, firewalls, {"node1": ("10.0.0.1",), "node5": ("10.0.0.5",)})).steps[0]
    assert step.node == "node1"
    assert "allow from 10.0.0.5 to any port 4789 proto udp" in step.command.argv
    assert step.postconditions[-1].description == "node5 reaches port 2377 of 10.0.0.1"


def test_names_do_not_pass_while_a_node_cannot_be_asked() -> None:
    (finding,) = run_checks(inspection(node_errors={"node3": "connection timeout"}), (JoinCheck.NAME_RESOLUTION,))
    assert (finding.severity, finding.hint) == (Severity.WARN, "connection timeout")


# ---- Plans


def test_join_plan_contains_only_missing_steps() -> None:
    look = inspection(
        resolved_by_machine={"node1": (), "node2": ()}, resolved_by_nodes={"node1": (), "node2": ("10.0.0.5",)}
    )
    plan = join(look)
    assert titles(plan) == [
        "Add the other nodes to /etc/hosts on node5",
        "Add node5 to /etc/hosts on node1",
        "Install the boot guard of glusterd",
        "Enable nascluster-late-disks.service",
        "Install the heartbeat script",
        "Install the heartbeat's systemd unit",
        "Write the heartbeat settings (readable by root only)",
        "Start the heartbeat and wait until node5 is registered",
        "Add node5 to the pool",
    ]
    assert not plan.rollback_on_failure
    assert plan.risk is Risk.SAFE
    assert all(step.undo_command for step in plan.steps)
    assert plan.steps[-1].background_task == "peer_joined"
    assert plan.steps[-2].driver == "etcd"
    assert plan.steps[-2].background_task == "node_registered"
    inside = replace(look.gluster, peers=(*look.gluster.peers, peer("node5")))  # type: ignore[type-var, union-attr]
    later = replace(look, gluster=inside, resolved_by_machine={}, resolved_by_nodes={})
    assert titles(join(later)) == titles(plan)[4:-1]


def test_fully_joined_node_needs_no_plan() -> None:
    look = inspection()
    whole = replace(
        look,
        gluster=replace(look.gluster, peers=(*look.gluster.peers, peer("node5"))),  # type: ignore[type-var, union-attr]
        etcd=EtcdState((member("node1", True),), (Registration("node5"),)),
        heartbeat=HeartbeatStatus(1, True, "active", True, settings=settings_of(look)),
    )
    assert describe_missing_parts(whole) == ()
    with pytest.raises(InvalidInput, match="has already joined the cluster"):
        join(whole)
    with pytest.raises(InvalidInput, match="is running and up to date"):
        plan_heartbeat(whole, LOGIN, "lab")
    assert titles(plan_heartbeat(whole, replace(LOGIN, user="b", password=Secret("x")), "lab"))[0].startswith(
        "Write the heartbeat settings"
    )


def settings_of(look: JoinFacts) -> dict[str, str]:
    return settings_values(HeartbeatSettings("node5", look.address, "worker", look.etcd_endpoints, LOGIN))


def test_manager_registers_as_worker_until_promoted() -> None:
    plan = join(inspection(role="manager"))
    assert "NODE_ROLE=worker" in next(step for step in plan.steps if step.title.startswith("Write")).command_text
    assert any("Promote to manager" in meaning.title for meaning in plan.consequences)
    promoted = inspection(role="manager", etcd=EtcdState((member("node1", True), member("node5"))))
    assert "NODE_ROLE=manager" in next(s for s in join(promoted).steps if s.title.startswith("Write")).command_text


def test_ca_certificate_is_installed_where_missing() -> None:
    plan = join(inspection(needs_ca_certificate=True, heartbeat_login_error=None), ca="-----BEGIN CERTIFICATE-----\n")
    step = next(step for step in plan.steps if "CA certificate" in step.title)
    assert step.command.stdin == b"-----BEGIN CERTIFICATE-----\n"


def test_etcd_user_is_created_for_heartbeat_if_permitted() -> None:
    login = replace(LOGIN, user="heartbeat-node5", password=Secret("s3cret"))
    assert not any("etcd user" in title for title in titles(join(inspection(), login)))
    plan = join(inspection(etcd_users_and_roles=(frozenset({"root"}), frozenset({"root"}))), login)
    made = [step for step in plan.steps if not step.node]
    assert [str(step.command) for step in made] == [
        "etcdctl role add heartbeat",
        "etcdctl role grant-permission --prefix=true heartbeat readwrite /cluster/nodes/",
        "etcdctl user add --interactive=false heartbeat-node5",
        "etcdctl user grant-role heartbeat-node5 heartbeat",
    ]
    assert "s3cret" not in repr(plan)
    with pytest.raises(InvalidInput, match="password"):
        to_script(replace(plan, steps=tuple(made)), Profile("lab", (NodeProfile("node5", "h"),)))
    again = join(inspection(etcd_users_and_roles=(frozenset({"heartbeat-node5"}), frozenset({"heartbeat"}))), login)
    assert titles(again)[3] == "Set a new password for etcd user heartbeat-node5"
    beat = HeartbeatStatus(1, True, "active", True, settings={"ETCDCTL_USER": "heartbeat-node5"})
    out = plan_remove_heartbeat(
        inspection(heartbeat=beat, etcd_users_and_roles=(frozenset({"heartbeat-node5"}), frozenset())), "lab"
    )
    assert str(out.steps[-1].command) == "etcdctl user delete heartbeat-node5"


def test_newer_heartbeat_is_not_replaced() -> None:
    look = inspection(heartbeat=HeartbeatStatus(9, False, "active", True, settings={"NODE_NAME": "node5"}))
    with pytest.raises(InvalidInput, match="is newer"):
        plan_heartbeat(look, LOGIN, "lab")
    assert "Install the heartbeat script" not in titles(join(look))


def test_heartbeat_is_removed_only_if_installed() -> None:
    with pytest.raises(InvalidInput, match="no heartbeat service"):
        plan_remove_heartbeat(inspection(), "lab")
    plan = plan_remove_heartbeat(inspection(heartbeat=HeartbeatStatus(1, True, "active", True)), "lab")
    assert [step.background_task for step in plan.steps] == ["node_unregistered", ""]


def test_join_is_undone_in_reverse_order() -> None:
    look = inspection()
    joined = replace(
        look,
        gluster=replace(look.gluster, peers=(*look.gluster.peers, peer("node5"))),  # type: ignore[type-var, union-attr]
        heartbeat=HeartbeatStatus(1, True, "active", True),
        machine=machine("node5", added_host_names=("node1", "node2")),
        other_machines={name: machine(name, added_host_names=("node5",)) for name in NODES},
    )
    plan = plan_undo_join(joined, "lab")
    assert titles(plan) == [
        "Stop the heartbeat on node5",
        "Delete the heartbeat's script, unit and settings",
        "Remove node5 from the pool",
        "Remove the /etc/hosts entries that the join added",
        "Remove node5 from /etc/hosts on node1",
        "Remove node5 from /etc/hosts on node2",
        "Update the node list for other administrators",
        "Remove node5 from the profile",
    ]
    assert titles(plan_undo_join(look, "lab")) == titles(plan)[-2:]
    with pytest.raises(InvalidInput, match="node5 is an etcd member"):
        plan_undo_join(replace(joined, etcd=EtcdState((member("node5"),))), "lab")


def test_join_is_not_undone_while_bricks_or_membership_are_unknown() -> None:
    with pytest.raises(InvalidInput, match="The pool status is unavailable: timeout"):
        plan_undo_join(replace(inspection(), gluster=None, gluster_error="timeout"), "lab")
    with pytest.raises(InvalidInput, match="etcd is unavailable: timeout"):
        plan_undo_join(replace(inspection(), etcd=None, etcd_error="timeout"), "lab")


def test_unreadable_subsystem_blocks_join_without_hiding_pool(monkeypatch: pytest.MonkeyPatch) -> None:
    pool = inspection().gluster
    node = NodeProfile("node5", "node5")
    session = Mock(profile=Profile("lab", (node,)), has_subsystem=lambda subsystem: subsystem.id == "gluster")
    session.require_manager().pool.read_volumes_and_peers.return_value = pool
    session.nodes.online_names.return_value = ()
    monkeypatch.setattr(
        "nasclustergui.cluster.membership.join.read.read_lifecycle_steps",
        Mock(side_effect=NasError("HAProxy is not responding.")),
    )
    monkeypatch.setattr(preflight, "_test_access", Mock(side_effect=NasError("The login failed.")))
    facts = preflight.inspect_machine(session, node, Mock(), Job("inspect"), preflight.ignore_findings).facts
    assert facts.gluster == pool
    with pytest.raises(InvalidInput, match="HAProxy is not responding"):
        plan_join(JoinReport(facts, ()), HeartbeatLogin(), "lab", timestamp="")


# ---- Inspection

RECORDED = """@hostname node1
@kernel 6.18.44
@machine-id 6fb56d63532f024b2acc372e3b9a4100
@system Debian GNU/Linux 12 (bookworm)
@release 12
@addresses 10.77.0.11
@host 10.77.0.15 node5
@ntp no
@gluster 10.3
@etcd 3.4.23
@etcdctl 3.4.23
@unit glusterd active
@unit etcd active
@setting ETCD_NAME=node1
@setting ETCD_CERT_FILE=/etc/etcd/pki/node.crt
@etcd-data /var/lib/etcd/default
@file /etc/etcd/pki/ca.crt
@brick 0123 /bricks/d1/my data
@end
"""


def test_recorded_machine_facts_are_parsed() -> None:
    found = read.parse_join_facts("node1", Result(0, RECORDED))
    assert found.hostname == "node1"
    assert found.addresses == ("10.77.0.11",)
    assert found.ntp_synchronised is False
    assert found.versions == VERSIONS
    assert found.is_unit_active("etcd")
    assert found.etcd_settings == {"ETCD_NAME": "node1", "ETCD_CERT_FILE": "/etc/etcd/pki/node.crt"}
    assert found.etcd_data_dir == "/var/lib/etcd/default"
    assert found.existing_files == {"/etc/etcd/pki/ca.crt"}
    assert found.leftover_bricks == {"/bricks/d1/my data": "0123"}
    assert found.added_host_names == ("node5",)
    with pytest.raises(UnexpectedOutput):
        read.parse_join_facts("node1", Result(0, RECORDED.removesuffix("@end\n")))


def test_names_ports_and_clocks_are_parsed() -> None:
    names = read.parse_names("n", Result(0, "@name node1 10.0.0.1 \n@name node2 \n@end\n"))
    assert names == {"node1": ("10.0.0.1",), "node2": ()}
    ports = read.parse_ports("n", Result(0, "@port 10.0.0.1 24007 open\n@port ::1 22 silent\n@end\n"))
    assert ports == {("10.0.0.1", 24007): PortStatus.OPEN, ("::1", 22): PortStatus.TIMED_OUT}
    clock = read.parse_clock("n", Result(0, "103.5\n"), 100.0, 101.0)
    assert clock == ClockOffset(3.0, 0.5)
    with pytest.raises(UnexpectedOutput):
        read.parse_clock("n", Result(0, "soon\n"), 100.0, 101.0)


@needs_linux("the tools of a node")
def test_port_script_probes_real_ports() -> None:
    command = shell(read.PORTS_SCRIPT, "127.0.0.1", "1")
    done = subprocess.run(command.argv, capture_output=True, text=True, check=False)
    assert read.parse_ports("n", Result(done.returncode, done.stdout))[("127.0.0.1", 1)] in (
        PortStatus.REFUSED,
        PortStatus.UNTESTED,
    )


def edited(script_of: tuple[str, ...], file: Path) -> None:
    words = [word.replace("/etc/hosts", str(file)) for word in script_of]
    subprocess.run(words, check=True)


@needs_linux("the tools of a node")
def test_names_are_added_to_and_removed_from_hosts_file(tmp_path: Path) -> None:
    file = tmp_path / "node_addresses"
    before = "127.0.0.1 localhost\n10.0.0.9 node9 # by hand"
    file.write_text(before)
    edited(prepare.add_hosts_command({"node1": "10.0.0.99", "node2": "10.0.0.2"}).argv, file)
    edited(prepare.add_hosts_command({"node1": "10.0.0.1"}).argv, file)
    assert file.read_text() == before + "\n10.0.0.2 node2 # nascluster\n10.0.0.1 node1 # nascluster\n"
    edited(prepare.remove_hosts_command(["node1", "node2", "node9"]).argv, file)
    assert file.read_text() == before + "\n"


def test_machine_too_busy_to_inspect_is_not_reported_healthy() -> None:
    let_in = JoinFinding(JoinCheck.SSH, Severity.OK, "Logged in to 10.0.0.4")
    seen = JoinReport(JoinFacts(NodeProfile("node4", "10.0.0.4")), (let_in,))
    assert "reading the machine's status timed out" in inspection_failure(seen).text
    refused = JoinFinding(JoinCheck.SUDO, Severity.CRITICAL, "wrong password")
    assert inspection_failure(replace(seen, findings=(let_in, refused))) is refused
