"""Counts what the probes and the share reading send in a minute of watching a healthy cluster. The clock is simulated.

A lower count of commands or connections needs as good a reason as a higher one, since a fault may then show later.
"""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterator, Sequence
from types import SimpleNamespace

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.core.probes import WORKSTATION, Observation, Probe
from nasclustergui.remote.probes import observation
from nasclustergui.session.probes import prober as prober_module
from nasclustergui.session.probes import vantage_points
from nasclustergui.subsystems.share import read as share_read
from tests.support import large_clusters
from tests.support.shares import PROFILE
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

    assert Counter(command.argv[3] for command in commands) == {"status": 3 * POLLS, "sessions": POLLS, "config": 3}
    assert all(command.read_only and not command.stdin for command in commands)  # None needs a session of its own.
    assert sent_bytes(commands) < 750_000
