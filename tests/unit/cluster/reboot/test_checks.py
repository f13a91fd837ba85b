"""The live checks before a reboot, with fake node output."""

import json
from types import SimpleNamespace

import pytest

from nasclustergui.cluster.reboot import checks
from nasclustergui.cluster.reboot.boot_readiness import boot_readiness_effects
from nasclustergui.cluster.reboot.decision import RebootAnswer, answer_for_effect, decide_reboot
from nasclustergui.cluster.reboot.probe import NodeProbe, ScheduledShutdown, UnitState, parse_probe
from nasclustergui.cluster.reboot.reservation import Reservation, parse_reservation
from nasclustergui.core.cluster_lock import LockStatus
from nasclustergui.core.command import Result
from nasclustergui.core.errors import Cancelled, CommandTimeout, StoreError, UnexpectedOutput
from nasclustergui.core.job import Job
from nasclustergui.core.probes import PROBES_UNAVAILABLE, Endpoint, EndpointStatus, ProbesState
from nasclustergui.machines.daemons.model import Daemon, NodeDaemons
from nasclustergui.subsystems.etcd.model import Member
from nasclustergui.subsystems.etcd.reboot import check_connections
from tests.support.impact_states import cluster

NOON = 1_798_286_400  # 2026-12-26 12:00:00 UTC


def probe(*lines: str) -> NodeProbe:
    head = ("@boot b1", "@uptime 1000.5", f"@now {NOON}", "@systemd running")
    return parse_probe("node1", Result(0, "\n".join((*head, *lines, "@end"))))


def timer(command: str, realtime: str = "", monotonic: str = "0", unit: str = "job.service") -> tuple[str, ...]:
    return (
        f"@timer Unit={unit}",
        f"@timer NextElapseUSecRealtime={realtime}",
        f"@timer NextElapseUSecMonotonic={monotonic}",
        "@timer Id=job.timer",
        f"@action ExecStart={{ path=/x ; argv[]={command} ; ignore_errors=no }}",
        f"@action Id={unit}",
    )


@pytest.mark.parametrize(
    "command",
    [
        "/usr/bin/systemctl reboot",
        "/bin/systemctl --force poweroff",
        "/sbin/reboot",
        "/sbin/shutdown -r now",
        "/bin/sh -c sync && reboot",
    ],
)
def test_timer_that_shuts_down_the_system_is_detected(command):
    found = probe(*timer(command, monotonic="46min 40.5s"))
    assert found.shutdowns == (ScheduledShutdown("job.timer", 1800.0),)


@pytest.mark.parametrize(
    "command", ["/usr/sbin/logrotate", "/usr/bin/systemctl restart reboot-notifier", "/usr/local/bin/check-reboot"]
)
def test_other_timers_are_ignored(command):
    assert probe(*timer(command, monotonic="1h")).shutdowns == ()


def test_calendar_timers_and_scheduled_shutdowns_report_their_time():
    by_target = timer("", realtime="Sat 2026-12-26 12:20:00 UTC", monotonic="infinity", unit="reboot.target")
    found = probe(*by_target, f"@shutdown {(NOON + 300) * 10**6}")
    assert found.shutdowns == (ScheduledShutdown("shutdown", 300.0), ScheduledShutdown("job.timer", 1200.0))


def test_truncated_output_is_an_error():
    with pytest.raises(UnexpectedOutput):
        parse_probe("node1", Result(0, "@boot b1\n@uptime 3\n"))


@pytest.mark.parametrize(
    ("state", "starts"),
    [
        (UnitState("enabled"), True),
        (UnitState("disabled"), False),
        (UnitState("disabled", {"multi-user.target": "static"}), False),
        (UnitState("disabled", {"nas.service": "enabled"}), True),
        (UnitState("disabled", {"nas.service": "disabled"}), False),
        (UnitState("enabled-runtime", {"multi-user.target": "static"}), False),
        (UnitState("generated", {"multi-user.target": "static"}), True),
        (UnitState("static"), False),
        (UnitState("masked", {"nas.service": "enabled"}), False),
        (UnitState("transient"), False),
    ],
)
def test_which_units_start_at_boot(state, starts):
    assert state.starts_at_boot is starts


def test_daemon_that_would_not_start_gives_no_with_a_fix_where_possible():
    scan = NodeDaemons(
        (
            Daemon("gluster", "glusterd", unit="glusterd.service"),
            Daemon("gluster", "glusterfsd"),
            Daemon("etcd", "etcd"),
            Daemon("haproxy", "haproxy", unit="haproxy.service"),
            Daemon("prometheus", "prometheus", in_container=True),
        )
    )
    units = probe("@unit glusterd.service disabled", "@unit haproxy.service masked")
    effects = list(boot_readiness_effects("node1", scan, units, "lab"))
    assert [(effect.title, effect.remedy_plan_factory is not None) for effect in effects] == [
        ("etcd would not start again on node1", False),
        ("glusterd.service would not start again on node1", True),
        ("haproxy.service would not start again on node1", False),
    ]
    assert {answer_for_effect(effect) for effect in effects} == {RebootAnswer.NO}
    assert str(effects[1].remedy_plan_factory().steps[0].command) == "systemctl enable glusterd.service"


def test_without_systemd_boot_readiness_is_unknown():
    scan = NodeDaemons((Daemon("gluster", "glusterd"),))
    (effect,) = boot_readiness_effects("node1", scan, NodeProbe("b1"), "lab")
    assert answer_for_effect(effect) is RebootAnswer.NO


def test_reservation_expires_by_uptime_and_counts_even_if_garbled():
    line = "1600 token " + json.dumps({"who": "admin@desk", "boot_ids": {"node1": "b1"}})
    assert parse_reservation(line, uptime=1000) == Reservation("token", "admin@desk", {"node1": "b1"}, 600)
    assert parse_reservation(line, uptime=1600) is None
    assert not parse_reservation("1600 token {", uptime=1000).all_nodes_rebooted({"node1": "b2"})


@pytest.mark.parametrize(
    ("boot_ids", "fulfilled"),
    [({"node1": "b1"}, False), ({}, False), ({"node1": "b2"}, True), ({"node1": "x", "store1": "b1"}, False)],
)
def test_reservation_is_fulfilled_once_its_node_has_rebooted(boot_ids, fulfilled):
    assert Reservation("token", "admin@desk", {"node1": "b1"}, 600).all_nodes_rebooted(boot_ids) is fulfilled


def answer(monkeypatch, node2: NodeProbe | Exception, endpoints: ProbesState = PROBES_UNAVAILABLE) -> RebootAnswer:
    """Return the answer for node1 when probing node2 gives this result."""

    def fake_probe(_session, _state, name, _boots, _job):
        if name == "node2" and isinstance(node2, Exception):
            raise node2
        return node2 if name == "node2" else NodeProbe(name, system_state="running"), []

    monkeypatch.setattr(checks, "_probe", fake_probe)
    state = cluster()
    monkeypatch.setitem(state.__dict__, "fresh_subsystem_states", ())
    prober = SimpleNamespace(probe_once=lambda *_arguments, **_options: endpoints)
    session = SimpleNamespace(playback=None, profile=state.profile, user="admin@desk", prober=prober)
    reasons = checks.run_live_checks(session, state, ["node1"], Job("test")).reasons
    return decide_reboot(state, ["node1"], LockStatus(), {("node1",): reasons}).answer


@pytest.mark.parametrize(
    ("node2", "expected"),
    [
        (NodeProbe("node2", system_state="degraded"), RebootAnswer.GO),
        (NodeProbe("node2", system_state="stopping"), RebootAnswer.WAIT),
        (NodeProbe("node2", shutdowns=(ScheduledShutdown("shutdown", 1800),)), RebootAnswer.WAIT),
        (NodeProbe("node2", shutdowns=(ScheduledShutdown("weekly.timer", 86400),)), RebootAnswer.GO),
        (NodeProbe("node2", Reservation("t", "other@desk", {"node1": "node1"}, 60)), RebootAnswer.WAIT),
        (NodeProbe("node2", Reservation("t", "admin@desk", {"node3": "node3"}, 60)), RebootAnswer.WAIT),
        (NodeProbe("node2", Reservation("t", "admin@desk", {"node1": "node1"}, 60)), RebootAnswer.GO),
        (NodeProbe("node2", Reservation("t", "other@desk", {"node3": "earlier"}, 60)), RebootAnswer.GO),
        (CommandTimeout("node2", "timed out"), RebootAnswer.NO),
    ],
)
def test_other_nodes_probes_affect_the_answer(monkeypatch, node2, expected):
    assert answer(monkeypatch, node2) is expected


@pytest.mark.parametrize(
    ("peers", "majority", "titles"),
    [
        ({1: {2}, 2: {1}}, 2, []),
        ({1: {9}, 2: {9}}, 2, ["etcd would lose quorum"]),
        ({1: {2}, 2: set()}, 2, ["etcd would lose quorum"]),
        ({1: {2}, 2: {1}, 3: {4}, 4: {3}}, 3, ["etcd would lose quorum"]),
        ({1: {2, 3}, 2: {1}, 3: {1}, 4: StoreError("down")}, 3, []),
        ({1: {2}, 2: StoreError("down")}, 2, ["It is unknown whether the other etcd members can reach each other"]),
    ],
)
def test_remaining_etcd_members_must_reach_each_other(peers, majority, titles):
    staying = [Member(member_id, f"node{member_id}") for member_id in peers]
    assert [effect.title for effect in check_connections(staying, peers, majority)] == titles


def test_a_check_that_was_cancelled_gives_no_go(monkeypatch):
    assert answer(monkeypatch, Cancelled()) is RebootAnswer.NO


@pytest.mark.parametrize(
    ("space", "is_full"),
    [
        ("900000 4096 5000 6000", False),
        ("10 4096 5000 6000", True),
        ("900000 4096 0 6000", True),
        ("900000 4096 0 0", False),
    ],
)
def test_state_disk_is_full_without_space_or_inodes(space, is_full):
    assert probe(f"@state_space {space}").is_state_disk_full is is_full


@pytest.mark.parametrize("fault", ["is_state_disk_full", "is_state_disk_read_only"])
@pytest.mark.parametrize(("nodes", "expected"), [(("node1", "node2"), "NO"), (("node2", "node3"), "GO")])
def test_node_that_must_take_over_needs_a_writable_state_disk(monkeypatch, fault, nodes, expected):
    endpoints = ProbesState((EndpointStatus(Endpoint("share/team", "Share", "team", nodes=nodes)),), is_complete=True)
    assert answer(monkeypatch, NodeProbe("node2", **{fault: True}), endpoints) is RebootAnswer[expected]
