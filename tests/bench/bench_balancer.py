"""Benchmark 100 load balancers × 20 servers: a refresh of the page, and the cost of a poll on the HAProxy node.

Page: CPU milliseconds of the GUI thread including painting, compared with rebuilding every row.
Node: CPU milliseconds of everything that runs for one poll, including HAProxy, compared with `socat` and "show stat".
"""

import json
import shutil
import statistics
import time
from collections.abc import Callable, Iterator

from PySide6.QtCore import QSignalBlocker

from nasclustergui.core.command import Result
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.subsystems.balancer import commands
from nasclustergui.subsystems.balancer.model import BackendServer, Balancer, BalancerState, HaproxyNode, ServerStatus
from nasclustergui.subsystems.balancer.page.page import BalancerPage
from nasclustergui.subsystems.balancer.parse import parse_reading
from tests.bench.measure import Figure, application, fraction, multiple
from tests.lab.cluster import Lab
from tests.lab.services.balancer import CONFIG
from tests.tools.stale_labs import process_lab_name

BALANCERS = 100
SERVERS = 20
REPEATS = 15
OPENED = ("web000", "web001")
SETTLE_SECONDS = 4
LAB = True
TINY = {"BALANCERS": 3, "SERVERS": 2, "REPEATS": 1, "SETTLE_SECONDS": 0}
SOCAT = ("sh", "-c", "echo show stat | socat stdio /run/haproxy/admin.sock")
PROBE = """
import json, resource, statistics, subprocess, sys
from pathlib import Path
main = Path("/run/haproxy.pid").read_text().strip()
worker = Path(f"/proc/{main}/task/{main}/children").read_text().split()[-1]
def spent():
    own = resource.getrusage(resource.RUSAGE_CHILDREN)
    tasks = Path(f"/proc/{worker}/task").glob("*/schedstat")
    return 1000 * (own.ru_utime + own.ru_stime) + sum(int(task.read_text().split()[0]) for task in tasks) / 1e6
commands = json.loads(sys.argv[1])
took = [[] for _ in commands]
for _ in range(40):
    for command, times in zip(commands, took):
        before = spent()
        assert subprocess.run(command, capture_output=True).stdout
        times.append(spent() - before)
print(json.dumps([statistics.median(times) for times in took]))
"""  # measures the CPU milliseconds of each command on the node, including HAProxy's threads
PROFILE = Profile("bench", tuple(NodeProfile(f"node{n}", f"10.0.0.{n}") for n in range(1, 21)), balancers=("node1",))


def state(turn: int, changing: int) -> BalancerState:
    """Return a state with new objects, as after a poll. `changing` of the 20 servers get new counters at each turn."""
    balancers = tuple(_balancer(number, turn, changing) for number in range(BALANCERS))
    return BalancerState((HaproxyNode("node1", "2.6.12", running=True, raw_config=b"global\n"),), balancers)


def _balancer(number: int, turn: int, changing: int) -> Balancer:
    servers = tuple(_server(n, 9000.0 + turn, turn if n <= changing else 0) for n in range(1, SERVERS + 1))
    name = f"web{number:03}"
    sessions = sum(s.sessions for s in servers)
    rate = sum(s.rate for s in servers)
    return Balancer(name, name, (f":{20000 + number}",), servers=servers, sessions=sessions, rate=rate)


def _server(n: int, since: float, more: int) -> BackendServer:
    node = f"node{n}"
    address = f"10.0.0.{n}:8080"
    return BackendServer(
        node, address, node, ServerStatus.UP, "L7OK 200", since, sessions=40 + more, rate=7 + more, weight=1
    )


def rebuild(page: BalancerPage, new: BalancerState) -> None:
    """Reset the model: rebuild every row in an empty tree and expand the same rows again."""
    tree = page.body.tree
    key = tree.current_key()
    place = tree.verticalScrollBar().value()
    page.body._row_builder = type(page.body._row_builder)()
    tree.update_rows([])
    page.set_state(new)
    with QSignalBlocker(tree):
        for name in OPENED:
            tree.expand_key(name)
    tree.select_key(key, scroll=False)
    tree.verticalScrollBar().setValue(place)


def measure(
    page: BalancerPage, show: Callable[[BalancerPage, BalancerState], None], changing: int, first: int
) -> float:
    app = application()
    times = []
    for turn in range(first, first + REPEATS):
        new = state(turn, changing)
        started = time.thread_time()
        show(page, new)
        app.processEvents()
        times.append(1000 * (time.thread_time() - started))
    return statistics.median(times)


def polls(lab: Lab, balancers: int, servers: int) -> Iterator[Figure]:
    """Compare the application's poll with a manual query."""
    lines = [*CONFIG.partition("\n#")[0].splitlines()]
    for number in range(balancers):
        lines += [f"listen web{number:03}", f"    bind :{20000 + number}"]
        lines += [f"    server node{n} 10.77.0.11:{1000 + n}" for n in range(servers)]
    lab.exec(1, "sh", "-c", "cat >/etc/haproxy/haproxy.cfg; systemctl restart haproxy", text="\n".join([*lines, ""]))
    # Polls are full readings for 3 s after a change, and at the start of each minute.
    time.sleep(SETTLE_SECONDS)
    if time.time() % 60 > 60 - 2 * SETTLE_SECONDS:
        time.sleep(2 * SETTLE_SECONDS)
    full_reading = commands.read().argv
    first = parse_reading("node1", Result(0, lab.exec(1, *full_reading).stdout))
    poll = commands.read(first.version_marker, baseline=first.baseline).argv
    ours, socat, full = json.loads(lab.exec(1, "python3", "-c", PROBE, json.dumps([poll, SOCAT, full_reading])).stdout)
    detail = (
        f"{ours:.1f} ms / {socat:.1f} ms for {balancers} balancers × {servers} servers; {full:.1f} ms once a minute"
    )
    yield multiple("CPU of the balancer's machine: a poll / socat", ours, socat, 1, detail)


def run() -> Iterator[Figure]:
    app = application()
    page = BalancerPage(PROFILE)
    page.resize(1200, 820)
    page.show()
    page.set_state(state(0, SERVERS))
    for name in OPENED:
        page.body.tree.expand_key(name)
    app.processEvents()
    for changing, case in ((SERVERS, "all figures change"), (SERVERS // 2, "half of them change"), (0, "none")):
        ours = measure(page, BalancerPage.set_state, changing, 100)
        reset = measure(page, rebuild, changing, 200)
        detail = f"{ours:.2f} ms / {reset:.2f} ms for {BALANCERS} balancers × {SERVERS} servers, painted"
        yield fraction(f"balancer page: refresh / model reset, {case}", ours, reset, 4, detail)
    if not shutil.which("socat"):
        raise RuntimeError("socat is not installed")
    with Lab.up(nodes=1, name=process_lab_name("bench"), balancers=1, disks=0, etcd=False, peer=False) as lab:
        yield from polls(lab, 5, 4)
        yield from polls(lab, BALANCERS, SERVERS)
