"""Metadata servers and gateways in the reboot check, a maintenance, a rebuild, a removal and the charts."""

import math
from dataclasses import replace
from itertools import chain
from types import SimpleNamespace

import pytest

from nasclustergui.cluster.reboot.decision import RebootAnswer, answer_for_effect
from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.subsystem import LifecycleEvent
from nasclustergui.subsystems.ceph import lifecycle
from nasclustergui.subsystems.ceph.cephfs.hosts import MetadataHost
from nasclustergui.subsystems.ceph.gateways import liveness
from nasclustergui.subsystems.ceph.gateways.model import GatewayService
from nasclustergui.subsystems.ceph.model import (
    CephFileSystem,
    CephState,
    DaemonKind,
    HealthCheck,
    HealthStatus,
    Listener,
    ServiceDaemon,
)
from nasclustergui.subsystems.ceph.rebuild.plans import ceph_rebuild_steps
from nasclustergui.subsystems.ceph.rebuild.read import find_daemons, find_unassigned_daemons
from nasclustergui.subsystems.ceph.s3.model import Bucket, ObjectStore, Usage, Zone
from nasclustergui.subsystems.ceph.service_maintenance import slow_takeover_effects
from nasclustergui.subsystems.ceph.subsystem import CEPH
from tests.recorded.ceph_states import healthy
from tests.recorded.ceph_troubles.gateways import SETTINGS, with_gateways
from tests.support.rebuild_stores import REBUILD, REPLACEMENT, ceph_facts, titles

DIRECT = replace(SETTINGS, has_balancer=False, address="10.0.0.11")
FILES = CephFileSystem("files")
ON_NODE3 = replace(SETTINGS, gateways=("nascluster.node3", "nascluster.node1"))
NODE3_KEYS = ("mds.node3", "client.rgw.nascluster.node3")


def server(node: str, status: str = "active", rank: int | None = 0) -> ServiceDaemon:
    if status == "standby":
        return ServiceDaemon(DaemonKind.METADATA_SERVER, node, node, status)
    return ServiceDaemon(DaemonKind.METADATA_SERVER, node, node, status, file_system_or_zone="files", rank=rank)


def with_servers(*servers: ServiceDaemon, file_system: CephFileSystem = FILES) -> CephState:
    return replace(healthy(), daemons=(*healthy().daemons, *servers), file_systems=(file_system,))


def hand_made_gateway(node: str) -> ServiceDaemon:
    return ServiceDaemon(DaemonKind.GATEWAY, node, node, listeners=(Listener("127.0.0.1", 7480),))


def answer(state: CephState, node: str) -> RebootAnswer:
    return max(map(answer_for_effect, CEPH.impact(state, FailureScenario(frozenset({node})))))


# ---- The reboot check


@pytest.mark.parametrize(
    ("state", "node", "expected"),
    [
        (with_gateways(), "node1", RebootAnswer.GO),
        (with_gateways(running=("node1",)), "node1", RebootAnswer.NO),
        (with_gateways(running=("node1", "node3")), "node1", RebootAnswer.NO),
        (with_gateways(settings=DIRECT), "node1", RebootAnswer.NO),
        (with_gateways(settings=DIRECT), "node2", RebootAnswer.GO),
        (with_gateways(running=("node2",), settings=DIRECT), "node1", RebootAnswer.GO),
        (replace(with_gateways(), gateway_service=GatewayService()), "node1", RebootAnswer.WAIT),
        (replace(with_gateways(), gateway_service=GatewayService(error="Denied.")), "node1", RebootAnswer.NO),
        (replace(with_gateways(), gateway_service=GatewayService(error="Denied.")), "node3", RebootAnswer.GO),
    ],
)
def test_endpoint_needs_a_gateway_that_its_clients_reach(state, node, expected):
    assert answer(state, node) is expected


def test_endpoint_without_a_balancer_is_a_single_point_of_failure():
    assert set(CEPH.critical_node_sets(with_gateways(settings=DIRECT), 1)) == {frozenset({"node1"})}


@pytest.mark.parametrize(
    ("other", "file_system", "can_take_over"),
    [
        (server("node2", "standby"), FILES, True),
        (server("node2", "standby"), replace(FILES, is_joinable=False), False),
        (server("node2", "laggy"), FILES, False),
        (server("node2", "standby-replay"), replace(FILES, rank_count=2), True),
        (server("node2", "standby-replay", rank=1), replace(FILES, rank_count=2), False),
    ],
)
def test_active_server_needs_a_standby_for_its_rank(other, file_system, can_take_over):
    state = with_servers(server("node1"), other, file_system=file_system)
    assert answer(state, "node1") is (RebootAnswer.GO if can_take_over else RebootAnswer.NO)
    commands = [str(step.command) for step in CEPH.switchover_steps(state, "node1").steps]
    assert commands == (["ceph mds fail node1"] if can_take_over else [])


@pytest.mark.parametrize(("node", "is_reported"), [("node1", True), ("node2", False)])
def test_standby_must_be_on_another_node(node, is_reported):
    state = with_servers(server("node1"), replace(server(node, "standby"), name="spare"))
    assert ("ceph/cephfs/files/single-node" in {problem.key for problem in CEPH.problems(state, ())}) == is_reported


class FakeNodes(dict):
    def online_names(self):
        return list(self)


@pytest.mark.parametrize(("answering", "harms"), [({"node1"}, [Harm.OUTAGE]), ({"node3"}, [])])
def test_hand_made_gateway_needs_another_that_answers(monkeypatch, answering, harms):
    def probe_from_node(node, probes, _timeout, _job):
        return [SimpleNamespace(succeeded=node in answering) for _probe in probes]

    monkeypatch.setattr(liveness, "probe_from_node", probe_from_node)
    nodes = FakeNodes({name: name for name in ("node1", "node2", "node3")})
    state = replace(healthy(), daemons=tuple(map(hand_made_gateway, nodes)))
    effects = liveness.gateway_liveness_effects(state, nodes, frozenset({"node1"}), None)
    assert [effect.harm for effect in effects] == harms


# ---- Maintenance and removal


def test_no_handover_from_a_standby_or_if_the_node_could_get_the_rank_back():
    second = replace(server("node1", "standby"), name="second")
    state = with_servers(server("node1"), second, server("node2", "standby"))
    assert not CEPH.switchover_steps(state, "node1").steps
    assert not CEPH.switchover_steps(state, "node2").steps


def test_maintenance_waits_for_the_server_and_the_file_system():
    before = with_servers(server("node1", "standby"), server("node2"))
    recovering = with_servers(server("node2", "replay"), file_system=replace(FILES, active_rank_count=0))
    manager = SimpleNamespace(read_metadata_host=lambda node, _job: MetadataHost(node, node, enabled_servers=(node,)))
    for earlier in (before, None):
        assert list(CEPH.pending_recovery(earlier, recovering, manager, None, "node1", None)) == [
            "mds.node1",
            "CephFS files",
        ]
        assert not list(CEPH.pending_recovery(earlier, before, manager, None, "node1", None))
    assert not list(CEPH.pending_recovery(recovering, recovering, manager, None, "node1", None))


def test_maintenance_waits_for_the_gateway_unless_it_was_stopped_before():
    stopped = with_gateways(running=("node2",))
    for before in (with_gateways(), None):
        assert list(CEPH.pending_recovery(before, stopped, None, None, "node1", None)) == ["rgw.nascluster.node1"]
    assert not list(CEPH.pending_recovery(stopped, stopped, None, None, "node1", None))


def test_node_with_a_server_or_a_gateway_is_not_removed(monkeypatch):
    state = CephState(daemons=(server("node1"), hand_made_gateway("node1")))
    (blocker,) = CEPH.lifecycle_steps(state, "node1", LifecycleEvent.LEAVE).blockers
    assert blocker.title == "node1 still has Ceph daemons: mds.node1, rgw.node1"
    manager = SimpleNamespace(close=lambda: None, read_once=lambda _job: state)
    monkeypatch.setattr(lifecycle, "CephManager", lambda _cluster: manager)
    monkeypatch.setattr(lifecycle, "read_gateway_state", lambda _manager, _job: with_gateways(running=()))
    assert CEPH.read_lifecycle_steps(None, "node1", LifecycleEvent.LEAVE, None).blockers
    assert not CEPH.read_lifecycle_steps(None, "node3", LifecycleEvent.LEAVE, None).blockers


# ---- Rebuild and replacement


def rebuild(target, keys=NODE3_KEYS, settings=ON_NODE3, active=(), **state_changes):
    """Plan for a node without a monitor or an OSD."""
    facts = ceph_facts(target)
    service = with_gateways(settings=settings).gateway_service if settings else GatewayService()
    state = replace(facts.state, monitors=(), osds=(), gateway_service=service, **state_changes)
    facts = replace(
        facts,
        state=state,
        former=find_daemons(state, keys, target.former),
        current=find_daemons(state, keys, target.machine),
        active_units=frozenset(active),
        unassigned_daemons=find_unassigned_daemons(state, keys, target),
    )
    return ceph_rebuild_steps(facts, target)


def test_rebuild_starts_both_with_their_keys():
    part = rebuild(REBUILD)
    assert titles(part)[2:] == ["Create and start the metadata server", "Create and start the object gateway"]
    assert {"ceph-mds", "radosgw"} <= set(part.packages)
    assert (part.services[-1].service.client_ports[0].first, part.services[-1].nodes) == (7443, ("node1", "node3"))
    assert not part.left_out
    again = rebuild(REBUILD, active=("ceph-mds@node3", "ceph-radosgw@rgw.nascluster.node3"))
    assert not any("start" in title for title in titles(again))


def test_replacement_retires_each_daemon_after_starting_its_successor():
    part = rebuild(REPLACEMENT)
    assert titles(part)[2:] == [
        "Create and start the metadata server",
        "Delete the key mds.node3",
        "Create and start the object gateway",
        "Delete the key client.rgw.nascluster.node3",
        "Record the S3 endpoint in Ceph",
    ]
    assert '["nascluster.node5", "nascluster.node1"], "address": "10.0.0.100"' in part.steps[-1].command.argv[-1]
    assert not part.left_out


def test_interrupted_replacement_still_records_the_new_gateway():
    keys = ("mds.node5", "client.rgw.nascluster.node5")
    part = rebuild(REPLACEMENT, keys, active=("ceph-mds@node5", "ceph-radosgw@rgw.nascluster.node5"))
    assert titles(part)[-1] == "Record the S3 endpoint in Ceph"
    assert not any("start" in title for title in titles(part))
    assert not part.left_out


def test_endpoint_without_a_balancer_moves_and_needs_another_certificate():
    part = rebuild(REPLACEMENT, settings=replace(ON_NODE3, has_balancer=False, address="10.77.0.13"))
    assert "Clients reach S3 at https://10.77.0.15" in [consequence.title for consequence in part.consequences]
    assert [problem.title for problem in part.left_out] == ["The S3 certificate is not valid for 10.77.0.15."]


def test_hand_made_gateway_is_left_out_until_it_runs():
    keys = (*NODE3_KEYS, "client.rgw.node3")
    active = ["ceph-radosgw@rgw.nascluster.node3"]
    (problem,) = rebuild(REBUILD, keys, active=active).left_out
    assert "client.rgw.node3" in problem.title
    assert not rebuild(REBUILD, keys, active=[*active, "ceph-radosgw@rgw.node3"]).left_out


def test_server_whose_name_tells_no_node_is_named_or_found_in_the_map():
    keys = ("mds.a", "mds.node1", "mds.node3")
    warnings = [consequence.title for consequence in rebuild(REBUILD, keys).consequences]
    assert "These Ceph daemons do not run, and are not restored: mds.a" in warnings
    part = rebuild(REBUILD, ("mds.a",), settings=None, daemons=(replace(server("node3", "laggy"), name="a"),))
    assert part.steps[-1].command.argv[-2:] == ("mds", "a")


def test_gateway_of_cephadm_is_left_out_until_one_runs_on_the_machine():
    keys = ("client.rgw.site.node3.abcdef",)
    assert "cephadm" in rebuild(REBUILD, keys, settings=None, uses_cephadm=True).left_out[0].title
    assert not rebuild(REBUILD, keys, settings=None, uses_cephadm=True, daemons=(hand_made_gateway("node3"),)).left_out


# ---- Charts


def chart_values(state: CephState) -> dict[str, dict[str, float]]:
    charts = chain(*(charts for group, charts in CEPH.charts().items() if group != "Ceph"))
    return {chart.id: values for chart in charts if (values := dict(chart.values_of(state)))}


def test_charts_show_only_what_exists_and_is_known():
    assert chart_values(healthy()) == {}
    buckets = (Bucket("a", usage=Usage(3 << 20, objects=5)), Bucket("b", usage=Usage(1 << 20, objects=2)))
    store = ObjectStore(is_loaded=True, zone=Zone("default"), buckets=buckets)
    assert chart_values(replace(with_gateways(), object_store=store)) == {
        "ceph.s3.stored": {"S3": 4},
        "ceph.s3.objects": {"S3": 7},
        "ceph.s3.gateways": {"S3": 2},
    }
    stale = chart_values(replace(with_gateways(), object_store=replace(store, usage_error="Timed out.")))
    assert math.isnan(stale["ceph.s3.stored"]["S3"])
    pool = healthy().pools[0]
    values = chart_values(
        with_servers(server("node1"), server("node2", "standby"), file_system=replace(FILES, pool_ids=(pool.id,)))
    )
    assert values["ceph.fs.stored"] == {"files": pool.stored / 2**20}
    assert values["ceph.fs.standbys"] == {"files": 1}
    assert math.isnan(values["ceph.fs.clients"]["files"])


@pytest.mark.parametrize(("node", "harms"), [("node1", [Harm.UNKNOWN]), ("node2", [])])
def test_reboot_waits_for_a_server_that_is_behind_on_trimming(node, harms):
    detail = "mds.node1(mds.0): Behind on trimming (900/128) max_segments: 128, num_segments: 900"
    check = HealthCheck("MDS_TRIM", HealthStatus.WARNING, "1 MDSs behind on trimming", (detail,))
    state = replace(with_servers(server("node1"), server("node2")), checks=(check,))
    assert [effect.harm for effect in slow_takeover_effects(state, frozenset({node}))] == harms
