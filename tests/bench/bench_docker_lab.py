"""Benchmark a real dockerd: call latency over SSH, concurrent calls, and GUI responsiveness while a service
logs 10 MB.
"""

import os
import statistics
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import docker

from nasclustergui.core.job import Job
from nasclustergui.local import profiles
from nasclustergui.remote.docker.client import NodeDockerClient
from nasclustergui.session.session import Session
from nasclustergui.subsystems.docker.logs import ContainerLogQuery
from tests.bench.measure import Figure, lateness, multiple
from tests.lab.cluster import Lab, take_down
from tests.lab.netns import on_hub
from tests.lab.requirements import unavailable_reason
from tests.lab.swarm_app import SwarmApp
from tests.tools.stale_labs import process_lab_name

NAME = process_lab_name("bench")
CALLS = 1000
IDLE_SECONDS = 5.0
# concurrent calls, and the seconds for which the daemon holds each
AT_ONCE = 16
HELD = 2
# the output of `chatty:1`: lines and MB
LINES = 240_000
BYTES = 10
LAB = True
TINY = {"CALLS": 3, "AT_ONCE": 2, "HELD": 1, "LINES": 240, "BYTES": 0.01, "IDLE_SECONDS": 0.2}


def run() -> Iterator[Figure]:
    """Run the benchmark. Raise RuntimeError if no lab can run."""
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    try:
        yield from figures(Lab.up(nodes=1, name=NAME, disks=0, etcd=False, peer=False, docker=1, swarm=True))
    finally:
        take_down(NAME)


def figures(lab: Lab) -> Iterator[Figure]:
    with on_hub(lab.name), tempfile.TemporaryDirectory() as home:
        session = Session(profiles.load_profile(lab.profile_path))
        job = Job("bench", unlisted=True)
        node = NodeDockerClient(session.nodes["node1"])
        theirs = docker_py_client(lab, Path(home))
        yield call_latency(lambda: node.request("/_ping", job), theirs.ping)
        ours, took = concurrent_calls(lambda until: node.request(f"/events?until={until}", job))
        peers, longer = concurrent_calls(lambda until: b"".join(theirs.events(until=until)))
        detail = f"each held for {HELD} s, all over after {took:.1f} s; docker-py's ssh:// {peers} after {longer:.1f} s"
        yield Figure(f"of {AT_ONCE} calls at once, answered", str(ours), str(AT_ONCE), ours == AT_ONCE, detail)
        session.close()
    yield from log_responsiveness(lab)


def docker_py_client(lab: Lab, home: Path) -> docker.APIClient:
    """Return docker-py's own SSH client, which reads the key and known hosts only from the home directory."""
    (home / ".ssh").mkdir()
    (home / ".ssh/config").write_text(f"Host *\n  IdentityFile {lab.paths.root / 'id_ed25519'}\n")
    (home / ".ssh/known_hosts").write_bytes(lab.paths.known_hosts.read_bytes())
    before = os.environ["HOME"]
    os.environ["HOME"] = str(home)
    try:
        return docker.APIClient(f"ssh://root@{lab.address(1)}", version="1.41")
    finally:
        os.environ["HOME"] = before


def call_latency(ours: Callable[[], object], theirs: Callable[[], object]) -> Figure:
    """Time both clients alternately, so that background load affects them equally."""
    took: tuple[list[float], list[float]] = ([], [])
    for _turn in range(CALLS):
        for call, times in zip((ours, theirs), took, strict=True):
            started = time.perf_counter()
            call()
            times.append(1000 * (time.perf_counter() - started))
    mine, peers = map(statistics.median, took)
    detail = f"{mine:.2f} ms / {peers:.2f} ms, the medians of {CALLS} calls"
    return multiple("a call over SSH / docker-py's ssh://", mine, peers, 1, detail)


def concurrent_calls(call: Callable[[int], object]) -> tuple[int, float]:
    """Return how many concurrent calls succeed, and the total seconds. `call` blocks until the given Unix time."""
    started = time.time()
    with ThreadPoolExecutor(AT_ONCE) as threads:
        futures = [threads.submit(call, int(started) + HELD) for _turn in range(AT_ONCE)]
    return sum(one.exception() is None for one in futures), time.time() - started


def log_responsiveness(lab: Lab) -> Iterator[Figure]:
    """Follow the logs while the service writes them."""
    service = ("docker", "service", "create", "--detach", "--name=chatty", f"--env=LINES={LINES}", "--replicas=0")
    lab.exec(1, *service, "chatty:1")
    with SwarmApp.on(lab) as app:
        app.wait(lambda: "chatty" in app.state.services_by_name, "the service")
        idle = lateness(IDLE_SECONDS)
        panel = app.docker.logs
        wanted = ContainerLogQuery(("services/chatty",), follow=True)
        panel.follow("chatty", lambda manager, take, job: manager.stream_logs(wanted, take, job))
        lab.exec(1, "docker", "service", "scale", "--detach", "chatty=1")
        app.wait(lambda: panel._next_number > 0, "the first lines")
        busy = [lateness(1)]
        started = time.monotonic()
        while panel._next_number < LINES and time.monotonic() < started + 120:
            busy.append(lateness(1))
        worst = max(busy, key=lambda each: each.max)
        detail = (
            f"{panel._next_number:,} lines shown or passed over after {time.monotonic() - started:.0f} s; "
            f"{worst}; idle: {idle}"
        )
        yield Figure(f"{BYTES} MB of logs: the window's longest pause", f"{worst.max:.0f} ms", detail=detail)
