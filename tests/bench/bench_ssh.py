"""SSH benchmarks: sampling CPU against OpenSSH's ControlMaster, read latency, cancellation latency and cold start."""

import os
import resource
import socket
import subprocess
import sys
import threading
import time
import timeit
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager
from functools import partial
from statistics import median

import psutil

from nasclustergui.core.command import Command
from nasclustergui.core.errors import Cancelled
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile, Profile, SshDefaults
from nasclustergui.remote.sampler import Sampler
from nasclustergui.remote.ssh.nodes import SshNodes
from tests.bench.local_sshd import LocalSshd, local_sshd
from tests.bench.measure import Figure, fraction, multiple
from tests.bench.ssh_child import COLD_START_NODES

NODES = 8
ROUNDS = 20
FILES = "cat /proc/uptime /proc/loadavg /proc/stat /proc/meminfo /proc/net/dev /proc/diskstats"
CANCELS = 20
COLD_STARTS = 3
READINGS = 200
TINY = {"NODES": 1, "ROUNDS": 1, "CANCELS": 1, "READINGS": 2, "COLD_STARTS": 1}


def run() -> Iterator[Figure]:
    """Run all benchmarks against one server."""
    with local_sshd() as sshd:
        yield _sampling(sshd)
        yield _readings(sshd)
        yield _cancels(sshd)
        yield _cold(sshd)


def _cpu(who: int) -> float:
    used = resource.getrusage(who)
    return used.ru_utime + used.ru_stime


def _sampling(sshd: LocalSshd) -> Figure:
    """Measure the workstation's CPU time per node and sample, excluding the server's."""
    master, bare = _with_control_master(sshd)
    ours = _with_sampler(sshd)
    detail = f"{ours:.2f} ms; ControlMaster and one `ssh` per sample {master:.2f} ms; a new `ssh` each {bare:.1f} ms"
    return fraction("client CPU per node sample, against ControlMaster", ours, master, 15, detail)


def _with_sampler(sshd: LocalSshd) -> float:
    nodes = SshNodes(sshd.profile(NODES))
    taken = 0

    def count(_name: str, _sample: object) -> None:
        nonlocal taken
        taken += 1

    sampler = Sampler(nodes, 0.25, count)
    sampler.start()
    try:
        _wait_until(lambda: taken >= 3 * NODES)
        began = _cpu(resource.RUSAGE_SELF)
        first = taken
        _wait_until(lambda: taken >= first + ROUNDS * NODES, pause=0.25)
        return 1000 * (_cpu(resource.RUSAGE_SELF) - began) / (taken - first)
    finally:
        sampler.stop()
        nodes.close()


def _with_control_master(sshd: LocalSshd) -> tuple[float, float]:
    """Return the milliseconds per sample with and without a ControlMaster per node."""
    with ExitStack() as stack:
        masters = [stack.enter_context(_master(sshd, number)) for number in range(NODES)]
        before = sum(_used(master) for master in masters) + _cpu(resource.RUSAGE_CHILDREN)
        for _round in range(ROUNDS):
            for number in range(NODES):
                _ssh([*sshd.ssh, "-S", _control(sshd, number), sshd.place, FILES])
        with_master = sum(_used(master) for master in masters) + _cpu(resource.RUSAGE_CHILDREN) - before
    before = _cpu(resource.RUSAGE_CHILDREN)
    for _round in range(ROUNDS):
        _ssh([*sshd.ssh, sshd.place, FILES])
    without = _cpu(resource.RUSAGE_CHILDREN) - before
    return 1000 * with_master / (ROUNDS * NODES), 1000 * without / ROUNDS


def _control(sshd: LocalSshd, number: int) -> str:
    return str(sshd.folder / f"m{number}")


@contextmanager
def _master(sshd: LocalSshd, number: int) -> Iterator[psutil.Process]:
    control = _control(sshd, number)
    with subprocess.Popen([*sshd.ssh, "-M", "-N", "-S", control, sshd.place], stdin=subprocess.DEVNULL) as process:
        try:
            _wait_until(lambda: os.path.exists(control))
            yield psutil.Process(process.pid)
        finally:
            process.kill()  # OpenSSH 9.2 can miss a SIGTERM that arrives while it closes a session


def _used(process: psutil.Process) -> float:
    times = process.cpu_times()
    return float(times.user + times.system)


def _ssh(argv: list[str]) -> None:
    done = subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, check=True)
    if len(done.stdout) < 1000:
        raise RuntimeError("the peer's sample is empty")


def _readings(sshd: LocalSshd) -> Figure:
    """Compare the time of a no-op command in the persistent shell and in its own session."""
    with closing(SshNodes(sshd.profile(1))) as nodes:
        command = Command(("true",), needs_root=False)
        kinds = (partial(nodes["nas-1"].run, each) for each in (command.as_side_effect_free(), command))
        ours, peer = (1000 * median(timeit.repeat(kind, repeat=READINGS, number=1)) for kind in kinds)
    return fraction("a reading, against a session of its own", ours, peer, 2, f"{ours:.1f} ms; {peer:.1f} ms")


def _cancels(sshd: LocalSshd) -> Figure:
    """Measure the longest time from a cancellation until the blocked call returns."""
    with socket.create_server(("127.0.0.1", 0)) as mute:
        nodes = SshNodes(sshd.profile(1))
        silent = NodeProfile("nas-2", "127.0.0.1", port=mute.getsockname()[1])
        unconnected = SshNodes(Profile("mute", (silent,), ssh=SshDefaults(config="", agent=False)))
        nodes["nas-1"].run(Command(("true",), needs_root=False))
        late = [_cancel(lambda job: nodes["nas-1"].run(_forever(), job)) for _number in range(CANCELS)]
        dead = [_cancel(lambda job: unconnected["nas-2"].run(_forever(), job)) for _number in range(CANCELS)]
        nodes.close()
        unconnected.close()
    slowest = max(*late, *dead)
    detail = (
        f"of {CANCELS} each: waiting for output {1000 * max(late):.1f} ms, for a connection {1000 * max(dead):.1f} ms"
    )
    peer = _wall([[*sshd.ssh, sshd.place, "true"]])
    detail += f"; `ssh true` {1000 * peer:.0f} ms"
    return multiple("cancel of a blocked SSH command / one `ssh` call", slowest, peer, 1, detail)


def _forever() -> Command:
    return Command(("sleep", "3600"), timeout=None, needs_root=False)


def _cancel(blocked: Callable[[Job], object]) -> float:
    job = Job("bench")
    cancelled_at = 0.0

    def cancel() -> None:
        nonlocal cancelled_at
        cancelled_at = time.perf_counter()
        job.cancel()

    threading.Timer(0.2, cancel).start()
    try:
        blocked(job)
    except Cancelled:
        return time.perf_counter() - cancelled_at
    raise RuntimeError("it did not block")


def _cold(sshd: LocalSshd) -> Figure:
    """Compare the wall time of starting up and running one command on four nodes with that of four `ssh` calls."""
    argv = [sys.executable, "-m", "tests.bench.ssh_child", str(sshd.folder), str(sshd.port)]
    ours = min(_wall([argv]) for _round in range(COLD_STARTS))
    peer = min(_wall([[*sshd.ssh, sshd.place, "true"]] * COLD_START_NODES) for _round in range(COLD_STARTS))
    detail = f"{1000 * ours:.0f} ms; four `ssh` one after the other {1000 * peer:.0f} ms"
    return Figure(f"a command on {COLD_START_NODES} nodes, cold", f"{ours / peer:.2f} ×", "< 1 ×", ours < peer, detail)


def _wall(commands: list[list[str]]) -> float:
    began = time.perf_counter()
    for argv in commands:
        subprocess.run(argv, stdin=subprocess.DEVNULL, capture_output=True, check=True)
    return time.perf_counter() - began


def _wait_until(condition: Callable[[], bool], pause: float = 0.02) -> None:
    end = time.monotonic() + 60
    while not condition():
        if time.monotonic() > end:
            raise RuntimeError("it takes too long")
        time.sleep(pause)
