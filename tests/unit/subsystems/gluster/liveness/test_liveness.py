"""Hung bricks, clients that lost a brick, and pending heals that no daemon processes."""

import json
import socket
import subprocess
import sys
import threading
from collections import Counter
from contextlib import suppress
from dataclasses import replace
from shutil import which

import pytest

from nasclustergui.cluster.reboot.decision import RebootAnswer
from nasclustergui.core.command import Result
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.events import Severity
from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster import health
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.impact import failure_effects
from nasclustergui.subsystems.gluster.liveness import reboot, watch
from nasclustergui.subsystems.gluster.liveness.probe import PingResult, parse_probe, probe_command
from nasclustergui.subsystems.gluster.liveness.read import BrickSurvey
from nasclustergui.subsystems.gluster.model import MissingChanges, PartlyConnectedClient, PeerState, VolumeType
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.volumes.plans import plan_start
from tests.recorded.fake_gluster import FakeNodes, make_response, ok
from tests.recorded.pools import brick, peer, state, volume, with_bricks
from tests.support.impact_states import cluster, reboot_answer, with_backlogs

DATA = with_backlogs(volume())
FIRST, SECOND, THIRD = (item.name for item in DATA.bricks)
CLIENT_ADDRESS = "192.0.2.7"
JOB = Job("test", unlisted=True)


class FakeBricks:
    """Three fake nodes with one brick each, and one client outside the cluster."""

    def __init__(self, *, hung=(), without_client=(), without_ss=(), blocked=""):
        self.blocked = blocked
        self.hung = hung
        self.without_client = without_client
        self.without_ss = without_ss
        self.nodes = FakeNodes(self.reply)
        self.pool = Pool(GlusterClient(self.nodes), self.nodes, lambda _job: state(DATA), lambda _job: state(DATA))

    def reply(self, node, words):
        if words[:2] == ("volume", "status"):
            assert not self.hung, "this would block with gluster's lock held"
            return ok(
                "<volStatus><volumes><volume>"
                f"{''.join(map(self.status_xml, DATA.bricks))}</volume></volumes></volStatus>"
            )
        if "open" in words:
            paths = words[words.index("open") + 2 :: 2]
            return Result(0, json.dumps({path: {"handles": {}, "uptime": 60} for path in paths}))
        if "local" not in words and "remote" not in words:
            return Result(0, "@ps\n" if words[0] == "sh" else "")
        if node in self.without_ss:
            return Result(4, "", "ss is not installed")
        lines = [f"addresses 10.0.0.{node[-1]}", f"ping 0 {124 if node in self.hung else 0}"]
        if self.blocked and node == "node1":
            lines.append(f"blocked 0 {self.blocked}")
        if node not in self.without_client:
            lines.append(f"connection 10.0.0.{node[-1]}:49152 [::ffff:{CLIENT_ADDRESS}]:1020")
        return Result(0, "\n".join(lines))

    def status_xml(self, item):
        client = (
            f"<client><hostname>{CLIENT_ADDRESS}:1020</hostname>"
            "<bytesRead>1</bytesRead><bytesWrite>1</bytesWrite></client>"
        )
        clients = "" if item.node in self.without_client else client
        place = f"<hostname>{item.host}</hostname><path>{item.path}</path>"
        return f"<node>{place}<clientsStatus>{clients}</clientsStatus></node>"

    def check_reboot(self, node="node2"):
        return list(reboot.probe_liveness_effects(self.pool, state(DATA), frozenset({node}), JOB))


@pytest.fixture(autouse=True)
def no_pauses(monkeypatch):
    monkeypatch.setattr(watch, "RECONNECT_SECONDS", 0.0)
    monkeypatch.setattr(reboot, "RECONNECT_SECONDS", 0.0)


@pytest.mark.skipif(sys.platform != "linux" or not which("ss"), reason="the script is for Linux nodes")
def test_probe_script_distinguishes_responding_and_closed_ports():
    with socket.create_server(("127.0.0.1", 0)) as server, socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        received = []

        def serve():
            with suppress(OSError):
                while True:
                    connection, _address = server.accept()
                    with connection:
                        received.append(connection.recv(44, socket.MSG_WAITALL))
                        connection.send(b"pong")

        threading.Thread(target=serve, daemon=True).start()
        ports = (server.getsockname()[1], closed.getsockname()[1])
        bricks = [replace(brick(1, f"/{port}", port=port), host="127.0.0.1") for port in ports]
        done = subprocess.run(probe_command(bricks, local=True).argv, capture_output=True, text=True, check=True)
    replies = parse_probe(make_response("sh", done.stdout), bricks).ping_results
    assert [replies[item.name] for item in bricks] == [PingResult.ANSWERED, PingResult.REFUSED]
    assert int.from_bytes(received[0][16:20], "big") == 123451501
    assert len(set(received)) == 1  # both scripts send the same call


@pytest.mark.parametrize("output", ["", "ping 0 0\n", "ping 0 0\nping 1 126\n"])
def test_incomplete_probe_output_is_rejected(output):
    with pytest.raises(UnexpectedOutput):
        parse_probe(make_response("sh", output), DATA.bricks[:2])


def test_brick_that_outlived_its_glusterd_is_not_said_to_be_starting():
    data = replace(DATA, bricks=(*DATA.bricks[:2], replace(DATA.bricks[2], port=None)))
    peers = (peer(1), peer(2), replace(peer(3), state=PeerState.DISCONNECTED))
    stopped = replace(state(data), peers=peers)
    effect = next(reboot.probe_liveness_effects(FakeBricks().pool, stopped, frozenset({"node1"}), JOB))
    assert effect.harm is Harm.UNKNOWN
    assert effect.text == "glusterd on node3 is disconnected, and reports no brick ports."
    assert "glusterd is running" in effect.advice


def test_healthy_pool_is_probed_without_the_lock_and_passes():
    bricks = FakeBricks()
    assert not watch.probe_liveness(bricks.pool, [DATA], watch.LivenessFindings(), JOB).failing
    assert not bricks.nodes.commands("volume")
    assert bricks.check_reboot() == []


def test_hung_brick_counts_as_offline_until_its_process_changes():
    findings = watch.probe_liveness(FakeBricks(hung={"node3"}).pool, [DATA], watch.LivenessFindings(), JOB)
    seen = findings.apply(DATA)
    (problem,) = health.find_problems(state(seen))
    assert problem.severity is Severity.CRITICAL
    assert f"{THIRD} is hung" in problem.advice[0]
    assert [reboot_answer(cluster(gluster=state(seen)), n) for n in (2, 3)] == [RebootAnswer.NO, RebootAnswer.GO]
    assert [step.node for step in plan_start(seen, state(seen), "lab", force=True).steps] == ["node3", "node1"]
    restarted = with_bricks(DATA, None, None, {"pid": 999})
    assert findings.apply(restarted) == restarted


def test_reboot_check_finds_a_hang_not_yet_in_the_state():
    (effect,) = FakeBricks(hung={"node1"}).check_reboot()
    assert effect.harm is Harm.OUTAGE
    assert f"{FIRST} is not responding" in effect.text


def test_brick_waiting_for_disk_is_hung_once_health_checks_are_overdue():
    briefly = FakeBricks(blocked="12 4711:80")
    assert [(effect.title, effect.temporary) for effect in briefly.check_reboot()] == [
        (f"{FIRST} is waiting for its disk", True)
    ]
    assert not watch.probe_liveness(briefly.pool, [DATA], watch.LivenessFindings(), JOB).hung_bricks
    assert watch.probe_liveness(
        FakeBricks(blocked="200 4711:80").pool, [DATA], watch.LivenessFindings(), JOB
    ).hung_bricks == {(FIRST, 101)}


@pytest.mark.parametrize(("status", "objections"), [(0, 0), (124, 1)])
def test_thin_arbiter_must_respond_too(status, objections):
    bricks = FakeBricks()
    bricks.nodes.script = lambda node, words: (
        Result(0, f"ping 0 {status}") if "witness" in words else bricks.reply(node, words)
    )
    pair = with_backlogs(volume(nodes=(1, 2), thin_arbiter="witness:/ta", thin_arbiter_online=True))
    effects = list(reboot.probe_liveness_effects(bricks.pool, state(pair), frozenset({"node1"}), JOB))
    assert ["thin arbiter is not responding" in effect.text for effect in effects] == [True] * objections


def test_brick_that_cannot_be_probed_is_unknown():
    (effect, *_rest) = FakeBricks(without_ss={"node1", "node3"}).check_reboot()
    assert (effect.harm, effect.temporary) == (Harm.UNKNOWN, False)
    assert "ss is not installed" in effect.text


def test_lost_connection_is_confirmed_by_gluster_once():
    bricks = FakeBricks(without_client={"node1"})
    first = watch.probe_liveness(bricks.pool, [DATA], watch.LivenessFindings(), JOB)
    second = watch.probe_liveness(bricks.pool, [DATA], first, JOB)
    assert second.apply(DATA).partly_connected_clients == (PartlyConnectedClient(CLIENT_ADDRESS, "", (FIRST,)),)
    assert len(bricks.nodes.commands("volume", "status")) == 1
    bricks.without_client = ()
    assert not watch.probe_liveness(bricks.pool, [DATA], second, JOB).failing


def test_findings_of_the_first_round_are_confirmed_too():
    bricks = FakeBricks(without_client={"node1"})
    assert watch.probe_liveness_initially(bricks.pool, [DATA], JOB).failing
    assert len(bricks.nodes.commands("volume", "status")) == 2


def test_reboot_check_names_client_and_brick():
    bricks = FakeBricks(without_client={"node1"})
    (effect,) = bricks.check_reboot("node3")
    assert effect.title == f"Client {CLIENT_ADDRESS} would lose access to data"
    assert FIRST in effect.text
    assert bricks.check_reboot("node1") == []


def test_maintenance_waits_only_for_previously_connected_clients():
    pool = FakeBricks(without_client={"node1"}).pool
    lacking = state(replace(DATA, partly_connected_clients=(PartlyConnectedClient(CLIENT_ADDRESS, "", (FIRST,)),)))
    waits = [list(reboot.clients_not_reconnected(pool, was, lacking, "node1", JOB)) for was in (state(DATA), lacking)]
    assert waits == [[f"the connection of client {CLIENT_ADDRESS} to {FIRST}"], []]


def test_shared_ports_make_counts_irregular():
    counts = {name: Counter({CLIENT_ADDRESS: 1}) for name in (FIRST, SECOND, THIRD)}
    assert not watch.irregular_counts([DATA], BrickSurvey(connections=counts))
    assert "data" in watch.irregular_counts([DATA, volume(name="other")], BrickSurvey(connections=counts))


@pytest.mark.parametrize(
    ("found", "host", "answer"),
    [
        (DATA, CLIENT_ADDRESS, RebootAnswer.NO),
        (DATA, "node2", RebootAnswer.GO),  # the client goes down together with its node
        (with_backlogs(volume(VolumeType.DISPERSE)), CLIENT_ADDRESS, RebootAnswer.NO),
        (with_backlogs(volume(VolumeType.DISPERSE, (1, 2, 3, 4, 5, 6), redundancy=2)), CLIENT_ADDRESS, RebootAnswer.GO),
        # the missing brick is in another set
        (with_backlogs(volume(nodes=(1, 3, 4, 2, 3, 4), size=3)), CLIENT_ADDRESS, RebootAnswer.GO),
    ],
)
def test_quorum_is_evaluated_per_client(found, host, answer):
    lacking = replace(found, partly_connected_clients=(PartlyConnectedClient(host, "", (found.bricks[0].name,)),))
    assert reboot_answer(cluster(6, gluster=state(lacking)), 2) is answer
    assert [problem.severity for problem in health.find_problems(state(lacking))] == [Severity.WARN]


def with_stale_names(**more):
    good = {"heal_pending": 6, "missing_changes": MissingChanges.NOTHING}
    return with_bricks(volume(**more), good, good, {"heal_pending": 0, "missing_changes": MissingChanges.ENTRY})


@pytest.mark.parametrize(
    "options", [{}, {"cluster.quorum-type": "none"}, {"cluster.quorum-type": "fixed", "cluster.quorum-count": "1"}]
)
def test_pending_entry_heals_cause_wait_regardless_of_quorum(options):
    seen = cluster(gluster=state(with_stale_names(options=options)))
    assert [reboot_answer(seen, n) for n in (1, 2, 3)] == [RebootAnswer.WAIT, RebootAnswer.WAIT, RebootAnswer.GO]


@pytest.mark.parametrize(
    ("more", "advice"),
    [
        ({"options": {"cluster.self-heal-daemon": "disable"}}, "gluster volume heal data enable"),
        ({"shd_online": {"node1": False, "node2": False, "node3": True}}, "gluster volume start data force"),
    ],
)
def test_backlog_without_self_heal_daemon_is_not_waited_for(more, advice):
    pool = state(with_stale_names(**more))
    assert reboot_answer(cluster(gluster=pool), 1) is RebootAnswer.NO
    assert advice in next(failure_effects(pool, FailureScenario(frozenset({"node1"})))).advice
    assert [problem.severity for problem in health.find_problems(pool)] == [Severity.WARN]


def test_nodes_in_separate_pools_are_reported():
    (problem,) = health.find_problems(state(peers=[peer(1)], standalone_nodes=("node1", "node2")))
    assert problem.advice == ("Join them one at a time: nasclustergui node join node2",)
    assert not health.find_problems(state(peers=[peer(1)], standalone_nodes=("node1",)))
