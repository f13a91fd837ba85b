"""Helpers for load balancer lab tests: read the state, run a plan, and generate client traffic."""

import json
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.session.session import Session
from nasclustergui.subsystems.balancer.model import BalancerState
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from tests.lab.cluster import Lab
from tests.lab.inside import hub_command

CLIENTS = Path(__file__).parent / "scripts/web_clients.py"


def read_state(session: Session) -> BalancerState:
    return session.require_manager(BALANCER).read(Job("read", unlisted=True))


def run_plan(session: Session, planner: Callable[..., Plan], *args: object) -> BalancerState:
    session.executor.run(planner(read_state(session), *args, session.profile.name), Job("run"))
    return read_state(session)


def run_cli(cluster: Lab, *words: str) -> subprocess.CompletedProcess[str]:
    argv = (sys.executable, "-m", "nasclustergui", "--cluster", str(cluster.profile_path), *words)
    return cluster.hub(*argv, check=False, timeout=180)


def write_file(cluster: Lab, node: int, path: str, text: str) -> None:
    cluster.exec(node, "sh", "-c", 'mkdir -p "${1%/*}" && cat >"$1"', "sh", path, text=text)


@dataclass
class ClientResults:
    """The results of the clients' requests, available after they have stopped; see scripts/web_clients.py."""

    answers: dict[str, int] = field(default_factory=dict)
    closed: int = 0
    lost: list[str] = field(default_factory=list)
    slowest: float = 0.0


@contextmanager
def client_traffic(lab: Lab, address: str) -> Iterator[ClientResults]:
    """Send 200 requests per second from the workstation for the duration of the block."""
    words = hub_command(lab.paths, ["/usr/bin/python3", str(CLIENTS), address])
    clients = ClientResults()
    with subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield clients
        finally:
            vars(clients).update(json.loads(process.communicate(timeout=30)[0]))
