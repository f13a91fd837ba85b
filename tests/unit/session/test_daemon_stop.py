"""The check before a step restarts or stops a daemon."""

from dataclasses import replace
from unittest.mock import MagicMock, Mock

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.dependencies import DependencyFault
from nasclustergui.core.errors import NasError
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.machines.service_start import ServiceStartCheck
from nasclustergui.session import daemon_stop
from nasclustergui.subsystems.balancer.impact import last_server_effects
from nasclustergui.subsystems.balancer.model import ServerStatus
from nasclustergui.subsystems.ceph import reboot
from nasclustergui.subsystems.ceph.gateways import liveness
from nasclustergui.subsystems.ceph.gateways.plans import plan_restart_gateway
from tests.recorded.ceph_troubles.gateways import with_gateways
from tests.support.balancer_scenes import busy, server, web

BUSY = FailureEffect(Harm.UNKNOWN, "It does not answer", temporary=True)


@pytest.fixture
def check(monkeypatch):
    def run(*answers, unit_state="active", faults=(), restarts=True):
        session = MagicMock()
        session.nodes["node1"].run.return_value = Result(0, unit_state)
        subsystem = Mock(check_daemon_stop=Mock(side_effect=answers))
        monkeypatch.setattr(daemon_stop, "configured_subsystems", lambda _profile: [subsystem])
        monkeypatch.setattr(daemon_stop, "check_service_start", Mock(return_value=ServiceStartCheck(faults)))
        daemon_stop.require_safe_stop(session, "node1", DaemonStop("demo", restarts=restarts), Mock())

    return run


def test_broken_start_matters_only_for_the_restart_of_a_running_daemon(check):
    faults = [DependencyFault("A library is missing.")]
    check([], faults=faults, restarts=False)
    check(faults=faults, unit_state="failed")
    with pytest.raises(NasError, match=r"demo would not start again on node1\. A library is missing"):
        check([], faults=faults)


def test_unknown_answer_is_asked_again_and_then_refuses(check):
    check([BUSY], [FailureEffect(Harm.DEGRADED, "Others take over")])
    with pytest.raises(NasError, match="does not answer"):
        check([BUSY], [BUSY], [BUSY])


@pytest.mark.parametrize(
    ("answering", "is_refused"), [("node1 node2", False), ("node1", False), ("", False), ("node2", True)]
)
def test_last_answering_gateway_is_not_restarted(monkeypatch, answering, is_refused):
    monkeypatch.setattr(reboot, "restart_effects", Mock(return_value=[]))
    monkeypatch.setattr(liveness, "gateway_answers", lambda _state, _nodes, gateway, _job: gateway.node in answering)
    manager = Mock(read=Mock(return_value=with_gateways()))
    (step,) = plan_restart_gateway(with_gateways(), "node2", "office").steps
    texts = [effect.text for effect in reboot.check_daemon_stop(manager, Mock(), step.node, step.daemon_stop, Mock())]
    assert texts == (["These gateways do not answer: rgw.nascluster.node1."] if is_refused else [])
    assert manager.read.call_count == 1


@pytest.mark.parametrize(
    ("changes", "is_refused"),
    [
        ({}, False),
        ({"status": ServerStatus.MAINT}, True),
        ({"weight": 0}, True),
        ({"differing_statuses": {"node1": ServerStatus.DRAIN}}, True),
    ],
)
def test_each_haproxy_needs_another_server(changes, is_refused):
    state = replace(busy(), balancers=(replace(web(), servers=(server(2, 7443), replace(server(3, 7443), **changes))),))
    assert bool(list(last_server_effects(state, "node2", 7443))) == is_refused
    assert not list(last_server_effects(state, "node2", 443))
