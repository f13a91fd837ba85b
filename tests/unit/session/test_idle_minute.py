"""Counts what the probes and the share reading send in a minute of watching a healthy cluster. The clock is simulated.

A lower count of commands or connections needs as good a reason as a higher one, since a fault may then show later.
"""

import json
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.probes import WORKSTATION, Observation, Probe, ProbeSite
from nasclustergui.remote.probes import observation
from nasclustergui.session.probes import prober as prober_module
from nasclustergui.session.probes import vantage_points
from nasclustergui.subsystems.share import read as share_read
from nasclustergui.subsystems.share.guards import sessions_read_error
from nasclustergui.subsystems.share.model.sessions import OpenFile, SmbSession
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.sessions import read as session_read
from tests.support import large_clusters
from tests.support.shares import OFFICE, PROFILE, share
from tests.unit.session.test_prober import Network, ScriptedNodes
from tests.unit.subsystems.share.test_share_reading import RecordedNode, recorded_nodes, scenes

POLL_SECONDS = 3
POLLS = 20
ROUNDS = 5
JOB = Job("test", unlisted=True)


class Clock:
    now = 0.0

    def monotonic(self) -> float:
        return self.now

    def polls_of_a_minute(self) -> Iterator[None]:
        for _poll in range(POLLS):
            self.now += POLL_SECONDS
            yield


@pytest.fixture
def clock(monkeypatch: pytest.MonkeyPatch) -> Clock:
    clock = Clock()
    monkeypatch.setattr(prober_module, "time", clock)
    monkeypatch.setattr(share_read, "time", clock)
    monkeypatch.setattr(session_read, "time", clock)
    return clock


def sent_bytes(commands: Sequence[Command]) -> int:
    return sum(len(command.unmasked_command_line()) + len(command.stdin) for command in commands)


def test_probes_of_12_nodes_with_150_bricks(clock: Clock, monkeypatch: pytest.MonkeyPatch) -> None:
    commands: list[Command] = []
    connections: list[str] = []

    def run_on_node(command: Command, _job: Job) -> Result:
        commands.append(command)
        return Result(0, json.dumps([{"seconds": 0.001} for _request in json.loads(command.stdin)["requests"]]))

    def run_on_workstation(probes: Sequence[Probe], _timeout: float) -> list[Observation]:
        connections.extend(probe.kind for probe in probes)
        return [observation(WORKSTATION, 0.001)] * len(probes)

    network = Network()
    state = network.state = large_clusters.cluster(nodes=12, racks=0, volumes=40)
    network.nodes = ScriptedNodes({n.name: SimpleNamespace(name=n.name, run=run_on_node) for n in state.profile.nodes})
    network.manager.run_probe = lambda *_arguments: None
    prober = network.prober()
    monkeypatch.setattr(vantage_points, "probe_from_workstation", run_on_workstation)
    without_threads = SimpleNamespace(Thread=lambda target, **_options: SimpleNamespace(start=target))
    monkeypatch.setattr(prober_module, "threading", without_threads)
    prober.poll(state, JOB)
    commands.clear()
    connections.clear()

    results = [prober.poll(state, JOB) for _poll in clock.polls_of_a_minute()]

    assert all(result.is_complete and not result.failed_results for result in results)
    assert Counter(connections) == {"gluster.brick": 150 * ROUNDS, "gluster.glusterd": 12 * ROUNDS}
    assert len(commands) == 2 * ROUNDS + 10  # Two nodes probe the network, and the others their disks once.
    assert sent_bytes(commands) < 600_000
    assert len({id(result.endpoints) for result in results}) == 1 + ROUNDS  # What is derived from them is reused.


def test_reading_of_three_share_nodes(clock: Clock, monkeypatch: pytest.MonkeyPatch) -> None:
    commands: list[Command] = []
    run = RecordedNode.run

    def run_and_note(node: RecordedNode, command: Command, job: Job) -> Result:
        commands.append(command)
        return run(node, command, job)

    reader = share_read.SambaReader(recorded_nodes(scenes("healthy")[0]))
    reader.read(PROFILE, JOB, timeout=5)
    monkeypatch.setattr(RecordedNode, "run", run_and_note)

    for _poll in clock.polls_of_a_minute():
        reader.read(PROFILE, JOB, timeout=5)

    assert Counter(command.argv[3] for command in commands) == {"status": 3 * POLLS, "sessions": 2, "config": 3}
    assert all(command.read_only and not command.stdin for command in commands)  # None needs a session of its own.
    assert sent_bytes(commands) < 1_000_000


@pytest.mark.parametrize(("share_count", "largest_batch", "probe_count"), [(3, 8, 66), (40, 10, 135)])
def test_probes_of_shares_with_recycle_bins(
    clock: Clock, monkeypatch: pytest.MonkeyPatch, share_count: int, largest_batch: int, probe_count: int
) -> None:
    batches: list[list[str]] = []

    def run_on_node(node: SimpleNamespace, probes: Sequence[Probe], *_more: object) -> list[Observation]:
        batches.append([probe.kind for probe in probes if probe.site is ProbeSite.NODE])
        return [observation(node.name, 0.001)] * len(probes)

    shares = tuple(share(f"team{number}", recycle_bin=True) for number in range(share_count))
    network = Network()
    state = replace(network.state, states_by_subsystem={"share": replace(OFFICE, shares=shares)})
    prober = network.prober()
    monkeypatch.setattr(vantage_points, "probe_from_node", run_on_node)
    monkeypatch.setattr(vantage_points, "probe_from_workstation", lambda each, _time: [observation("", 0)] * len(each))
    without_threads = SimpleNamespace(Thread=lambda target, **_options: SimpleNamespace(start=target))
    monkeypatch.setattr(prober_module, "threading", without_threads)
    prober.poll(state, JOB)

    for _minute in range(3):
        batches.clear()
        for _poll in clock.polls_of_a_minute():
            prober.poll(state, JOB)
        assert sum(batch.count("shares.access") for batch in batches) >= 3 * share_count
        assert max(map(len, batches)) <= largest_batch
        assert sum(map(len, batches)) <= probe_count


def test_sessions_are_read_at_once_if_they_are_shown_or_a_client_comes(
    clock: Clock, monkeypatch: pytest.MonkeyPatch
) -> None:
    read_sessions = Mock(return_value=())
    monkeypatch.setattr(session_read, "read_sessions", read_sessions)
    nodes = recorded_nodes(scenes("healthy")[0])
    reader = share_read.SambaReader(nodes)

    def are_read_by_next_poll() -> bool:
        read_sessions.reset_mock()
        clock.now += POLL_SECONDS
        reader.read(PROFILE, JOB, timeout=5)
        return read_sessions.called

    assert [are_read_by_next_poll(), are_read_by_next_poll()] == [True, False]
    nodes["node2"].outputs["status"]["smbd_processes"] = 1
    assert [are_read_by_next_poll(), are_read_by_next_poll()] == [True, False]
    reader.sessions.mark_shown()
    assert [are_read_by_next_poll() for _poll in range(4)] == [True, True, True, False]


def test_long_list_of_open_files_is_read_once_a_minute(clock: Clock, monkeypatch: pytest.MonkeyPatch) -> None:
    files = tuple(OpenFile(str(number), "name", "/srv") for number in range(2000))
    sessions = (SmbSession("1", "node1", 1, "alice", "10.0.0.9", files=files),)
    read_sessions = Mock(return_value=sessions)
    monkeypatch.setattr(session_read, "read_sessions", read_sessions)
    reader = share_read.SambaReader(recorded_nodes(scenes("healthy")[0]))

    def poll() -> ShareState:
        return reader.read(PROFILE, JOB, timeout=5)

    assert not poll().sessions_kept_from
    states = [poll() for _poll in clock.polls_of_a_minute()]
    assert read_sessions.call_count == 2
    assert all(state.sessions == sessions and state.sessions_kept_from for state in states[:-1])

    read_sessions.side_effect = NasError("timed out")
    states = [poll() for _minute in range(4) for _poll in clock.polls_of_a_minute()]
    assert all(state.sessions == sessions and state.sessions_kept_from for state in states)
    assert not any(map(sessions_read_error, states))
    clock.now += 60
    assert sessions_read_error(poll())

    read_sessions.side_effect = None
    poll()
    reader.mark_due()  # As for a plan
    assert not poll().sessions_kept_from
