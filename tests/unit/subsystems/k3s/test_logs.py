"""Merging and continuing logs, with a stand-in for the API."""

from dataclasses import replace
from unittest.mock import Mock

import pytest

from nasclustergui.core.job import Job
from nasclustergui.subsystems.k3s.logs import MAX_CONTAINERS, ContainerLog, PodLogLine, PodLogQuery, read_logs
from nasclustergui.subsystems.k3s.model import K3sState, ObjectRef
from tests.support.k3s import RUNNING, cluster, deployment, pod

QUERY = PodLogQuery(ObjectRef.from_key("Deployment/shop/web"))


def manager_of(state: K3sState, logs: dict[str, list[bytes]]) -> Mock:
    """`logs` are by pod name. "previous" is the run before a restart."""

    def stream_lines(path, _job, on_lines, *, query, **_options) -> None:
        on_lines(logs.get("previous" if query.get("previous") == "true" else path.split("/")[-2], []))

    manager = Mock()
    manager.read.return_value = manager.read_state_from_watches.return_value = state
    manager.find_ready_client().stream_lines.side_effect = manager.client_for_node().stream_lines.side_effect = (
        stream_lines
    )
    manager.cluster.playback = None
    return manager


def test_lines_are_merged_by_time_across_time_zones() -> None:
    logs = {
        "web-0": [b"2026-01-01T10:00:01Z one", b"2026-01-01T10:00:03.5Z \xff\r"],
        "web-1": [b"2026-01-01T11:00:02.000000000+01:00 two"],
    }
    lines: list[PodLogLine] = []
    read_logs(manager_of(cluster(*deployment("web", 2, 3)), logs), QUERY, lines.extend, Job("test"))
    assert [line.text for line in lines] == ["one", "two", "\ufffd"]


def test_following_repeats_nothing_and_catches_up_on_a_missed_run() -> None:
    logs = {"web-0": [b"2026-01-01T10:00:01.000000001Z first"]}
    client = manager_of(cluster(), logs).find_ready_client()
    log = ContainerLog(pod("web-0", 2), "app")
    lines = log.read_tail(client, RUNNING, QUERY, Job("test"))
    logs["web-0"].append(b"2026-01-01T10:00:01.000000002Z a nanosecond later")
    log.follow(client, RUNNING, lines.extend, Job("test"))
    logs |= {"previous": [b"2026-01-01T10:00:02Z second run"], "web-0": [b"2026-01-01T10:00:03Z third run"]}
    log.follow(client, replace(RUNNING, restarts=2), lines.extend, Job("test"))
    assert [line.text for line in lines] == ["first", "a nanosecond later", "second run", "third run"]


def test_limit_on_containers_is_stated() -> None:
    manager = manager_of(cluster(*deployment("web", *[2] * (MAX_CONTAINERS + 1))), {})
    lines: list[PodLogLine] = []
    read_logs(manager, QUERY, lines.extend, Job("test"))
    assert [line.text for line in lines] == ["Only the 50 newest containers are shown."]
    assert len(manager.find_ready_client().stream_lines.call_args_list) == MAX_CONTAINERS


def test_closed_pipe_ends_following() -> None:
    manager = manager_of(cluster(*deployment("web")), {})
    with pytest.raises(BrokenPipeError):
        read_logs(manager, QUERY._replace(follow=True), Mock(side_effect=BrokenPipeError), Job("test"))
