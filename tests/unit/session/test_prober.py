"""Which misses count, and when probes run. A scripted network stands in for the probes themselves."""

import threading
from dataclasses import replace
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import CommandTimeout, NasError
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.job import Job
from nasclustergui.core.probes import (
    WORKSTATION,
    Endpoint,
    FailureKind,
    Probe,
    ProbeFailed,
    ProbeLevel,
    ProbeOutcome,
    ProbeSite,
)
from nasclustergui.local import reached_services
from nasclustergui.local.reached_services import ReachedServices
from nasclustergui.remote.probes import observation, probe_from_node
from nasclustergui.remote.ssh.link import LinkInfo, LinkState
from nasclustergui.session.probes import prober as prober_module
from nasclustergui.session.probes import vantage_points
from nasclustergui.session.probes.prober import Prober
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from tests.support import cluster_scenes
from tests.support.probe_states import directory_probe, smb_probe
from tests.support.ssh_server import wait_for

NAMES = ("node1", "node2", "node3")
SMB = tuple(smb_probe(number, service="smb") for number in (1, 2, 3))
JOB = Job("test", unlisted=True)


class ScriptedNodes(dict):
    source_address = "10.20.0.1"

    def direct_source_address(self) -> str:
        return self.source_address

    def link_info(self, _name: str) -> LinkInfo:
        return LinkInfo(LinkState.ONLINE)


class Network:
    """`fault(vantage, probe)` returns how a probe fails from there, or None."""

    def __init__(self) -> None:
        self.fault = lambda _vantage, _probe: None
        self.probes: tuple[Probe, ...] = SMB
        self.runs: list[tuple[str, Probe]] = []
        self.state = cluster_scenes.healthy()
        self.manager = SimpleNamespace()
        self.nodes = ScriptedNodes({name: SimpleNamespace(name=name) for name in NAMES})

    def run(self, vantage, probes):
        self.runs += [(vantage, probe) for probe in probes]
        return [observation(vantage, 0.001, self.fault(vantage, probe)) for probe in probes]

    def prober(self) -> Prober:
        return Prober(
            SimpleNamespace(
                profile=self.state.profile,
                nodes=self.nodes,
                playback=None,
                reached=ReachedServices(self.state.profile.name),
                recorder=None,
                request_refresh=lambda _name: None,
                manager=lambda _subsystem: self.manager,
            )
        )

    def probe(self, **options):
        """Probe as a new process would."""
        return self.prober().probe_once(self.state, JOB, **options)

    def failures(self) -> set[tuple[str, str]]:
        return {(seen.vantage, found.probe.node) for found in self.probe().failed_results for seen in found.failures}


@pytest.fixture
def network(monkeypatch: pytest.MonkeyPatch) -> Network:
    made = Network()
    monkeypatch.setattr(vantage_points, "probe_from_workstation", lambda probes, _time: made.run(WORKSTATION, probes))
    monkeypatch.setattr(vantage_points, "probe_from_node", lambda node, probes, *_more: made.run(node.name, probes))
    monkeypatch.setattr(prober_module, "RETRY_DELAY", 0.0)
    monkeypatch.setattr(prober_module, "POLLING_RETRY_DELAY", 0.0)
    endpoints = lambda *_arguments: [Endpoint("gluster/x", "Volume", "x", made.probes)]  # noqa: E731
    monkeypatch.setitem(vars(GLUSTER), "endpoints", endpoints)
    monkeypatch.setitem(vars(GLUSTER), "diagnose", lambda *_arguments: ())
    for subsystem, _state in made.state.subsystem_states:
        if subsystem is not GLUSTER:
            monkeypatch.setitem(vars(subsystem), "endpoints", lambda *_arguments: ())
    return made


def closed_to_workstation(vantage: str, _probe: Probe) -> FailureKind | None:
    return FailureKind.UNREACHABLE if vantage == WORKSTATION else None


def test_each_address_is_probed_from_the_workstation_and_from_another_node(network: Network) -> None:
    assert network.probe().endpoints[0].outcome is ProbeOutcome.OK
    assert sorted((probe.node, vantage) for vantage, probe in network.runs) == [
        *(("node1", ""), ("node1", "node2"), ("node2", ""), ("node2", "node1"), ("node3", ""), ("node3", "node1"))
    ]


def test_a_workstation_outside_the_network_raises_no_alarm(network: Network) -> None:
    network.fault = closed_to_workstation
    (status,) = network.probe().endpoints
    assert status.outcome is ProbeOutcome.OK
    assert len(network.runs) == 6


def test_a_workstation_that_reaches_some_addresses_has_found_a_fault(network: Network) -> None:
    network.fault = lambda vantage, probe: closed_to_workstation(vantage, probe) if probe.node == "node2" else None
    assert network.failures() == {(WORKSTATION, "node2")}


def test_a_closed_address_is_a_fault_if_the_others_respond_only_to_the_second_attempt(network: Network) -> None:
    def fault(vantage: str, probe: Probe) -> FailureKind | None:
        if probe.node == "node2":
            return closed_to_workstation(vantage, probe)
        is_first_attempt = network.runs.count((vantage, probe)) == 1
        return FailureKind.NO_RESPONSE if vantage == WORKSTATION and is_first_attempt else None

    network.fault = fault
    assert network.failures() == {(WORKSTATION, "node2")}


def test_what_was_reached_before_is_remembered_until_the_workstation_moves(network: Network) -> None:
    network.probe()
    network.fault = closed_to_workstation
    assert network.failures() == {(WORKSTATION, name) for name in NAMES}
    network.nodes.source_address = "192.168.1.7"
    assert network.failures() == set()
    network.nodes.source_address = ScriptedNodes.source_address
    ReachedServices(network.state.profile.name).forget()
    assert network.failures() == set()


def test_a_momentary_opening_is_not_remembered(network: Network, monkeypatch: pytest.MonkeyPatch) -> None:
    def probe_at(seconds: float, *, is_open: bool) -> set[tuple[str, str]]:
        monkeypatch.setattr(reached_services, "wall_time", lambda: 1000.0 + seconds)
        network.fault = (lambda _vantage, _probe: None) if is_open else closed_to_workstation
        return network.failures()

    for seconds, is_open in ((0, False), (10, True), (100, True), (110, False), (5000, True), (5010, False)):
        assert probe_at(seconds, is_open=is_open) == set()
    probe_at(6000, is_open=True)
    probe_at(6000 + reached_services.LASTING_OPENING, is_open=True)
    assert probe_at(7000, is_open=False) == {(WORKSTATION, name) for name in NAMES}


@pytest.mark.parametrize(
    ("allowed", "is_fault"), [("10.20.0.11", False), ("10.21.*", False), ("10.20.0.*", True), ("10.20.0.0/28", True)]
)
def test_a_port_that_was_closed_on_purpose_is_ignored(network: Network, allowed: str, is_fault: bool) -> None:
    network.probe()
    network.probes = tuple(replace(probe, allowed_clients=(allowed,)) for probe in SMB)
    network.fault = closed_to_workstation
    assert bool(network.failures()) == is_fault
    network.fault = lambda vantage, probe: FailureKind.UNREACHABLE if vantage != probe.node else None
    assert ("node1", "node2") in network.failures()


def test_forgetting_reaches_a_running_process(network: Network) -> None:
    window = network.prober()
    window.probe_once(network.state, JOB)
    network.fault = closed_to_workstation
    assert window.probe_once(network.state, JOB).failed_results
    ReachedServices(network.state.profile.name).forget()
    assert not window.probe_once(network.state, JOB).failed_results


def test_what_was_reached_over_ipv4_says_nothing_about_ipv6(network: Network) -> None:
    network.probe()
    network.probes = tuple(replace(probe, arguments={"host": f"fd00::{n}"}) for n, probe in enumerate(SMB, 1))
    network.fault = closed_to_workstation
    assert network.failures() == set()


def test_a_service_that_nobody_ever_reached_is_probed_on_its_own_node(network: Network) -> None:
    network.fault = lambda _vantage, _probe: FailureKind.UNREACHABLE
    assert network.failures() == {(name, name) for name in NAMES}


def test_an_allow_list_without_any_vantage_point_is_not_checked(network: Network) -> None:
    network.fault = lambda _vantage, _probe: FailureKind.DENIED
    assert network.probe().endpoints[0].outcome is ProbeOutcome.NOT_CHECKED


def test_a_workstation_behind_a_jump_host_sends_nothing(network: Network) -> None:
    network.nodes.source_address = ""
    network.probe()
    assert {vantage for vantage, _probe in network.runs} == {"node1", "node2"}


def test_one_miss_is_retried(network: Network) -> None:
    network.probes = (directory_probe(1),)
    network.fault = lambda _vantage, _probe: FailureKind.NO_RESPONSE if len(network.runs) == 1 else None
    assert network.failures() == set()
    assert [probe for _vantage, probe in network.runs].count(directory_probe(1)) == 2


def test_round_trips_and_standby_probes_run_only_when_wanted(network: Network) -> None:
    round_trip = replace(directory_probe(1), level=ProbeLevel.ROUND_TRIP)
    standby = replace(directory_probe(2), is_standby=True)
    network.probes = (round_trip, standby)
    assert network.probe().endpoints[0].results == ()
    network.state = replace(network.state, profile=replace(network.state.profile, round_trips=True))
    assert [found.probe for found in network.probe(with_standby=True).endpoints[0].results] == [round_trip, standby]
    network.state = replace(network.state, profile=replace(network.state.profile, read_only=True))
    assert network.probe().endpoints[0].results == ()


@pytest.mark.parametrize(
    ("error", "outcome"),
    [(ProbeFailed(FailureKind.NO_SPACE), ProbeOutcome.FAILED), (NasError("No login."), ProbeOutcome.NOT_CHECKED)],
)
def test_a_managers_own_trouble_is_no_failure(network: Network, error: NasError, outcome: ProbeOutcome) -> None:
    def run_probe(*_arguments) -> None:
        raise error

    network.probes = (Probe("read", "etcd", site=ProbeSite.MANAGER),)
    network.manager.run_probe = run_probe
    assert network.probe().endpoints[0].outcome is outcome


def test_causes_found_before_an_error_are_kept(network: Network, monkeypatch: pytest.MonkeyPatch) -> None:
    cause = Problem("gluster/x/frozen", Severity.CRITICAL, "A brick is frozen")

    def diagnose(*_arguments):
        yield cause
        raise NasError("The next reading has failed.")

    monkeypatch.setitem(vars(GLUSTER), "diagnose", diagnose)
    assert network.probe().causes == ()
    network.fault = lambda _vantage, _probe: FailureKind.NO_RESPONSE
    assert network.probe().causes == (cause,)


def test_a_time_limit_gives_an_incomplete_result(network: Network) -> None:
    released = threading.Event()
    network.fault = lambda _vantage, _probe: None if released.wait(20) else FailureKind.NO_RESPONSE
    assert not network.probe(time_limit=0.01).is_complete
    released.set()


def test_polling_does_not_wait_for_a_hung_probe_or_repeat_it(network: Network) -> None:
    released = threading.Event()
    network.probes = (directory_probe(1),)
    network.fault = lambda _vantage, _probe: None if released.wait(20) else FailureKind.NO_RESPONSE
    prober = network.prober()
    for _poll in range(3):
        prober.probe_soon()
        assert not prober.poll(network.state, JOB).is_complete
    released.set()
    wait_for(lambda: network.runs)
    assert len(network.runs) == 1
    wait_for(lambda: prober.poll(network.state, JOB).is_complete)
    prober.close()


def test_a_failure_ends_without_waiting_for_the_next_round(network: Network, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(prober_module, "ROUND_INTERVAL", 1000.0)
    monkeypatch.setattr(prober_module, "FAILING_INTERVAL", 0.0)
    network.fault = lambda _vantage, _probe: FailureKind.NO_RESPONSE
    prober = network.prober()
    wait_for(lambda: prober.poll(network.state, JOB).failed_results)
    network.fault = lambda _vantage, _probe: None
    wait_for(lambda: not prober.poll(network.state, JOB).failed_results)
    prober.close()


def test_a_quiet_cluster_is_not_searched_for_endpoints_until_something_changes(network: Network) -> None:
    prober = network.prober()
    wait_for(lambda: prober.poll(network.state, JOB) is prober.poll(network.state, JOB))
    network.probes = (*SMB, directory_probe(1))
    network.fault = lambda _vantage, probe: FailureKind.PERMISSION if probe == directory_probe(1) else None
    prober.probe_soon()
    wait_for(lambda: prober.poll(network.state, JOB).failed_results)


def test_lost_large_packets_explain_a_subsystem_that_cannot_be_read(
    network: Network, monkeypatch: pytest.MonkeyPatch
) -> None:
    def lose_large_pings(node, probes, *_more):
        return [observation(node.name, 1.5, FailureKind.NO_RESPONSE, "1500") for _probe in probes]

    monkeypatch.setattr(vantage_points, "probe_from_node", lose_large_pings)
    network.probes = ()
    unreadable = replace(network.state, read_errors={"gluster": NasError("No response.")})
    prober = network.prober()
    assert [cause.key for cause in prober.probe_once(unreadable, JOB).causes] == ["probes/large-packets"]
    wait_for(lambda: prober.poll(unreadable, JOB).causes)
    assert not prober.poll(network.state, JOB).causes


def test_node_that_does_not_report_in_time_is_asked_again(network: Network, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(vantage_points, "probe_from_node", probe_from_node)
    network.probes = (directory_probe(1),)
    timeout = CommandTimeout("node1", "It timed out.")
    report = Result(0, '[{"seconds": 1, "failure": "read-only"}]', "")
    network.nodes["node1"].run = Mock(side_effect=[timeout, report, timeout, timeout])
    assert network.failures() == {("node1", "node1")}
    assert network.probe().overdue_nodes == ("node1",)
