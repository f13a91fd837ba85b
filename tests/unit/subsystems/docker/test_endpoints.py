"""Which published ports are probed, and when a service is in a crash loop."""

from collections.abc import Callable
from dataclasses import replace

import pytest

from nasclustergui.core.events import Severity
from nasclustergui.core.port_probes import MAX_PORT_PROBES
from nasclustergui.core.probes import ProbeSite
from nasclustergui.subsystems.docker.endpoints import endpoints
from nasclustergui.subsystems.docker.health import problems
from nasclustergui.subsystems.docker.model import DockerState, PortBinding, SwarmTask
from nasclustergui.subsystems.docker.parse import parse_containers
from nasclustergui.subsystems.docker.status_text import list_rows
from tests.recorded.docker_troubles import healthy, with_engine, with_member
from tests.support.docker_states import PROFILE, container, engine, large_swarm, service, task

EXIT = "task: non-zero exit (3)"


def targets(state: DockerState) -> list[tuple[str, int]]:
    probes = (probe for endpoint in endpoints(state, PROFILE) for probe in endpoint.probes)
    return [(probe.node, probe.arguments["port"]) for probe in probes]


def restarted(*ages: float, state: str = "failed") -> list[SwarmTask]:
    """Return a running task, and before it those that ended so many seconds ago."""
    return [task(1, 2, ago=ages[0] - 5), *(task(1, 2, state, ago=age, error=EXIT) for age in ages)]


def test_crash_loop_is_critical_while_a_task_briefly_runs() -> None:
    state = healthy(service("bad", *restarted(6, 12)))
    (problem,) = problems(state)
    assert (problem.severity, problem.title) == (Severity.CRITICAL, "Service bad is in a crash loop")
    assert "on node2" in problem.text
    assert list_rows(state, "service")[1]["error"] == EXIT


@pytest.mark.parametrize(
    ("make_tasks", "expected"),
    [
        (lambda: restarted(6), []),
        (lambda: restarted(6, 300), []),  # two reboots
        (lambda: restarted(120, 126, 132), []),  # stable since
        (lambda: restarted(6, 12, state="complete"), []),
        (lambda: restarted(200, 500, 800), [Severity.WARN]),
        (lambda: [*restarted(6, 12), task(2, 3)], [Severity.WARN]),
        (lambda: [replace(each, spec_hash=1) for each in restarted(6, 12)], []),  # fixed by an update
    ],
)
def test_other_restarts(make_tasks: Callable[[], list[SwarmTask]], expected: list[Severity]) -> None:
    assert [problem.severity for problem in problems(healthy(service("web", *make_tasks())))] == expected


def test_ingress_port_is_probed_on_the_active_nodes() -> None:
    state = healthy(service("web", task(1, 1), publish=("8080:80", "53:53/udp")))
    state = with_member(4, with_member(3, state, availability="drain"), status="down")
    assert targets(state) == [("node1", 8080), ("node2", 8080)]


def test_host_port_is_probed_where_a_task_has_it() -> None:
    web = service("web", task(1, 2), publish="target=80,mode=host")
    running = container(
        "web.1", id=web.tasks[0].container_id, service="web", tcp_bindings=(PortBinding("", 32768, 80),)
    )
    assert targets(replace(healthy(web), engines=(engine(1), engine(2, running)))) == [("node2", 32768)]


def test_services_that_are_not_probed() -> None:
    state = healthy(
        service("stopped", publish="81:80"),
        service("starting", task(1, 1, "preparing", ago=2), publish="82:80"),
        service("git", task(1, 1), publish="2222:22"),
        service("quiet", task(1, 1), publish="83:80", label="nasclustergui.probe=false"),
    )
    assert targets(state) == []
    assert [bool(endpoint.unchecked_reason) for endpoint in endpoints(state, PROFILE)] == [True] * 3


def test_container_is_probed_at_the_address_that_it_is_bound_to() -> None:
    bound = (("0.0.0.0", 81), ("::", 81), ("127.0.0.1", 82))
    ports = [{"IP": address, "PublicPort": port, "PrivatePort": 80, "Type": "tcp"} for address, port in bound]
    state = with_engine(1, *parse_containers([{"Id": "a", "Image": "web:1", "State": "running", "Ports": ports}]))
    probes = [endpoint.probes[0] for endpoint in endpoints(state, PROFILE)]
    assert [(probe.arguments["host"], probe.site) for probe in probes] == [
        ("10.20.0.11", ProbeSite.NETWORK),
        ("127.0.0.1", ProbeSite.NODE),
    ]


def test_large_swarm_is_sampled_across_ports_and_nodes() -> None:
    sample = targets(large_swarm(100, 2))
    assert len(sample) == MAX_PORT_PROBES
    assert (len(dict(sample)), len({port for _node, port in sample})) == (4, 100)
