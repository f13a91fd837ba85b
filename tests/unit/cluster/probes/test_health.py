"""Probes decide the overall status and the reboot check, and the rules explain their failures."""

from dataclasses import replace

import pytest

from nasclustergui.cluster.probes.health import probe_problems
from nasclustergui.cluster.probes.outages import OutageTracker
from nasclustergui.cluster.probes.reboot import probe_effects
from nasclustergui.cluster.probes.texts import probes_summary
from nasclustergui.cluster.reboot.decision import RebootAnswer, answer_for_effect
from nasclustergui.cluster.verdict import compute_verdict, find_problems
from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.probes import Endpoint, EndpointStatus, FailureKind, ProbesState
from tests.support import cluster_scenes
from tests.support.probe_states import (
    blocked_port,
    directory_probe,
    fails,
    office,
    overdue,
    overdue_cluster,
    probed_cluster,
    probes_state,
    result,
    share,
    smb_probe,
    works,
)


def verdict_of(state):
    return compute_verdict(state, find_problems(state))


def test_a_failure_that_no_rule_explains_is_critical() -> None:
    verdict = verdict_of(probed_cluster(share("team", result(smb_probe(1)), blocked_port())))
    assert (verdict.severity, verdict.title) == (Severity.CRITICAL, "SMB at 10.20.0.202 on node2 cannot be reached")
    assert verdict.text == (
        "Clients are affected: SMB share team. It fails when tried from this workstation: Connection timed out. "
        "It works from node2."
    )
    assert "firewall rules and the network for port 445" in verdict.most_urgent_problem.advice[0]


def test_healthy_says_what_it_rests_on() -> None:
    verdict = verdict_of(
        probed_cluster(share("team", result(directory_probe(1))), share("scans", result(smb_probe(1))))
    )
    assert verdict.severity is Severity.OK
    assert verdict.text.startswith("2 of 2 endpoints respond · ")
    assert probes_summary(office().probes, with_levels=True) == "2 of 4 endpoints respond (2 by contact, 1 not checked)"


def test_not_healthy_before_the_first_round() -> None:
    assert verdict_of(replace(cluster_scenes.healthy(), probes=ProbesState())).severity is Severity.UNKNOWN


def test_a_slow_response_raises_no_alarm() -> None:
    assert verdict_of(probed_cluster(share("team", result(smb_probe(1), works(seconds=9))))).severity is Severity.OK


def test_one_cause_is_one_problem() -> None:
    full = [result(directory_probe(n), fails(f"node{n}", FailureKind.NO_INODES)) for n in (1, 2, 3)]
    problems = probe_problems(probes_state(share("team", blocked_port(), *full), share("scans", blocked_port())), [])
    assert [problem.title for problem in problems] == [
        "SMB at 10.20.0.202 on node2 cannot be reached",
        "The directory of team on node1, node2, node3 has no inodes left",
    ]
    assert "SMB share team, SMB share scans" in problems[0].text


@pytest.mark.parametrize(("failing", "severity"), [((1,), Severity.WARN), ((1, 2), Severity.CRITICAL)])
def test_a_failure_with_a_working_fallback_is_a_warning(failing: tuple[int, ...], severity: Severity) -> None:
    results = [result(smb_probe(n, has_fallback=True), fails() if n in failing else works()) for n in (1, 2)]
    assert {problem.severity for problem in probe_problems(probes_state(share("team", *results)), [])} == {severity}


def test_a_miss_between_two_nodes_is_a_warning_while_the_workstation_is_served() -> None:
    (problem,) = probe_problems(probes_state(share("team", result(smb_probe(2), works(), fails("node1")))), [])
    assert problem.severity is Severity.WARN


def share_on_volume() -> ProbesState:
    volume = Endpoint("gluster/volume/data", "Volume", "data", explained_by=("gluster/data/writes/",))
    failure = result(directory_probe(1), fails("node1", FailureKind.NO_SPACE))
    return probes_state(share("team", failure, depends_on=(volume.key,)), EndpointStatus(volume))


def test_a_rule_that_is_as_severe_replaces_the_probes_problem() -> None:
    rule = Problem("gluster/data/writes/space", Severity.CRITICAL, "Volume data is full")
    assert probe_problems(share_on_volume(), [rule]) == []
    assert len(probe_problems(share_on_volume(), [replace(rule, key="gluster/other/writes/space")])) == 1


def test_a_milder_rule_is_named_as_the_cause_and_lends_its_button() -> None:
    action = Action("gluster.quota", "data", "Show quotas")
    rule = Problem(
        "gluster/data/writes/quota", Severity.WARN, "A quota is reached", advice=("Raise it.",), action=action
    )
    (problem,) = probe_problems(share_on_volume(), [rule])
    assert (problem.severity, problem.action, problem.advice) == (Severity.CRITICAL, action, ("Raise it.",))
    assert problem.text.endswith("Probable cause: A quota is reached.")


def test_a_diagnosed_cause_is_reported() -> None:
    cause = Problem("gluster/data/writes/frozen", Severity.CRITICAL, "A brick is frozen")
    assert probe_problems(replace(share_on_volume(), causes=(cause,)), []) == [cause]


@pytest.mark.parametrize(
    ("node", "answer"), [("node1", RebootAnswer.NO), ("node2", RebootAnswer.GO), ("node6", RebootAnswer.GO)]
)
def test_no_reboot_while_the_node_that_takes_over_fails(node: str, answer: RebootAnswer) -> None:
    (reason,) = probe_effects(probes_state(share("team", result(smb_probe(1)), blocked_port())), [node])
    assert answer_for_effect(reason.effect) is answer
    assert reason.effect.title == "SMB at 10.20.0.202 on node2 cannot be reached"


def test_an_outage_has_one_start_and_one_end() -> None:
    def events(at: float, *observations):
        found = result(smb_probe(2), *observations, at=at)
        return [
            (event.title, event.text) for event in tracker.update(probes_state(share("a", found), share("b", found)))
        ]

    tracker = OutageTracker()
    assert events(100, works()) == []
    assert events(110, fails()) == [
        ("Outage for clients: SMB share a, SMB share b", "SMB at 10.20.0.202 on node2 cannot be reached.")
    ]
    assert events(120, fails()) == []
    assert events(130, fails(kind=FailureKind.CANNOT_RUN)) == []
    assert events(150, works()) == [("Outage ended: SMB share a, SMB share b", "It lasted about 40\u00a0s.")]


def test_node_that_does_not_report_in_time_prevents_healthy_and_its_partners_go() -> None:
    state = overdue_cluster()
    verdict = verdict_of(state)
    assert (verdict.severity, verdict.title) == (Severity.UNKNOWN, "The probes on node2 did not finish in time")
    assert [answer_for_effect(item.effect) for item in probe_effects(state.probes, ["node1"])] == [RebootAnswer.WAIT]
    assert not list(probe_effects(state.probes, ["node2"]))


def test_overdue_vantage_point_does_not_count_if_another_has_a_result() -> None:
    state = probed_cluster(share("team", result(smb_probe(1), works(), overdue("node2"))))
    assert verdict_of(state).severity is Severity.OK
